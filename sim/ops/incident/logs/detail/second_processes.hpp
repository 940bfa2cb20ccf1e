// Removes the events of a process that was started for a node that was already running, and failed, usually because
// the node had its port, its log directory or its id. Both log to the same file under the same id.
#pragma once

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

/// The fatal error of each such process becomes a kSecondProcess event. The events must be in order.
void separate_second_processes(Logs& logs);

}  // namespace kraftsim::incident
