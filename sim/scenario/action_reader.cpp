// What no run could carry out is refused here. What depends on the state of the cluster is left to the run, where the
// request gets Kafka's error.
#include "sim/scenario/action_reader.hpp"

#include <algorithm>
#include <array>
#include <variant>

#include <fmt/format.h>

#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/versions.hpp"
#include "sim/scenario/upgrade_checks.hpp"

namespace kraftsim::scenario {
namespace action_reading {
namespace {

using cluster::ClusterSpec;
using cluster::OperatorAction;
using cluster::QuorumChange;
using ActionKind = OperatorAction::Kind;

/// An operator's request: a key of a workload entry, and what it becomes.
struct RequestType {
  std::string_view name;
  std::variant<QuorumChange::Kind, ActionKind> kind;
  std::string_view summary;
};
constexpr auto kRequestTypes = std::to_array<RequestType>({
    {"add_voter", QuorumChange::Kind::kAddVoter, "Adds a controller to the voters (KIP-853)."},
    {"remove_voter", QuorumChange::Kind::kRemoveVoter, "Removes a controller from the voters (KIP-853)."},
    {"finalize", QuorumChange::Kind::kFinalizeVersion, "Upgrades kraft.version or metadata.version."},
    {"unregister", QuorumChange::Kind::kUnregisterBroker,
     "Removes a broker's registration (kafka-cluster.sh unregister)."},
    {"reassign", ActionKind::kReassign,
     "Moves replicas from one broker to another, or changes the replication factor."},
    {"preferred_election", ActionKind::kPreferredElection, "Moves leaders back to the preferred replicas."},
    {"unclean_election", ActionKind::kUncleanElection,
     "Elects out-of-sync replicas for the partitions without a leader."},
    {"alter_config", ActionKind::kAlterConfig, "Changes a dynamic setting of a topic or of the cluster."},
    {"create_topic", ActionKind::kCreateTopic, "Creates one topic."},
    {"delete_topic", ActionKind::kDeleteTopic, "Deletes one topic."},
    {"add_broker", ActionKind::kAddBroker, "Starts a new broker."},
    {"retire_broker", ActionKind::kRetireBroker, "Moves all replicas off a broker, and removes it."},
});

/// The workload's requests, in its order.
std::vector<std::pair<const RequestType&, ObjectView>> stated_requests(const ObjectView& root) {
  std::vector<std::pair<const RequestType&, ObjectView>> requests;
  for (const ObjectView& load : root.objects("workload")) {
    for (const RequestType& type : kRequestTypes) {
      if (load.has(type.name)) requests.emplace_back(type, load.object(type.name));
    }
  }
  return requests;
}

/// Why a cluster of the scenario cannot carry out any request of this type; empty if all can.
std::string mode_error(const RequestType& type, const Scenario& scenario) {
  const bool needs_kraft = std::holds_alternative<QuorumChange::Kind>(type.kind);
  for (const Coordination mode : scenario.coordination) {
    if (mode == Coordination::kKraft || (mode == Coordination::kZookeeper && !needs_kraft)) continue;
    return fmt::format(R"(expected coordination "kraft"{} for this workload, got "{}")",
                       needs_kraft ? "" : R"( or "zookeeper")", line(mode));
  }
  return {};
}

/// The swarm and the shrinker leave changes of the quorum after the end of the run, and their files must keep opening.
/// Those files have a replay section, or no expectation that could pass without the request.
bool may_be_late(const RequestType& type, const ObjectView& root) {
  return std::holds_alternative<QuorumChange::Kind>(type.kind) && (root.has("replay") || root.items("expect").empty());
}

void check_time(const ObjectView& view, const Scenario& scenario, Problems& problems) {
  const Duration at = view.duration("at");
  if (at < scenario.duration) return;
  view.wrong(problems, "at",
             fmt::format("expected a time before the end of the run ({}), got {}", kraft::line(scenario.duration),
                         kraft::line(at)));
}

std::optional<cluster::Condition> condition_of(const ObjectView& view, const FaultSurroundings& surroundings,
                                               Problems& problems) {
  const ObjectView when = view.object("when");
  if (!view.has("at") && !view.has("when")) view.wrong(problems, "", R"(expected "at", "when" or both, got neither)");
  if (when.has("migration")) when.wrong(problems, "migration", R"(expected "metric" or "state" for this workload)");
  if (!when.has("metric") && !when.has("state")) return std::nullopt;
  return read_condition(when, surroundings, problems);
}

void read_members(const ObjectView& view, const FaultSurroundings& surroundings, QuorumChange& change,
                  Problems& problems) {
  if (change.kind == QuorumChange::Kind::kUnregisterBroker) {
    change.broker = cluster::broker_id(view.count("broker"));
  } else if (change.kind != QuorumChange::Kind::kFinalizeVersion) {
    change.controller = cluster::coordinator_id(view.count("controller"));
    if (view.count("controller") == 0) return;  // the checker has refused the value
    std::string wrong = surroundings.mistake_in({cluster::Target::Kind::kController, view.count("controller")});
    if (!wrong.empty()) view.wrong(problems, "controller", std::move(wrong));
  } else if (view.has("kraft_version")) {
    change.kraft_version = static_cast<std::int16_t>(view.count("kraft_version"));
  } else {
    change.kind = QuorumChange::Kind::kFinalizeMetadataVersion;
    change.raises_all_features = view.has("release_version");
    change.metadata_version = view.text(change.raises_all_features ? "release_version" : "metadata_version");
  }
}

kraft::NodeId broker_of(const ObjectView& view, const char* key, const ClusterSpec& spec, Problems& problems) {
  if (view.count(key) > std::ssize(spec.brokers)) {
    view.wrong(
        problems, key,
        fmt::format("expected the number of a broker, from 1 to {}, got {}", spec.brokers.size(), view.count(key)));
  }
  return view.has(key) ? cluster::broker_id(view.count(key)) : kraft::NodeId{};
}

void read_reassignment(const ObjectView& view, const ClusterSpec& spec, OperatorAction& action, Problems& problems) {
  action.from = broker_of(view, "from", spec, problems);
  action.to = broker_of(view, "to", spec, problems);
  if (view.has("replication")) action.replication = view.count("replication");
  if (view.has("from") != view.has("to")) {
    view.wrong(problems, "", R"(expected "from" and "to" together, got only one of them)");
  } else if (view.has("to") && action.from == action.to) {
    view.wrong(problems, "to",
               fmt::format(R"(expected another broker than "from", got {} for both)", view.count("to")));
  }
}

cluster::DynamicConfig dynamic_values(const ObjectView& config) {
  const char* const min_isr = keys::kMinInsyncReplicas.name;
  const char* const unclean = keys::kUncleanLeaderElectionEnable.name;
  cluster::DynamicConfig values;
  if (config.has(min_isr)) values[min_isr] = std::to_string(config.count(min_isr));
  if (config.has(unclean)) values[unclean] = config.boolean(unclean) ? "true" : "false";
  return values;
}

void read_config_change(const ObjectView& view, OperatorAction& action, Problems& problems) {
  action.config = dynamic_values(view.object("config"));
  for (const std::string& key : view.texts("delete")) {
    if (action.config.try_emplace(key).second) continue;
    view.wrong(problems, "delete", fmt::format("expected each key once, got '{}' twice", key));
  }
  if (action.config.empty() && !problems.any_within(view.pointer())) {
    view.wrong(problems, "", R"(expected a key in "config" or "delete", got none)");
  }
}

/// Topic.validate
bool is_topic_name(const std::string& name) {
  constexpr std::size_t kLongest = 249;
  const auto is_legal = [](unsigned char c) { return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-'; };
  return !name.empty() && name != "." && name != ".." && name.size() <= kLongest && std::ranges::all_of(name, is_legal);
}

void read_members(const ObjectView& view, const ClusterSpec& spec, OperatorAction& action, Problems& problems) {
  if (action.moves_replicas()) action.throttle = view.rate("throttle").value_or(0);
  if (action.kind == ActionKind::kRetireBroker) action.from = broker_of(view, "broker", spec, problems);
  if (action.kind == ActionKind::kRetireBroker || action.kind == ActionKind::kAddBroker) return;
  action.topic = view.text("topic");
  if (action.kind == ActionKind::kReassign) read_reassignment(view, spec, action, problems);
  if (action.kind == ActionKind::kAlterConfig) read_config_change(view, action, problems);
  if (action.kind != ActionKind::kCreateTopic) return;
  action.partitions = view.count("partitions");
  if (view.has("replication")) action.replication = view.count("replication");
  action.config = dynamic_values(view.object("config"));
  if (view.has("topic") && !is_topic_name(action.topic)) {
    view.wrong(problems, "topic",
               fmt::format("expected up to 249 letters, digits, '.', '_' and '-', got '{}'", shown(action.topic)));
  }
}

/// Why this cluster cannot carry out the action; empty if it can.
std::string refusal(const OperatorAction& action, const ClusterSpec& spec) {
  if (spec.initial_brokers().empty())
    return "expected at least one broker in cluster.brokers for this workload, found none";
  if (action.kind == ActionKind::kUncleanElection &&
      cluster::is_before(spec.release, cluster::kFirstWithUncleanRequest)) {
    return fmt::format("Kafka {} has no request for an unclean election (KIP-460, 2.4); set {} with alter_config",
                       spec.release, keys::kUncleanLeaderElectionEnable.name);
  }
  if (action.kind == ActionKind::kAlterConfig && action.topic.empty() && cluster::is_before(spec.release, "1.1")) {
    return fmt::format("Kafka {} has no dynamic broker settings (KIP-226, 1.1); name a topic", spec.release);
  }
  const bool adds = action.kind == ActionKind::kAddBroker;
  const kraft::NodeId broker = adds ? action.to : action.from;
  if ((adds || action.kind == ActionKind::kRetireBroker) && cluster::is_broker(broker) && partner_of(spec, broker)) {
    return fmt::format(
        "expected a broker with a process of its own, but broker {} is also a controller (cluster.combined)",
        broker.value() - cluster::kFirstBroker + 1);
  }
  return {};
}

/// A combined node has one file, so the key may be stated for either role.
std::int32_t default_replication(const ClusterSpec& spec) {
  const keys::Declaration& key = keys::kDefaultReplicationFactor;
  const cluster::ConfigValues& of_controller = spec.coordinators.front().config;
  const bool of_brokers =
      spec.coordination == Coordination::kZookeeper || (spec.combined && !of_controller.contains(key.name));
  return static_cast<std::int32_t>(key.number(of_brokers ? spec.brokers.front().config : of_controller));
}

/// 0 if there is no such initial topic.
std::int32_t initial_partitions(const ClusterSpec& spec, const std::string& name) {
  for (std::size_t group = 0; group < spec.topics.size(); ++group) {
    for (std::int32_t number = 0; number < spec.topics[group].count; ++number) {
      if (cluster::initial_topic_name(spec, group, number) == name) return spec.topics[group].partitions;
    }
  }
  return 0;
}

/// What is wrong with the topic that the action names; empty if nothing is.
std::string topic_mistake(ActionKind kind, const std::string& name, const ClusterSpec& spec) {
  const bool is_initial = initial_partitions(spec, name) > 0;
  if (kind == ActionKind::kCreateTopic) {
    const bool had_data = is_initial && spec.recovery && spec.workload.deletes(name);
    return had_data ? "with the recovery model, an initial topic cannot be created again; use another name" : "";
  }
  const auto creates_it = [&](const OperatorAction& other) {
    return other.kind == ActionKind::kCreateTopic && other.topic == name;
  };
  if (!is_initial && std::ranges::none_of(spec.workload.actions, creates_it)) {
    const std::string example =
        spec.topics.empty() ? "" : ", such as '" + cluster::initial_topic_name(spec, 0, 0) + "'";
    return fmt::format("expected one of the initial topics{}, or one of create_topic, got '{}'", example, shown(name));
  }
  if (kind == ActionKind::kDeleteTopic && name == cluster::kOffsetsTopic &&
      std::ranges::any_of(spec.workload.data_clients, &cluster::DataClients::is_group)) {
    return "the deletion of the topic that consumer groups commit to is not modelled";
  }
  return {};
}

/// Returns false if no partition remains for the clients.
bool leave_out_deleted_topics(ClusterSpec& spec) {
  std::int64_t remaining = 0;
  for (std::size_t group = 0; group < spec.topics.size() && !spec.topics[group].is_implicit; ++group) {
    for (std::int32_t number = 0; number < spec.topics[group].count; ++number) {
      if (!spec.workload.deletes(cluster::initial_topic_name(spec, group, number)))
        remaining += spec.topics[group].partitions;
    }
  }
  for (cluster::DataClients& clients : spec.workload.data_clients) {
    clients.partitions = static_cast<std::int32_t>(std::min<std::int64_t>(clients.partitions, remaining));
  }
  return remaining > 0 || spec.workload.data_clients.empty();
}

}  // namespace
}  // namespace action_reading

std::vector<Field> request_fields() {
  std::vector<Field> fields;
  fields.reserve(action_reading::kRequestTypes.size());
  for (const action_reading::RequestType& type : action_reading::kRequestTypes) {
    fields.push_back({.name = type.name, .kind = Kind::kObject, .of = type.name, .what = type.summary});
  }
  return fields;
}

void warn_of_late_requests(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  for (const auto& [type, view] : action_reading::stated_requests(root))
    action_reading::check_time(view, scenario, problems);
}

void read_actions(const ObjectView& root, const FaultSurroundings& surroundings, Scenario& scenario,
                  Problems& problems) {
  using namespace action_reading;
  if (scenario.clusters.empty()) return;
  auto last_broker = static_cast<std::int32_t>(scenario.clusters.front().initial_brokers().size());
  for (const auto& [type, view] : stated_requests(root)) {
    const auto when = condition_of(view, surroundings, problems);
    if (!may_be_late(type, root)) check_time(view, scenario, problems);
    if (std::string why = mode_error(type, scenario); !why.empty()) {
      view.wrong(problems, "", std::move(why));
      continue;
    }
    if (const auto* const kind = std::get_if<QuorumChange::Kind>(&type.kind)) {
      QuorumChange change{.kind = *kind, .at = view.duration("at"), .when = when};
      read_members(view, surroundings, change, problems);
      check_admin_request(view, change, scenario.clusters, problems);
      scenario.clusters.front().workload.quorum_changes.push_back(change);
      continue;
    }
    const auto kind = std::get<ActionKind>(type.kind);
    OperatorAction action{.kind = kind, .at = view.duration("at"), .when = when};
    if (kind == ActionKind::kAddBroker) action.to = cluster::broker_id(++last_broker);
    read_members(view, scenario.clusters.front(), action, problems);
    for (ClusterSpec& spec : scenario.clusters) {
      if (std::string why = refusal(action, spec); !why.empty()) {
        view.wrong(problems, "", std::move(why));
        break;
      }
      OperatorAction& added = spec.workload.actions.emplace_back(action);
      if (kind == ActionKind::kCreateTopic && added.replication == 0) added.replication = default_replication(spec);
    }
  }
}

void check_action_topics(const ObjectView& root, Scenario& scenario, Problems& problems) {
  using namespace action_reading;
  if (scenario.clusters.empty()) return;
  const ClusterSpec& spec = scenario.clusters.front();
  const bool has_topics = !spec.topics.empty() || std::ranges::count(spec.workload.actions, ActionKind::kCreateTopic,
                                                                     &OperatorAction::kind) > 0;
  for (const auto& [type, view] : stated_requests(root)) {
    if (!std::holds_alternative<ActionKind>(type.kind)) continue;
    const auto kind = std::get<ActionKind>(type.kind);
    if (kind == ActionKind::kAddBroker || kind == ActionKind::kRetireBroker) continue;
    if (!has_topics && (kind == ActionKind::kReassign || kind == ActionKind::kPreferredElection)) {
      view.wrong(problems, "", "expected a topic in cluster.topics, found none");
    } else if (std::string wrong = view.has("topic") ? topic_mistake(kind, view.text("topic"), spec) : "";
               !wrong.empty()) {
      view.wrong(problems, "topic", std::move(wrong));
    } else if (kind == ActionKind::kDeleteTopic && !std::ranges::all_of(scenario.clusters, leave_out_deleted_topics)) {
      view.wrong(problems, "topic",
                 "clients of a deleted topic are not modelled, and no other topic remains for them; add one, or remove "
                 "the clients");
    }
  }
}

}  // namespace kraftsim::scenario
