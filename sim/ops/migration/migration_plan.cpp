// One function for the checks, one for each step. Files are those of Kafka's documentation with this cluster's names in
// them, where they are known.
#include "sim/ops/migration/migration_plan.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/records/record.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/migration/controller_security.hpp"
#include "sim/ops/migration/disputed_settings.hpp"
#include "sim/ops/quorum/quorum.hpp"
#include "sim/ops/storage/zookeeper_data.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;
using cluster::KafkaDocs;
using cluster::Remedy;
using kraft::NodeId;
using CheckState = PlanCheck::State;

constexpr std::int32_t kFirstController = 3001;
constexpr std::int32_t kThousand = 1000;
constexpr const char* kSyncSign = "kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions";

constexpr const char* kFirstRoll = "Restart the brokers, ready to migrate";
constexpr const char* kCopy = "The metadata is copied";
constexpr const char* kSomeId = "CLUSTER_ID";
constexpr const char* kSomeBroker = "broker-1";
constexpr const char* kAnonymous = "User:ANONYMOUS";
constexpr const char* kSomeEnsemble = "ZOOKEEPER_CONNECT";
constexpr const char* kAclAuthorizer = "kafka.security.authorizer.AclAuthorizer";
constexpr const char* kStandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
constexpr const char* kStopControllers =
    "Stop all controllers, and disable their automatic restart (systemd, Kubernetes).";
constexpr const char* kDiscardControllers =
    "Deprovision the controllers: once the cluster works in ZooKeeper mode, delete the controllers' metadata "
    "directories. A later attempt needs newly formatted controllers; with a log that contains an earlier copy, the "
    "migration stays INACTIVE.";

/// By which the controller makes and changes topics (ControllerServer, ControllerApis, ConfigurationControlManager).
constexpr const char* kDecisions[] = {"num.partitions",
                                      "default.replication.factor",
                                      "min.insync.replicas",
                                      "unclean.leader.election.enable",
                                      "auto.leader.rebalance.enable",
                                      "leader.imbalance.check.interval.seconds",
                                      "delete.topic.enable",
                                      "remote.log.storage.system.enable",
                                      "unclean.leader.election.interval.ms",
                                      "controller.quota.window.num",
                                      "controller.quota.window.size.seconds",
                                      "create.topic.policy.class.name",
                                      "alter.config.policy.class.name"};
/// Prefixes of the defaults that complete a topic's configuration before it is validated (LogConfig.validate).
constexpr const char* kValidationDefaults[] = {"log.retention.ms",
                                               "log.retention.minutes",
                                               "log.retention.hours",
                                               "log.retention.bytes",
                                               "log.local.retention.",
                                               "log.cleanup.policy",
                                               "log.cleaner.min.compaction.lag.ms",
                                               "log.cleaner.max.compaction.lag.ms"};

std::string controller_metric(const char* name) {
  return fmt::format("kafka.controller:type=KafkaController,name={}", name);
}

std::string counted(std::size_t count, const char* one, const char* many) {
  return fmt::format("{} {}", count, count == 1 ? one : many);
}

/// As a snapshot has it: what a migration writes for topics, and the settings that are known.
std::int64_t metadata_bytes(const ClusterToMigrate& cluster) {
  using namespace kraft::records;
  std::int64_t bytes = 0;
  for (const cluster::TopicSpec& topic : cluster.spec.topics) {
    PartitionRecord partition;
    for (std::int32_t i = 0; i < topic.replication; ++i) {
      partition.replicas.push_back(cluster::broker_id(i + 1));
      partition.isr.push_back(cluster::broker_id(i + 1));
    }
    const std::int64_t each = size_bytes(TopicRecord{.name = "topic-name"}) + topic.partitions * size_bytes(partition);
    bytes += topic.count * each;
  }
  if (cluster.zookeeper) {
    for (const MetadataRecord& record : settings_records(cluster.zookeeper->state.settings))
      bytes += size_bytes(record);
  }
  return bytes;
}

/// Brokers that partitions name, and that were not registered (KRaftMigrationDriver.areZkBrokersReadyForMigration).
std::vector<NodeId> gone_with_replicas(const ClusterState& state) {
  std::set<NodeId> gone;
  for (const auto& [id, topic] : state.topics) {
    for (const auto& [index, partition] : topic.partitions) {
      for (const NodeId replica : partition.replicas) {
        if (!state.brokers.contains(replica)) gone.insert(replica);
      }
    }
  }
  return {gone.begin(), gone.end()};
}

/// node.id is a synonym in ZooKeeper mode.
std::optional<NodeId> configured_broker_id(const Deployment::Node& node) {
  const auto id =
      to_number<std::int32_t>(node.settings.value(node.settings.contains("broker.id") ? "broker.id" : "node.id"));
  return id >= 0 ? std::optional(NodeId(*id)) : std::nullopt;
}

class Planner {
 public:
  Planner(const ClusterToMigrate& cluster, const PlanOptions& options)
      : Planner(cluster, options, settings_of(cluster)) {}

  Planner(const ClusterToMigrate& cluster, const PlanOptions& options, Properties settings)
      : cluster_(cluster),
        options_(options),
        settings_(std::move(settings)),
        security_(controller_security(settings_)) {
    std::int32_t first = kFirstController;
    const auto is_taken = [&] {
      return std::ranges::any_of(cluster_.brokers, [&](NodeId broker) {
        return broker.value() >= first && broker.value() < first + options_.controllers;
      });
    };
    while (is_taken()) first += kThousand;
    for (std::int32_t i = 0; i < options_.controllers; ++i) controllers_.emplace_back(first + i);
    zookeeper_ = setting("zookeeper.connect");
    for (std::size_t i = 1; i <= cluster_.spec.coordinators.size() && setting("zookeeper.connect").empty(); ++i) {
      zookeeper_ += fmt::format("{}zookeeper-{}:2181", i > 1 ? "," : "", i);
    }
  }

  PlannedMigration plan() {
    PlannedMigration plan{
        .brokers = broker_count(),
        .servers = cluster_.spec.coordinators.size(),
        .unknown = unknown(),
        .checks = checks(),
        .hardware = {},
        .steps = {prepare(), provision(), first_roll(), copy(), second_roll(), finalise(), afterwards()}};
    if (cluster_.knows_topics) {
      std::size_t topics = 0;
      std::size_t partitions = 0;
      for (const cluster::TopicSpec& topic : cluster_.spec.topics) {
        topics += static_cast<std::size_t>(topic.count);
        partitions += static_cast<std::size_t>(topic.count) * static_cast<std::size_t>(topic.partitions);
      }
      plan.topics = topics;
      plan.partitions = partitions;
      plan.metadata_bytes = metadata_bytes(cluster_);
    }
    plan.hardware = hardware(plan.metadata_bytes);
    return plan;
  }

 private:
  static std::string fix(Remedy remedy, const std::array<std::string, 3>& arguments = {}) {
    return cluster::sentence(cluster::Advice(remedy, arguments));
  }
  static std::string see(KafkaDocs section) { return cluster::sentence(cluster::Advice(section)); }

  [[nodiscard]] std::optional<std::size_t> broker_count() const {
    if (!cluster_.knows_brokers) return std::nullopt;
    return std::max(cluster_.spec.brokers.size(), cluster_.brokers.size());
  }

