// Pairs of lines of which one node's caused another's. Only they relate the clocks of two nodes.
// The corrections of clock skew and of time zones both use them.
#pragma once

#include <functional>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

/// Calls `visit(cause, effect)` in the order of the effects, for causes that an epoch or a session identifies.
void for_each_reaction(const Logs& logs, const std::function<void(const Event&, const Event&)>& visit);

}  // namespace kraftsim::incident
