// Cross-checks node ids, cluster ids and directory ids.
// Source: Kafka 3.9.1, MetaPropertiesEnsemble.verify and ClusterControlManager.registerBroker.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/quorum/checks.hpp"
#include "sim/ops/quorum/detail/rejoin_advice.hpp"

namespace kraftsim::tools::checks {
namespace identity_rules {
namespace {

std::filesystem::path without_trailing_slash(const std::string& path) {
  return (std::filesystem::path(path) / "").parent_path();
}

/// Whether `other` lies beside the directory of `node`, and the configuration of `node` names both.
bool is_other_log_dir_of(const QuorumNode& node, const QuorumNode& other) {
  if (!node.has_log_dir || !other.has_log_dir || node.settings.empty() || !other.settings.empty()) return false;
  const std::filesystem::path ours = without_trailing_slash(node.path);
  const std::filesystem::path theirs = without_trailing_slash(other.path);
  std::set<std::filesystem::path> names;
  for (const char* key : {"log.dirs", "log.dir", "metadata.log.dir"}) {
    for (const std::string& dir : known_list(node, key)) names.insert(without_trailing_slash(dir).filename());
  }
  return ours != theirs && ours.parent_path() == theirs.parent_path() && names.contains(ours.filename()) &&
         names.contains(theirs.filename());
}

/// Whether the log registers both directories for the broker.
bool are_registered_together(const Quorum& quorum, const QuorumNode& a, const QuorumNode& b) {
  const ClusterState* const log = quorum.newest_metadata();
  if (log == nullptr || !log->brokers.contains(a.id)) return false;
  std::set<std::string> registered;
  for (const kraft::Uuid& directory : log->brokers.at(a.id).log_dirs) registered.insert(line(directory));
  return registered.contains(a.meta.value("directory.id")) && registered.contains(b.meta.value("directory.id"));
}

const char* id_key(const Properties& properties) { return properties.contains("node.id") ? "node.id" : "broker.id"; }

void duplicate_node_id(const Quorum& quorum, Findings& found) {
  for (std::size_t i = 1; i < quorum.nodes.size(); ++i) {
    const QuorumNode& a = quorum.nodes[i - 1];
    const QuorumNode& b = quorum.nodes[i];
    if (a.id != b.id || a.id.value() < 0) continue;
    if (a.membership != b.membership && a.meta.value("cluster.id") != b.meta.value("cluster.id")) continue;
    const std::string directory = a.meta.value("directory.id");
    const bool by_settings = !a.settings.empty() && !b.settings.empty() && (a.meta.empty() || b.meta.empty());
    const bool is_copy = !directory.empty() && directory == b.meta.value("directory.id");
    const auto has_log = [](const QuorumNode& node) { return node.metadata || !node.unreadable.empty(); };
    // Only one of a node's log directories contains the metadata log.
    const bool may_be_one_node = a.has_log_dir && b.has_log_dir && !is_copy && !(has_log(a) && has_log(b)) &&
                                 (a.settings.empty() || b.settings.empty());
    if (may_be_one_node) {
      const auto owns_both = [&](const QuorumNode& node) {
        return node.id == a.id && (&node == &a || is_other_log_dir_of(node, a)) &&
               (&node == &b || is_other_log_dir_of(node, b));
      };
      if (std::ranges::any_of(quorum.nodes, owns_both) || are_registered_together(quorum, a, b)) continue;
      found.add({fmt::format("whether {} and {} are log directories of one node, or two nodes have the id {}", a.path,
                             b.path, a.id.value()),
                 {},
                 Severity::kUnknown});
    } else {
      found.problem(
          fmt::format("{} and {} both have node id {}, so the cluster treats them as one node{}",
                      by_settings ? a.settings_from : a.path, by_settings ? b.settings_from : b.path, a.id.value(),
                      is_copy ? ". They have the same directory.id, so one meta.properties is a copy" : ""),
          Advice(KafkaDocs::kProvisioning));
    }
    for (const QuorumNode* node : {&a, &b}) {
      if (by_settings || node->meta.empty()) {
        found.setting(*node, id_key(node->settings));
      } else {
        found.meta(*node, id_key(node->meta));
      }
    }
  }
}

/// The directory is taken to be right, unless another one has the same node id.
void configured_node_id(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    const char* const key = id_key(node.settings);
    const NodeId configured = node.configured_id();
    if (node.id.value() < 0 || node.settings.empty() || node.id == configured) continue;
    // A ZooKeeper-mode broker without an id takes the one in meta.properties.
    const bool may_be_supplied = !node.settings_are_whole || node.is_zookeeper_broker();
    if (has_placeholder(node.settings.value(key)) || (configured.value() < 0 && may_be_supplied)) continue;
    const auto is_rival = [&](const QuorumNode& other) {
      return &other != &node && other.id == node.id && !is_other_log_dir_of(node, other) &&
             (other.metadata || !other.settings.empty());
    };
    if (std::ranges::any_of(quorum.nodes, is_rival)) continue;
    const std::string id = configured.value() < 0 ? "has no node.id" : fmt::format("sets {}={}", key, line(configured));
    const bool has_remedy = node.is_member() && !node.is_zookeeper_broker();
    found
        .problem(fmt::format("{} {}, but its log directory {} belongs to node {}, so Kafka does not start",
                             node.settings_from, id, node.path, node.id.value()),
                 has_remedy ? Advice(Remedy::kRestoreNodeId, {line(node.id), node.settings_from})
                            : Advice(KafkaDocs::kProvisioning))
        .setting(node, key)
        .meta(node, id_key(node.meta));
  }
}

void node_id_of_other_log_dirs(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.has_log_dir || node.id != node.configured_id()) continue;
    for (const QuorumNode& other : quorum.nodes) {
      if (other.id.value() < 0 || other.id == node.id || !is_other_log_dir_of(node, other)) continue;
      found
          .problem(fmt::format("{} is a log directory of {}, but belongs to node {}, so Kafka does not start",
                               other.path, named(node), other.id.value()),
                   Advice(KafkaDocs::kProvisioning))
          .setting(node, "log.dirs")
          .meta(other, id_key(other.meta));
    }
  }
}

