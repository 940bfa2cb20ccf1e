// Searches of the reason log that the events of several subjects share.
// Each returns the reasons that account for an interval, the largest first.
#pragma once

#include <vector>

#include "sim/observe/measure/reason_log.hpp"

namespace kraftsim::measure {

/// The timeouts that voters or ZooKeeper servers waited out.
[[nodiscard]] std::vector<Reason> quorum_timeouts(const ReasonLog& log, Time from, Time to);
/// What administrative clients, and the brokers that forward their requests, waited for.
[[nodiscard]] std::vector<Reason> request_reasons(const ReasonLog& log, Time from, Time to);

}  // namespace kraftsim::measure
