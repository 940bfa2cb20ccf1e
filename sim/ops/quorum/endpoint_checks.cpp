// Checks that the addresses, listener names and security protocols by which nodes reach each other agree.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/addresses.hpp"
#include "sim/ops/quorum/checks.hpp"

namespace kraftsim::tools::checks {
namespace endpoint_rules {
namespace {

void shared_voter_address(const Quorum& quorum, Findings& found) {
  std::map<std::string, std::set<std::int32_t>> by_address;
  for (const QuorumVoter& voter : quorum.voters) {
    for (const std::string& endpoint : voter.endpoints) {
      if (read_endpoint("", without_scheme(endpoint))) by_address[endpoint].insert(voter.id.value());
    }
  }
  for (const auto& [address, voters] : by_address) {
    if (voters.size() < 2) continue;
    found.add(cluster::share_an_address(fmt::format("{}", fmt::join(voters, ", ")), address, quorum.dynamic));
    for (const std::int32_t id : voters) {
      found.node(NodeId(id));
      const QuorumNode* const node = quorum.node(NodeId(id));
      if (node != nullptr && !quorum.dynamic) found.setting(*node, kVotersKey);
    }
  }
}

/// Among a voter's endpoints in the log, a node uses the one with the name of its own first controller listener.
void another_listener(const Quorum& quorum, Findings& found) {
  if (!quorum.dynamic || quorum.voters_may_be_outdated) return;
  for (const QuorumNode& node : quorum.members()) {
    const std::vector<std::string> names = known_list(node, "controller.listener.names");
    if (names.empty() || ignores_controllers(node)) continue;
    const std::string name = in_capitals(names.front());
    for (const QuorumVoter& voter : quorum.voters) {
      const auto is_named = [&](const std::string& endpoint) { return endpoint.starts_with(name + "://"); };
      if (voter.id == node.id || voter.endpoints.empty() || std::ranges::any_of(voter.endpoints, is_named)) continue;
      const std::string& there = voter.endpoints.front();
      found
          .problem(fmt::format("{} uses the controller listener name {}, but the metadata log registers node {} "
                               "with {}, so it cannot find the leader",
                               named(node), name, voter.id.value(), there.substr(0, there.find("://"))),
                   Advice(Remedy::kAlignControllerListener))
          .setting(node, "controller.listener.names");
      break;
    }
  }
}

/// A node connects to controllers with the protocol of its first controller listener (RaftManager).
void different_protocols(const Quorum& quorum, Findings& found) {
  NodesByValue used;
  std::set<std::vector<std::string>> offered;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.settings_are_whole && !node.settings.contains("listener.security.protocol.map")) continue;
    const std::optional<NodeSettings> settings = accepted_settings(node);
    if (!settings) continue;
    used.add(settings->controller_protocols.front(), node);
    if (settings->is_controller) offered.insert(settings->controller_protocols);
  }
  const auto offers_all = [&](const std::vector<std::string>& protocols) {
    return std::ranges::all_of(used.names(), [&](const auto& use) { return std::ranges::count(protocols, use.first); });
  };
  if (std::ranges::all_of(offered, offers_all)) return;
  found.problem(
      fmt::format("the controller listener's security protocol differs between nodes ({}), so they cannot communicate",
                  used.text()),
      Advice(Remedy::kAlignControllerListener));
  for (const QuorumNode* node : used.nodes()) found.setting(*node, "listener.security.protocol.map");
}

/// The node's controller listeners, as bound or advertised.
std::vector<Endpoint> controller_listeners(const QuorumNode& node, std::string_view key) {
  const std::vector<std::string> names = split_list(in_capitals(known_value(node, "controller.listener.names")));
  std::vector<Endpoint> listeners = known_listeners(node, key);
  std::erase_if(listeners, [&](const Endpoint& listener) { return std::ranges::count(names, listener.name) == 0; });
  return listeners;
}

/// Why `address` does not lead to the controller `target`; empty if it may. `from_others`: other nodes use the address.
std::string why_unreachable(const HostIndex& hosts, const QuorumNode& target, const Endpoint& address,
                            bool from_others) {
  const std::vector<Endpoint> bound = controller_listeners(target, "listeners");
  const bool is_local = is_local_host(address.host);
  if (is_local && from_others && is_isolated(target)) {
    return fmt::format("at {}, which every container resolves to itself", address.host);
  }
  if (const QuorumNode* other = hosts.node_at(address.host); other != nullptr && other->id != target.id) {
    if (is_isolated(*other)) return fmt::format("at {}, which is the host of {}", address.host, named(*other));
  }
  if (bound.empty()) return {};
  const auto is_loopback = [](const Endpoint& listener) {
    return listener.host == "localhost" || listener.host == "127.0.0.1";
  };
  if (from_others && is_isolated(target) && has_host(target, address.host) && std::ranges::all_of(bound, is_loopback)) {
    return fmt::format("at {}, but {} binds the controller listener to {}, so other nodes cannot reach it",
                       address.host, target.settings_from, bound.front().host);
  }
  const auto accepts_local = [](const Endpoint& listener) { return is_local_host(listener.host); };
  if (is_local && !address.host.empty() && std::ranges::none_of(bound, accepts_local)) {
    return fmt::format("at {}, which every node resolves to itself, but {} binds the controller listener to {}",
                       address.host, target.settings_from, bound.front().host);
  }
  // Any other address of a container may be a published port or a service.
  const bool is_direct = !is_isolated(target) || is_local || has_host(target, address.host);
  std::set<std::uint16_t> ports;
  for (const Endpoint& listener : bound) ports.insert(listener.port);
  if (!is_direct || ports.contains(address.port) || ports.contains(0)) return {};
  const std::vector<Endpoint> advertised = controller_listeners(target, "advertised.listeners");
  if (std::ranges::count(advertised, address.port, &Endpoint::port) > 0) return {};
  return fmt::format("at port {}, but {} binds the controller listener to port {}, so other nodes cannot reach it",
                     address.port, target.settings_from, fmt::join(ports, ", "));
}

/// Static voters only: a dynamic voter updates its own address (KIP-853, UpdateRaftVoter).
void static_voter_addresses(const Quorum& quorum, Findings& found) {
  const HostIndex hosts(quorum);
  if (quorum.dynamic) return;
  using Entry = std::tuple<std::int32_t, std::string, std::uint16_t>;
  std::map<Entry, std::vector<const QuorumNode*>> entries;  // with the nodes that list them
  for (const QuorumVoter& voter : quorum.voters) {
    const auto address = voter.endpoints.empty() ? std::nullopt : read_endpoint("", without_scheme(voter.endpoints[0]));
    if (address) entries.try_emplace({voter.id.value(), address->host, address->port});
  }
  for (const QuorumNode& node : quorum.members()) {
    for (const auto& [id, address] : configured_voters(node))
      entries[{id, address.host, address.port}].push_back(&node);
  }
  for (const auto& [entry, users] : entries) {
    const auto& [id, host, port] = entry;
    const QuorumNode* const target = quorum.node(NodeId(id));
    if (target == nullptr || !target->is_controller() || port == 0) continue;
    if (std::ranges::count(quorum.nodes, target->id, &QuorumNode::id) > 1 && !target->has_log_dir) continue;
    const auto is_other = [&](const QuorumNode* user) { return user != target && is_isolated(*user); };
    // A controller does not connect to itself, but the broker of a combined node does.
    const bool is_unused = users.size() == 1 && users[0] == target && !target->settings.has("process.roles", "broker");
    if (is_unused && is_local_host(host) && quorum.nodes.size() > 1) continue;
    const std::string why = why_unreachable(hosts, *target, {"", host, port}, std::ranges::any_of(users, is_other));
    if (why.empty()) continue;
    found.problem(fmt::format("controller.quorum.voters lists node {} {}", id, why),
                  Advice(Remedy::kCorrectVoterAddresses));
    found.setting(*target, "listeners");
    for (const QuorumNode* user : users) found.setting(*user, kVotersKey);
  }
}

/// A voter's host is unknown to a Compose project, or to a deployment that defines those of all others. DNS may still
/// resolve it.
void unknown_voter_host(const Quorum& quorum, Findings& found) {
  const HostIndex hosts(quorum);
  if (quorum.dynamic) return;
  std::map<std::int32_t, const QuorumNode*> by_id;
  for (const QuorumNode& node : quorum.members()) by_id.try_emplace(node.id.value(), &node);
  const auto has_domain = [](const std::string& host) { return host.contains('.'); };
  for (const QuorumNode& node : quorum.members()) {
    const std::map<std::int32_t, Endpoint> voters = configured_voters(node);
    const auto is_unmatched = [&](const auto& voter) {
      const auto target = by_id.find(voter.first);
      return target == by_id.end() || !has_host(*target->second, voter.second.host);
    };
    const auto unmatched = std::ranges::count_if(voters, is_unmatched);
    const bool knows_all_names = node.runtime.compose && !node.runtime.compose->has_other_names;
    if (voters.size() < 2 || unmatched == 0 || (unmatched > 1 && !knows_all_names)) continue;
    const auto& [id, address] = *std::ranges::find_if(voters, is_unmatched);
    const std::string& host = address.host;
    const QuorumNode* const target = by_id.contains(id) ? by_id.at(id) : nullptr;
    if (target == nullptr || !is_isolated(*target) || is_unspecific_host(host) || is_ip_address(host)) continue;
    const auto is_qualified = [&](const auto& voter) { return has_domain(voter.second.host); };
    if (hosts.contains(host)) continue;
    if (has_domain(host) && !std::ranges::all_of(voters, is_qualified)) continue;  // probably an external name
    if (has_domain(host) && unmatched > 1) continue;
    found
        .warning(fmt::format("controller.quorum.voters of {} lists node {} at {}, but the deployment gives no node "
                             "that host name. Unless it resolves to {}, that voter is unreachable",
                             named(node), id, host, target->hosts.front()),
                 Advice(KafkaDocs::kConfiguration))
        .setting(node, kVotersKey);
  }
}

/// One working bootstrap server is sufficient.
void bootstrap_addresses(const Quorum& quorum, Findings& found) {
  const HostIndex hosts(quorum);
  for (const QuorumNode& node : quorum.members()) {
    const std::vector<std::string> servers = known_list(node, kBootstrapKey);
    std::vector<std::string> wrong;
    for (const std::string& server : servers) {
      const auto address = read_endpoint("", without_scheme(server));
      const QuorumNode* const target = address ? hosts.node_at(address->host) : nullptr;
      if (target == nullptr || !is_isolated(*target) || known_value(*target, "process.roles").empty()) continue;
      if (!target->is_controller() || !why_unreachable(hosts, *target, *address, false).empty())
        wrong.push_back(server);
    }
    if (wrong.empty() || ignores_controllers(node)) continue;
    const bool has_no_other = wrong.size() == servers.size() && !node.is_controller();
    found
        .add({fmt::format("controller.quorum.bootstrap.servers of {} lists {}, where no controller listens",
                          named(node), fmt::join(wrong, ", ")),
              Advice(KafkaDocs::kProvisioning), has_no_other ? Severity::kProblem : Severity::kWarning})
        .setting(node, kBootstrapKey);
  }
}

void shared_advertised_address(const Quorum& quorum, Findings& found) {
  std::map<std::pair<std::string, std::uint16_t>, const QuorumNode*> owners;
  for (const QuorumNode& node : quorum.members()) {
    const auto address = inter_broker_address(node);
    if (!address) continue;
    const QuorumNode& first = *owners.try_emplace({address->host, address->port}, &node).first->second;
    if (first.id == node.id) continue;
    found
        .problem(fmt::format("{} and {} both advertise the inter-broker address {}:{}, so requests for one of them "
                             "reach the other",
                             named(first), named(node), address->host, address->port),
                 Advice(KafkaDocs::kConfiguration))
        .setting(first, "advertised.listeners")
        .setting(node, "advertised.listeners");
  }
}

void advertised_addresses(const Quorum& quorum, Findings& found) {
  const HostIndex hosts(quorum);
  const auto brokers = std::ranges::count_if(
      quorum.nodes, [](const QuorumNode& node) { return is_isolated(node) && inter_broker_address(node); });
  for (const QuorumNode& node : quorum.members()) {
    const auto address = inter_broker_address(node);
    if (!address || brokers < 2 || !is_isolated(node)) continue;
    const std::vector<Endpoint> bound = known_listeners(node, "listeners");
    const auto listener = std::ranges::find(bound, address->name, &Endpoint::name);
    const QuorumNode* const other = hosts.node_at(address->host);
    std::string why;
    if (is_local_host(address->host)) {
      why = "every container resolves that host to itself";
    } else if (other != nullptr && other != &node && inter_broker_address(*other) != address) {
      why = "that is the host of " + named(*other);
    } else if (other == &node && listener != bound.end() &&
               std::ranges::count(bound, address->port, &Endpoint::port) == 0) {
      why = fmt::format("the listener is bound to port {}", listener->port);
    } else if (other == &node && listener != bound.end() && listener->port == address->port &&
               (listener->host == "localhost" || listener->host == "127.0.0.1")) {
      why = fmt::format("the listener is bound to {}", listener->host);
    }
    if (why.empty()) continue;
    found
        .problem(fmt::format("{} advertises the inter-broker listener {} at {}:{}, but {}, so other brokers cannot "
                             "replicate from it",
                             named(node), address->name, address->host, address->port, why),
                 Advice(KafkaDocs::kConfiguration))
        .setting(node, "advertised.listeners");
  }
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kSharedVoterAddress, shared_voter_address, kKraft, kVoterSet},
    {kControllerListenerMismatch, another_listener, kKraft, kTopology | kAnyMetadataLog},
    {kControllerProtocolMismatch, different_protocols, kKraft, kTopology, true},
    {kVoterAddressMismatch, static_voter_addresses, kKraft, kTopology},
    {kVoterAddressMismatch, unknown_voter_host, kKraft, kTopology},
    {kVoterAddressMismatch, bootstrap_addresses, kKraft, kTopology},
    {kSharedAdvertisedAddress, shared_advertised_address, kAll, kTopology, true},
    {kAdvertisedAddressMismatch, advertised_addresses, kAll, kTopology, true},
};

}  // namespace
}  // namespace endpoint_rules

/// Only the inter-broker listener is compared: other listeners may be for local tools, or behind a load balancer.
std::optional<Endpoint> inter_broker_address(const QuorumNode& node) {
  if (node.id.value() < 0 || (!node.is_zookeeper_broker() && !node.settings.has("process.roles", "broker"))) return {};
  const bool advertises_bound = is_isolated(node) && node.settings_are_whole &&
                                !node.settings.contains("advertised.listeners") &&
                                !node.settings.contains("advertised.host.name");
  const char* const key = advertises_bound ? "listeners" : "advertised.listeners";
  const std::vector<Endpoint> listeners = known_listeners(node, key);
  const auto found = std::ranges::find(listeners, inter_broker_listener(node.settings), &Endpoint::name);
  if (found == listeners.end() || found->host.empty() || found->port == 0) return {};
  if (std::ranges::count(endpoint_rules::controller_listeners(node, key), *found) > 0) return {};
  return *found;
}

std::span<const Check> endpoint_checks() { return endpoint_rules::kChecks; }

}  // namespace kraftsim::tools::checks
