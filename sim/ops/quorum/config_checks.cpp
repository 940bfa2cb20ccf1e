// Finds configurations that Kafka refuses or silently overrides.
// Source: Kafka 4.1.1, KafkaConfig, and ActivationRecordsGenerator for the cluster-wide min.insync.replicas.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/quorum/checks.hpp"

namespace kraftsim::tools::checks {
namespace config_rules {
namespace {

void no_controller_address(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.settings_are_whole || node.settings.empty() || ignores_controllers(node)) continue;
    if (!node.settings.list(kVotersKey).empty() || !node.settings.list(kBootstrapKey).empty()) continue;
    cluster::Problem problem = cluster::names_no_controller(named(node), quorum.dynamic);
    if (quorum.voters.empty()) problem.advice = Advice(KafkaDocs::kProvisioning);
    if (node.is_zookeeper_broker()) {
      problem.what += ", which zookeeper.metadata.migration.enable requires";
      problem.advice = Advice(KafkaDocs::kMigration);
    }
    found.add(std::move(problem)).setting(node, kVotersKey);
  }
}

Findings& report_refusal(const std::string& why, bool is_certain, Findings& found) {
  return is_certain ? found.problem("Kafka does not start with " + why, Advice(Remedy::kCorrectConfig))
                    : found.warning("some Kafka releases do not start with " + why, Advice(KafkaDocs::kConfiguration));
}

bool is_read_as_whole(const QuorumNode& node) {
  return node.settings_are_whole && !node.is_zookeeper_broker() && !has_unresolved_topology(node);
}

void ids_are_refused(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (is_read_as_whole(node) || !has_invalid_id(node)) continue;
    const char* const key = node.settings.contains("node.id") ? "node.id" : "broker.id";
    const std::string what = fmt::format("Kafka does not start with {}: {}: expected an integer, got {}",
                                         node.settings_from, key, quoted_setting(key, node.settings.value(key)));
    (node.settings_are_whole
         ? found.problem(what, Advice(Remedy::kCorrectConfig))
         : found.warning("unless a script replaces the id, " + what, Advice(KafkaDocs::kConfiguration)))
        .setting(node, key);
  }
}

void settings_are_refused(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!is_read_as_whole(node)) continue;
    try {
      static_cast<void>(as_kafka_reads(node));
    } catch (const SettingError& refused) {
      report_refusal(refused.what(), refused.certain(), found).setting(node, refused.key());
    }
  }
}

/// A contradiction that holds whatever an image or operator adds.
void controller_listener_is_not_bound(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.is_controller() || (node.settings_are_whole && !has_unresolved_topology(node))) continue;
    const std::vector<std::string> names = split_list(in_capitals(known_value(node, "controller.listener.names")));
    const std::vector<std::string> listeners = known_list(node, "listeners");
    const auto is_controllers = [&](const std::string& listener) {
      return std::ranges::count(names, in_capitals(listener.substr(0, listener.find(':')))) > 0;
    };
    if (names.empty() || listeners.empty() || std::ranges::any_of(listeners, is_controllers)) continue;
    found
        .problem(
            fmt::format(
                "controller.listener.names of {} is {}, but its listeners are {}, so this controller is unreachable",
                named(node), fmt::join(names, ","), fmt::join(listeners, ",")),
            Advice(Remedy::kCorrectConfig))
        .setting(node, "listeners");
  }
}

/// settings_are_refused covers KRaft nodes.
void zookeeper_listener_has_no_protocol(const Quorum& quorum, Findings& found) {
  constexpr std::string_view kMap = "listener.security.protocol.map";
  for (const QuorumNode& node : quorum.nodes) {
    std::string map = in_capitals(known_value(node, kMap));
    if (!node.settings_are_whole || !node.is_zookeeper_broker() || (map.empty() && node.settings.contains(kMap)))
      continue;
    std::erase(map, ' ');
    if (map.empty()) map = "PLAINTEXT:,SSL:,SASL_PLAINTEXT:,SASL_SSL:";
    for (const Endpoint& listener : known_listeners(node, "listeners")) {
      if (("," + map).contains("," + listener.name + ":")) continue;
      report_refusal(fmt::format("{}: listener {} is not in {}", node.settings_from, listener.name, kMap), true, found)
          .setting(node, kMap);
    }
  }
}

void byte_order_marks(const Quorum& quorum, Findings& found) {
  const Advice advice(KafkaDocs::kConfiguration);
  for (const QuorumNode& node : quorum.nodes) {
    if (node.settings.has_wide_encoding) {
      found.problem(wide_encoding_text(node.settings_from), advice).setting(node, "");
    }
    if (node.meta.has_wide_encoding) {
      found.problem(wide_encoding_text("meta.properties of " + node.path), advice).meta(node, "");
    }
    if (const std::string& key = node.settings.hidden_key; !key.empty()) {
      found.problem(byte_order_mark_text(node.settings_from, key), advice).setting(node, key);
    }
    if (const std::string& key = node.meta.hidden_key; !key.empty()) {
      found.problem(byte_order_mark_text("meta.properties of " + node.path, key), advice).meta(node, key);
    }
  }
}

