// One function a problem. Each says only what its files show: a node whose files were not given is not missed.
#include "sim/ops/quorum/quorum_problems.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/node/config.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/node_settings.hpp"
#include "sim/ops/quorum/config_problems.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools {
namespace {

using cluster::Advice;
using cluster::KafkaDocs;
using cluster::Remedy;
using kraft::NodeId;
using Problems = std::vector<Problem>;

std::string named(const QuorumNode& node) {
  return node.id.value() < 0 ? node.path : fmt::format("node {} ({})", node.id.value(), node.path);
}

/// Whether a placeholder hides the node's identity, listeners or voters.
bool has_unresolved_topology(const QuorumNode& node) {
  constexpr const char* kTopology[] = {"node.id",
                                       "broker.id",
                                       "process.roles",
                                       "listeners",
                                       "advertised.listeners",
                                       "controller.listener.names",
                                       "inter.broker.listener.name",
                                       "listener.security.protocol.map",
                                       "controller.quorum.voters",
                                       "controller.quorum.bootstrap.servers"};
  return std::ranges::any_of(kTopology, [&](const char* key) { return has_placeholder(node.settings.value(key)); });
}

bool is_in_zookeeper_mode(const QuorumNode& node) {
  return !node.settings.contains("process.roles") && node.settings.contains("zookeeper.connect");
}

void id_given_twice(const Quorum& quorum, Problems& problems) {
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
      problems.push_back({fmt::format("whether {} and {} are log directories of one node, or two nodes have the id {}",
                                      a.path, b.path, a.id.value()),
                          {},
                          Problem::Severity::kUnknown});
      continue;
    }
    problems.push_back(
        {fmt::format("{} and {} both have node id {}, so the cluster treats them as one node{}",
                     by_settings ? a.settings_from : a.path, by_settings ? b.settings_from : b.path, a.id.value(),
                     is_copy ? ". They have the same directory.id, so one meta.properties is a copy" : ""),
         Advice(KafkaDocs::kProvisioning)});
  }
}

/// Then the disk is right, unless another one says that it is the same node's.
void another_node_id(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (node.id.value() < 0 || is_in_zookeeper_mode(node) || has_placeholder(node.settings.value("node.id"))) continue;
    const NodeId said = node.configured_id();
    if (node.settings.empty() || node.id == said || std::ranges::count(quorum.nodes, node.id, &QuorumNode::id) > 1)
      continue;
    const std::string id = said.value() < 0 ? "has no node.id" : "sets node.id=" + line(said);
    problems.push_back({fmt::format("{} {}, but its log directory {} belongs to node {}, so Kafka does not start",
                                    node.settings_from, id, node.path, node.id.value()),
                        node.is_member() ? Advice(Remedy::kRestoreNodeId, {line(node.id), node.settings_from})
                                         : Advice(KafkaDocs::kProvisioning)});
  }
}

/// Those with the same name together.
class ByWhatTheySay {
 public:
  void add(const std::string& said, const QuorumNode& node) {
    std::string& names = nodes_[said];
    names += (names.empty() ? "" : ", ") + named(node);
  }
  [[nodiscard]] const cluster::NodesBy& nodes() const { return nodes_; }

 private:
  cluster::NodesBy nodes_;
};

void add(std::optional<Problem>&& problem, Problems& problems) {
  if (problem) problems.push_back(*std::move(problem));
}

/// A topic has an id that no other cluster's has, and a voter in the log a disk.
bool are_of_one_cluster(const QuorumNode& node, const QuorumNode& other) {
  if (!node.metadata || !other.metadata) return false;
  const auto has_topic = [&](const auto& topic) { return node.metadata->topics.contains(topic.first); };
  const auto is_disk = [directory = node.meta.value("directory.id")](const auto& voter) {
    return line(voter.voter_directory_id) == directory;
  };
  return std::ranges::any_of(other.metadata->topics, has_topic) ||
         (other.metadata->voters && std::ranges::any_of(other.metadata->voters->voters, is_disk));
}

/// That its disk was formatted for; or is to be, as a docker-compose file says. Empty: nobody knows.
std::string cluster_of(const QuorumNode& node) {
  return (node.meta.empty() ? node.settings : node.meta).value("cluster.id");
}

