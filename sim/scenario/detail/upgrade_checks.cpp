// A scenario that runs in several modes must be valid in each of them.
#include "sim/scenario/detail/upgrade_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::scenario {
namespace upgrade_rules {
namespace {

using cluster::ClusterSpec;
using cluster::Coordination;
namespace metadata = kraft::metadata;

std::string outside_kraft(const ClusterSpec& spec) {
  if (spec.coordination == Coordination::kKraft) return {};
  return fmt::format(R"(this key requires coordination "kraft", but the scenario runs with "{}")",
                     line(spec.coordination));
}

std::string without_forwarding(const ClusterSpec& spec) {
  if (std::string mistake = outside_kraft(spec); !mistake.empty()) return mistake;
  return spec.brokers.empty() ? "this key requires a broker, which forwards the request to the controller" : "";
}

std::string without_releases(const ClusterSpec& spec) {
  if (spec.release.empty()) return R"(this key requires the cluster's first release; add "kafka" at the top level)";
  return {};
}

template <class Rule> std::string first_mistake(Clusters clusters, Rule rule) {
  for (const ClusterSpec& spec : clusters) {
    if (std::string mistake = rule(spec); !mistake.empty()) return mistake;
  }
  return {};
}

void report(const ObjectView& view, std::string_view key, std::string mistake, Problems& problems) {
  if (!mistake.empty()) view.wrong(problems, key, std::move(mistake));
}

/// No cluster starts whose nodes cannot run the levels that it is formatted with.
std::string unsupported_at_start(std::string_view release, const ClusterSpec& spec) {
  if (!cluster::tracks_releases(spec) || !cluster::has(release, Coordination::kKraft)) return {};
  const metadata::SupportedLevels levels = metadata::levels_of_release(release);
  const std::int16_t level = kraft_host::initial_metadata_version(spec);
  if (levels.metadata_version.contains(level)) return {};
  return fmt::format("Kafka {} supports metadata.version {} to {}, but the cluster starts with {}", release,
                     metadata::metadata_version_name(levels.metadata_version.min),
                     metadata::metadata_version_name(levels.metadata_version.max),
                     metadata::metadata_version_name(level));
}

std::string mistake_in_own_release(const cluster::Target& target, const std::string& release, const ClusterSpec& spec) {
  const auto ids = fixed_nodes(target, spec);
  if (!ids || ids->size() != 1) return {};
  if (spec.coordination == Coordination::kZookeeper && !cluster::is_broker(ids->front())) {
    return "a ZooKeeper server has no Kafka release";
  }
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    const auto node = std::ranges::find(*nodes, ids->front(), &cluster::NodeSpec::id);
    if (node != nodes->end() && node->release != release) {
      return fmt::format("a combined node runs one release, but its other role has {}", node->release);
    }
  }
  if (cluster::tracks_releases(spec) &&
      !metadata::levels_of_release(release).kraft_version.contains(spec.kraft_version)) {
    return fmt::format("Kafka {} does not support kraft.version {}", release, spec.kraft_version);
  }
  return unsupported_at_start(release, spec);
}

void check_nodes(const ObjectView& cluster, Clusters clusters, Problems& problems) {
  const Value* const nodes = cluster.find("nodes");
  if (nodes == nullptr) return;
  for (const Member& member : nodes->members) {
    const ObjectView node(object_type("node"), &member.value, pointer_to(cluster.pointer("nodes"), member.name),
                          member.value.place);
    const auto target = cluster::parse_target(member.name);
    const std::string release = node.text("kafka");
    if (!target || !cluster::is_release(release)) continue;
    std::string mistake = mistake_in_release(release, clusters);
    if (mistake.empty()) {
      mistake = first_mistake(clusters,
                              [&](const ClusterSpec& spec) { return mistake_in_own_release(*target, release, spec); });
    }
    report(node, "kafka", std::move(mistake), problems);
  }
}

}  // namespace
}  // namespace upgrade_rules

const std::vector<std::string_view>& metadata_versions() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<std::string_view> kVersions = [] {
    namespace metadata = kraft::metadata;
    std::vector<std::string_view> versions;
    for (const std::string_view release : cluster::kafka_versions()) {
      if (metadata::metadata_version_level(release) > 0) versions.push_back(release);
    }
    for (std::int16_t level = 1; level <= metadata::kNewestMetadataVersion; ++level) {
      versions.push_back(metadata::metadata_version_name(level));
    }
    return versions;
  }();
  return kVersions;
}

