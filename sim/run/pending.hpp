// The scopes in which a run lists what its cluster has not finished (Run::pending).
// sim/observe/measure/pending.hpp defines the items.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::scenario {

using measure::describe;
using measure::Pending;

enum class PendingScope : std::uint8_t {
  kNodes,  // takes time in proportion to the nodes
  kAll,    // also lists the partitions, and finds the outages that are open
};

/// "a node was down (broker 1); replicas were out of sync (broker 2)".
[[nodiscard]] std::string describe(std::span<const Pending> pending, cluster::Naming naming);

}  // namespace kraftsim::scenario