std::int64_t latest_epoch(const QuorumNode& node) {
  return std::max(node.quorum_state ? node.quorum_state->leader_epoch : 0,
                  node.metadata ? node.metadata->last_epoch : node.corrupt_extent.epoch);
}

/// Whether the corrupt files of `node` have a record or an epoch that the intact log of `other` lacks.
bool is_ahead_of(const QuorumNode& node, const QuorumNode& other) {
  return node.unreadable_cause == FileError::Cause::kCorruptLog &&
         (node.corrupt_extent.end_offset > other.end_offset() ||
          node.corrupt_extent.epoch > other.metadata->last_epoch || latest_epoch(node) > latest_epoch(other));
}

/// A node whose log is intact and not behind that of `node`, from a majority of such voters; nullptr if the given files
/// show no such majority. Without one, the files of `node` may be the last copy of committed metadata.
const QuorumNode* intact_majority_without(const Quorum& quorum, const QuorumNode& node) {
  if (quorum.voters_may_be_outdated) return nullptr;
  std::map<std::string, std::set<NodeId>> intact;  // by cluster id
  for (const QuorumNode& other : quorum.nodes) {
    if (other.id == node.id || !quorum.votes(other) || !other.unreadable.empty() || other.end_offset() == 0) continue;
    if (is_ahead_of(node, other)) continue;
    std::set<NodeId>& voters = intact[cluster_of(other)];
    voters.insert(other.id);
    if (2 * voters.size() > quorum.voters.size() && !cluster_of(other).empty()) return &other;
  }
  return nullptr;
}

/// For a node with a wrong or missing cluster id. Only a directory that is seen to be empty may be formatted.
Advice advice_to_join(const Quorum& quorum, const QuorumNode& node) {
  const QuorumNode* const member = intact_majority_without(quorum, node);
  if (member == nullptr || !node.has_log_dir || !node.unreadable.empty()) return Advice(KafkaDocs::kProvisioning);
  if (node.end_offset() == 0 && !node.has_partitions)
    return Advice(Remedy::kFormatEmptyNode, {scenario::shell_word(cluster_of(*member)), named(node)});
  if (are_of_one_cluster(node, *member)) return Advice(Remedy::kRestoreClusterId, {cluster_of(*member), node.path});
  return Advice(KafkaDocs::kProvisioning);
}

void another_cluster(const Quorum& quorum, Problems& problems) {
  ByWhatTheySay clusters;
  std::vector<const QuorumNode*> outsiders;
  for (const QuorumNode& node : quorum.nodes) {
    const std::string id = cluster_of(node);
    if (id.empty()) continue;
    clusters.add(id, node);
    const QuorumNode* const member = intact_majority_without(quorum, node);
    if (member != nullptr && cluster_of(*member) != id) outsiders.push_back(&node);
  }
  add(cluster::several_clusters(clusters.nodes(), outsiders.size() == 1 ? advice_to_join(quorum, *outsiders.front())
                                                                        : Advice(KafkaDocs::kProvisioning)),
      problems);
}

/// Formatting with --standalone or --initial-controllers writes a voter set, which the node uses until it fetches one.
void another_quorum(const Quorum& quorum, Problems& problems) {
  std::set<std::int32_t> ours;
  for (const QuorumVoter& voter : quorum.voters) ours.insert(voter.id.value());
  for (const QuorumNode& node : quorum.nodes) {
    if (node.membership != QuorumNode::Membership::kOtherQuorum) continue;
    std::set<std::int32_t> own;
    if (node.metadata->voters) {
      for (const auto& voter : node.metadata->voters->voters) own.insert(voter.voter_id.value());
    }
    const std::string consequence =
        node.end_offset() == 0
            ? "It was formatted with --standalone or --initial-controllers, and can form a second quorum"
            : "Its log belongs to a second quorum, and both logs may contain committed records";
    problems.push_back(
        {fmt::format("{} has this cluster's id and a conflicting voter set: {} in its own log, [{}]{} in the others. "
                     "{}. The node must not start on this directory",
                     named(node), own.empty() ? "static voters" : fmt::format("[{}]", fmt::join(own, ", ")),
                     fmt::join(ours, ", "), own == ours ? " with other directory ids" : "", consequence),
         Advice(KafkaDocs::kProvisioning)});
  }
}

