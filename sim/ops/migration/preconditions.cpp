// The preconditions of a migration, one function each. A precondition holds only if the input decides it for every
// broker that the input shows; otherwise it is reported as unknown, with a way to check it.
#include "sim/ops/migration/detail/plan_context.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/migration/detail/disputed_settings.hpp"
#include "sim/ops/quorum/quorum.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace {

using CheckState = PlanCheck::State;

class Preconditions : PlanContext {
 public:
  using PlanContext::PlanContext;

  [[nodiscard]] std::vector<PlanCheck> checks() const {
    std::vector<PlanCheck> found;
    const auto add = [&](CheckState state, std::string what, std::string how) {
      found.push_back({state, std::move(what), std::move(how)});
    };
    manager(found);
    release(found);
    protocol_version(found);
    add(CheckState::kUnknown, "metadata.version and inter.broker.protocol.version stay unchanged during the migration.",
        "Kafka does not support changing them until the migration is finalised. Inform all cluster administrators.");
    node_ids(found);
    cluster_id(found);
    left_behind(found);
    log_dirs(found);
    replicas(found);
    spare_replicas(found);
    add(CheckState::kUnknown, "All ZooKeeper servers are healthy throughout the migration.",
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
      add(CheckState::kUnknown, "KRaft brokers have no control plane listener.",
          "control.plane.listener.name is set, which KRaft brokers reject. Remove it when you restart the brokers in "
          "KRaft mode.");
    }
    add(CheckState::kHolds, "The type of controller quorum is chosen.",
        options_.static_quorum
            ? "Static: controller.quorum.voters lists the voters. The voter set cannot change before Kafka 4.1."
            : "Dynamic (kraft.version 1): controllers can be added and replaced later. Use --static-quorum to plan a "
              "static quorum.");
    majority(found);
    return found;
  }

 private:
  using PlanContext::cluster_id;

  [[nodiscard]] bool has_all_broker_ids() const { return cluster_.brokers.size() == broker_count(); }
  /// A precondition that is met by every broker of the input, which need not be every broker of the cluster.
  [[nodiscard]] PlanCheck holds_for_brokers(const std::string& what, const std::string& how) const {
    const std::string given = support::plural(std::ssize(cluster_.brokers), "broker", "brokers");
    return {CheckState::kHolds, what,
            cluster_.counts_all_brokers ? how : fmt::format("It holds for the {} given. {}", given, how)};
  }
  [[nodiscard]] bool has_all_configurations() const {
    return has_all_broker_ids() && !cluster_.settings.empty() && std::ranges::all_of(cluster_.brokers, [&](NodeId id) {
             return std::ranges::any_of(cluster_.settings,
                                        [&](const Deployment::Node& node) { return configured_broker_id(node) == id; });
           });
  }
  /// The input shows a broker whose configuration it does not have.
  [[nodiscard]] bool lacks_a_configuration() const {
    return cluster_.settings.size() < std::max({cluster_.brokers.size(), broker_count().value_or(0), std::size_t{1}});
  }
  [[nodiscard]] std::string according_to_znodes() const {
    return fmt::format("According to ZooKeeper's data up to zxid {:#x}.", cluster_.zookeeper->last_zxid);
  }

  /// An operator or chart overwrites the files and restarts the processes that the steps below change by hand.
  void manager(std::vector<PlanCheck>& found) const {
    const auto add = [&](const char* tool, const char* procedure) {
      found.push_back({CheckState::kUnknown, fmt::format("The migration is performed through {}.", tool),
                       fmt::format("{} Do not apply the files, commands and rollback steps below by hand; they show "
                                   "what happens in each phase and how to verify it.",
                                   procedure)});
    };
    switch (cluster_.manager) {
      case Deployment::Manager::kNone: return;
      case Deployment::Manager::kStrimzi:
        return add("Strimzi",
                   "Use Strimzi 0.45, the last release that supports ZooKeeper. Define the brokers as KafkaNodePools, "
                   "add a pool with the controller role, and set the Kafka resource's annotation strimzi.io/kraft to "
                   "migration. In the state KRaftPostMigration, set it to enabled to finalise, or to rollback.");
      case Deployment::Manager::kConfluentOperator:
        return add("Confluent for Kubernetes", "Create a KRaftController and a KRaftMigrationJob resource.");
      case Deployment::Manager::kHelmChart:
        return add("the Helm chart", "Follow the ZooKeeper migration procedure in the README of your chart version.");
    }
  }

