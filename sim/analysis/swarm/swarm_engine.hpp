// The engines that a swarm can run its generated controllers on.
// They are those of a scenario, and "mixed", which chooses an engine for each controller.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

enum class SwarmEngine : std::uint8_t {
  kNative,
  kKafka,
  kKafkaRaft,
  kKafkaFull,
  kMixed,  // at least one native controller and at least one that runs Kafka's code
};

/// The names that commands use, in the order of `SwarmEngine`.
inline constexpr std::array<std::string_view, 5> kSwarmEngineNames{
    cluster::kEngineNames[0], cluster::kEngineNames[1], cluster::kEngineNames[2], cluster::kEngineNames[3], "mixed"};

[[nodiscard]] inline std::string line(SwarmEngine engine) {
  return std::string(kSwarmEngineNames.at(static_cast<std::size_t>(engine)));
}

/// Why a swarm cannot run with these options, if it cannot. An empty release stands for the newest.
[[nodiscard]] std::optional<std::string> swarm_usage_error(cluster::Coordination coordination, SwarmEngine engine,
                                                           std::string_view release,
                                                           std::span<const std::string> upgrade_from = {});

}  // namespace kraftsim::scenario
