// Of nodes with different values for a timeout, the one with the lowest id in the role that reads it counts.
#include "sim/ops/incident/log_query.hpp"

#include <fmt/format.h>

namespace kraftsim::incident {
namespace {

Millis configured(const Logs& logs, bool NodeLog::* role, const keys::Declaration& key) {
  for (const auto& [node, log] : logs.nodes) {
    if (log.*role && log.settings.contains(key.name)) return key.number(log.settings);
  }
  return key.default_value;
}

}  // namespace

Silence silence_around(const Logs& logs, Node node, Millis at) {
  const std::deque<Activity>& activity = logs.nodes.at(node).activity;
  const auto next = std::ranges::upper_bound(activity, at, {}, &Activity::from);
  Silence silence;
  if (next != activity.begin()) {
    const Activity& previous = *std::prev(next);
    silence.before = Line{std::min(at, previous.to), previous.last};
    if (previous.to > at) return {silence.before, silence.before};
  }
  if (next != activity.end()) silence.after = Line{next->from, next->first};
  return silence;
}

bool has_log(const Logs& logs, Node node) { return node.is_known() && !logs.nodes.at(node).activity.empty(); }

bool is_covered(const Logs& logs, Node node, Millis at) {
  return logs.nodes.at(node).server_log_from.value_or(kNever + 1) <= at;
}

bool has_ensemble_logs(const Logs& logs, Millis at) {
  const auto first = logs.nodes.lower_bound({true, 0});
  return first != logs.nodes.end() && std::none_of(first, logs.nodes.end(), [&](const auto& each) {
           return each.second.activity.empty() || each.second.activity.front().from > at;
         });
}

bool is_coordinator(const Logs& logs, Node node) { return node.is_zookeeper || logs.nodes.at(node).is_voter; }

std::string node_name(const Logs& logs, Node node) {
  if (!node.is_known()) return node.is_zookeeper ? "a ZooKeeper server" : "another node";
  if (node == Node{true, 0} && logs.nodes.rbegin()->first == node) return "the ZooKeeper server";  // it has no id
  if (node.is_zookeeper) return fmt::format("ZooKeeper server {}", node.id);
  const NodeLog& log = logs.nodes.at(node);
  return fmt::format("{} {}",
                     log.is_voter == log.is_broker ? "node"
                     : log.is_broker               ? "broker"
                                                   : "controller",
                     node.id);
}

std::string error_text(const Logs& logs, const ErrorRun& error) {
  const ErrorTemplate& text = logs.error_templates[error.template_index];
  return text.root_cause.empty() ? text.message : text.root_cause;
}

std::string node_names(const Logs& logs, const std::set<Node>& nodes) {
  constexpr std::size_t kMostNamed = 12;
  std::string text;
  std::size_t named = 0;
  for (const Node node : nodes) {
    if (++named == kMostNamed && nodes.size() > kMostNamed)
      return fmt::format("{}, {} more", text, nodes.size() - named + 1);
    text += (text.empty() ? "" : ", ") + node_name(logs, node);
  }
  return text;
}

Timeouts::Timeouts(const Logs& logs)
    : fetch(configured(logs, &NodeLog::is_voter, keys::kQuorumFetchTimeout)),
      heartbeat(configured(logs, &NodeLog::is_broker, keys::kBrokerHeartbeatInterval)),
      broker_session(configured(logs, &NodeLog::is_voter, keys::kBrokerSessionTimeout)),
      replica_lag(configured(logs, &NodeLog::is_broker, keys::kReplicaLagTimeMax)),
      replica_fetch(configured(logs, &NodeLog::is_broker, keys::kRequestTimeout)),
      zookeeper_session(configured(logs, &NodeLog::is_broker, keys::kZookeeperSessionTimeout)),
      tick(keys::kTickTime.number(logs.ensemble_settings)),
      sync(tick * keys::kSyncLimit.number(logs.ensemble_settings)) {}

}  // namespace kraftsim::incident