void values_are_refused(const Quorum& quorum, Findings& found) {
  struct Group {
    RefusedValue value{};
    std::vector<const QuorumNode*> nodes{};
  };
  std::map<std::string, Group> groups;  // by message
  for (const QuorumNode& node : quorum.nodes) {
    for (const RefusedValue& value : refused_values(node.settings)) {
      groups.try_emplace(value.what, Group{value}).first->second.nodes.push_back(&node);
    }
  }
  for (const auto& [what, group] : groups) {
    std::string where;
    for (const QuorumNode* node : group.nodes) where += (where.empty() ? "" : ", ") + node->settings_from;
    report_refusal(fmt::format("{}: {}", where, what), group.value.certain, found);
    for (const QuorumNode* node : group.nodes) found.setting(*node, group.value.key);
  }
}

/// The values of the nodes that have `role`, each with one such node.
std::map<std::int64_t, const QuorumNode*> configured_min_isr(const Quorum& quorum, std::string_view role) {
  std::map<std::int64_t, const QuorumNode*> values;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.settings.has("process.roles", role)) continue;
    const auto value = node.settings.contains(keys::kMinInsyncReplicas.name)
                           ? config_integer(node.settings.value(keys::kMinInsyncReplicas.name))
                           : 1;
    if (value) values.try_emplace(*value, &node);
  }
  return values;
}

bool predates_default_elr(const std::string& series) {
  const auto release = parse_release(series, {});
  return release && std::pair(release->major, release->minor) < std::pair(4, 1);
}

void min_isr_is_overridden(const Quorum& quorum, Findings& found) {
  const auto brokers = configured_min_isr(quorum, "broker");
  if (brokers.empty() || brokers.rbegin()->first <= 1) return;
  const std::int64_t wanted = brokers.rbegin()->first;
  const QuorumNode& broker = *brokers.rbegin()->second;
  const auto warn = [&](const std::string& why) {
    found
        .warning(fmt::format("min.insync.replicas={} in {} {}", wanted, broker.settings_from, why),
                 Advice(Remedy::kSetClusterMinIsr, {std::to_string(wanted)}))
        .setting(broker, keys::kMinInsyncReplicas.name);
  };
  if (const ClusterState* log = quorum.newest_metadata(); log != nullptr && !log->features.empty()) {
    const std::string* actual =
        log->settings.config({kraft::metadata::ResourceType::kBroker, ""}, keys::kMinInsyncReplicas.name);
    if (actual != nullptr && config_integer(*actual) < wanted) {
      warn(fmt::format("has no effect: the cluster-wide default in the metadata log is {}, and overrides it",
                       printable_value(keys::kMinInsyncReplicas.name, *actual)));
    }
    return;
  }
  if (quorum.mode() == MetadataMode::kMigrating) return;  // no release after 3.9 migrates
  if (!quorum.releases.empty() && std::ranges::all_of(quorum.releases, predates_default_elr)) return;
  const auto controllers = configured_min_isr(quorum, "controller");
  if (!controllers.empty() && controllers.begin()->first >= wanted) return;
  warn(
      "has no effect if the cluster uses eligible leader replicas (the default when formatted with Kafka 4.1 or "
      "later): the first active controller writes its own value as the cluster-wide default, which is " +
      (controllers.empty()
           ? "unknown without a controller's configuration"
           : fmt::format("{} for {}", controllers.begin()->first, controllers.begin()->second->settings_from)));
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kNoControllerAddress, no_controller_address, kKraft, kConfiguration | kCompleteConfiguration},
    {kInvalidConfiguration, settings_are_refused, kKraft, kTopology | kCompleteConfiguration},
    {kInvalidConfiguration, controller_listener_is_not_bound, kKraft, kTopology | kCompleteConfiguration},
    {kInvalidConfiguration, zookeeper_listener_has_no_protocol, kZookeeper, kTopology | kCompleteConfiguration},
    {kInvalidValue, ids_are_refused, kAll, kConfiguration | kResolvedValues},
    {kByteOrderMark, byte_order_marks, kAll, kConfiguration},
    {kInvalidValue, values_are_refused, kAll, kConfiguration | kResolvedValues},
    {kMinIsrOverridden, min_isr_is_overridden, kKraft, kConfiguration},
};

}  // namespace
}  // namespace config_rules

std::span<const Check> config_checks() { return config_rules::kChecks; }

}  // namespace kraftsim::tools::checks
