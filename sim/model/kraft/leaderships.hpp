// Leaderships: what a KRaft cluster's committed metadata says of who leads how many partitions, told as it changes. One
// walk over the brokers per image, however many partitions there are: the image counts them.
#pragma once

#include <boost/container/flat_map.hpp>
#include <cstdint>

#include "core/metadata/image.hpp"
#include "sim/model/host/observation.hpp"

namespace kraftsim::kraft_host {

class Leaderships {
 public:
  [[nodiscard]] bool has_seen(const kraft::metadata::Image& image) const { return image.history == seen_; }
  /// Calls `tell(node, fact)` for whatever differs from the image that was looked at before. Of what a broker leads
  /// `unreadable(broker)` lie in log directories that have failed; `again`: more may do so than before.
  template <class Unreadable, class Tell>
  void look(const kraft::metadata::Image& image, Unreadable unreadable, Tell tell, bool again) {
    if (has_seen(image) && !again) return;
    seen_ = image.history;
    leaders_.diff(image.leaders, [&](kraft::NodeId broker, const std::int64_t* /*before*/, const std::int64_t* after) {
      led_[broker].committed = after == nullptr ? 0 : *after;
    });
    leaders_ = image.leaders;
    for (auto& [broker, counts] : led_) {
      cluster::PartitionsLed& told = counts.reported;
      cluster::PartitionsLed leads{.partitions = counts.committed};
      if (again || told.unreadable > 0) leads.unreadable = unreadable(broker);
      if (leads == told) continue;
      told = leads;
      tell(broker, leads);
    }
    const auto leaderless = static_cast<std::int64_t>(image.leaderless.size());
    if (leaderless == leaderless_) return;
    leaderless_ = leaderless;
    tell(kraft::NodeId(-1), cluster::LeaderlessPartitions{leaderless});
  }

 private:
  struct Counts {
    std::int64_t committed = 0;  // as in `leaders_`
    cluster::PartitionsLed reported;
  };

  std::uint64_t seen_ = 0;
  decltype(kraft::metadata::Image::leaders) leaders_;       // of the last image
  boost::container::flat_map<kraft::NodeId, Counts> led_;  // every broker that has led a partition
  std::int64_t leaderless_ = 0;
};

}  // namespace kraftsim::kraft_host
