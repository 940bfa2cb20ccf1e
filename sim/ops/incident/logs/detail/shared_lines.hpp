// Attributes the lines that name no node in a file that several nodes write.
// A line that it cannot attribute keeps an unknown node.
#pragma once

#include <map>

#include "sim/ops/incident/logs/stream.hpp"

namespace kraftsim::incident {

/// Names the node of events and errors by their ZooKeeper session, by the line that must follow them, or because only
/// one of the stream's writers was running. Each of these nodes in `logs` gets its periods of activity.
void attribute_shared_lines(Stream& stream, std::map<Node, NodeLog>& logs);

}  // namespace kraftsim::incident
