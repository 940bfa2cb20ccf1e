// ReasonThrottle limits the rate at which retry loops report the same reason.
// Both metadata modes use it, so that their observations are comparable.
#pragma once

#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "sim/model/host/reason.hpp"

namespace kraftsim::cluster {

/// Admits equal entries of one node once per second. A node has few distinct entries in that time, so they are scanned.
template <class Entry> class Throttle {
 public:
  /// `now` never decreases.
  [[nodiscard]] bool admits(kraft::Time now, kraft::NodeId node, const Entry& entry) {
    constexpr kraft::Duration kPeriod = std::chrono::seconds(1);
    auto& recent = recent_[node];
    while (!recent.empty() && recent.front().first + kPeriod <= now) recent.erase(recent.begin());
    for (const auto& earlier : recent) {
      if (earlier.second == entry) return false;
    }
    recent.emplace_back(now, entry);
    return true;
  }

 private:
  std::map<kraft::NodeId, std::vector<std::pair<kraft::Time, Entry>>> recent_;  // each oldest first
};

/// Retry loops run every few milliseconds. This admits a node's identical rejections and connection failures once per
/// second, and all timeouts and exits.
class ReasonThrottle {
 public:
  [[nodiscard]] bool admits(kraft::Time now, kraft::NodeId node, const Reason& reason);

 private:
  Throttle<Reason> repeated_;
};

}  // namespace kraftsim::cluster