void not_formatted(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.has_log_dir || !node.meta.empty()) continue;
    if (node.metadata || !node.unreadable.empty()) {
      problems.push_back(
          {fmt::format("{} has a metadata log but no meta.properties, so Kafka does not start", node.path),
           Advice(KafkaDocs::kProvisioning)});
    } else {
      problems.push_back(
          {fmt::format("{} is not formatted, so Kafka does not start", node.path), advice_to_join(quorum, node)});
    }
  }
}

void log_cannot_be_read(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (node.unreadable.empty() || node.unreadable_cause == FileError::Cause::kNewer) continue;
    Problem problem{fmt::format("the metadata log of {} cannot be read: {}", named(node), node.unreadable),
                    Advice(KafkaDocs::kDebugging)};
    if (node.unreadable_cause == FileError::Cause::kCorruptLog) {
      const QuorumNode* const member = intact_majority_without(quorum, node);
      if (member != nullptr && cluster_of(*member) == cluster_of(node)) {
        problem.advice =
            Advice(Remedy::kRefetchMetadata, {(std::filesystem::path(node.path) / "__cluster_metadata-0").string()});
      } else {
        problem.what += fmt::format(
            ". Its files reach offset {} and epoch {}. The given files do not show a majority of voters with intact "
            "logs that reach as far, so this __cluster_metadata-0 may contain the last copy of committed metadata",
            node.corrupt_extent.end_offset, latest_epoch(node));
        problem.advice = Advice(KafkaDocs::kDiskReplacement);
      }
    }
    problems.push_back(std::move(problem));
  }
}

/// Under kraft.version 1 they mean nothing: see settings_and_log_disagree.
void configured_differently(const Quorum& quorum, Problems& problems) {
  if (quorum.dynamic) return;
  ByWhatTheySay sets;
  for (const QuorumNode& node : quorum.nodes) {
    if (has_placeholder(node.settings.value("controller.quorum.voters"))) continue;
    std::vector<std::string> voters = node.settings.list("controller.quorum.voters");
    std::ranges::sort(voters);
    if (!voters.empty()) sets.add(fmt::format("{}", fmt::join(voters, ",")), node);
  }
  add(cluster::voters_differ(sets.nodes()), problems);
}

void one_address_for_all(const Quorum& quorum, Problems& problems) {
  std::map<std::string, std::vector<std::string>> by_address;
  for (const QuorumVoter& voter : quorum.voters) {
    for (const std::string& endpoint : voter.endpoints) by_address[endpoint].push_back(line(voter.id));
  }
  for (const auto& [address, voters] : by_address) {
    if (voters.size() < 2) continue;
    problems.push_back(cluster::share_an_address(fmt::format("{}", fmt::join(voters, ", ")), address, quorum.dynamic));
  }
}

void knows_no_controller(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (node.settings.empty() || !node.settings.list("controller.quorum.voters").empty() ||
        !node.settings.list("controller.quorum.bootstrap.servers").empty()) {
      continue;
    }
    Problem problem = cluster::names_no_controller(named(node), quorum.dynamic);
    if (quorum.voters.empty()) problem.advice = Advice(KafkaDocs::kProvisioning);
    if (is_in_zookeeper_mode(node)) {
      problem.what += ": the broker runs in ZooKeeper mode";
      problem.advice = Advice(KafkaDocs::kMigration);
    }
    problems.push_back(std::move(problem));
  }
}

/// Throws FileError if Kafka refuses them. What another problem tells is put right before.
NodeSettings as_kafka_reads(const QuorumNode& node) {
  Properties settings = node.settings;
  if (!node.meta.empty() && node.id.value() >= 0) {
    settings.erase("broker.id");
    settings["node.id"] = line(node.id);
  }
  if (settings.list("controller.quorum.voters").empty() && settings.list("controller.quorum.bootstrap.servers").empty())
    settings["controller.quorum.bootstrap.servers"] = "localhost:9093";
  return read_node_settings(node.settings_from, std::move(settings));
}