  [[nodiscard]] std::string unknown() const {
    if (cluster_.zookeeper && !has_current_znodes()) {
      return fmt::format("The current brokers, topics and partitions are unknown, so nothing is simulated: {}.",
                         cluster_.zookeeper->incomplete);
    }
    if (cluster_.knows_brokers && cluster_.knows_topics) return {};
    return fmt::format("Not known: how many {} there are. Without them nothing is simulated, and no step has a length. "
                       "Give a copy of ZooKeeper's data directory as well.",
                       cluster_.knows_topics    ? "brokers"
                       : cluster_.knows_brokers ? "topics and partitions"
                                                : "brokers, topics and partitions");
  }

  /// Each as most of those brokers have it that have it; of values that are as frequent, the first.
  static Properties settings_of(const ClusterToMigrate& cluster) {
    std::map<std::pair<std::string, std::string>, std::size_t> brokers;  // that say so
    for (const Deployment::Node& node : cluster.settings) {
      for (const auto& [key, value] : node.settings) ++brokers[{key, value}];
    }
    Properties all;
    for (const Deployment::Node& node : cluster.settings) {
      for (const auto& [key, value] : node.settings) {
        std::string& chosen = all.try_emplace(key, value).first->second;
        if (brokers[{key, value}] > brokers[{key, chosen}]) chosen = value;
      }
    }
    return all;
  }
  [[nodiscard]] std::string setting(std::string_view key) const { return settings_.value(key); }

  /// Part of a generated file, without the values that depend on which broker's configuration it is generated from.
  [[nodiscard]] std::string undisputed(std::string (Planner::*generate)() const) const {
    std::vector<std::string> variants;
    for (const Deployment::Node& node : cluster_.settings) {
      Properties effective = node.settings;
      effective.erase(node.settings.hidden_key);
      variants.push_back((Planner(cluster_, options_, std::move(effective)).*generate)());
    }
    return mark_disputed((this->*generate)(), variants);
  }

  [[nodiscard]] std::string addresses() const {
    std::vector<std::string> found;
    for (std::size_t i = 0; i < controllers_.size(); ++i) found.push_back(fmt::format("controller-{}:9093", i + 1));
    return fmt::format("{}", fmt::join(found, ","));
  }

  /// How nodes find the controllers.
  [[nodiscard]] std::string quorum() const {
    if (!options_.static_quorum) return fmt::format("controller.quorum.bootstrap.servers={}\n", addresses());
    std::vector<std::string> voters;
    for (std::size_t i = 0; i < controllers_.size(); ++i) {
      voters.push_back(fmt::format("{}@controller-{}:9093", controllers_[i].value(), i + 1));
    }
    return fmt::format("controller.quorum.voters={}\n", fmt::join(voters, ","));
  }

  /// Where a broker is reached, as its settings say it of the listener between brokers.
  [[nodiscard]] std::string broker_address() const {
    for (const char* key : {"advertised.listeners", "listeners"}) {
      for (const std::string& listener : settings_.list(key)) {
        const std::string name = security_.inter_broker + "://";
        if (!listener.starts_with(name)) continue;
        const std::string address = listener.substr(name.size());
        if (!address.starts_with(':') && !address.starts_with("0.0.0.0") && !has_placeholder(address))
          return scenario::shell_word(address);
      }
    }
    return {};
  }

  /// Names of this plan's own, for what nobody has told.
  [[nodiscard]] std::vector<std::string> stand_ins() const {
    const auto all = [](const char* name, std::size_t count) {
      return count == 1 ? fmt::format("{}-1", name) : fmt::format("{0}-1 to {0}-{1}", name, count);
    };
    std::vector<std::string> names{all("controller", controllers_.size())};
    if (setting("zookeeper.connect").empty()) names.push_back(all("zookeeper", cluster_.spec.coordinators.size()));
    if (has_placeholder(zookeeper_)) names.emplace_back(kSomeEnsemble);
    if (broker_address().empty()) names.emplace_back(kSomeBroker);
    if (cluster_id().empty()) names.emplace_back(kSomeId);
    return names;
  }

  static std::string lines_of(const std::vector<std::string>& lines) {
    return lines.empty() ? "" : fmt::format("{}\n", fmt::join(lines, "\n"));
  }

  /// What every node says of the way to the controllers.
  [[nodiscard]] std::string way_to_controllers() const {
    return fmt::format("{}controller.listener.names={}\n{}\n{}", quorum(), security_.listener,
                       property_line("listener.security.protocol.map", security_.protocols),
                       lines_of(security_.for_all));
  }

  [[nodiscard]] std::string one_server() const { return zookeeper_.substr(0, zookeeper_.find(',')); }
  [[nodiscard]] std::string root() const {
    return zookeeper_.find('/') == std::string::npos ? "" : zookeeper_.substr(zookeeper_.find('/'));
  }
  [[nodiscard]] std::string shell() const {
    const std::string server = one_server().substr(0, one_server().find('/')) + root();
    return fmt::format("bin/zookeeper-shell.sh {}{}",
                       has_placeholder(zookeeper_) ? kSomeEnsemble : scenario::shell_word(server),
                       security_.zookeeper_tls ? " -zk-tls-config-file server.properties" : "");
  }
  [[nodiscard]] std::string shell(const std::string& command) const { return shell() + " " + command; }

  /// ACL znodes are no evidence: they can exist without an authorizer.
  [[nodiscard]] bool has_authorizer() const { return !setting("authorizer.class.name").empty(); }
  [[nodiscard]] std::size_t acl_count() const {
    return cluster_.zookeeper ? cluster_.zookeeper->state.settings.acls.size() : 0;
  }
  /// For nodes in KRaft mode. Only Kafka's ZooKeeper-based authorizer is replaced.
  [[nodiscard]] std::string authorizer_lines() const {
    if (cluster_.settings.empty()) {
      return fmt::format(
          "# only if the brokers use AclAuthorizer, and with their super.users:\n# authorizer.class.name={}\n",
          kStandardAuthorizer);
    }
    if (!has_authorizer()) return {};
    const std::string name = setting("authorizer.class.name");
    return property_line("authorizer.class.name", name == kAclAuthorizer ? kStandardAuthorizer : name) + "\n";
  }

  // ---- evidence: a check holds only if the input covers everything that it is about ----

  [[nodiscard]] bool has_current_znodes() const { return cluster_.zookeeper && cluster_.zookeeper->incomplete.empty(); }
  [[nodiscard]] bool has_all_broker_ids() const {
    return cluster_.counts_all_brokers && cluster_.brokers.size() == broker_count();
  }
  [[nodiscard]] bool has_all_configurations() const {
    return has_all_broker_ids() && !cluster_.settings.empty() && std::ranges::all_of(cluster_.brokers, [&](NodeId id) {
             return std::ranges::any_of(cluster_.settings,
                                        [&](const Deployment::Node& node) { return configured_broker_id(node) == id; });
           });
  }
  [[nodiscard]] std::string according_to_znodes() const {
    return fmt::format("According to ZooKeeper's data up to zxid {:#x}.", cluster_.zookeeper->last_zxid);
  }

  // ---- what must be so before ----

