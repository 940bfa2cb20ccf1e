// Detects clocks that disagree from effects that are logged before their causes, and corrects them.
// A clock that is ahead shows only if its node caused something that another node logged.
#pragma once

#include <vector>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

struct ClockOffset {
  Node node;
  Millis correction = 0;  // was added to its times; the least that restores causality
};

/// Shifts the events and the activity of the nodes that it returns, and adds a note for each.
std::vector<ClockOffset> correct_clock_skew(Logs& logs);
/// The nodes that reacted to another node, or another to them, within a second by their clocks.
[[nodiscard]] std::set<Node> nodes_with_checked_clocks(const Logs& logs);

}  // namespace kraftsim::incident