/// Those that Kafka accepts, with their nodes.
std::vector<std::pair<const QuorumNode*, NodeSettings>> good_settings(const Quorum& quorum) {
  std::vector<std::pair<const QuorumNode*, NodeSettings>> good;
  for (const QuorumNode& node : quorum.nodes) {
    try {
      if (!node.settings.empty()) good.emplace_back(&node, as_kafka_reads(node));
    } catch (const FileError&) {  // settings_are_refused tells
    }
  }
  return good;
}

void settings_are_refused(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.settings_are_whole || is_in_zookeeper_mode(node) || has_unresolved_topology(node)) continue;
    try {
      static_cast<void>(as_kafka_reads(node));
    } catch (const FileError& refused) {
      problems.push_back({fmt::format("Kafka does not start with {}", refused.what()), Advice(Remedy::kCorrectConfig)});
    }
  }
}

/// QuorumState.initialize compares the two up to Kafka 3.7.
void voters_were_edited(const Quorum& quorum, Problems& problems) {
  if (quorum.dynamic) return;
  for (const QuorumNode& node : quorum.members()) {
    if (!node.quorum_state || has_unresolved_topology(node)) continue;
    std::set<std::int32_t> stored;
    std::set<std::int32_t> configured;
    for (const NodeId id : node.quorum_state->current_voters) stored.insert(id.value());
    for (const cluster::VoterAddress& voter : cluster::parse_voters(node.settings.value("controller.quorum.voters"))) {
      configured.insert(voter.id.value());
    }
    if (stored.empty() || configured.empty() || stored == configured) continue;
    problems.push_back(
        {fmt::format("controller.quorum.voters of {} lists {}, but its quorum-state file lists {}. Up to Kafka 3.7 the "
                     "node refuses to start, and no release supports changing static voters",
                     named(node), fmt::join(configured, ", "), fmt::join(stored, ", ")),
         Advice(KafkaDocs::kMembership)});
  }
}

/// Where the voters are configured, a controller that is told addresses only knows of no voter, itself included (Kafka:
/// KafkaRaftClient takes an empty VoterSet).
void lost_its_voters(const Quorum& quorum, Problems& problems) {
  const ClusterState* const metadata = quorum.newest_metadata();
  if (quorum.dynamic || metadata == nullptr || metadata->end_offset == 0) return;
  std::vector<std::string> names;
  for (const QuorumNode& node : quorum.members()) {
    if (node.is_controller() && node.settings.list("controller.quorum.voters").empty() &&
        !node.settings.list("controller.quorum.bootstrap.servers").empty()) {
      names.push_back(named(node));
    }
  }
  if (names.empty()) return;
  problems.push_back(
      {fmt::format("the quorum is static (kraft.version 0), but {} {} controller.quorum.bootstrap.servers instead of "
                   "controller.quorum.voters. Such a controller has an empty voter set and never votes",
                   fmt::join(names, ", "), names.size() == 1 ? "has" : "have"),
       Advice(Remedy::kRestoreVoters)});
}

/// Of the voters' endpoints in the log, a node looks for the one with the name of its own first controller listener.
void another_listener(const Quorum& quorum, Problems& problems) {
  if (!quorum.dynamic || quorum.voters_may_be_outdated) return;
  for (const QuorumNode& node : quorum.members()) {
    const std::vector<std::string> names = node.settings.list("controller.listener.names");
    if (names.empty() || has_placeholder(names.front())) continue;
    const std::string name = in_capitals(names.front());
    for (const QuorumVoter& voter : quorum.voters) {
      const auto is_named = [&](const std::string& endpoint) { return endpoint.starts_with(name + "://"); };
      if (voter.id == node.id || voter.endpoints.empty() || std::ranges::any_of(voter.endpoints, is_named)) continue;
      const std::string& there = voter.endpoints.front();
      problems.push_back({fmt::format("{} uses the controller listener name {}, but the metadata log registers node {} "
                                      "with {}, so it cannot find the leader",
                                      named(node), name, voter.id.value(), there.substr(0, there.find("://"))),
                          Advice(Remedy::kAlignControllerListener)});
      break;
    }
  }
}