  [[nodiscard]] std::vector<PlanCheck> checks() const {
    std::vector<PlanCheck> found;
    const auto add = [&](CheckState state, std::string what, std::string how) {
      found.push_back({state, std::move(what), std::move(how)});
    };
    release(found);
    protocol_version(found);
    add(CheckState::kUnknown, "Nobody changes metadata.version or inter.broker.protocol.version before the end.",
        "Kafka does not support it meanwhile. Tell everybody who could.");
    node_ids(found);
    cluster_id(found);
    left_behind(found);
    log_dirs(found);
    replicas(found);
    add(CheckState::kUnknown, "ZooKeeper's servers are all well, and stay so until the end.",
        "The command srvr (echo srvr | nc HOST PORT) shows each server's mode, and one must be the leader. It is "
        "enabled by default; mntr must be listed in 4lw.commands.whitelist. Until all brokers run in KRaft mode, "
        "partition leader changes need a majority of the ZooKeeper servers.");
    policies(found);
    configurations(found);
    differences(found);
    security(found);
    authorizer(found);
    principals(found);
    if (!setting("control.plane.listener.name").empty()) {
      add(CheckState::kUnknown, "Brokers with KRaft have no listener of their own for the controller.",
          "control.plane.listener.name is set, and they refuse it: take it out when they restart with KRaft.");
    }
    add(CheckState::kHolds, "It is decided how the controllers' quorum is set up.",
        options_.static_quorum
            ? "Static: controller.quorum.voters names them. Who votes cannot change before Kafka 4.1."
            : "Dynamic (kraft.version 1): controllers can be added and replaced later. --static-quorum plans the "
              "other.");
    majority(found);
    return found;
  }

  void release(std::vector<PlanCheck>& found) const {
    const std::string what = "Every broker runs Kafka 3.9, the newest patch of it.";
    const std::string kafka_4 = "Kafka 4 has no ZooKeeper: it comes only after the end of the migration.";
    std::set<std::string> others = cluster_.releases;
    others.erase("3.9");
    if (!others.empty()) {
      found.push_back(
          {CheckState::kProblem, what,
           fmt::format("The files name {}. {} {}", fmt::join(others, ", "), kafka_4, see(KafkaDocs::kUpgrade))});
    } else {
      found.push_back({CheckState::kUnknown, what,
                       "JMX of each broker: kafka.server:type=app-info,id=ID, attribute Version. " + kafka_4});
    }
  }

  /// As MetadataVersion.fromVersionString reads it.
  static bool is_3_9(const std::string& version) {
    return version == "3.9" || version == "3.9-IV0" || version.starts_with("3.9.");
  }

