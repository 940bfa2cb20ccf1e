// The preconditions of a migration, one function each. A precondition holds only if the input covers everything that
// it is about; otherwise it is reported as unknown, with a way to check it.
#include "sim/ops/migration/plan_context.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/migration/disputed_settings.hpp"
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

 private:
  using PlanContext::cluster_id;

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
                       fmt::format("{} {} had no leader or an incomplete ISR when ZooKeeper's data was copied.",
                                   lagging, lagging == 1 ? "partition" : "partitions")});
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
                                 support::plural(std::ssize(controllers_), "controller", "controllers"),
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
