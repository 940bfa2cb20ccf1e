// Decides which kinds of reason are throttled.
#include "sim/model/host/reason_throttle.hpp"

namespace kraftsim::cluster {

bool ReasonThrottle::admits(kraft::Time now, kraft::NodeId node, const Reason& reason) {
  if (reason.kind == Reason::Kind::kTimeout || reason.kind == Reason::Kind::kExit) return true;
  return repeated_.admits(now, node, reason);
}

}  // namespace kraftsim::cluster