  void protocol_version(std::vector<PlanCheck>& found) const {
    std::set<std::string> others;
    std::size_t known = 0;
    bool has_comment = false;
    for (const Deployment::Node& node : cluster_.settings) {
      const std::string version = node.settings.value("inter.broker.protocol.version");
      if (version.empty() || has_placeholder(version)) continue;
      ++known;
      if (is_3_9(version)) continue;
      others.insert(fmt::format("{} in {}", version, node.from));
      has_comment = has_comment || version.find('#') != std::string::npos;
    }
    const std::string what = "inter.broker.protocol.version is 3.9 on every broker.";
    if (!others.empty()) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("It is {}{}. {}", fmt::join(others, ", "),
                                   has_comment ? ": a comment needs a line of its own, or Kafka does not start" : "",
                                   has_comment ? fix(Remedy::kCorrectConfig) : see(KafkaDocs::kUpgrade))});
    } else if (known == cluster_.settings.size() && has_all_configurations()) {
      found.push_back({CheckState::kHolds, what, "So say their settings."});
    } else {
      found.push_back(
          {CheckState::kUnknown, what, "See each server.properties; without it, it is the version of the software."});
    }
  }

  void node_ids(std::vector<PlanCheck>& found) const {
    std::vector<std::string> without;
    for (const Deployment::Node& node : cluster_.settings) {
      if (!configured_broker_id(node) && !has_placeholder(node.settings.value("broker.id")))
        without.push_back(node.from);
    }
    if (!without.empty()) {
      found.push_back(
          {CheckState::kProblem, "Every broker's id is in its settings.",
           fmt::format("broker.id is missing in {}. {}", fmt::join(without, ", "), fix(Remedy::kPinBrokerId))});
    }
    if (!cluster_.twice.empty()) {
      found.push_back({CheckState::kProblem, "Every broker has an id of its own.",
                       fmt::format("{} stands in the settings of several.", line(cluster_.twice))});
    }
    if (has_current_znodes()) {
      std::vector<NodeId> absent;
      for (const Deployment::Node& node : cluster_.settings) {
        const auto id = configured_broker_id(node);
        if (id && !cluster_.zookeeper->state.brokers.contains(*id)) absent.push_back(*id);
      }
      if (!absent.empty()) {
        const bool one = absent.size() == 1;
        found.push_back({CheckState::kProblem, "Every broker of the settings is registered in ZooKeeper.",
                         fmt::format("{} {} not, but the plan counts {}. {}", line(absent), one ? "is" : "are",
                                     one ? "it" : "them", fix(Remedy::kStartMissingBroker))});
      }
    }
    const std::string what = "No controller has a broker's id: they share one space with KRaft.";
    if (has_all_broker_ids()) {
      found.push_back(
          {CheckState::kHolds, what,
           fmt::format("Brokers are {}; the controllers become {}.", line(cluster_.brokers), line(controllers_))});
    } else {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("The controllers become {}: see that no broker is one of these.{}",
                                   line(controllers_),
                                   cluster_.brokers.empty() ? "" : " Known are " + line(cluster_.brokers) + ".")});
    }
  }

  /// Empty if it is not known.
  [[nodiscard]] std::string cluster_id() const { return cluster_.zookeeper ? cluster_.zookeeper->cluster_id : ""; }

  void cluster_id(std::vector<PlanCheck>& found) const {
    const std::string what = "The controllers are formatted with the cluster's id.";
    if (!cluster_id().empty()) {
      found.push_back({CheckState::kHolds, what, fmt::format("It is {}.", cluster_id())});
    } else {
      found.push_back({CheckState::kUnknown, what, shell("get /cluster/id")});
    }
  }

  /// A new quorum that finds a finished copy in /migration believes that ZooKeeper has what it has: nothing. One that
  /// cannot read /migration tries again and again (KRaftMigrationDriver).
  void left_behind(std::vector<PlanCheck>& found) const {
    const std::string what = "No earlier migration has left its state behind.";
    const std::string deletion = fix(Remedy::kDeleteMigrationZnode, {shell()});
    const std::string if_null =
        "A null /migration, as zookeeper-security-migration.sh leaves it, blocks the migration up to "
        "Kafka 3.9.1; controllers of 3.9.2 recreate it (KAFKA-19480). ";
    if (cluster_.zookeeper && cluster_.zookeeper->kraft_controls) {
      found.push_back({CheckState::kProblem, what,
                       "A migration is under way or complete: /controller belongs to a KRaft controller. Do not "
                       "format new controllers. " +
                           see(KafkaDocs::kMigration)});
    } else if (cluster_.zookeeper && cluster_.zookeeper->migrated_up_to >= 0) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("/migration says that everything was copied, up to offset {}. A new quorum would "
                                   "overwrite ZooKeeper's topics with its own empty metadata. {}",
                                   cluster_.zookeeper->migrated_up_to, deletion)});
    } else if (!has_current_znodes()) {
      found.push_back({CheckState::kUnknown, what,
                       shell("get /migration") +
                           ": there is no such node, or its kraft_metadata_offset is -1. Else a new "
                           "quorum overwrites ZooKeeper's topics with its own empty metadata. " +
                           if_null + deletion});
    } else if (cluster_.zookeeper->migration_is_empty) {
      found.push_back({CheckState::kUnknown, what, "/migration exists and is null. " + if_null + deletion});
    } else {
      found.push_back({CheckState::kHolds, what, according_to_znodes()});
    }
  }

  void log_dirs(std::vector<PlanCheck>& found) const {
    const bool several = std::ranges::any_of(
        cluster_.settings, [](const Deployment::Node& node) { return node.settings.list("log.dirs").size() > 1; });
    found.push_back(
        {CheckState::kUnknown, "Every log directory is healthy.",
         fmt::format("JMX of each broker: kafka.log:type=LogManager,name=OfflineLogDirectoryCount is 0.{}",
                     several
                         ? " Brokers have several: until they run with KRaft, one that fails stops its whole broker."
                         : "")});
  }

  void replicas(std::vector<PlanCheck>& found) const {
    std::size_t single = 0;
    for (const cluster::TopicSpec& topic : cluster_.spec.topics) {
      if (topic.replication == 1) {
        single += static_cast<std::size_t>(topic.count) * static_cast<std::size_t>(topic.partitions);
      }
    }
    if (single > 0) {
      found.push_back({CheckState::kProblem, "Every partition has a second replica.",
                       fmt::format("{} not: nobody can use them while their broker restarts, three times or so.",
                                   single == 1 ? "One has" : fmt::format("{} have", single))});
    } else if (!cluster_.knows_topics) {
      found.push_back({CheckState::kUnknown, "Every partition has a second replica.",
                       "kafka-topics.sh --describe shows each topic's ReplicationFactor."});
    }
    const std::string what = "Every replica is in sync.";
    if (!has_current_znodes() || cluster_.zookeeper->state.brokers.empty()) {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("JMX of each broker: {} is 0, and so is {} of the controller. A broker that is gone "
                                   "for good and still has replicas keeps the migration from beginning.",
                                   kSyncSign, controller_metric("OfflinePartitionsCount"))});
      return;
    }
    if (const std::vector<NodeId> gone = gone_with_replicas(cluster_.zookeeper->state); !gone.empty()) {
      const bool one = gone.size() == 1;
      found.push_back({CheckState::kProblem, "Every broker that has replicas is there.",
                       fmt::format("{} {} not, and the migration would wait indefinitely. {}", line(gone),
                                   one ? "is" : "are", fix(Remedy::kStartMissingBroker))});
    }
    std::size_t lagging = 0;
    for (const auto& [id, topic] : cluster_.zookeeper->state.topics) {
      lagging += static_cast<std::size_t>(std::ranges::count_if(topic.partitions, [&](const auto& partition) {
        const auto is_registered = [&](NodeId broker) { return cluster_.zookeeper->state.brokers.contains(broker); };
        const auto& state = partition.second;
        return state.isr.size() < state.replicas.size() || !is_registered(state.leader) ||
               !std::ranges::all_of(state.isr, is_registered);
      }));
    }
    if (lagging == 0) {
      found.push_back({CheckState::kHolds, what, according_to_znodes()});
    } else {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("{} had no leader or an incomplete ISR when ZooKeeper's data was copied.",
                                   counted(lagging, "partition", "partitions"))});
    }
  }

  /// What a controller with KRaft does by its own settings, and one from among the brokers did by theirs.
  void policies(std::vector<PlanCheck>& found) const {
    if (setting("create.topic.policy.class.name").empty() && setting("alter.config.policy.class.name").empty()) return;
    found.push_back({CheckState::kUnknown, "The controllers have the classes of your policies.",
                     "Controllers ask them now, not brokers: copy their jars."});
    if (setting("alter.config.policy.class.name").empty()) return;
    found.push_back({CheckState::kUnknown, "The AlterConfigPolicy works with the input that KRaft gives it.",
                     "For incremental changes it receives different values than in ZooKeeper mode (KAFKA-19026). On "
                     "Kafka 3.9.2, alter.config.policy.kraft.compatibility.enable=true gives it KRaft's input "
                     "before the migration."});
  }

  void configurations(std::vector<PlanCheck>& found) const {
    if (!has_all_configurations()) {
      found.push_back({CheckState::kUnknown,
                       "Every broker has an explicit broker.id and the settings that this plan uses.",
                       "The input does not show the configuration of every broker. Give each server.properties, and "
                       "ZooKeeper's data, which lists the brokers."});
    }
    for (const Deployment::Node& node : cluster_.settings) {
      if (!node.settings.hidden_key.empty()) {
        found.push_back({CheckState::kProblem, fmt::format("Kafka reads every key in {}.", node.from),
                         fmt::format("{}. {}", byte_order_mark_text(node.from, node.settings.hidden_key),
                                     see(KafkaDocs::kConfiguration))});
      }
      for (const RefusedValue& value : refused_values(node.settings)) {
        found.push_back({value.certain ? CheckState::kProblem : CheckState::kUnknown,
                         fmt::format("Kafka accepts the values in {}.", node.from),
                         fmt::format("{}. {}", value.what,
                                     value.certain ? fix(Remedy::kCorrectConfig) : see(KafkaDocs::kConfiguration))});
      }
    }
    const std::string controller = "\n" + controller_properties();
    std::vector<std::string> unresolved;
    std::vector<std::string> omitted;
    for (const auto& [key, value] : settings_) {
      if (has_placeholder(value)) unresolved.push_back(key);
      const bool is_replaced = key == "broker.id" || key == "log.dir" || key == "inter.broker.protocol.version" ||
                               key == "security.inter.broker.protocol";
      if (!is_replaced && controller.find("\n" + property_line(key, "")) == std::string::npos) omitted.push_back(key);
    }
    if (!unresolved.empty() || settings_.contains("config.providers")) {
      found.push_back(
          {CheckState::kUnknown, "The controllers can resolve the brokers' placeholders.",
           "They need the classes of config.providers, and the variables and files that these read." +
               (unresolved.empty() ? ""
                                   : fmt::format(" Not resolved or checked here: {}.", fmt::join(unresolved, ", ")))});
    }
    if (!omitted.empty()) {
      found.push_back({CheckState::kUnknown,
                       "The controllers and their plugins need none of the other broker settings.",
                       fmt::format("Not copied to controller.properties: {}.", fmt::join(omitted, ", "))});
    }
  }

  /// Of the brokers' settings, those that the controllers get. A node's own certificate is nobody else's.
  [[nodiscard]] std::set<std::string> taken_over() const {
    std::set<std::string> keys{"zookeeper.connect",          "listener.security.protocol.map",
                               "inter.broker.listener.name", "security.inter.broker.protocol",
                               "authorizer.class.name",      "super.users"};
    keys.insert(std::begin(kDecisions), std::end(kDecisions));
    for (const std::string& line : security_.for_controllers) keys.insert(line.substr(0, line.find('=')));
    std::erase_if(keys, is_own_certificate);
    return keys;
  }

  void differences(std::vector<PlanCheck>& found) const {
    for (const std::string& key : taken_over()) {
      const bool is_secret = std::ranges::count(security_.secrets, key) > 0;
      std::map<std::string, std::vector<std::string>> others;  // files, by what they say
      for (const Deployment::Node& node : cluster_.settings) {
        const std::string value = node.settings.value(key);
        if (is_same_value(key, value, setting(key))) continue;
        others[value.empty() ? "not set" : is_secret ? "another" : value].push_back(node.from);
      }
      if (others.empty()) continue;
      std::vector<std::string> all;
      for (const auto& [value, files] : others) all.push_back(fmt::format("{} in {}", value, fmt::join(files, ", ")));
      const std::string what = fmt::format("All brokers have the same {}.", key);
      const std::string is = fmt::format("{}", fmt::join(all, "; "));
      if (is_secret) {
        found.push_back({CheckState::kUnknown, what, fmt::format("It is {}: copy the right one.", is)});
      } else {
        found.push_back({CheckState::kProblem, what,
                         fmt::format("It is {}; the other brokers have {}. Choose the value: the files below have "
                                     "\"...\" for each setting that depends on it.",
                                     is, setting(key))});
      }
    }
  }

  /// Only a majority can act.
  void majority(std::vector<PlanCheck>& found) const {
    const std::int32_t count = options_.controllers;
    const bool is_even = count % 2 == 0;
    const std::int32_t spare = (count - 1) / 2;
    if (spare > 0 && !is_even) return;
    found.push_back({spare == 0 ? CheckState::kProblem : CheckState::kUnknown,
                     "There are three controllers, or five.",
                     fmt::format("Of {} {} may fail{}: without a majority no partition gets a new leader.",
                                 counted(controllers_.size(), "controller", "controllers"),
                                 spare == 0 ? "none" : std::to_string(spare),
                                 is_even ? fmt::format(", as of {}", count - 1) : "")});
  }

  void security(std::vector<PlanCheck>& found) const {
    const auto open = [&](const char* what, std::string how) {
      found.push_back({CheckState::kUnknown, what, std::move(how)});
    };
    if (cluster_.settings.empty()) {
      open("The controllers have the brokers' security settings.",
           "None are known here, and the files below have none: give the brokers' server.properties as well. "
           "Otherwise see to it yourself that the controllers' listener is secured like the one between brokers, and "
           "that the controllers have the brokers' ssl.*, sasl.* and zookeeper.* settings, and those of new topics, "
           "which are theirs to make now: num.partitions, default.replication.factor, min.insync.replicas, "
           "remote.log.storage.system.enable.");
      return;
    }
    if (!security_.secrets.empty()) {
      open("The controllers have the brokers' secrets.",
           fmt::format("They are not printed: the files below have \"...\" instead. Copy them from a broker: {}.",
                       fmt::join(security_.secrets, ", ")));
    }
    if (security_.protocol.ends_with("SSL")) {
      open("Each controller has a certificate for its own host name, which the brokers trust.",
           "ssl.keystore.location says where it lies.");
    }
    if (security_.replaces_scram) {
      open("The controllers' listener has a login other than SCRAM.",
           fmt::format("SCRAM's passwords are in the metadata, and controllers need a leader before they have it "
                       "(KAFKA-15513). The files below use PLAIN there. Write {0}plain.sasl.jaas.config as "
                       "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"{1}\" "
                       "password=\"...\" user_{1}=\"...\"; with the same password twice: the last says whom "
                       "controllers let in.{2}",
                       security_.prefix, plain_user(),
                       security_.protocol == "SASL_SSL" ? "" : " Without TLS, PLAIN shows passwords to the network."));
    }
    if (!security_.mechanism.empty() && !security_.has_login) {
      open("The controllers log in to the brokers as these do to each other.",
           "The login is in no server.properties: then it is in the file that KAFKA_OPTS names "
           "(java.security.auth.login.config). Start the controllers with it, too, or the migration stands still once "
           "they are to tell the brokers what they have taken over.");
    }
    if (config_boolean(setting("zookeeper.set.acl")).value_or(false)) {
      open("The controllers may change what the brokers have written into ZooKeeper.",
           "zookeeper.set.acl protects it: the controllers, and zookeeper-shell.sh, must log in to ZooKeeper as the "
           "brokers do, with the Client section of the same file in KAFKA_OPTS, or a certificate with the same name.");
    }
  }

  /// The brokers', "kafka" if the settings do not say it.
  [[nodiscard]] std::string plain_user() const {
    return security_.principal.empty() ? "kafka" : security_.principal.substr(security_.principal.find(':') + 1);
  }

  /// Of the controllers: the brokers', and who votes and registers.
  [[nodiscard]] std::string super_users() const {
    std::string users = setting("super.users");
    if (is_super_user() || security_.principal.empty() || security_.principal == kAnonymous) {
      return users.empty() ? "..." : users;
    }
    return users + (users.empty() ? "" : ";") + security_.principal;
  }
  [[nodiscard]] bool is_super_user() const {
    const std::string users = ";" + setting("super.users") + ";";
    return !security_.principal.empty() && users.find(";" + security_.principal + ";") != std::string::npos;
  }

  /// StandardAuthorizer lets only super users in until it has read the rules, and it reads them from a leader.
  void principals(std::vector<PlanCheck>& found) const {
    if (!has_authorizer()) return;
    const bool share_principal =
        has_all_configurations() && std::ranges::all_of(cluster_.settings, [&](const Deployment::Node& node) {
          return controller_security(node.settings).principal == security_.principal;
        });
    const std::string what = "Controllers and brokers are super users of the controllers.";
    const std::string why = "Others may neither vote nor register before the rules are read.";
    if (security_.principal == kAnonymous && !is_super_user() && !has_placeholder(setting("super.users"))) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("{} Brokers speak to one another without a login, as {}, which is not a super "
                                   "user. Making it one gives every unauthenticated client full access. {}",
                                   why, kAnonymous, see(KafkaDocs::kAuthorization))});
    } else if (!security_.principal.empty() && share_principal) {
      found.push_back({CheckState::kHolds, what,
                       fmt::format("They log in as {}, and controller.properties has it in super.users.",
                                   security_.principal)});
    } else {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("{} Put the names they log in with into super.users of controller.properties; the "
                                   "controllers' into that of the brokers, too, before they restart.",
                                   why)});
    }
  }

  void authorizer(std::vector<PlanCheck>& found) const {
    const std::string set = setting("authorizer.class.name");
    const std::string what = "The authorizer can do without ZooKeeper.";
    if (set == kAclAuthorizer) {
      const bool on_all =
          has_all_configurations() && std::ranges::all_of(cluster_.settings, [&](const Deployment::Node& node) {
            return node.settings.value("authorizer.class.name") == set;
          });
      found.push_back(
          {on_all ? CheckState::kHolds : CheckState::kUnknown, what,
           "AclAuthorizer cannot, and StandardAuthorizer takes its place: on the controllers from the start, on "
           "brokers when they restart with KRaft. Its rules are copied. Every broker must use this authorizer today."});
    } else if (has_placeholder(set)) {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("A placeholder hides the class. In KRaft mode, {} replaces AclAuthorizer.",
                                   kStandardAuthorizer)});
    } else if (!set.empty() && set != kStandardAuthorizer) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("{} is not part of Kafka 3.9, and may not support KRaft. The files below keep it, "
                                   "because another authorizer would change who has access. {}",
                                   set, see(KafkaDocs::kAuthorization))});
    } else if (cluster_.settings.empty()) {
      found.push_back(
          {CheckState::kUnknown, what,
           fmt::format("The brokers' authorizer.class.name was not given{}, so the files below enable no authorizer. "
                       "If it is {}, controllers and KRaft brokers need StandardAuthorizer, or ACLs are not enforced.",
                       acl_count() > 0 ? " (ZooKeeper contains ACLs, but they may be unused)" : "", kAclAuthorizer)});
    } else if (set.empty() && acl_count() > 0) {
      found.push_back(
          {CheckState::kUnknown, "The ACLs in ZooKeeper are meant to be unenforced.",
           fmt::format("ZooKeeper contains {}, but the given brokers have no authorizer.class.name. The plan enables "
                       "no authorizer: one would deny every client that has no matching ACL.",
                       counted(acl_count(), "ACL", "ACLs"))});
    }
  }

  // ---- hardware ----

  /// "All of this cluster's metadata is 759 kB in Kafka's records; a"
  static std::string size_of_metadata(std::optional<std::int64_t> bytes) {
    constexpr std::int64_t kMegabyte = 1'000'000;
    if (!bytes) return "How large this cluster's metadata is depends on its topics, which are not known. A";
    return fmt::format("All of this cluster's metadata is {} in Kafka's records; a",
                       *bytes < kMegabyte ? fmt::format("{} kB", std::max<std::int64_t>(*bytes / 1000, 1))
                                          : fmt::format("{} MB", *bytes / kMegabyte));
  }

  [[nodiscard]] std::vector<std::string> hardware(std::optional<std::int64_t> bytes) const {
    return {
        fmt::format("{}, each on a machine and in a zone of its own, and on none of the brokers'.",
                    counted(controllers_.size(), "controller", "controllers")),
        "For each 5 GB of memory and 5 GB of disk, as Kafka's documentation says of a typical cluster.",
        size_of_metadata(bytes) +
            " controller keeps it in memory, and the last 100 MB of changes beside it (metadata.max.retention.bytes).",
        "An SSD that nothing else writes to: every change waits until a majority of the controllers has it on disk.",
        fmt::format("The network lets controllers reach one another, ZooKeeper's servers and the brokers' listener {}, "
                    "and brokers the controllers' port 9093.",
                    security_.inter_broker),
        "ZooKeeper's servers stay as they are until the end."};
  }

  // ---- steps ----

  [[nodiscard]] PlanStep prepare() const {
    return {.id = "prepare",
            .title = "Prepare",
            .is_simulated = false,
            .what = {"Settle what is open above. Let more be logged, on brokers and controllers, as long as it lasts.",
                     "Rehearse the move, also with what may go wrong on the way: kraftsim run CLUSTER --coordination "
                     "migration. CLUSTER is a scenario; kraftsim import makes one of a cluster's files.",
                     fmt::format("These names stand for yours: {}.", fmt::join(stand_ins(), ", "))},
            .files = {{"log4j.properties", "log4j.logger.org.apache.kafka.metadata.migration=TRACE\n"}},
            .unavailable = {"nothing"},
            .back = {"There is nothing to undo."}};
  }

  [[nodiscard]] std::string settings_of_decisions() const {
    std::string lines;
    for (const auto& [key, value] : settings_) {
      const auto begins_key = [&name = key](const char* prefix) { return name.starts_with(prefix); };
      if (std::ranges::count(kDecisions, key) > 0 || std::ranges::any_of(kValidationDefaults, begins_key)) {
        lines += property_line(key, value) + "\n";
      }
    }
    return lines;
  }

  /// Only configured voters are waited for (QuorumFeatures).
  [[nodiscard]] std::string controller_is_missing() const {
    if (options_.static_quorum) {
      return "The active controller logs \"Still waiting for all controller nodes ready to begin the migration\": the "
             "line ends with the controller that is not there, or has no zookeeper.metadata.migration.enable=true. " +
             fix(Remedy::kEnableMigration);
    }
    return "There are fewer controllers than you have started, or one has no "
           "zookeeper.metadata.migration.enable=true. The migration does not wait for them, and a controller "
           "without this setting ends it permanently when it becomes active. " +
           fix(Remedy::kEnableMigration);
  }

  [[nodiscard]] std::string controller_properties() const {
    std::vector<std::int32_t> others;
    for (std::size_t i = 1; i < controllers_.size(); ++i) others.push_back(controllers_[i].value());
    std::string settings = "process.roles=controller\n";
    if (!others.empty()) settings += fmt::format("# {} on the others:\n", fmt::join(others, ", "));
    settings += lines_of({property_line("node.id", line(controllers_.front())),
                          property_line("listeners", security_.listener + "://:9093"),
                          "# each controller's own host name, which all nodes resolve and any certificate contains:",
                          property_line("advertised.listeners", security_.listener + "://controller-1:9093")});
    settings += way_to_controllers();
    settings += lines_of({"log.dirs=/var/lib/kafka/metadata", "zookeeper.metadata.migration.enable=true",
                          property_line("zookeeper.connect", zookeeper_),
                          property_line("inter.broker.listener.name", security_.inter_broker)});
    settings += lines_of(security_.for_controllers) + authorizer_lines();
    if (has_authorizer()) settings += property_line("super.users", super_users()) + "\n";
    return settings + settings_of_decisions();
  }

  [[nodiscard]] PlanStep provision() const {
    const std::string id = cluster_id().empty() ? kSomeId : scenario::shell_word(cluster_id());
    PlanStep step{
        .id = "controllers",
        .title = "Start the controllers",
        .what = {"They find ZooKeeper and wait for the brokers; nothing changes for anybody."},
        .files = {{"controller.properties", undisputed(&Planner::controller_properties)}},
        .unavailable = {"nothing"},
        .signs = {{"active controller", controller_metric("ZkMigrationState"), "2"},
                  {"active controller", "transitioning from WAIT_FOR_CONTROLLER_QUORUM to WAIT_FOR_BROKERS", "", true}},
        .if_not =
            {controller_is_missing(),
             "ZkMigrationState is 0, or controllers end with \"Should not have ZK migrations enabled\": the first "
             "active controller ran without this setting, and their log keeps that for good. " +
                 fix(Remedy::kReformatMigrationControllers)},
        .rollback = cluster::Advice(Remedy::kRollBackBeforeCopy),
        .back = {kStopControllers, kDiscardControllers}};
    if (id == kSomeId) step.commands.push_back(shell("get /cluster/id"));
    if (options_.static_quorum) {
      step.commands.push_back(
          fmt::format("bin/kafka-storage.sh format --cluster-id={} --config controller.properties", id));
    } else {
      std::vector<std::string> voters;
      for (std::size_t i = 0; i < controllers_.size(); ++i) {
        step.commands.push_back(fmt::format("DIR_{}=$(bin/kafka-storage.sh random-uuid)   # once, for all", i + 1));
        voters.push_back(fmt::format("{0}@controller-{1}:9093:$DIR_{1}", controllers_[i].value(), i + 1));
      }
      step.commands.push_back(
          fmt::format("bin/kafka-storage.sh format --cluster-id={} --config controller.properties "
                      "--initial-controllers \"{}\"",
                      id, fmt::join(voters, ",")));
    }
    step.commands.emplace_back("bin/kafka-server-start.sh -daemon controller.properties");
    return step;
  }

  [[nodiscard]] std::vector<std::string> missing_in_a_roll() const {
    std::vector<std::string> missing{
        "the partitions that a broker leads, when it stops, until clients find the new leaders and repeat what failed"};
    const auto is_single = [](const cluster::TopicSpec& topic) { return topic.replication == 1; };
    if (!cluster_.knows_topics || std::ranges::any_of(cluster_.spec.topics, is_single)) {
      missing.emplace_back("partitions with one replica, while their broker restarts");
    }
    missing.emplace_back("writes with acks=all to topics whose min.insync.replicas is as large as their replication");
    return missing;
  }

  [[nodiscard]] std::vector<std::string> restart_each(const char* settings) const {
    return {fmt::format("One broker after the other: stop it, change its settings, start it. {}", settings),
            fmt::format("Stop one only while {} is 0 on every broker, the first one, too, and while ZooKeeper has a "
                        "leader.",
                        kSyncSign)};
  }

  [[nodiscard]] PlanStep first_roll() const {
    const bool generated = std::ranges::any_of(cluster_.brokers, [](NodeId id) { return id.value() > kThousand; });
    return {
        .id = "brokers_migrating",
        .title = kFirstRoll,
        .what = restart_each("Everything else stays, ZooKeeper's settings too."),
        .files = {{"server.properties", std::string("# added\n") +
                                            (generated ? "broker.id.generation.enable=false\n" : "") +
                                            "zookeeper.metadata.migration.enable=true\n"
                                            "inter.broker.protocol.version=3.9\n" +
                                            undisputed(&Planner::way_to_controllers)}},
        .commands = {"bin/kafka-server-stop.sh", "bin/kafka-server-start.sh -daemon server.properties"},
        .unavailable = missing_in_a_roll(),
        .signs = {{"active controller", controller_metric("MigratingZkBrokerCount"),
                   broker_count() ? std::to_string(*broker_count()) : "the number of brokers"}},
        .if_not = {"The next step begins by itself when the last broker is back. From then on, its rollback applies."},
        .rollback = cluster::Advice(Remedy::kRollBackBeforeCopy),
        .back = {"Restart the changed brokers one by one with their previous settings.", kStopControllers,
                 kDiscardControllers}};
  }

  /// The controller commits twice a second at least, and writes into /migration how far ZooKeeper has that. It raises
  /// ZkWriteBehindLag's offset before it does so (KRaftMigrationDriver.MetadataChangeEvent): where every write to
  /// ZooKeeper fails, this metric is 0 all the same.
  [[nodiscard]] PlanSign zookeeper_follows() const {
    return {"znode /migration", "kraft_metadata_offset", "higher a few seconds later: " + shell("get /migration")};
  }
  [[nodiscard]] std::string see_that_zookeeper_follows() const {
    return fmt::format(
        "See that ZooKeeper still gets what changes: {}, twice, a few seconds apart. "
        "kraft_metadata_offset must rise. If it does not, do not continue. {}",
        shell("get /migration"), fix(Remedy::kRestartActiveController));
  }

  /// Tried on a real cluster, as all that can go wrong here: data/kafka_migration_lost_answers.json.
  [[nodiscard]] std::string write_incomplete_topic_anew() const {
    return fmt::format("Find it: {} lists a znode \"state\" for each partition of the others. {}",
                       shell("ls -R /brokers/topics"), fix(Remedy::kRewriteIncompleteTopic, {shell(), "TOPIC"}));
  }

  /// A controller from among the brokers takes the epoch after /controller_epoch. It refuses to change partitions that
  /// were written with a higher one, which KRaft's may be (KAFKA-20488; PartitionStateMachine). Raised while the KRaft
  /// controllers run, it would stop their writes, which check its version: therefore in between.
  [[nodiscard]] std::vector<std::string> take_control_back() const {
    return {fmt::format(
                "Stop changing topics and settings, and wait until {} of the active controller stays below 10 while "
                "kraft_metadata_offset still rises: what ZooKeeper does not have by then is lost.",
                controller_metric("ZkWriteBehindLag")),
            "Stop all controllers at once, and disable their automatic restart (systemd, Kubernetes): one that returns "
            "can take /controller again. Kill any that still runs after a few seconds, since one that writes to "
            "ZooKeeper may never exit. No partition gets a new leader from now on, so do the next three steps "
            "without a pause.",
            fmt::format("Compare two epochs, and keep what is printed: {}; {}, there kraft_controller_epoch. If the "
                        "first is lower, raise it above the other: {}. Otherwise the new controller cannot change the "
                        "partitions that the KRaft controllers have changed (KAFKA-20488).",
                        shell("get /controller_epoch"), shell("get /migration"), shell("set /controller_epoch NUMBER")),
            shell("delete /controller") + ". Then ActiveControllerCount of one broker is 1.",
            shell("delete /migration") + ". Left behind, it lets a later attempt overwrite ZooKeeper's topics."};
  }

  /// ZooKeeper's brokers refuse the settings of KRaft's controllers unless they are to migrate.
  [[nodiscard]] std::string restart_as_before(const char* how) const {
    return fmt::format("Restart the brokers {} with the settings that they had before \"{}\": without {}, "
                       "controller.listener.names and zookeeper.metadata.migration.enable.",
                       how, kFirstRoll, quorum().substr(0, quorum().find('=')));
  }

  [[nodiscard]] PlanStep copy() const {
    std::vector<std::string> back{see_that_zookeeper_follows()};
    std::ranges::copy(take_control_back(), std::back_inserter(back));
    back.push_back(restart_as_before("one by one"));
    back.emplace_back(kDiscardControllers);
    return {
        .id = "metadata",
        .title = kCopy,
        .what =
            {"It begins by itself once the last broker is back. The KRaft controller takes /controller from the "
             "brokers, reads everything from ZooKeeper and writes it into its log. From then on it writes every "
             "change to both.",
             "Let nobody create topics meanwhile: one that a broker has begun in ZooKeeper can end the writes "
             "there.",
             "From now on until the end, set no client metrics (kafka-client-metrics.sh): the next controller stops at "
             "them. And take no client id or address its last quota: ZooKeeper never hears of that.",
             "Alerts on the brokers' ActiveControllerCount fire from now on: it is 1 on a controller."},
        .unavailable =
            {"changes of topics, settings and ISRs, and new leaders for partitions whose broker fails, until the "
             "copy is done; clients read and write on"},
        .signs = {{"active controller", "Completed migration of metadata from ZooKeeper to KRaft", "", true},
                  {"active controller", "transitioning from KRAFT_CONTROLLER_TO_BROKER_COMM to DUAL_WRITE", "", true},
                  {"active controller", controller_metric("ZkMigrationState"), "1"},
                  zookeeper_follows(),
                  {"active controller", controller_metric("ZkWriteBehindLag"), "below 10 when nothing changes"}},
        .if_not =
            {"It does not begin: the active controller logs why, \"Still waiting for ZK brokers\".",
             "kraft_metadata_offset stands still: the connection to ZooKeeper broke before an answer came, and the "
             "active controller takes its own change for another controller's. It logs \"Conditional update on KRaft "
             "Migration ZNode failed\" or, again and again, \"Encountered ZooKeeper error during event "
             "MetadataChangeEvent\". From then on it writes nothing to ZooKeeper, and brokers that run with ZooKeeper "
             "hear of no new leaders. ZkWriteBehindLag stays 0 all the while. " +
                 fix(Remedy::kRestartActiveController),
             "It stays in BECOME_CONTROLLER after \"Unable to claim leadership\": the same, while it took /controller. "
             "No controller can act. The previous fix applies.",
             "A controller stays in SYNC_KRAFT_TO_ZK, and logs errors of SyncKRaftMetadataEvent: ZooKeeper has only a "
             "part of some topic, since its creation was interrupted. " +
                 write_incomplete_topic_anew(),
             "The active controller logs an error of MetadataChangeEvent, and kraft_metadata_offset rises all the "
             "same: it has given up a change, though it may say that it will retry. Brokers that run with ZooKeeper do "
             "not hear of it. If a broker had just stopped, clients take it for the leader of its partitions until the "
             "next controller is active. The cause is an incomplete topic or an expired ZooKeeper session; the "
             "fixes above apply."},
        .rollback = cluster::Advice(Remedy::kRollBackDualWrite),
        .back = std::move(back)};
  }

  [[nodiscard]] PlanStep second_roll() const {
    std::string settings = "process.roles=broker\n# the number that broker.id was:\nnode.id=...\n";
    settings += undisputed(&Planner::way_to_controllers);
    settings += undisputed(&Planner::authorizer_lines);
    settings += "# removed: broker.id, inter.broker.protocol.version, control.plane.listener.name, zookeeper.*\n";
    std::vector<std::string> back{
        see_that_zookeeper_follows(),
        fmt::format("Restart the brokers one by one with the settings that they had after \"{}\"; "
                    "zookeeper.metadata.migration.enable stays true.",
                    kFirstRoll)};
    std::ranges::copy(take_control_back(), std::back_inserter(back));
    back.push_back(restart_as_before("one by one a second time"));
    back.emplace_back(kDiscardControllers);
    std::vector<std::string> what = restart_each("Their data stays, and nothing is formatted.");
    what.emplace_back(fmt::format(
        "Before each, see that kraft_metadata_offset of /migration rises, and that the active controller has "
        "logged no error of MetadataChangeEvent: else brokers that still run with ZooKeeper hear of no new "
        "leaders. What helps stands in \"{}\".",
        kCopy));
    return {.id = "brokers_kraft",
            .title = "Restart the brokers with KRaft",
            .what = std::move(what),
            .files = {{"server.properties", settings}},
            .commands = {"bin/kafka-server-stop.sh", "bin/kafka-server-start.sh -daemon server.properties"},
            .unavailable = missing_in_a_roll(),
            .signs = {{"active controller", controller_metric("MigratingZkBrokerCount"), "0"},
                      {"active controller", controller_metric("ZkMigrationState"), "1"},
                      zookeeper_follows()},
            .if_not = {"kraft_metadata_offset does not rise. " + fix(Remedy::kRestartActiveController)},
            .rollback = cluster::Advice(Remedy::kRollBackKraftBrokers),
            .back = std::move(back)};
  }

  [[nodiscard]] PlanStep finalise() const {
    return {
        .id = "finalised",
        .title = "Finalise: no way back from here",
        .what =
            {"Stay in the step before for as long as you want to be able to return, days or weeks: changes still go to "
             "ZooKeeper, as long as kraft_metadata_offset rises. Beware: a controller that becomes active without the "
             "flag finalises, even by accident.",
             "Then restart the controllers one by one without the migration, the active one last.",
             "A controller that was writing to ZooKeeper may hang during shutdown. " +
                 fix(Remedy::kKillStuckController)},
        .files = {{"controller.properties",
                   "# removed: zookeeper.metadata.migration.enable, zookeeper.connect and all other zookeeper.*\n"}},
        .commands = {"bin/kafka-server-stop.sh", "bin/kafka-server-start.sh -daemon controller.properties"},
        .unavailable = {"changes of topics, settings and ISRs, while the controllers elect"},
        .signs = {{"active controller", controller_metric("ZkMigrationState"), "3"}}};
  }

  [[nodiscard]] PlanStep afterwards() const {
    return {.id = "afterwards",
            .title = "Afterwards",
            .is_simulated = false,
            .what = {"Once ZkMigrationState is 3 and no node has zookeeper.connect, ZooKeeper can be shut down, unless "
                     "another application uses it. metadata.version may change again, and Kafka 4 is open."},
            .commands = {fmt::format("bin/kafka-metadata-quorum.sh --bootstrap-server {}{} describe --status",
                                     broker_address().empty() ? std::string(kSomeBroker) + ":9092" : broker_address(),
                                     security_.protocol == "PLAINTEXT" ? "" : " --command-config client.properties")},
            .unavailable = {"nothing"}};
  }

  const ClusterToMigrate& cluster_;
  PlanOptions options_;
  std::vector<NodeId> controllers_;
  Properties settings_;  // of the brokers
  ControllerSecurity security_;
  std::string zookeeper_;  // zookeeper.connect
};

}  // namespace

