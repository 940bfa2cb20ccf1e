// Which implementation of KRaft a node runs.
// Clients always run kraftsim's own.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace kraftsim::cluster {

enum class Engine : std::uint8_t {
  kNative,     // core/raft and core/metadata
  kKafka,      // Apache Kafka's KafkaRaftClient and QuorumController
  kKafkaRaft,  // Apache Kafka's KafkaRaftClient under the native controller
  kKafkaFull,  // only of a scenario: kKafka on every node, and ClusterSpec::kafka_replication
};

/// The names that scenarios and commands use, in the order of `Engine`.
inline constexpr std::array<std::string_view, 4> kEngineNames{"native", "kafka", "kafka-raft", "kafka-full"};

/// After a patch release, as in "4.4.0-local": on the Kafka engine, the node runs the jars of --kafka-home.
inline constexpr std::string_view kLocalSuffix = "-local";

[[nodiscard]] inline std::string line(Engine engine) {
  return std::string(kEngineNames.at(static_cast<std::size_t>(engine)));
}

}  // namespace kraftsim::cluster
