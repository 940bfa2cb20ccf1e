// ReasonThrottle limits the rate at which retry loops report the same reason.
// Both metadata modes use it, so that their observations are comparable.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "sim/cluster/reason.hpp"

namespace kraftsim::cluster {

/// Retry loops run every few milliseconds. This admits a node's identical rejections and connection failures once per
/// second, and all timeouts and exits.
class ReasonThrottle {
 public:
  [[nodiscard]] bool admits(kraft::Time now, kraft::NodeId node, const Reason& reason);

 private:
  std::map<kraft::NodeId, std::vector<std::pair<kraft::Time, Reason>>> recent_;
};

}  // namespace kraftsim::cluster
