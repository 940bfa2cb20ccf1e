// Finds the values of a scenario that a Kafka engine cannot honour, and reports each once, at its position.
#include "sim/scenario/detail/engine_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/detail/replication_checks.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/engine_support.hpp"

namespace kraftsim::scenario {
namespace engine_checks {
namespace {

using cluster::ClusterSpec;

/// An entry of "nodes".
struct NodeEntry {
  cluster::Target target{};
  ObjectView view;
};

std::vector<NodeEntry> node_entries(const ObjectView& root) {
  std::vector<NodeEntry> entries;
  const ObjectView cluster = root.object("cluster");
  const Value* nodes = cluster.find("nodes");
  if (nodes == nullptr) return entries;
  for (const Member& node : nodes->members) {
    const auto target = cluster::parse_target(node.name);
    if (!target) continue;
    entries.push_back(
        {*target,
         {object_type("node"), &node.value, pointer_to(cluster.pointer("nodes"), node.name), node.value.place}});
  }
  return entries;
}

bool runs_in(const Scenario& scenario, Coordination mode) {
  return std::ranges::count(scenario.coordination, mode) > 0;
}

void check_node_roles(const ObjectView& root, Problems& problems) {
  using enum cluster::Target::Kind;
  for (const auto& [target, view] : node_entries(root)) {
    if (!view.has("engine") || target.kind == kController || target.kind == kCoordinator || target.kind == kBroker) {
      continue;
    }
    view.wrong(
        problems, "engine",
        fmt::format("expected a controller or a broker, got '{}'; ZooKeeper servers have no engine", line(target)));
  }
}

/// The entry of "coordination" that names the mode. Unlike `engine`, it is in the file even with --engine.
ObjectView::Item position_of(const ObjectView& root, Coordination mode, const ObjectView::Item& engine) {
  for (const ObjectView::Item& item : root.items("coordination")) {
    if (item.value->text == line(mode)) return item;
  }
  return engine;
}

void refuse_mode(const ObjectView& root, Coordination mode, const ObjectView::Item& engine, Problems& problems) {
  const ObjectView::Item at = position_of(root, mode, engine);
  problems.add(
      at.value->place, at.pointer,
      fmt::format("engine \"{}\" requires coordination \"kraft\", got \"{}\", which only the native engine simulates",
                  engine.value->text, line(mode)));
}

/// Where the file states the value that a controller has for a key: in its own entry, or else for all controllers.
std::optional<ObjectView::Item> stated_at(const ObjectView& root, const ClusterSpec& spec, kraft::NodeId node,
                                          const std::string& key) {
  std::optional<ObjectView::Item> last;
  const auto look_in = [&](const ObjectView& view) {
    const Value* config = view.find("config");
    const Value* value = config == nullptr ? nullptr : config->find(key);
    if (value != nullptr) last = {.value = value, .pointer = pointer_to(view.pointer("config"), key)};
  };
  look_in(root.object("cluster").object(cluster::is_broker(node) ? "brokers" : "controllers"));
  for (const auto& [target, view] : node_entries(root)) {
    if (fixed_nodes(target, spec) == std::vector{node}) look_in(view);
  }
  return last;
}

void check_keys(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  std::set<std::string> reported;
  std::vector<cluster::NodeSpec> nodes = spec.coordinators;
  for (cluster::NodeSpec broker : spec.brokers) {
    if (broker.engine == cluster::Engine::kNative) continue;
    broker.engine = cluster::Engine::kKafkaRaft;  // a broker ignores the keys of the controller
    nodes.push_back(std::move(broker));
  }
  for (const cluster::NodeSpec& node : nodes) {
    for (const auto& [key, value] : node.config) {
      const auto refusal = engine_refuses_key(node.engine, node.release, key, value);
      const auto stated = refusal ? stated_at(root, spec, node.id, key) : std::nullopt;
      if (stated && reported.insert(stated->pointer).second)
        problems.add(stated->value->place, stated->pointer, *refusal);
    }
  }
}

/// Kafka's strings have at most 32,767 bytes, and a list of throttled replicas ends after a complete entry.
void check_throttles(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  constexpr std::int32_t kMaxThrottleBytes = 32'750;
  if (std::ranges::count(spec.coordinators, cluster::Engine::kKafka, &cluster::NodeSpec::engine) == 0) return;
  for (const ObjectView& load : root.objects("workload")) {
    if (!load.has("administration")) continue;
    const ObjectView administration = load.object("administration");
    const std::int32_t bytes = administration.count("throttle_bytes");
    if (bytes <= kMaxThrottleBytes) continue;
    administration.wrong(problems, "throttle_bytes",
                         fmt::format("expected at most {} on a Kafka engine, got {}: Kafka cannot encode a longer "
                                     "configuration value; use more topics for a request of the same size",
                                     kMaxThrottleBytes, bytes));
  }
}

/// The simulator models these errors by dropping requests, so Kafka would see neither the address nor the error.
void check_peers(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  for (const cluster::NodeSpec& node : spec.coordinators) {
    const auto is_lost = [&](const cluster::NodeSpec& other) { return !cluster::finds(spec, node, other); };
    const auto other = std::ranges::find_if(spec.coordinators, is_lost);
    if (node.engine == cluster::Engine::kNative || other == spec.coordinators.end()) continue;
    const bool is_foreign = node.cluster_id != other->cluster_id;
    const std::string message = fmt::format("{} {} {}, which only engine \"native\" simulates, got \"{}\"",
                                            cluster::name(node.id, spec.naming()),
                                            is_foreign ? "has another cluster ID than" : "has a loopback address for",
                                            cluster::name(other->id, spec.naming()), line(node.engine));
    const char* const key = is_foreign ? "cluster_id" : "voters";
    const std::vector<NodeEntry> entries = node_entries(root);
    const auto stated = std::ranges::find_if(entries, [&](const NodeEntry& entry) { return entry.view.has(key); });
    return stated == entries.end() ? root.wrong(problems, "cluster", message)
                                   : stated->view.wrong(problems, key, message);
  }
}

/// Kafka 4 cannot read an older level, and Kafka 3.9 cannot format a log with one.
void check_metadata_version(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  namespace metadata = kraft::metadata;
  if (spec.metadata_version.empty()) return;
  if (metadata::metadata_version_level(spec.metadata_version) >= metadata::kOldestMetadataVersion) return;
  root.object("cluster").wrong(
      problems, "metadata_version",
      fmt::format("expected metadata.version {} or later on a Kafka engine, got {}",
                  metadata::metadata_version_name(metadata::kOldestMetadataVersion), spec.metadata_version));
}

/// The restart that changes a node to this release, or else the scenario itself.
ObjectView where_named(const ObjectView& root, const std::string& release) {
  for (const ObjectView& fault : root.objects("faults")) {
    for (const char* const type : {"restart", "rolling_restart"}) {
      if (!fault.has(type) || !fault.object(type).has("kafka")) continue;
      if (external::full_name(fault.object(type).text("kafka")) == release) return fault.object(type);
    }
  }
  return root;
}

void check_full_engine(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  for (const std::string& release : spec.engine_releases) {
    if (const auto refusal = replication_refuses_release(release)) {
      where_named(root, release).wrong(problems, "kafka", *refusal);
    }
  }
  for (const auto& [target, view] : node_entries(root)) {
    if (!view.has("engine") || parse_engine(view.text("engine")) == cluster::Engine::kKafka) continue;
    view.wrong(
        problems, "engine",
        fmt::format(R"(expected Kafka's code on every node of engine "kafka-full", got "{}")", view.text("engine")));
  }
  check_kafka_replication(root, spec, problems);
}

void check_cluster(const ObjectView& root, const ClusterSpec& spec, Problems& problems) {
  if (spec.raft_paper) {
    root.wrong(problems, "raft_paper",
               "expected engine \"native\" on every controller: a Kafka engine runs Kafka's own election algorithm");
  }
  for (const std::string& release : spec.engine_releases) {
    if (const auto refusal = engine_refuses_release(release)) {
      return where_named(root, release).wrong(problems, "kafka", *refusal);
    }
  }
  if (const auto refusal = engine_refuses_quorum(spec)) root.wrong(problems, "kafka", *refusal);
  check_metadata_version(root, spec, problems);
  if (spec.kafka_replication) check_full_engine(root, spec, problems);
  const std::string newest =
      external::full_release(std::ranges::max(spec.engine_releases, {}, external::release_numbers));
  for (const auto& [target, view] : node_entries(root)) {
    const bool runs_lifecycle =
        target.kind == cluster::Target::Kind::kBroker && parse_engine(view.text("engine")) == cluster::Engine::kKafka;
    if (!runs_lifecycle || external::runs_server_classes(newest)) continue;
    view.wrong(problems, "engine",
               fmt::format("expected Kafka {} or later for a broker on engine \"kafka\", got {}; use \"kafka-raft\"",
                           external::kFirstWithServerClasses, newest));
  }
  check_keys(root, spec, problems);
  check_throttles(root, spec, problems);
  check_peers(root, spec, problems);
  for (const ObjectView& load : root.objects("workload")) {
    if (!load.object("finalize").has("kraft_version") || engine_can_finalize(newest)) continue;
    load.wrong(problems, "finalize",
               fmt::format("expected Kafka {} or later to upgrade kraft.version on a Kafka engine, got {}",
                           cluster::kFirstReleaseToUpgradeQuorum, newest));
  }
}

}  // namespace
}  // namespace engine_checks

std::vector<ObjectView::Item> engine_keys(const ObjectView& root) {
  std::vector<ObjectView::Item> keys;
  const auto add = [&](const ObjectView& view) {
    if (is_kafka_engine(view.text("engine"))) keys.push_back({view.find("engine"), view.pointer("engine")});
  };
  add(root);
  for (const engine_checks::NodeEntry& node : engine_checks::node_entries(root)) add(node.view);
  return keys;
}

void check_engines(const ObjectView& root, const Scenario& scenario, bool lists_kraft, Problems& problems) {
  engine_checks::check_node_roles(root, problems);
  check_schema_requests(root, scenario, problems);
  const std::vector<ObjectView::Item> keys = engine_keys(root);
  if (keys.empty()) return;
  if (engine_checks::runs_in(scenario, Coordination::kMigration)) {
    engine_checks::refuse_mode(root, Coordination::kMigration, keys.front(), problems);
  } else if (!lists_kraft) {
    engine_checks::refuse_mode(root, Coordination::kZookeeper, keys.front(), problems);
  }
  for (const cluster::ClusterSpec& spec : scenario.clusters) {
    if (uses_external_engine(spec)) engine_checks::check_cluster(root, spec, problems);
  }
}

void warn_of_engines(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  const std::vector<ObjectView::Item> keys = engine_keys(root);
  if (keys.empty() || !engine_checks::runs_in(scenario, Coordination::kZookeeper)) return;
  const bool own_release = root.has("kafka") && scenario.spec(Coordination::kZookeeper).release.empty();
  const ObjectView::Item at = engine_checks::position_of(root, Coordination::kZookeeper, keys.front());
  problems.add(at.value->place, at.pointer,
               fmt::format("the engine applies only to KRaft; ZooKeeper mode runs kraftsim's native model{}",
                           own_release ? " of Kafka 3.9" : ""));
}

}  // namespace kraftsim::scenario