/// A node asks the controllers in the protocol of its first controller listener (Kafka: RaftManager).
void different_protocols(const Quorum& quorum, Problems& problems) {
  const auto all = good_settings(quorum);
  ByWhatTheySay asked;
  bool understood = true;
  for (const auto& [node, settings] : all) {
    const std::string& protocol = settings.controller_protocols.front();
    asked.add(protocol, *node);
    understood = understood && std::ranges::all_of(all, [&](const auto& other) {
                   const std::vector<std::string>& spoken = other.second.controller_protocols;
                   return !other.second.is_controller || std::ranges::find(spoken, protocol) != spoken.end();
                 });
  }
  if (understood) return;
  std::vector<std::string> texts;
  for (const auto& [protocol, nodes] : asked.nodes()) texts.push_back(protocol + ": " + nodes);
  problems.push_back(
      {fmt::format("the controller listener's security protocol differs between nodes ({}), so they cannot communicate",
                   fmt::join(texts, "; ")),
       Advice(Remedy::kAlignControllerListener)});
}

/// A voter in the log tells its new address by itself (KIP-853, UpdateRaftVoter); configured ones do not.
void another_port(const Quorum& quorum, Problems& problems) {
  if (quorum.dynamic) return;
  for (const auto& [node, settings] : good_settings(quorum)) {
    const QuorumVoter* const voter = quorum.voter(node->id);
    if (voter == nullptr || voter->endpoints.empty() || !settings.is_controller) continue;
    const std::string& endpoint = voter->endpoints.front();
    const std::size_t slashes = endpoint.find("://");
    const auto expected = read_endpoint("", endpoint.substr(slashes == std::string::npos ? 0 : slashes + 3));
    const std::set<std::uint16_t>& ports = settings.controller_ports;
    const std::string& here = settings.controller_listener.host;
    const auto is_local = [](const std::string& host) { return cluster::VoterAddress{.address = host}.is_local(); };
    if (expected && is_local(expected->host) && !here.empty() && here != "0.0.0.0" && !is_local(here)) {
      problems.push_back({fmt::format("controller.quorum.voters lists node {} at {}, which every node resolves to "
                                      "itself, but {} binds the controller listener to {}",
                                      node->id.value(), expected->host, settings.path, here),
                          Advice(Remedy::kCorrectVoterAddresses)});
      continue;
    }
    if (!expected || ports.contains(expected->port) || ports.contains(0)) continue;
    problems.push_back({fmt::format("controller.quorum.voters lists node {} at port {}, but {} binds the controller "
                                    "listener to port {}, so other nodes cannot reach it",
                                    node->id.value(), expected->port, node->settings_from, fmt::join(ports, ", ")),
                        Advice(Remedy::kCorrectVoterAddresses)});
  }
}

/// Of settings to which something is added before Kafka reads them, this much can be said.
void listener_is_missing(const Quorum& quorum, Problems& problems) {
  for (const QuorumNode& node : quorum.nodes) {
    if (node.settings.empty() || node.settings_are_whole || is_in_zookeeper_mode(node)) continue;
    const std::vector<std::string> names = node.settings.list("controller.listener.names");
    if (names.empty()) {
      problems.push_back(
          {fmt::format("the configuration of {} lacks controller.listener.names, so Kafka does not start", named(node)),
           Advice(Remedy::kCorrectConfig)});
      continue;
    }
    const std::vector<std::string> listeners = node.settings.list("listeners");
    const auto has = [&](const std::string& name) {
      return std::ranges::any_of(listeners, [&](const std::string& each) { return each.starts_with(name + "://"); });
    };
    if (!node.is_controller() || listeners.empty() || std::ranges::any_of(names, has)) continue;
    problems.push_back(
        {fmt::format(
             "controller.listener.names of {} is {}, but its listeners are {}, so this controller is unreachable",
             named(node), fmt::join(names, ","), fmt::join(listeners, ",")),
         Advice(Remedy::kCorrectConfig)});
  }
}

