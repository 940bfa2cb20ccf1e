// Collecting the tables of the rooms that simulate. Both coordinations' names are always known, whichever a scenario
// runs: one file serves both.
#include "sim/scenario/names.hpp"

#include <fmt/format.h>

#include "sim/model/kraft/config_keys.hpp"
#include "sim/support/suggest.hpp"
#include "sim/model/zookeeper/service_costs.hpp"
#include <fmt/ranges.h>
#include <set>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

using cluster::Coordination;
using cluster::KeyRole;

const std::vector<KnownService>& known_services() {
  // tidy: allow(static) because it is constant and of a type that cannot be constexpr
  static const std::vector<KnownService> kServices = [] {
    std::vector<KnownService> services;
    for (const auto& service : kraft_host::service_names()) services.push_back({Coordination::kKraft, service});
    for (const auto& service : zookeeper::service_names()) services.push_back({Coordination::kZookeeper, service});
    return services;
  }();
  return kServices;
}

KeyRole key_role(kraft::NodeId node, Coordination coordination) {
  if (cluster::is_broker(node)) return KeyRole::kBroker;
  const bool controller = coordination == Coordination::kKraft ||
                          (coordination == Coordination::kMigration && !cluster::is_of_ensemble(node));
  return controller ? KeyRole::kController : KeyRole::kZookeeperServer;
}

std::string_view plural(KeyRole role) {
  switch (role) {
    case KeyRole::kController: return "controllers";
    case KeyRole::kBroker: return "brokers";
    case KeyRole::kZookeeperServer: return "ZooKeeper servers";
    case KeyRole::kClient: return "clients";
  }
  return {};
}

std::string_view section_name(KeyRole role) { return role == KeyRole::kZookeeperServer ? "zookeeper" : plural(role); }

std::vector<std::string> setting_pointers(const std::string& name, const std::string& source) {
  using cluster::KeyRole;
  if (name.empty() || name.starts_with('/')) return {name};
  const auto error = [&](std::string message, std::string suggestion = {}) {
    return ScenarioError({{source, 0, 0, {}, std::move(message), std::move(suggestion)}});
  };
  std::set<KeyRole> roles;
  std::vector<std::string> all;
  for (const KnownKey& known : known_keys()) {
    all.emplace_back(known.key.name);
    if (known.key.name == name) roles.insert(known.key.role);
  }
  if (roles.empty()) {
    throw error(fmt::format("expected a JSON pointer such as /cluster/brokers/count, or a configuration key, got '{}'",
                            shown(name)),
                object_type("scenario").find(name) != nullptr ? "/" + name : nearest(name, all));
  }
  // Both roles accept these keys, but one of them applies the setting.
  if (roles.contains(KeyRole::kController) && name.starts_with("controller.quorum.")) {
    roles = {KeyRole::kController};
  } else if (name == keys::kBrokerHeartbeatInterval.name) {
    roles = {KeyRole::kBroker};
  }
  std::vector<std::string> pointers;
  for (const KeyRole role : roles) {
    pointers.push_back(role == KeyRole::kClient ? "/workload/N/clients/config/" + name
                                                : fmt::format("/cluster/{}/config/{}", section_name(role), name));
  }
  // The controllers enforce the session timeout, and some releases derive a broker's heartbeat timeout from it.
  // Unclean elections are decided by the controller, which is a broker in ZooKeeper mode.
  const bool must_agree = name == keys::kBrokerSessionTimeout.name || name == keys::kUncleanLeaderElectionEnable.name;
  if (must_agree || (roles.size() == 1 && !roles.contains(KeyRole::kClient))) return pointers;
  throw error(fmt::format("'{}' is ambiguous; expected {}", name, fmt::join(pointers, " or ")));
}

std::vector<Override> setting_overrides(const std::string& name, const std::string& value, const std::string& source) {
  std::vector<Override> overrides;
  for (const std::string& pointer : setting_pointers(name, source)) {
    overrides.push_back({.pointer = pointer, .value = value, .repeats_previous = !overrides.empty()});
  }
  return overrides;
}

std::string nearest_target(std::string_view text) {
  // As results name them: "broker 1", "ZooKeeper server 1".
  constexpr std::string_view kServer = "ZooKeeper server";
  if (const std::size_t space = text.rfind(' '); space != std::string_view::npos) {
    const std::string_view role = text.substr(0, space) == kServer ? "zookeeper" : text.substr(0, space);
    const std::string meant = fmt::format("{}:{}", role, text.substr(space + 1));
    if (cluster::parse_target(meant)) return meant;
  }
  std::vector<std::string> names{"active_controller", "brokers", "coordinators", "coordinator:leader", "follower:any",
                                 "broker:any", "controller:any", "coordinator:any", "majority", "minority"};
  if (const std::size_t colon = text.find(':'); colon != std::string_view::npos) {
    const std::string_view number = text.substr(colon);
    if (number.size() > 1 && number.find_first_not_of("0123456789", 1) == std::string_view::npos) {
      for (const std::string_view role : {"controller", "zookeeper", "coordinator", "broker"}) {
        names.push_back(fmt::format("{}{}", role, number));
      }
    }
  }
  return nearest(text, names);
}

}  // namespace kraftsim::scenario