std::string release_conflict(std::string_view release, cluster::Coordination mode) {
  using cluster::Coordination;
  if (mode == Coordination::kKraft) {
    return fmt::format(R"(KRaft is production-ready only since Kafka 3.3; use coordination "zookeeper" for {})",
                       release);
  }
  if (!cluster::has(release, Coordination::kZookeeper)) {
    return fmt::format("Kafka {} does not support ZooKeeper; the last release that does is 3.9", release);
  }
  return fmt::format(R"(a migration is simulated only with Kafka 3.9, got {}; use "3.9" or remove this key)", release);
}

std::string mistake_in_release(std::string_view release, Clusters clusters) {
  using cluster::Coordination;
  return upgrade_rules::first_mistake(clusters, [&](const cluster::ClusterSpec& spec) -> std::string {
    if (spec.coordination == Coordination::kMigration) {
      return "all nodes run one release during a migration; simulate the upgrade in a scenario of its own";
    }
    if (cluster::has(release, spec.coordination)) return upgrade_rules::without_releases(spec);
    return release_conflict(release, spec.coordination);
  });
}

std::string mistake_in_admin_change(Clusters clusters) {
  return upgrade_rules::first_mistake(clusters, [](const cluster::ClusterSpec& spec) -> std::string {
    if (std::string mistake = upgrade_rules::without_forwarding(spec); !mistake.empty()) return mistake;
    return upgrade_rules::without_releases(spec);
  });
}

std::string mistake_in_quorum_files(Clusters clusters) {
  return upgrade_rules::first_mistake(clusters, upgrade_rules::outside_kraft);
}

std::string mistake_in_voters(std::string_view voters,
                              const std::function<std::string(const cluster::Target&)>& mistake_in) {
  std::set<kraft::NodeId> listed;
  for (const cluster::VoterAddress& voter : cluster::parse_voters(voters)) {
    if (voter.address.empty()) return R"(expected a voter list in Kafka's format, such as "1@host:9093,2@host:9093")";
    if (std::string mistake = mistake_in({cluster::Target::Kind::kController, voter.id.value()}); !mistake.empty()) {
      return mistake;
    }
    if (!listed.insert(voter.id).second) return fmt::format("voter {} is listed twice", voter.id.value());
  }
  return {};
}

void check_upgrades(const ObjectView& root, Clusters clusters, Problems& problems) {
  using namespace upgrade_rules;
  const ObjectView cluster = root.object("cluster");
  check_nodes(cluster, clusters, problems);
  if (cluster.has("metadata_version")) {
    const auto rule = [](const ClusterSpec& spec) {
      std::string mistake = outside_kraft(spec);
      if (mistake.empty()) mistake = without_releases(spec);
      const auto runs_it = [&](const cluster::NodeSpec& node) { return node.release == spec.release; };
      const bool is_used =
          std::ranges::any_of(spec.coordinators, runs_it) || std::ranges::any_of(spec.brokers, runs_it);
      return mistake.empty() && is_used ? unsupported_at_start(spec.release, spec) : mistake;
    };
    report(cluster, "metadata_version", first_mistake(clusters, rule), problems);
  }
}

void check_admin_request(const ObjectView& view, const cluster::QuorumChange& change, Clusters clusters,
                         Problems& problems) {
  using namespace upgrade_rules;
  if (change.kind == cluster::QuorumChange::Kind::kFinalizeMetadataVersion) {
    const char* const key = change.raises_all_features ? "release_version" : "metadata_version";
    if (view.has(key)) report(view, key, mistake_in_admin_change(clusters), problems);
  }
  if (change.kind != cluster::QuorumChange::Kind::kUnregisterBroker) return;
  report(view, "", first_mistake(clusters, without_forwarding), problems);
  const std::int64_t brokers = std::ssize(clusters.front().brokers);
  if (const std::int32_t number = view.count("broker"); brokers > 0 && number > brokers) {
    report(view, "broker", fmt::format("expected a broker from 1 to {}, got {}", brokers, number), problems);
  }
}

}  // namespace kraftsim::scenario
