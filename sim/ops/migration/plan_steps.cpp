// The steps of a migration, one function each: files, commands, client-visible impact, signs of success and
// rollback.
#include "sim/ops/migration/plan_context.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/migration/disputed_settings.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools {
namespace {

constexpr const char* kFirstRoll = "Restart the brokers, ready to migrate";
constexpr const char* kCopy = "The metadata is copied";
constexpr const char* kSomeId = "CLUSTER_ID";
constexpr const char* kSomeBroker = "broker-1";
constexpr const char* kStopControllers =
    "Stop all controllers, and disable their automatic restart (systemd, Kubernetes).";
constexpr const char* kDiscardControllers =
    "Deprovision the controllers: once the cluster works in ZooKeeper mode, delete the controllers' metadata "
    "directories. A later attempt needs newly formatted controllers; with a log that contains an earlier copy, the "
    "migration stays INACTIVE.";

class StepPlanner : PlanContext {
 public:
  using PlanContext::PlanContext;

  [[nodiscard]] std::vector<PlanStep> steps() const {
    return {prepare(), provision(), first_roll(), copy(), second_roll(), finalise(), afterwards()};
  }

 private:
  /// Part of a generated file, without the values that depend on which broker's configuration it is generated from.
  [[nodiscard]] std::string undisputed(std::string (PlanContext::*generate)() const) const {
    std::vector<std::string> variants;
    for (const Deployment::Node& node : cluster_.settings) {
      Properties effective = node.settings;
      effective.erase(node.settings.hidden_key);
      variants.push_back((PlanContext(cluster_, options_, std::move(effective)).*generate)());
    }
    return mark_disputed((this->*generate)(), variants);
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

  [[nodiscard]] PlanStep provision() const {
    const std::string id = cluster_id().empty() ? kSomeId : scenario::shell_word(cluster_id());
    PlanStep step{
        .id = "controllers",
        .title = "Start the controllers",
        .what = {"They find ZooKeeper and wait for the brokers; nothing changes for anybody."},
        .files = {{"controller.properties", undisputed(&PlanContext::controller_properties)}},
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
                                            undisputed(&PlanContext::way_to_controllers)}},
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
    settings += undisputed(&PlanContext::way_to_controllers);
    settings += undisputed(&PlanContext::authorizer_lines);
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
};

}  // namespace

std::vector<PlanStep> plan_steps(const ClusterToMigrate& cluster, const PlanOptions& options) {
  return StepPlanner(cluster, options).steps();
}

}  // namespace kraftsim::tools
