// Describes what is degraded at the end of a run, and what each item waits for.
// A degraded end is also an event, so that an analysis can take it as its symptom.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/model/faults/roll_record.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// Why nodes do not serve, and who will start those that are down.
struct NodeWaits {
  std::set<std::size_t> terminations{};  // the faults that end processes, as indices into Measures::faults
  std::map<NodeId, cluster::Obstacle::Kind> obstacles{};  // of every node
  std::set<NodeId> supervised{};
  std::set<NodeId> failed_directories{};  // brokers with an offline log directory
  std::set<NodeId> scheduled{};           // by a fault that outlasts the run
};

/// Adds the state, its event and a clause of the summary to measures that have their other events.
void narrate_final_state(FinalState state, const NodeWaits& waits, Measures& measures);

/// "broker 1 is down; 2 partitions of orders have no leader"
[[nodiscard]] std::string degraded_text(const std::vector<Pending>& items);
/// "healthy", or "degraded: " and the text of the items.
[[nodiscard]] std::string final_state_summary(const Measures& measures);

}  // namespace kraftsim::measure
