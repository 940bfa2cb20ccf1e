// Checks that nodes accept each other: their inter-broker listeners agree, and the authorizer admits their principals.
// Sources: Kafka's StandardAuthorizerData.authorize, AclAuthorizer and DefaultKafkaPrincipalBuilder.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/quorum/checks.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::checks {
namespace security_rules {
namespace {

constexpr std::string_view kAuthorizerKey = "authorizer.class.name";
constexpr std::string_view kProtocolMapKey = "listener.security.protocol.map";

bool is_broker(const QuorumNode& node) {
  return node.is_zookeeper_broker() || node.settings.has("process.roles", "broker");
}

/// The security protocol of a listener with an upper-case name; empty if it is unknown.
std::string protocol_of(const QuorumNode& node, const std::string& listener) {
  if (!node.settings.contains(kProtocolMapKey)) {
    if (!node.settings_are_whole) return {};
    if (std::ranges::count(kSecurityProtocols, listener) > 0) return listener;
    return node.settings.has("controller.listener.names", listener) ? "PLAINTEXT" : "";
  }
  for (const std::string& entry : split_list(in_capitals(known_value(node, kProtocolMapKey)))) {
    if (!entry.starts_with(listener + ":")) continue;
    const std::string protocol = entry.substr(listener.size() + 1);
    return std::ranges::count(kSecurityProtocols, protocol) > 0 ? protocol : "";
  }
  return {};
}

/// The principal of other nodes on this listener, which have the node's own credentials; empty if it is unknown.
std::string peer_principal(const QuorumNode& node, const std::string& listener, std::string_view mechanism_key) {
  const std::string prefix = "listener.name." + support::lower(listener) + ".";
  if (node.settings.contains("principal.builder.class")) return {};
  const std::string protocol = protocol_of(node, listener);
  if (protocol == "PLAINTEXT") return "User:ANONYMOUS";
  if (!protocol.starts_with("SASL")) return {};
  constexpr std::string_view kUser = "username=\"";
  const std::string jaas =
      node.settings.value(prefix + support::lower(node.settings.value(mechanism_key)) + ".sasl.jaas.config");
  const std::size_t at = jaas.find(kUser);
  if (at == std::string::npos) return {};
  const std::size_t first = at + kUser.size();
  const std::string user = jaas.substr(first, jaas.find('"', first) - first);
  return has_placeholder(user) ? "" : "User:" + user;
}

/// Why other nodes are not super users on this listener; empty if they may be. It names no user.
std::string why_not_super_user(const QuorumNode& node, const std::string& listener, std::string_view mechanism_key) {
  std::string users = node.settings.value("super.users");
  if (users.empty()) return "super.users is empty";
  std::string principal = peer_principal(node, listener, mechanism_key);
  std::erase(users, ' ');
  std::erase(principal, ' ');
  if (principal.empty() || has_placeholder(users) || (";" + users + ";").contains(";" + principal + ";")) return {};
  return fmt::format("super.users lacks the principal that other nodes have on the listener {}", listener);
}

/// Until it has loaded the ACLs from a leader, the authorizer admits only super users, whatever
/// allow.everyone.if.no.acl.found says.
void voters_are_authorized(const Quorum& quorum, Findings& found) {
  const auto controllers = std::ranges::count_if(quorum.nodes, &QuorumNode::is_controller);
  if (quorum.voters.size() < 2 && controllers < 2) return;
  for (const QuorumNode& node : quorum.members()) {
    const std::vector<std::string> listeners = split_list(in_capitals(known_value(node, "controller.listener.names")));
    if (!node.is_controller() || listeners.empty()) continue;
    if (!known_value(node, kAuthorizerKey).ends_with(".StandardAuthorizer")) continue;
    const std::string why = why_not_super_user(node, listeners.front(), "sasl.mechanism.controller.protocol");
    if (why.empty()) continue;
    found
        .add({fmt::format("{} uses StandardAuthorizer, but {}, so it rejects the other voters' requests and the quorum "
                          "elects no leader",
                          named(node), why),
              Advice(KafkaDocs::kAuthorization), node.settings_are_whole ? Severity::kProblem : Severity::kWarning})
        .setting(node, kAuthorizerKey);
  }
}

/// ACLs can grant what is missing, so this is only a warning, and none if the input has the cluster's state.
void followers_are_authorized(const Quorum& quorum, Findings& found) {
  if (std::ranges::count_if(quorum.nodes, is_broker) < 2) return;
  if (quorum.newest_metadata() != nullptr || quorum.zookeeper_data || !quorum.replica_holders.empty()) return;
  for (const QuorumNode& node : quorum.members()) {
    const std::string authorizer = known_value(node, kAuthorizerKey);
    const bool is_kafkas = authorizer.ends_with(".StandardAuthorizer") || authorizer.ends_with("AclAuthorizer");
    const std::string allows_all = node.settings.value("allow.everyone.if.no.acl.found");
    if (!is_broker(node) || !is_kafkas || (!allows_all.empty() && config_boolean(allows_all).value_or(true))) continue;
    const std::string listener = inter_broker_listener(node.settings);
    const std::string why = why_not_super_user(node, listener, "sasl.mechanism.inter.broker.protocol");
    if (why.empty()) continue;
    found
        .warning(fmt::format("{} has an authorizer, but {}, so other brokers cannot replicate from it unless an ACL "
                             "grants them ClusterAction",
                             named(node), why),
                 Advice(KafkaDocs::kAuthorization))
        .setting(node, kAuthorizerKey);
  }
}

/// A follower connects to the leader's listener that has the name of its own inter-broker listener.
void inter_broker_listeners(const Quorum& quorum, Findings& found) {
  std::map<std::pair<std::string, std::string>, const QuorumNode*> users;  // by listener name and protocol
  std::vector<const QuorumNode*> brokers;
  for (const QuorumNode& node : quorum.members()) {
    if (!is_broker(node) || !node.settings_are_whole || has_unresolved_topology(node)) continue;
    const auto address = inter_broker_address(node);
    if (!address || protocol_of(node, address->name).empty()) continue;
    users.try_emplace({address->name, protocol_of(node, address->name)}, &node);
    brokers.push_back(&node);
  }
  for (const auto& [listener, user] : users) {
    const auto lacks_it = [&wanted = listener](const QuorumNode* leader) {
      return std::ranges::count(known_listeners(*leader, "advertised.listeners"), wanted.first, &Endpoint::name) == 0 ||
             protocol_of(*leader, wanted.first) != wanted.second;
    };
    const auto leader = std::ranges::find_if(brokers, lacks_it);
    if (users.size() < 2 || leader == brokers.end()) continue;
    found
        .problem(fmt::format("{} replicates over the listener {} with {}, but {} advertises no such listener",
                             named(*user), listener.first, listener.second, named(**leader)),
                 Advice(KafkaDocs::kConfiguration))
        .setting(*user, "inter.broker.listener.name")
        .setting(**leader, "advertised.listeners");
    return;
  }
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kInterBrokerListenerMismatch, inter_broker_listeners, kAll, kTopology, true},
    {kNodeNotAuthorized, voters_are_authorized, kKraft, kTopology},
    {kNodeNotAuthorized, followers_are_authorized, kAll, kTopology},
};

}  // namespace
}  // namespace security_rules

std::span<const Check> security_checks() { return security_rules::kChecks; }

}  // namespace kraftsim::tools::checks