  void release(std::vector<PlanCheck>& found) const {
    const std::string what = "Every broker runs the latest patch release of Kafka 3.9.";
    const std::string kafka_4 = "Kafka 4 does not support ZooKeeper, so upgrade only after finalising the migration.";
    std::set<std::string> others = cluster_.releases;
    others.erase("3.9");
    if (!others.empty()) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("The input specifies Kafka {}. {} {}", fmt::join(others, ", "), kafka_4,
                                   see(KafkaDocs::kUpgrade))});
    } else {
      found.push_back(
          {CheckState::kUnknown, what,
           "On each broker, check the Version attribute of kafka.server:type=app-info,id=ID in JMX. " + kafka_4});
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
      has_comment = has_comment || version.contains('#');
    }
    const std::string what = "inter.broker.protocol.version is 3.9 on every broker.";
    if (!others.empty()) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("Found {}{}. {}", fmt::join(others, ", "),
                                   has_comment ? ": a comment must be on its own line, or Kafka does not start" : "",
                                   has_comment ? fix(Remedy::kCorrectConfig) : see(KafkaDocs::kUpgrade))});
    } else if (known == cluster_.settings.size() && has_all_configurations()) {
      found.push_back(holds_for_brokers(what, "Verified in each broker's configuration."));
    } else {
      found.push_back({CheckState::kUnknown, what,
                       "Check each server.properties. If it is not set, it defaults to the broker's release."});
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
          {CheckState::kProblem, "Every broker has an explicit broker.id.",
           fmt::format("broker.id is missing in {}. {}", fmt::join(without, ", "), fix(Remedy::kPinBrokerId))});
    }
    if (!cluster_.twice.empty()) {
      found.push_back({CheckState::kProblem, "Broker ids are unique.",
                       fmt::format("Found in more than one configuration: {}.", line(cluster_.twice))});
    }
    if (has_current_znodes()) {
      std::vector<NodeId> absent;
      for (const Deployment::Node& node : cluster_.settings) {
        const auto id = configured_broker_id(node);
        if (id && !cluster_.zookeeper->state.brokers.contains(*id)) absent.push_back(*id);
      }
      if (!absent.empty()) {
        const bool one = absent.size() == 1;
        found.push_back({CheckState::kProblem, "Every configured broker is registered in ZooKeeper.",
                         fmt::format("{} {} not registered, but the plan includes {}. {}", line(absent),
                                     one ? "is" : "are", one ? "it" : "them", fix(Remedy::kStartMissingBroker))});
      }
    }
    const std::string what = "Controller ids differ from broker ids, because KRaft uses one id space for both.";
    if (has_all_broker_ids()) {
      found.push_back(
          holds_for_brokers(what, fmt::format("The broker ids are {}, and the plan assigns {} to the controllers.",
                                              line(cluster_.brokers), line(controllers_))));
    } else {
      found.push_back(
          {CheckState::kUnknown, what,
           fmt::format("The plan assigns {} to the controllers. Verify that no broker uses these ids.{}",
                       line(controllers_),
                       cluster_.brokers.empty() ? "" : " Known broker ids: " + line(cluster_.brokers) + ".")});
    }
  }

  void cluster_id(std::vector<PlanCheck>& found) const {
    const std::string what = "The controllers are formatted with the existing cluster id.";
    if (!cluster_id().empty()) {
      found.push_back({CheckState::kHolds, what, fmt::format("The cluster id is {}.", cluster_id())});
    } else {
      found.push_back({CheckState::kUnknown, what, "To read it, run " + shell("get /cluster/id") + "."});
    }
  }

  /// A new quorum that finds a finished copy in /migration believes that ZooKeeper has what it has: nothing. One that
  /// cannot read /migration tries again and again (KRaftMigrationDriver).
  void left_behind(std::vector<PlanCheck>& found) const {
    const std::string what = "ZooKeeper contains no state from an earlier migration.";
    const std::string deletion = fix(Remedy::kDeleteMigrationZnode, {shell()});
    const std::string if_null =
        "A null /migration znode, which zookeeper-security-migration.sh creates, blocks the migration up to Kafka "
        "3.9.1; Kafka 3.9.2 controllers recreate it (KAFKA-19480). ";
    if (cluster_.zookeeper && cluster_.zookeeper->kraft_controls) {
      found.push_back({CheckState::kProblem, what,
                       "A migration is under way or complete: /controller belongs to a KRaft controller. Do not "
                       "format new controllers. " +
                           see(KafkaDocs::kMigration)});
    } else if (cluster_.zookeeper && cluster_.zookeeper->migrated_up_to >= 0) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("/migration records a completed copy up to offset {}. A new quorum would "
                                   "overwrite ZooKeeper's topics with its own empty metadata. {}",
                                   cluster_.zookeeper->migrated_up_to, deletion)});
    } else if (!has_current_znodes()) {
      found.push_back({CheckState::kUnknown, what,
                       "Run " + shell("get /migration") +
                           ": the znode must be absent, or its kraft_metadata_offset must be -1. Otherwise a new "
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
         fmt::format("On each broker, verify that kafka.log:type=LogManager,name=OfflineLogDirectoryCount is 0.{}",
                     several ? " Some brokers have multiple log directories. Until such a broker runs in KRaft mode, "
                               "one failed directory shuts it down."
                             : "")});
  }

  /// `replicas` covers partitions with one replica.
  void spare_replicas(std::vector<PlanCheck>& found) const {
    const std::int64_t of_brokers = config_integer(setting(keys::kMinInsyncReplicas.name)).value_or(1);
    std::int64_t without_spare = 0;
    for (const cluster::TopicSpec& topic : cluster_.spec.topics) {
      const std::int64_t min_isr = topic.min_insync > 0 ? topic.min_insync : of_brokers;
      if (topic.replication > 1 && min_isr >= topic.replication)
        without_spare += std::int64_t{topic.count} * topic.partitions;
    }
    const std::string what = "Every partition has more replicas than its min.insync.replicas.";
    if (without_spare > 0) {
      found.push_back({CheckState::kProblem, what,
                       support::plural(without_spare, "partition rejects", "partitions reject") +
                           " acks=all writes whenever a broker with a replica restarts, which each does about three "
                           "times. Add a replica, or lower min.insync.replicas."});
    } else if (!cluster_.knows_topics) {
      found.push_back(
          {CheckState::kUnknown, what, "kafka-topics.sh --describe --at-min-isr-partitions lists those that do not."});
    }
  }

  void replicas(std::vector<PlanCheck>& found) const {
    std::size_t single = 0;
    for (const cluster::TopicSpec& topic : cluster_.spec.topics) {
      if (topic.replication == 1) {
        single += static_cast<std::size_t>(topic.count) * static_cast<std::size_t>(topic.partitions);
      }
    }
    if (single > 0) {
      found.push_back(
          {CheckState::kProblem, "Every partition has at least two replicas.",
           fmt::format(
               "{} only one replica. Such partitions are offline whenever their broker restarts (about three times).",
               single == 1 ? "1 partition has" : fmt::format("{} partitions have", single))});
    } else if (!cluster_.knows_topics) {
      found.push_back({CheckState::kUnknown, "Every partition has at least two replicas.",
                       "kafka-topics.sh --describe shows each topic's ReplicationFactor."});
    }
    const std::string what = "Every replica is in sync.";
    const bool has_registrations = has_current_znodes() && !cluster_.zookeeper->state.brokers.empty();
    const std::string described = fmt::format("According to {}", fmt::join(cluster_.topic_descriptions, ", "));
    const PlanCheck out_of_sync{
        CheckState::kProblem, what,
        fmt::format("{}, {} no leader or an incomplete ISR.", described,
                    support::plural(cluster_.described_out_of_sync, "partition has", "partitions have"))};
    if (!has_registrations && !cluster_.topic_descriptions.empty()) {
      if (cluster_.counts_all_brokers && lacks_a_configuration()) {
        found.push_back({CheckState::kProblem, "Every broker with assigned replicas is part of the deployment.",
                         fmt::format("{}, there are brokers that the deployment does not define. Add their files. A "
                                     "removed broker that still has replicas prevents the migration from starting.",
                                     described)});
      }
      found.push_back(cluster_.described_out_of_sync > 0 ? out_of_sync
                                                         : PlanCheck{CheckState::kHolds, what, described + "."});
      return;
    }
    if (!has_registrations) {
      found.push_back(
          {CheckState::kUnknown, what,
           fmt::format("Verify that {} is 0 on each broker and that {} is 0 on the controller. A permanently removed "
                       "broker that still has replicas assigned prevents the migration from starting.",
                       kSyncSign, controller_metric("OfflinePartitionsCount"))});
      return;
    }
    if (const std::vector<NodeId> gone = gone_with_replicas(cluster_.zookeeper->state); !gone.empty()) {
      const bool one = gone.size() == 1;
      found.push_back({CheckState::kProblem, "Every broker with assigned replicas is registered.",
                       fmt::format("{} {} not registered, and the migration would wait indefinitely. {}", line(gone),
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
      found.push_back(cluster_.described_out_of_sync > 0 ? out_of_sync
                                                         : PlanCheck{CheckState::kHolds, what, according_to_znodes()});
    } else {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("{} {} had no leader or an incomplete ISR when ZooKeeper's data was copied.",
                                   lagging, lagging == 1 ? "partition" : "partitions")});
    }
  }

  /// What a controller with KRaft does by its own settings, and one from among the brokers did by theirs.
  void policies(std::vector<PlanCheck>& found) const {
    if (setting("create.topic.policy.class.name").empty() && setting("alter.config.policy.class.name").empty()) return;
    found.push_back({CheckState::kUnknown, "The policy classes are installed on the controllers.",
                     "In KRaft mode, policies run on the controllers instead of the brokers. Copy the JAR files."});
    if (setting("alter.config.policy.class.name").empty()) return;
    found.push_back({CheckState::kUnknown, "The AlterConfigPolicy works with the input that KRaft gives it.",
                     "For incremental changes it receives different values than in ZooKeeper mode (KAFKA-19026). On "
                     "Kafka 3.9.2, alter.config.policy.kraft.compatibility.enable=true gives it KRaft's input "
                     "before the migration."});
  }

  void configurations(std::vector<PlanCheck>& found) const {
    const bool lists_brokers = cluster_.counts_all_brokers || !cluster_.topic_descriptions.empty();
    if (!has_all_configurations() || !lists_brokers) {
      found.push_back(
          {CheckState::kUnknown, "Every broker has an explicit broker.id and the settings that this plan uses.",
           lacks_a_configuration() ? "The input does not include every broker's configuration. Provide each "
                                     "server.properties, and ZooKeeper's data, which lists the brokers."
                                   : "The input does not confirm that these configurations are those of all brokers. "
                                     "Provide ZooKeeper's data or the output of kafka-topics --describe."});
    }
    for (const Deployment::Node& node : cluster_.settings) {
      if (!node.settings.hidden_key.empty()) {
        found.push_back({CheckState::kProblem, fmt::format("Kafka reads every key in {}.", node.from),
                         fmt::format("{}. {}", byte_order_mark_text(node.from, node.settings.hidden_key),
                                     see(KafkaDocs::kConfiguration))});
      }
      if (node.settings.has_wide_encoding) {
        found.push_back({CheckState::kProblem, fmt::format("Kafka reads every key in {}.", node.from),
                         fmt::format("{}. {}", wide_encoding_text(node.from), see(KafkaDocs::kConfiguration))});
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
      if (!is_printable_key(key, value)) continue;
      if (has_placeholder(value)) unresolved.push_back(key);
      const bool is_for_brokers = key == "broker.id" || key == "broker.rack" || key == "log.dir" ||
                                  key == "inter.broker.protocol.version" || key == "security.inter.broker.protocol";
      if (!is_for_brokers && !controller.contains("\n" + property_line(key, ""))) omitted.push_back(key);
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
        others[value.empty() ? "not set"
               : is_secret   ? "a different value"
                             : printable_value(key, value)]
            .push_back(node.from);
      }
      if (others.empty()) continue;
      std::vector<std::string> all;
      all.reserve(others.size());
      for (const auto& [value, files] : others) all.push_back(fmt::format("{} in {}", value, fmt::join(files, ", ")));
      const std::string what = fmt::format("All brokers have the same {}.", key);
      const std::string is = fmt::format("{}", fmt::join(all, "; "));
      if (is_secret) {
        found.push_back({CheckState::kUnknown, what, fmt::format("It is {}. Copy the correct value.", is)});
      } else {
        found.push_back({CheckState::kProblem, what,
                         fmt::format("It is {}; the other brokers have {}. Choose one value: the files below have "
                                     "\"...\" for each setting that depends on it.",
                                     is, printable_value(key, setting(key)))});
      }
    }
  }

  /// Only a majority can act.
  void majority(std::vector<PlanCheck>& found) const {
    const std::int32_t count = options_.controllers;
    const bool is_even = count % 2 == 0;
    const std::int32_t spare = (count - 1) / 2;
    if (spare > 0 && !is_even) return;
    found.push_back(
        {spare == 0 ? CheckState::kProblem : CheckState::kUnknown, "The quorum has three or five controllers.",
         fmt::format("A quorum of {} tolerates {}{}. Without a majority, no partition leaders can be elected.",
                     support::plural(std::ssize(controllers_), "controller", "controllers"),
                     spare == 0 ? "no failure" : support::plural(spare, "failure", "failures"),
                     is_even ? fmt::format(", the same as a quorum of {}", count - 1) : "")});
  }

  void security(std::vector<PlanCheck>& found) const {
    const auto open = [&](const char* what, std::string how) {
      found.push_back({CheckState::kUnknown, what, std::move(how)});
    };
    if (cluster_.settings.empty()) {
      open("The controllers have the brokers' security settings.",
           "No broker configuration was provided, so the files below contain no security settings. Provide the "
           "brokers' server.properties, or configure the controllers manually: secure the controller listener like the "
           "inter-broker listener, and copy the brokers' ssl.*, sasl.* and zookeeper.* settings. Also copy the topic "
           "defaults, because the controllers now create topics: num.partitions, default.replication.factor, "
           "min.insync.replicas and remote.log.storage.system.enable.");
      return;
    }
    if (!security_.secrets.empty()) {
      open("The controllers have the brokers' secrets.",
           fmt::format("The files below show \"...\" in place of secrets. Copy these values from a broker: {}.",
                       fmt::join(security_.secrets, ", ")));
    }
    if (security_.protocol.ends_with("SSL")) {
      open("Each controller has a certificate for its own host name, which the brokers trust.",
           "Set its path in ssl.keystore.location.");
    }
    if (security_.replaces_scram) {
      open("The controller listener uses a SASL mechanism other than SCRAM.",
           fmt::format("SCRAM credentials are stored in the metadata log, which controllers cannot read until they "
                       "have elected a leader (KAFKA-15513). The files below use PLAIN on this listener. Set "
                       "{0}plain.sasl.jaas.config to org.apache.kafka.common.security.plain.PlainLoginModule required "
                       "username=\"{1}\" password=\"...\" user_{1}=\"...\"; with the same password in both places. The "
                       "last option defines the user that the controllers accept.{2}",
                       security_.prefix, plain_user(),
                       security_.protocol == "SASL_SSL" ? "" : " Without TLS, PLAIN sends passwords in clear text."));
    }
    if (!security_.mechanism.empty() && !security_.has_login) {
      open("The controllers authenticate to the brokers with the inter-broker credentials.",
           "No server.properties contains the JAAS configuration, so it is in the file specified in KAFKA_OPTS "
           "(java.security.auth.login.config). Start the controllers with the same file. Otherwise the migration "
           "stalls when the active controller first sends metadata to the brokers.");
    }
    if (config_boolean(setting("zookeeper.set.acl")).value_or(false)) {
      open("The controllers have write access to the brokers' znodes.",
           "zookeeper.set.acl is enabled. The controllers and zookeeper-shell.sh must authenticate to ZooKeeper as the "
           "brokers do: with the Client section of the same JAAS file in KAFKA_OPTS, or with a certificate that has "
           "the same name.");
    }
  }

  /// The brokers', "kafka" if the settings do not say it.
  [[nodiscard]] std::string plain_user() const {
    return security_.principal.empty() ? "kafka" : security_.principal.substr(security_.principal.find(':') + 1);
  }

  /// StandardAuthorizer lets only super users in until it has read the rules, and it reads them from a leader.
  void principals(std::vector<PlanCheck>& found) const {
    if (!has_authorizer()) return;
    const bool share_principal =
        has_all_configurations() && std::ranges::all_of(cluster_.settings, [&](const Deployment::Node& node) {
          return controller_security(node.settings).principal == security_.principal;
        });
    const std::string what = "The controller and broker principals are super users on the controllers.";
    const std::string why = "Other principals cannot vote or register until the ACLs are loaded.";
    if (security_.principal == kAnonymous && !is_super_user() && !has_placeholder(setting("super.users"))) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("{} Inter-broker connections are unauthenticated and use {}, which is not a super "
                                   "user. Making it one gives every unauthenticated client full access. {}",
                                   why, kAnonymous, see(KafkaDocs::kAuthorization))});
    } else if (!security_.principal.empty() && share_principal) {
      found.push_back(holds_for_brokers(
          what, fmt::format("They authenticate as {}, which controller.properties lists in super.users.",
                            security_.principal)));
    } else {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("{} Add both principals to super.users in controller.properties. Before restarting "
                                   "the brokers, also add the controllers' principal to super.users on the brokers.",
                                   why)});
    }
  }

  void authorizer(std::vector<PlanCheck>& found) const {
    const std::string set = setting("authorizer.class.name");
    const std::string what = "The authorizer supports KRaft.";
    if (set == kAclAuthorizer) {
      const bool on_all =
          has_all_configurations() && std::ranges::all_of(cluster_.settings, [&](const Deployment::Node& node) {
            return node.settings.value("authorizer.class.name") == set;
          });
      const std::string how =
          "StandardAuthorizer replaces AclAuthorizer, which requires ZooKeeper: on the controllers from the start, and "
          "on each broker when it restarts in KRaft mode. Existing ACLs are migrated. Every broker must currently use "
          "AclAuthorizer.";
      found.push_back(on_all ? holds_for_brokers(what, how) : PlanCheck{CheckState::kUnknown, what, how});
    } else if (set == kSimpleAclAuthorizer) {
      found.push_back({CheckState::kProblem, what,
                       fmt::format("SimpleAclAuthorizer was removed in Kafka 3.0. Replace it with {}, which reads the "
                                   "same ACLs and exists since Kafka 2.4, no later than the upgrade to 3.9. In KRaft "
                                   "mode, StandardAuthorizer replaces that one, as in the files below. {}",
                                   kAclAuthorizer, see(KafkaDocs::kAuthorization))});
    } else if (has_placeholder(set)) {
      found.push_back({CheckState::kUnknown, what,
                       fmt::format("The class name is a placeholder. In KRaft mode, {} replaces AclAuthorizer.",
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
          {CheckState::kUnknown, "The ACLs in ZooKeeper are intentionally not enforced.",
           fmt::format("ZooKeeper contains {} {}, but the given brokers have no authorizer.class.name. The plan "
                       "enables no authorizer: one would deny every client that has no matching ACL.",
                       acl_count(), acl_count() == 1 ? "ACL" : "ACLs")});
    }
  }
};

}  // namespace

std::vector<PlanCheck> plan_checks(const ClusterToMigrate& cluster, const PlanOptions& options) {
  return Preconditions(cluster, options).checks();
}

}  // namespace kraftsim::tools
