// Compares the brokers' heartbeat interval with the session timeout of the KRaft controllers, by real node id.
// Only the active controller's broker.session.timeout.ms determines when a broker is fenced (BrokerHeartbeatManager).
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/import/detail/importer.hpp"

namespace kraftsim::tools {
namespace broker_sessions {
namespace {

constexpr const char* kInterval = keys::kBrokerHeartbeatInterval.name;
constexpr const char* kTimeout = keys::kBrokerSessionTimeout.name;

struct NodeValue : RoleSettings::Value {
  std::int32_t node = -1;  // negative: no id is known
};

/// The value of each node, or the usual value alone if no id is known.
std::vector<NodeValue> values_of(const RoleSettings& role, std::string_view key,
                                 const std::vector<kraft::NodeId>& nodes) {
  const std::vector<RoleSettings::Setting> settings = role.settings();
  const auto& setting = *std::ranges::find(settings, key, [](const auto& each) { return each.key->name; });
  std::vector<NodeValue> values;
  for (const kraft::NodeId id : nodes) {
    const auto own = setting.other.find(id);
    values.push_back({own == setting.other.end() ? setting.usual : own->second, id.value()});
  }
  if (values.empty()) values.push_back({setting.usual, -1});
  return values;
}

std::string name_of(const char* role, const NodeValue& value) {
  return value.node < 0 ? fmt::format("a {}", role) : fmt::format("{} {}", role, value.node);
}

}  // namespace
}  // namespace broker_sessions

void Importer::check_broker_sessions() {
  using namespace broker_sessions;
  if (with_zookeeper_ || broker_count_.value == 0) return;
  const auto add = [&](const char* key, const std::string& message, const NodeValue& one, const NodeValue& other,
                       Problem::Severity severity = Problem::Severity::kWarning) {
    Problem problem(ProblemCode::kTimeoutConflict, fmt::format("{}: {}", key, message), cluster::Advice(), severity);
    for (const NodeValue* value : {&one, &other}) {
      problem.add_node(value->node);
      if (value->origin) problem.add_origin(*value->origin);
    }
    timeout_conflicts_.push_back(problem);
    problems_.push_back(std::move(problem));
  };
  const std::vector<NodeId> brokers = broker_ids();
  const auto sessions = values_of(*coordinator_settings_, kTimeout, controllers_);
  const NodeValue shortest = std::ranges::min(sessions, {}, &NodeValue::number);
  const NodeValue longest = std::ranges::max(sessions, {}, &NodeValue::number);
  const NodeValue interval = std::ranges::max(values_of(*broker_settings_, kInterval, brokers), {}, &NodeValue::number);
  const bool knows_session = std::ranges::any_of(quorum_.nodes, [&](const QuorumNode& node) {
    return node.is_controller() && !has_placeholder(node.settings.value(kTimeout));
  });
  if (2 * interval.number > shortest.number) {
    const bool expires = interval.number >= shortest.number;
    add(kInterval,
        fmt::format(
            "{} sends a heartbeat every {} ms and {} on {} is {}{} ms, so {}; set {} to at most {}",
            name_of("broker", interval), interval.number, kTimeout, name_of("controller", shortest),
            knows_session ? "" : "assumed to be ", shortest.number,
            expires ? "the broker is fenced between heartbeats" : "one lost heartbeat is enough to fence the broker",
            kInterval, shortest.number / 2),
        interval, shortest, expires && knows_session ? Problem::Severity::kProblem : Problem::Severity::kWarning);
  }
  if (!knows_session) return;
  if (shortest.number != longest.number) {
    add(kTimeout,
        fmt::format("{} has {} ms, but {} has {} ms; the active controller's value determines when a broker is fenced",
                    name_of("controller", shortest), shortest.number, name_of("controller", longest), longest.number),
        shortest, longest);
    problems_.back().is_simulated = true;
    return;
  }
  for (const NodeValue& own : values_of(*broker_settings_, kTimeout, brokers)) {
    if (!own.origin || own.number == shortest.number) continue;
    add(kTimeout,
        fmt::format("{} has {} ms, but the controllers have {} ms; the controllers' value determines when a broker is "
                    "fenced",
                    name_of("broker", own), own.number, shortest.number),
        own, shortest);
    problems_.back().is_simulated = true;
    return;
  }
}

Importer::Document Importer::without_broker_sessions(Document scenario) {
  const auto remove_from = [](Document& nodes) {
    if (!nodes.contains("config")) return;
    for (const char* key : {broker_sessions::kInterval, broker_sessions::kTimeout}) nodes["config"].erase(key);
  };
  Document& cluster = scenario["cluster"];
  for (Document& role : cluster) remove_from(role);
  if (!cluster.contains("nodes")) return scenario;
  for (Document& node : cluster["nodes"]) remove_from(node);
  return scenario;
}

}  // namespace kraftsim::tools
