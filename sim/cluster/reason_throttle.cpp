// A node has few distinct reasons within one period, so they are kept in a list.
#include "sim/cluster/reason_throttle.hpp"

#include <algorithm>

namespace kraftsim::cluster {

bool ReasonThrottle::admits(kraft::Time now, kraft::NodeId node, const Reason& reason) {
  constexpr kraft::Duration kPeriod = std::chrono::seconds(1);
  if (reason.kind == Reason::Kind::kTimeout || reason.kind == Reason::Kind::kExit) return true;
  auto& recent = recent_[node];
  std::erase_if(recent, [&](const auto& entry) { return entry.first + kPeriod <= now; });
  if (std::ranges::any_of(recent, [&](const auto& entry) { return entry.second == reason; })) return false;
  recent.emplace_back(now, reason);
  return true;
}

}  // namespace kraftsim::cluster
