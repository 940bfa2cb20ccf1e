// Generates the scenarios of a swarm on the Kafka engine. They use only faults and settings that Kafka's code supports.
// A step in the JVM is far more expensive than a native one, so the scenarios are short and dense in faults.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sim/analysis/swarm/swarm_engine.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// A pure function of its arguments. `engine` is not native, and `release` is a full release such as "4.4.0".
/// With the engines kafka and kafka-raft, a seed's scenarios have the same cluster and faults. If `upgrade_from` is
/// not empty, the cluster starts with one of those releases and is upgraded to `release`.
[[nodiscard]] Document draw_engine_scenario(std::uint64_t seed, SwarmEngine engine, std::string_view release,
                                            std::span<const std::string> upgrade_from);

}  // namespace kraftsim::scenario
