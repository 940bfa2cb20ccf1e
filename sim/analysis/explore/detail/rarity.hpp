// Ranks the instants of a run by how rare the preceding changes of node state are.
// A new role or voter set occurs once or twice in a window, an append more often, and most instants change neither.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "sim/analysis/explore/detail/catalog.hpp"
#include "sim/model/host/node_state.hpp"

namespace kraftsim::explore {

/// Observes the instants in order of time, each with the same nodes in the same order.
class Rarity {
 public:
  void observe(Duration now, std::vector<cluster::NodeState> states);

  /// `placements` are in order of time, and refer to `candidates`. The nth placement of a fault after a change that
  /// occurs m times has rank n * m. That is multiplied by the number of nodes unless the fault hits the changed node.
  void rank(std::vector<Placement>& placements, std::span<const Candidate> candidates) const;

 private:
  enum class Change : std::uint8_t { kProcess, kRole, kLeader, kVoters, kLogEnd, kCommitted };
  struct Occurrence {
    Duration at{};
    NodeId node{};
  };

  std::vector<cluster::NodeState> states_;
  std::map<Change, std::vector<Occurrence>> changes_;
};

}  // namespace kraftsim::explore
