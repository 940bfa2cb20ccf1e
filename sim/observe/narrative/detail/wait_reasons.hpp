// Searches of the reason log that the events of several subjects share.
// Each returns the reasons that account for an interval, the largest first.
#pragma once

#include <optional>
#include <vector>

#include "sim/observe/measure/reason_log.hpp"

namespace kraftsim::measure {

/// The timeouts that voters or ZooKeeper servers waited out, and the expiry of a controlling broker's session.
[[nodiscard]] std::vector<Reason> quorum_timeouts(const ReasonLog& log, Time from, Time to,
                                                  const std::optional<NodeId>& controller);
/// What administrative clients, and the brokers that forward their requests, waited for.
[[nodiscard]] std::vector<Reason> request_reasons(const ReasonLog& log, Time from, Time to);

}  // namespace kraftsim::measure
