// Kafka's code behaves as its release does. A key that only kraftsim has, or that the release lacks, is therefore
// accepted only with the value that describes that release.
#include "sim/scenario/engine_support.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <concepts>
#include <vector>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/failure_rate.hpp"

namespace kraftsim::scenario {
namespace engine_limits {
namespace {

using cluster::Engine;
using cluster::KeyRole;
using cluster::NodeSpec;

bool can_hit(const cluster::Target& target, const NodeSpec& node, const cluster::ClusterSpec& spec) {
  const std::optional<kraft::NodeId> partner = partner_of(spec, node.id);  // in the same process
  if (const auto nodes = fixed_nodes(target, spec)) {
    return std::ranges::any_of(*nodes, [&](kraft::NodeId id) { return id == node.id || id == partner; });
  }
  return selects_one_broker(target) == cluster::is_broker(node.id) || partner.has_value();
}

/// The nodes on a Kafka engine that the targets can resolve to.
std::vector<const NodeSpec*> kafka_nodes_among(const cluster::Targets& whom, const cluster::ClusterSpec& spec) {
  std::vector<const NodeSpec*> nodes;
  for (const auto* role : {&spec.coordinators, &spec.brokers}) {
    for (const NodeSpec& node : *role) {
      const auto hits = [&](const cluster::Target& target) { return can_hit(target, node, spec); };
      if (node.engine != Engine::kNative && std::ranges::any_of(whom.targets, hits)) nodes.push_back(&node);
    }
  }
  return nodes;
}

std::optional<std::string> refuse_damage(const cluster::Targets& whom, const cluster::ClusterSpec& spec) {
  const std::vector<const NodeSpec*> nodes = kafka_nodes_among(whom, spec);
  if (nodes.empty()) return std::nullopt;
  return fmt::format(
      "expected only native nodes as targets, got '{}', which can hit {} on engine \"{}\"; corrupt files would be "
      "recovered by kraftsim's log, not by Kafka's",
      line(whom), cluster::name(nodes.front()->id, spec.naming()), line(nodes.front()->engine));
}

std::optional<std::string> refuse_change(const cluster::Targets& whom, const cluster::NodeChange& change,
                                         const cluster::ClusterSpec& spec) {
  for (const NodeSpec* node : kafka_nodes_among(whom, spec)) {
    if (change.voters || change.delete_quorum_state) {
      return fmt::format(
          "\"voters\" and \"delete_quorum_state\" require native nodes, but '{}' can hit {} on engine "
          "\"{}\"",
          line(whom), cluster::name(node->id, spec.naming()), line(node->engine));
    }
    for (const auto& [key, value] : change.config) {
      const std::string& release = change.kafka.empty() ? node->release : change.kafka;
      if (auto refusal = engine_refuses_key(node->engine, release, key, value)) return refusal;
    }
  }
  return std::nullopt;
}

}  // namespace
}  // namespace engine_limits

std::optional<std::string> engine_refuses_release(std::string_view release) {
  if (std::ranges::count(external::kReleases, external::full_release(release)) > 0) return std::nullopt;
  return fmt::format("expected a release that the Kafka engine supports ({}), got {}",
                     fmt::join(external::kReleases, ", "), release);
}

std::optional<std::string> replication_refuses_release(std::string_view release) {
  if (external::runs_server_classes(external::full_release(release))) return std::nullopt;
  return fmt::format(R"(expected Kafka {} or later on engine "kafka-full", got {})", external::kFirstWithServerClasses,
                     release);
}

std::optional<std::string> engine_refuses_key(cluster::Engine engine, std::string_view release, std::string_view key,
                                              std::int64_t value) {
  using namespace engine_limits;
  if (engine == Engine::kNative) return std::nullopt;
  const cluster::ConfigKey* const known = find_key(key, cluster::Coordination::kKraft, KeyRole::kController);
  if (known == nullptr) return std::nullopt;
  if (known->declared == &keys::kMetadataLogCleanInterval) return std::nullopt;  // the host replaces Kafka's constant
  if (engine == Engine::kKafkaRaft && !key.starts_with("controller.quorum.")) return std::nullopt;
  const std::string full = external::full_release(release);
  const std::int64_t fixed =
      known->declared->number(cluster::settings_of(full, cluster::Coordination::kKraft, known->role));
  if (fixed == value) return std::nullopt;
  if (known->declared->simulator_only) {
    return fmt::format(
        "{} is not a Kafka key, so a Kafka engine cannot honour it: expected {}, the behaviour of Kafka {}, got {}",
        key, fixed, full, value);
  }
  const std::string_view since = cluster::first_release_of_key(key);
  if (since.empty() || cluster::version_number(full) >= cluster::version_number(since)) return std::nullopt;
  return fmt::format("{} requires Kafka {} or later on a Kafka engine: expected {}, the behaviour of Kafka {}, got {}",
                     key, since, fixed, full, value);
}

std::optional<std::string> engine_refuses_quorum(const cluster::ClusterSpec& spec) {
  constexpr std::string_view kNativeMetadataVersion = "4.1";  // an older QuorumController halts on its records
  const std::string release = external::full_release(spec.release);
  const auto on_kafka = std::ranges::count(spec.coordinators, cluster::Engine::kKafka, &cluster::NodeSpec::engine);
  const bool mixed = on_kafka > 0 && on_kafka < std::ssize(spec.coordinators);
  if (mixed && !spec.metadata_version.empty()) {
    return "expected engine \"kafka\" on all controllers or on none in an upgrade or at a given metadata.version, "
           "because kraftsim's controller models only two features; use \"kafka-raft\" instead";
  }
  if (!mixed || cluster::version_number(release) >= cluster::version_number(kNativeMetadataVersion))
    return std::nullopt;
  return fmt::format(
      "expected Kafka {0} or later to mix engine \"kafka\" with another, got {1}, which cannot read the "
      "metadata.version "
      "{0} that kraftsim's controller writes; use \"kafka-raft\" instead",
      kNativeMetadataVersion, release);
}

std::optional<std::string> engine_refuses_fault(const cluster::FaultAction& action, const cluster::ClusterSpec& spec) {
  if (traits(action).loss == cluster::LostData::kCorruption)
    return engine_limits::refuse_damage(first_targets(action), spec);
  const cluster::NodeChange* const change = cluster::node_change(action);
  return change != nullptr ? engine_limits::refuse_change(first_targets(action), *change, spec) : std::nullopt;
}

bool engine_can_finalize(std::string_view release) {
  return cluster::version_number(external::full_release(release)) >=
         cluster::version_number(cluster::kFirstReleaseToUpgradeQuorum);
}

}  // namespace kraftsim::scenario