/// Under kraft.version 1 the log alone says who votes (KIP-853).
void settings_and_log_disagree(const Quorum& quorum, Problems& problems) {
  if (!quorum.dynamic || quorum.voters_may_be_outdated) return;
  std::set<std::string> in_log;
  for (const QuorumVoter& voter : quorum.voters) in_log.insert(line(voter.id));
  std::map<std::set<std::string>, std::vector<std::string>> configured;
  for (const QuorumNode& node : quorum.members()) {
    if (has_placeholder(node.settings.value("controller.quorum.voters"))) continue;
    std::set<std::string> ids;
    for (const std::string& voter : node.settings.list("controller.quorum.voters")) {
      ids.insert(voter.substr(0, voter.find('@')));
    }
    if (!ids.empty() && ids != in_log) configured[ids].push_back(named(node));
  }
  for (const auto& [ids, nodes] : configured) {
    problems.push_back(cluster::log_counts(fmt::format("{}", fmt::join(nodes, ", ")),
                                           fmt::format("{}", fmt::join(ids, ", ")),
                                           fmt::format("{}", fmt::join(in_log, ", "))));
  }
}

/// Kafka writes a new directory.id into a meta.properties that lacks one (KafkaRaftServer.initializeLogDirs).
void lacks_directory_id(const Quorum& quorum, Problems& problems) {
  if (!quorum.dynamic) return;
  for (const QuorumNode& node : quorum.members()) {
    if (!quorum.votes(node) || !node.metadata || node.meta.empty() || node.meta.contains("directory.id")) continue;
    problems.push_back(
        {fmt::format("meta.properties of {} has no directory.id, and the voter set has {} for this node: Kafka "
                     "generates another id at the next start, and the node then does not count as that voter",
                     named(node), quorum.voter(node.id)->directory_id),
         Advice(KafkaDocs::kDiskReplacement)});
  }
}

void another_disk(const Quorum& quorum, Problems& problems) {
  if (quorum.voters_may_be_outdated) return;
  const auto is_replaced = [&](const QuorumNode& node) {
    const auto is_voting_directory = [&](const QuorumNode& other) {
      return other.id == node.id && quorum.votes(other);
    };
    const bool is_data_only = node.has_partitions && !node.metadata;
    return quorum.voter(node.id) != nullptr && !is_data_only && std::ranges::none_of(quorum.nodes, is_voting_directory);
  };
  const bool can_elect = 2 * std::ranges::count_if(quorum.nodes, is_replaced) < std::ssize(quorum.voters);
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.is_member() || !is_replaced(node)) continue;
    problems.push_back(can_elect ? cluster::new_disk(named(node), node.id, node.meta.value("directory.id"),
                                                     quorum.voter(node.id)->directory_id)
                                 : cluster::new_disk_without_majority(named(node), {}));
  }
}

void two_voters(const Quorum& quorum, Problems& problems) {
  if (quorum.voters.size() != 2 || quorum.voters_are_assumed || quorum.voters_may_be_outdated) return;
  problems.push_back(cluster::two_voters(quorum.dynamic));
}

/// The first active controller would write the bootstrap records into the empty log, gives up, and so does the next.
void bootstrap_too_large(const Quorum& quorum, Problems& problems) {
  const ClusterState* const metadata = quorum.newest_metadata();
  if (metadata != nullptr && !metadata->features.empty()) return;
  const kraft::node::ControllerConfig limits;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.bootstrap || (node.bootstrap->records <= limits.max_records_per_batch &&
                            node.bootstrap->bytes <= limits.raft.max_batch_bytes)) {
      continue;
    }
    problems.push_back(
        {fmt::format("bootstrap.checkpoint of {} produces a batch of {} records and {} bytes, but the limit for the "
                     "metadata log is {} records and {} bytes, so no controller becomes active",
                     named(node), node.bootstrap->records, node.bootstrap->bytes, limits.max_records_per_batch,
                     limits.raft.max_batch_bytes),
         Advice(KafkaDocs::kProvisioning)});
  }
}

