// Removes the events of a process that was started for a node that was already running, and failed because the node
// had its port or its log directory. Both log to the same file under the same id.
#pragma once

#include "sim/incident/logs/events.hpp"

namespace kraftsim::incident {

/// The fatal error of each such process becomes a kSecondProcess event. The events must be in order.
void separate_second_processes(Logs& logs);

}  // namespace kraftsim::incident