ClusterToMigrate read_cluster_to_migrate(const std::vector<fs::path>& given) {
  ClusterToMigrate cluster;
  std::vector<fs::path> paths;
  for (const fs::path& path : given) std::ranges::move(look_into(path), std::back_inserter(paths));
  std::vector<fs::path> settings;
  std::ranges::copy_if(paths, std::back_inserter(settings), is_deployment);
  Deployment deployment = read_deployment(settings);
  add_settings_in_log_dirs(paths, deployment);
  cluster.releases = std::move(deployment.releases);
  for (Deployment::Node& node : deployment.nodes) {
    if (node.settings.contains("process.roles")) {
      throw FileError(node.from + ": process.roles is set, so this cluster runs with KRaft already");
    }
    if (const auto id = configured_broker_id(node)) {
      const bool again = std::ranges::count(cluster.brokers, *id) > 0;
      if (again && std::ranges::count(cluster.twice, *id) == 0) cluster.twice.emplace_back(*id);
      cluster.brokers.emplace_back(*id);
    }
    cluster.settings.push_back(std::move(node));
  }
  const std::string connect =
      cluster.settings.empty() ? "" : cluster.settings.front().settings.value("zookeeper.connect");
  std::vector<fs::path> data;
  std::ranges::copy_if(paths, std::back_inserter(data), is_zookeeper_data);
  cluster.counts_all_brokers = deployment.has_all_nodes;
  if (!data.empty()) {
    cluster.zookeeper = read_zookeeper_cluster(data, connect);
    const ClusterState& state = cluster.zookeeper->state;
    cluster.counts_all_brokers = cluster.zookeeper->incomplete.empty() && !state.brokers.empty();
    for (const auto& [id, broker] : state.brokers) cluster.brokers.push_back(id);
    std::ranges::copy(gone_with_replicas(state), std::back_inserter(cluster.brokers));
  }
  std::ranges::sort(cluster.brokers);
  const auto same = std::ranges::unique(cluster.brokers);
  cluster.brokers.erase(same.begin(), same.end());
  return cluster;
}

PlannedMigration plan_migration(const ClusterToMigrate& cluster, const PlanOptions& options) {
  return Planner(cluster, options).plan();
}

}  // namespace kraftsim::tools