void cluster_ids(const Quorum& quorum, Findings& found) {
  NodesByValue clusters;
  for (const QuorumNode& node : quorum.nodes) {
    if (const std::string id = cluster_of(node); !id.empty()) clusters.add(id, node);
  }
  if (clusters.names().size() < 2) return;
  std::vector<const QuorumNode*> outsiders;
  for (const QuorumNode* node : clusters.nodes()) {
    const QuorumNode* const member = intact_majority_without(quorum, *node);
    if (member != nullptr && cluster_of(*member) != cluster_of(*node)) outsiders.push_back(node);
  }
  const Advice advice =
      outsiders.size() == 1 ? advice_to_join(quorum, *outsiders.front()) : Advice(KafkaDocs::kProvisioning);
  if (quorum.mode() == MetadataMode::kZookeeper) {
    found.problem(fmt::format("the log directories belong to different clusters ({}). A broker does not start with a "
                              "cluster id other than the one in ZooKeeper",
                              clusters.text()),
                  advice);
  } else if (auto problem = cluster::several_clusters(clusters.names(), advice)) {
    found.add(*std::move(problem));
  }
  for (const QuorumNode* node : clusters.nodes()) {
    if (node->meta.empty()) {
      found.setting(*node, "cluster.id");
    } else {
      found.meta(*node, "cluster.id");
    }
  }
}

/// Kafka itself has no such setting: container images pass it to kafka-storage.sh.
void configured_cluster_id(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    const std::string configured = known_value(node, "cluster.id");
    const std::string stored = cluster_of(node);
    if (node.is_zookeeper_broker() || configured.empty() || stored.empty() || configured == stored) continue;
    found
        .warning(fmt::format("{} specifies the cluster id {}, but {} was formatted with {}. kafka-storage.sh format "
                             "fails on this directory, and a new directory would belong to another cluster",
                             node.settings_from, configured, node.path, stored),
                 Advice(KafkaDocs::kProvisioning))
        .setting(node, "cluster.id")
        .meta(node, "cluster.id");
  }
}

/// With equal node ids as well, it is a duplicate node id.
void duplicate_directory_id(const Quorum& quorum, Findings& found) {
  const ClusterState* const log = quorum.newest_metadata();
  const auto is_broker = [&](const QuorumNode& node) {
    return node.has_partitions || (log != nullptr && log->brokers.contains(node.id));
  };
  std::map<std::string, const QuorumNode*> owners;
  for (const QuorumNode& node : quorum.members()) {
    const std::string directory = node.meta.value("directory.id");
    if (directory.empty()) continue;
    const QuorumNode& first = *owners.try_emplace(directory, &node).first->second;
    if (first.id == node.id) continue;
    const bool are_brokers = is_broker(first) && is_broker(node) && !node.is_zookeeper_broker();
    found
        .add({fmt::format(
                  "{} and {} have the same directory.id, {}, so one directory is a clone of the other{}", named(first),
                  named(node), printable_value("directory.id", directory),
                  are_brokers ? ". The controller refuses to register the second broker (INVALID_REGISTRATION)" : ""),
              Advice(KafkaDocs::kProvisioning), are_brokers ? Severity::kProblem : Severity::kWarning})
        .meta(first, "directory.id")
        .meta(node, "directory.id");
  }
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kDuplicateNodeId, duplicate_node_id, kAll, 0, true, true},
    {kNodeIdMismatch, configured_node_id, kAll, kLogDirectory | kTopology, false, true},
    {kNodeIdMismatch, node_id_of_other_log_dirs, kAll, kLogDirectory | kTopology, false, true},
    {kClusterIdMismatch, cluster_ids, kAll, kLogDirectory, true, true},
    {kConfiguredClusterIdMismatch, configured_cluster_id, kKraft, kLogDirectory | kConfiguration},
    {kDuplicateDirectoryId, duplicate_directory_id, kKraft, kLogDirectory, true},
};

}  // namespace
}  // namespace identity_rules

std::span<const Check> identity_checks() { return identity_rules::kChecks; }

}  // namespace kraftsim::tools::checks
