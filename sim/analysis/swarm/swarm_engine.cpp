// Validates the engine and release of a swarm before any scenario is generated.
#include "sim/analysis/swarm/swarm_engine.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/scenario/engine_support.hpp"

namespace kraftsim::scenario {

std::optional<std::string> swarm_usage_error(cluster::Coordination coordination, SwarmEngine engine,
                                             std::string_view release, std::span<const std::string> upgrade_from) {
  if (!upgrade_from.empty() && (engine == SwarmEngine::kNative || engine == SwarmEngine::kMixed)) {
    return fmt::format("upgrades from given releases require the engine kafka, kafka-raft or kafka-full, got '{}'",
                       line(engine));
  }
  if (engine == SwarmEngine::kNative) {
    if (release.empty()) return std::nullopt;
    return "a native swarm always simulates the newest release; a Kafka release requires the engine kafka, kafka-raft, "
           "kafka-full or mixed";
  }
  if (coordination != cluster::Coordination::kKraft) {
    return fmt::format("the engine '{}' requires the metadata mode kraft, got '{}'", line(engine), line(coordination));
  }
  if (std::ranges::count(external::kReleases, external::full_release(release)) == 0) {
    return fmt::format("expected a Kafka release from {} to {} for the engine '{}', got '{}'",
                       external::kReleases.front(), external::kReleases.back(), line(engine), release);
  }
  for (const std::string& from : upgrade_from) {
    const std::string full = external::full_name(from);
    if (auto refusal = replication_refuses_release(from); refusal && engine == SwarmEngine::kKafkaFull) return refusal;
    if (from.empty() || std::ranges::count(external::kReleases, full) == 0 || full == external::full_name(release) ||
        external::release_numbers(full) > external::release_numbers(external::full_release(release))) {
      return fmt::format("expected a release to upgrade from that is {} or later and before {}, got '{}'",
                         external::kReleases.front(), external::full_name(release), from);
    }
  }
  return engine == SwarmEngine::kKafkaFull ? replication_refuses_release(release) : std::nullopt;
}

}  // namespace kraftsim::scenario
