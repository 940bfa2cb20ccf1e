// Reads the "assignment" of a group of topics.
// It has the syntax of kafka-topics.sh --replica-assignment, with the numbers of the scenario's brokers.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/scenario/detail/cluster_keys.hpp"

namespace kraftsim::scenario {

/// The replicas of each partition. Empty if the key is absent or invalid.
[[nodiscard]] std::vector<std::vector<kraft::NodeId>> read_assignment(const ObjectView& view,
                                                                      const StatedTopics& topics, std::int32_t brokers,
                                                                      Problems& problems);

}  // namespace kraftsim::scenario
