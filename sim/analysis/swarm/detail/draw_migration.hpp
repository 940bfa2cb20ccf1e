// What the swarm draws of clusters that move from ZooKeeper to KRaft: small ones, where the operator is quick, and
// faults that wait for a state of the migration driver, so that each state is struck about as often as the others.
#pragma once

#include <cstdint>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// A pure function of the seed.
[[nodiscard]] Document draw_migration(std::uint64_t seed);

}  // namespace kraftsim::scenario