/// Everybody voted in the newest epoch, and nobody was elected.
void votes_were_split(const Quorum& quorum, Problems& problems) {
  const QuorumStateFile latest = quorum.latest();
  if (latest.leader_id >= 0 || latest.leader_epoch == 0) return;
  std::vector<std::string> votes;
  std::map<std::int64_t, std::size_t> counts;
  for (const QuorumNode& node : quorum.members()) {
    if (quorum.voter(node.id) == nullptr || !node.quorum_state || node.quorum_state->voted_id < 0) continue;
    if (node.quorum_state->leader_epoch != latest.leader_epoch) continue;
    votes.push_back(fmt::format("{} voted for {}", node.id.value(), node.quorum_state->voted_id));
    ++counts[node.quorum_state->voted_id];
  }
  const std::size_t majority = quorum.voters.size() / 2 + 1;
  if (votes.size() < 2 || std::ranges::any_of(counts, [&](const auto& count) { return count.second >= majority; }))
    return;
  problems.push_back(
      {fmt::format("no leader was elected in epoch {}: node {}. A split vote resolves within seconds, unless the "
                   "voters cannot reach each other",
                   latest.leader_epoch, fmt::join(votes, ", node ")),
       Advice(KafkaDocs::kDebugging)});
}

/// A voter that reaches nobody stands again and again; when it is back, its epoch deposes the leader.
void later_epoch_elsewhere(const Quorum& quorum, Problems& problems) {
  const QuorumNode* ahead = nullptr;
  const QuorumNode* leader = nullptr;
  for (const QuorumNode& node : quorum.members()) {
    if (quorum.voter(node.id) == nullptr || !node.quorum_state) continue;
    const QuorumStateFile& state = *node.quorum_state;
    if (state.leader_id == node.id.value()) leader = &node;
    if (state.leader_id < 0 && state.leader_epoch == quorum.latest().leader_epoch) ahead = &node;
  }
  if (ahead == nullptr || leader == nullptr || quorum.latest().leader_id >= 0) return;
  problems.push_back({fmt::format("{} is in epoch {}, but the leader, {}, is still in epoch {}. Either the two nodes "
                                  "cannot reach each other, or their files were copied at different times",
                                  named(*ahead), ahead->quorum_state->leader_epoch, named(*leader),
                                  leader->quorum_state->leader_epoch),
                      Advice(KafkaDocs::kDebugging)});
}

}  // namespace

std::string text(const Problem& problem) {
  constexpr const char* kLabels[] = {"problem", "warning", "unknown"};
  const std::string what = fmt::format("{}: {}\n", kLabels[static_cast<std::size_t>(problem.severity)], problem.what);
  const Advice& advice = problem.advice;
  if (advice.empty()) return what;
  if (!advice.is_remedy()) return fmt::format("{}    see: {}\n", what, advice.action());
  return fmt::format("{}only if: {}\n    fix: {} [{}]\n", what, advice.precondition(), advice.action(), advice.name());
}

std::vector<Problem> find_problems(const Quorum& quorum) {
  Problems problems;
  for (const QuorumNode& node : quorum.nodes) {
    const std::string newer = node.newer_format();
    if (newer.empty()) continue;
    problems.push_back({fmt::format("the state of {}: {}. This is not a fault of the node; only node and cluster ids "
                                    "were checked",
                                    named(node), newer),
                        {},
                        Problem::Severity::kUnknown});
  }
  if (!problems.empty()) {  // the other checks, and all remedies, are validated for known releases only
    for (const auto look : {id_given_twice, another_node_id, another_cluster, not_formatted, log_cannot_be_read})
      look(quorum, problems);
    for (Problem& problem : problems) problem.advice = {};
    return problems;
  }
  for (const auto look :
       {id_given_twice, another_node_id, another_cluster, another_quorum, not_formatted, log_cannot_be_read,
        configured_differently, one_address_for_all, knows_no_controller, lost_its_voters, settings_are_refused,
        find_refused_values, find_overridden_min_isr, voters_were_edited, listener_is_missing, another_listener,
        different_protocols, another_port, settings_and_log_disagree, lacks_directory_id, another_disk, two_voters,
        bootstrap_too_large, votes_were_split, later_epoch_elsewhere}) {
    look(quorum, problems);
  }
  if (std::ranges::count(quorum.nodes, QuorumNode::Membership::kOtherQuorum, &QuorumNode::membership) > 0) {
    for (Problem& problem : problems) {  // most remedies start a node
      if (problem.advice.is_remedy()) problem.advice = Advice(KafkaDocs::kProvisioning);
    }
  }
  return problems;
}

}  // namespace kraftsim::tools
