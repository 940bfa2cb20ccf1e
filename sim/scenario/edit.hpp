// Typed changes of a scenario's document, for the analyses that derive one scenario from another. A change is written
// through the declarations of the keys, and everything else stays as the user stated it. The document must be valid.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// `change` gets the values of the top-level keys that `scenario_keys` binds to members of Scenario, such as the
/// description, the duration and `liveness`. The clusters, faults and expectations are empty; use the functions below.
void edit(Document& document, const std::function<void(Scenario&)>& change);
/// The same for the `replay` section, which is added if it is missing. The section changes the default of
/// `timer_phase`, so that key is then stated, and a seed gives the same run as before.
void edit_replay(Document& document, const std::function<void(Replay&)>& change);

/// The other members of the section are kept.
void set_replay_seed(Document& document, std::uint64_t seed);
/// The section then has only the seed.
void start_replay_section(Document& document, std::uint64_t seed);
/// Records the outcome by which a replay recognises the same run.
void set_replay_outcome(Document& document, std::uint64_t digest, std::span<const external::EngineBuild> builds);

/// The scenario then runs in this metadata mode alone.
void select_mode(Document& document, Coordination mode);
void add_fault(Document& document, const cluster::Fault& fault);
void set_faults(Document& document, std::span<const cluster::Fault> faults);
/// Expects the cluster to be live this long after the last fault.
void expect_live(Document& document, Duration within);

}  // namespace kraftsim::scenario
