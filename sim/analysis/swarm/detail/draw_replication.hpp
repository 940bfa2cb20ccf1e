// Generates the scenarios of a swarm on the engine kafka-full.
// Every scenario has producers and consumers, and nearly all of its faults hit brokers.
#pragma once

#include <cstdint>
#include <string>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// A pure function of its arguments. The cluster starts with `release`, and is upgraded if `target` differs.
[[nodiscard]] Document draw_replication_scenario(std::uint64_t seed, const std::string& release,
                                                 const std::string& target);

}  // namespace kraftsim::scenario
