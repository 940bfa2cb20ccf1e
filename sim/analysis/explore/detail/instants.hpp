// Finds the placements in one run: each candidate at each instant at which its subject has changed.
//
// The subject of a fault of a node is its process, its connections and the messages in flight from and to it. That of
// a cut is the connections and messages of the link, and that of a disk fault the pending writes. Between two changes,
// all placements of a fault find the same state, so only the first is kept. Each multiple of the step counts as a
// change too, because the length of an outage depends on where the fault meets the timers. A link between two nodes is
// cut even if it has no connection, because it stands for the replication that is not simulated without producers, and
// for the connections that are opened later.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/analysis/explore/detail/catalog.hpp"
#include "sim/analysis/explore/detail/stepping.hpp"
#include "sim/analysis/swarm/parts.hpp"
#include "sim/analysis/swarm/reach.hpp"

namespace kraftsim::explore {

/// Times of the scenario, without `to`.
struct Window {
  Duration from{};
  Duration to{};
};

struct Instants {
  std::vector<Placement> placements;  // those that were wanted, in order of time
  // ---- only if the search has reached the end of the window ----
  std::uint64_t count = 0;       // of all placements
  std::uint64_t equivalent = 0;  // the placements that a fault after every event of the cluster would add
  bool ended_early = false;      // the run ended within the window
  scenario::Reach reach{};
};

/// Advances `run`, which has begun and has not passed the start of the window. Placements are numbered from 0. The
/// search ends once it has those that are `wanted`; if none is, it counts all.
[[nodiscard]] Instants find_instants(scenario::Run& run, const Catalog& catalog, Window window,
                                     scenario::Positions wanted, Stepper& stepper);

}  // namespace kraftsim::explore
