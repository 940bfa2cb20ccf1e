// FetchMonitor: a leader's wait for the followers that it is probed by. It only measures.
//
// All partitions with the same leader and follower share one fetcher. Under continuous writes every Fetch response has
// records, and the high watermark cannot pass them until the follower's next request arrives.
#pragma once

#include <vector>

#include <boost/container/flat_map.hpp>

#include "sim/model/data/client_effects.hpp"
#include "sim/model/host/observation.hpp"

namespace kraftsim::data {

/// Every stall that it reports is followed by its end, unless the leader exits. Times are those of the leader's clock.
class FetchMonitor {
 public:
  using Facts = std::vector<cluster::Fact>;

  explicit FetchMonitor(kraft::NodeId leader) : leader_(leader) {}

  [[nodiscard]] bool watches(kraft::NodeId follower) const { return followers_.contains(follower); }
  void watch(kraft::NodeId follower) { followers_.try_emplace(follower); }
  /// It must not be stalled.
  void forget(kraft::NodeId follower);

  /// The follower lacks a record that was written at `since`. An earlier wait continues.
  void awaits(kraft::NodeId follower, kraft::Time since);
  /// The follower's Fetch request has arrived.
  void fetched(kraft::NodeId follower, Facts& facts);
  /// The leader's process has exited.
  void end();

  void tick(kraft::Time now, Facts& facts);
  [[nodiscard]] kraft::Time wake_at() const;

 private:
  struct Wait {
    kraft::Time since = kraft::kNever;
    bool is_reported = false;

    [[nodiscard]] kraft::Time due() const {
      return is_reported || since == kraft::kNever ? kraft::kNever : since + kStallThreshold;
    }
  };

  kraft::NodeId leader_;
  boost::container::flat_map<kraft::NodeId, Wait> followers_;
};

}  // namespace kraftsim::data
