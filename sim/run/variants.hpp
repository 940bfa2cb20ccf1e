// Decides which scenarios are variants of each other: their runs with one seed are identical until the first fault.
// Variants may differ in their faults, duration and expectations, and in nothing that acts before a fault.
#pragma once

#include <optional>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The earliest time, since time 0, at which a fault can affect a run. None if no such time separates the run from its
/// warm-up: a run without faults measures its recovery from the start, and a migration state can be entered before
/// time 0.
[[nodiscard]] std::optional<Time> first_fault_time(const Scenario& scenario);

/// Whether runs in this metadata mode can be copied and then given other faults.
[[nodiscard]] bool has_shareable_warm_up(const Scenario& scenario, Coordination coordination);

/// Both scenarios must have this metadata mode.
[[nodiscard]] bool are_variants(const Scenario& a, const Scenario& b, Coordination coordination);
/// Whether they have the same metadata modes, and are variants in each.
[[nodiscard]] bool are_variants(const Scenario& a, const Scenario& b);

}  // namespace kraftsim::scenario
