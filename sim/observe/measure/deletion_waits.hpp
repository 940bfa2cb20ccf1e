// DeletionWaits: the intervals in which the deletion of a topic waited for a broker, in ZooKeeper mode.
// A topic has at most one open wait per broker. Waits that end within `kShortest` are routine, and are not kept.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraftsim::measure {

class DeletionWaits {
 public:
  static constexpr kraft::Duration kShortest = std::chrono::seconds(1);

  struct Wait {
    kraft::NodeId broker;
    kraft::Time from{};
    kraft::Time to{};
    bool open = false;  // it lasted until the end of the run
  };

  /// From now on the topic's deletion waits for exactly these brokers.
  void update(std::int32_t topic, const std::vector<kraft::NodeId>& brokers, kraft::Time now) {
    Since& since = open_[topic];
    std::erase_if(since, [&](const auto& wait) {
      const auto& [broker, from] = wait;
      if (std::ranges::count(brokers, broker) > 0) return false;
      if (now - from >= kShortest) ended_.push_back({.broker = broker, .from = from, .to = now});
      return true;
    });
    for (const kraft::NodeId broker : brokers) since.try_emplace(broker, now);
    if (since.empty()) open_.erase(topic);
  }

  /// In order of their start.
  [[nodiscard]] std::vector<Wait> until(kraft::Time end) const {
    std::vector<Wait> waits = ended_;
    for (const auto& [topic, since] : open_) {
      for (const auto& [broker, from] : since) {
        if (end - from >= kShortest) waits.push_back({.broker = broker, .from = from, .to = end, .open = true});
      }
    }
    std::ranges::stable_sort(waits, {}, &Wait::from);
    return waits;
  }

 private:
  using Since = std::map<kraft::NodeId, kraft::Time>;

  std::map<std::int32_t, Since> open_;  // by topic
  std::vector<Wait> ended_;
};

}  // namespace kraftsim::measure
