// Ranks the instants of a run by how rare the preceding changes of node state are.
// A new role or voter set occurs once or twice in a window, an append more often, and most instants change neither.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/cluster/node_state.hpp"
#include "sim/explore/catalog.hpp"

namespace kraftsim::explore {

/// Observes the instants in order of time.
class Rarity {
 public:
  void observe(Duration now, std::vector<cluster::NodeState> states);

  /// `placements` are in order of time. The nth placement of a fault after a change that occurs m times has rank n * m.
  void rank(std::vector<Placement>& placements) const;

 private:
  enum class Change : std::uint8_t { kProcess, kRole, kLeader, kVoters, kLogEnd, kCommitted };

  std::vector<cluster::NodeState> states_;
  std::map<Change, std::vector<Duration>> changes_;
};

}  // namespace kraftsim::explore
