// Generates the configuration of ZooKeeper-mode brokers for the swarm, for ZooKeeper mode and for migrations.
// It uses a random stream of its own, so it does not change the faults that a seed generates.
#pragma once

#include <cstdint>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// `document` must already have its workload.
void draw_zookeeper_brokers(std::uint64_t seed, Document& document);

}  // namespace kraftsim::scenario
