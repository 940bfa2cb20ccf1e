// The third stage of an import: collects the simulated settings of each role, and reports them with their origins.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/import/detail/importer.hpp"

namespace kraftsim::tools {
namespace imported_settings {
namespace {

using cluster::KeyRole;

/// Reported even if they have their default values.
constexpr std::pair<KeyRole, std::string_view> kMainTimeouts[] = {
    {KeyRole::kController, keys::kQuorumElectionTimeout.name}, {KeyRole::kController, keys::kQuorumFetchTimeout.name},
    {KeyRole::kController, keys::kBrokerSessionTimeout.name},  {KeyRole::kZookeeperServer, keys::kTickTime.name},
    {KeyRole::kZookeeperServer, keys::kInitLimit.name},        {KeyRole::kZookeeperServer, keys::kSyncLimit.name},
    {KeyRole::kBroker, keys::kBrokerHeartbeatInterval.name},   {KeyRole::kBroker, keys::kZookeeperSessionTimeout.name},
    {KeyRole::kBroker, keys::kReplicaLagTimeMax.name},
};
constexpr std::size_t kMostExceptions = 3;

std::string value_text(const cluster::ConfigKey& key, std::int64_t number) {
  if (!key.is_boolean()) return key.text(number);
  return number != 0 ? "true" : "false";
}

}  // namespace
}  // namespace imported_settings

void Importer::take_settings() {
  using cluster::KeyRole;
  coordinator_settings_.emplace(with_zookeeper_ ? KeyRole::kZookeeperServer : KeyRole::kController, mode(),
                                release_.stated);
  broker_settings_.emplace(KeyRole::kBroker, mode(), release_.stated);
  if (with_zookeeper_) {
    std::int32_t number = 0;
    for (const Deployment::ZookeeperServer& server : deployment_.zookeeper) {
      if (!server.is_observer) coordinator_settings_->set_file(NodeId(++number), server.settings);
    }
    if (number == 0) report_.assume("the ZooKeeper servers have no configuration in the input; assuming usual values");
  } else {
    take_settings(*coordinator_settings_, KeyRole::kController);
  }
  take_settings(*broker_settings_, KeyRole::kBroker);
  take_dynamic_settings();
  for (const auto* settings : {&*coordinator_settings_, &*broker_settings_}) {
    for (const Note& note : settings->replaced()) report_.add(note);
  }
}

/// Nodes often share one configuration, so a role without a file takes the settings of the other.
void Importer::take_settings(RoleSettings& settings, cluster::KeyRole role) {
  const bool of_brokers = role == cluster::KeyRole::kBroker;
  const auto has_role = [&](const QuorumNode& node) { return of_brokers ? is_broker(node) : node.is_controller(); };
  const bool any = std::ranges::any_of(quorum_.nodes, has_role);
  bool borrows = false;
  for (const QuorumNode& node : quorum_.nodes) {
    if (has_role(node)) settings.set_file(node.id, node.settings);
    if (any || node.settings.empty()) continue;
    settings.set_for_all(node.settings);
    borrows = true;
  }
  if (any || (of_brokers && broker_count_.value == 0)) return;
  report_.assume(fmt::format("no {} has a configuration in the input; assuming {}",
                             of_brokers ? "broker" : "controller",
                             !borrows     ? "Kafka's defaults"
                             : of_brokers ? "the settings of the controllers"
                                          : "the settings of the brokers"));
}

/// Dynamic settings override the files. Those in the cluster's metadata join the ones from kafka-configs.
void Importer::take_dynamic_settings() {
  constexpr const char* kElr = keys::kEligibleLeaderReplicasVersion.name;
  if (const auto elr = feature(kElr)) coordinator_settings_->set_feature(kElr, elr->level, elr->origin);
  if (state_ != nullptr) {
    const Origin origin = state_origin();
    for (const auto& [resource, values] : state_->settings.configs) {
      const auto id = to_number<std::int32_t>(resource.name);
      if (resource.type != ResourceType::kBroker || (!id && !resource.name.empty())) continue;
      Properties& into = id ? deployment_.broker_configs[*id] : deployment_.cluster_config;
      for (const auto& [key, text] : values) into.set(key, text, origin);
    }
  }
  broker_settings_->set_for_all(deployment_.cluster_config);
  if (!with_zookeeper_) coordinator_settings_->set_for_all(deployment_.cluster_config);
  if (deployment_.broker_configs.empty()) return;
  // A broker without a file has the usual settings of the others, apart from its dynamic ones.
  std::set<NodeId> configured;
  for (const QuorumNode& node : quorum_.nodes) {
    if (is_broker(node)) configured.insert(node.id);
  }
  const Properties usual = usual_broker_settings();
  for (const auto& [id, rack] : brokers_) {
    if (!configured.contains(id)) broker_settings_->set_file(id, usual);
    const auto own = deployment_.broker_configs.find(id.value());
    if (own != deployment_.broker_configs.end()) broker_settings_->set_dynamic(id, own->second);
  }
}

/// The value that most brokers have for each key, or the dynamic default. Without brokers, those of the controllers.
Properties Importer::usual_broker_settings() const {
  const bool any = std::ranges::any_of(quorum_.nodes, [&](const QuorumNode& node) { return is_broker(node); });
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> counts;
  std::map<std::string_view, std::size_t> highest;
  Properties usual;
  for (const QuorumNode& node : quorum_.nodes) {
    if (any && !is_broker(node)) continue;
    for (const auto& [key, text] : node.settings) {
      const std::size_t count = ++counts[{key, text}];
      if (count <= highest[key]) continue;
      highest[key] = count;
      if (count == 1 || usual.value(key) != text) usual.set(key, text, node.settings.origin(key));
    }
  }
  usual.overlay(deployment_.cluster_config);
  return usual;
}

void Importer::report_settings(const RoleSettings& settings, std::string_view role) {
  using namespace imported_settings;
  for (const RoleSettings::Setting& setting : settings.settings()) {
    const cluster::ConfigKey& key = *setting.key;
    const bool is_main = std::ranges::count(kMainTimeouts, std::pair(key.role, key.name)) > 0;
    if (!setting.usual.origin && setting.other.empty() && !is_main) continue;
    const Origin by_default =
        Origin::default_of(key.role == KeyRole::kZookeeperServer ? "kraftsim" : "Kafka " + release_.simulated);
    report_.read(fmt::format("{} {}", role, key.name), value_text(key, setting.usual.number),
                 setting.usual.origin.value_or(by_default));
    std::map<std::int64_t, std::vector<NodeId>> nodes_by_value;
    for (const auto& [id, value] : setting.other) nodes_by_value[value.number].push_back(id);
    std::size_t shown = 0;
    std::size_t left = setting.other.size();
    for (const auto& [number, nodes] : nodes_by_value) {
      if (shown++ == kMostExceptions) break;
      left -= nodes.size();
      report_.read(fmt::format("  on node {}{}", nodes.front().value(),
                               nodes.size() > 1 ? fmt::format(" and {} more", nodes.size() - 1) : ""),
                   value_text(key, number), setting.other.at(nodes.front()).origin.value_or(by_default));
    }
    if (left > 0) report_.read(fmt::format("  on {} more nodes", left), "other values", {});
  }
}

}  // namespace kraftsim::tools
