// Checks that containers can reach each other by the names that they use, and can all publish their ports.
// Sources: the Compose specification (networks, ports), and Kubernetes' DNS for Services and Pods.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/quorum/checks.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::checks {
namespace network_rules {
namespace {

/// A Kafka node or ZooKeeper server that Compose runs.
struct Service {
  std::string name{};
  const ComposeNetwork* network = nullptr;
};

/// Only projects whose nodes use each other's service names are known to run on one Docker network. The services of any
/// other may be started on a machine each.
std::vector<Service> connected_services(const Quorum& quorum) {
  std::set<std::string> projects;
  for (const QuorumNode& node : quorum.nodes) {
    const auto address = inter_broker_address(node);
    const std::optional<ComposeNetwork>& network = node.runtime.compose;
    if (network && !network->has_other_names && address && is_isolated(node) && has_host(node, address->host))
      projects.insert(network->project);
  }
  std::vector<Service> services;
  const auto add = [&](std::string name, const NodeRuntime& runtime) {
    if (runtime.compose && projects.contains(runtime.compose->project))
      services.push_back({std::move(name), &*runtime.compose});
  };
  for (const QuorumNode& node : quorum.nodes) add(named(node), node.runtime);
  for (const Deployment::ZookeeperServer& server : quorum.ensemble) {
    if (quorum.mode() != MetadataMode::kKraft)
      add(fmt::format("a ZooKeeper server ({})", server.origin.text()), server.runtime);
  }
  return services;
}

void published_ports(const std::vector<Service>& services, Findings found) {
  using Publisher = std::pair<const Service*, const ComposeNetwork::Port*>;
  std::map<std::pair<std::string, std::uint16_t>, std::vector<Publisher>> publishers;  // by project and port
  for (const Service& service : services) {
    for (const ComposeNetwork::Port& port : service.network->ports) {
      std::vector<Publisher>& earlier = publishers[{service.network->project, port.number}];
      const auto rival = std::ranges::find_if(earlier, [&](const Publisher& other) {
        const std::string& address = other.second->address;
        return other.first->network->service != service.network->service &&
               (address.empty() || port.address.empty() || address == port.address);
      });
      if (rival == earlier.end()) {
        earlier.emplace_back(&service, &port);
        continue;
      }
      found
          .problem(fmt::format("{} and {} both publish port {} of the host, so only one of them can start",
                               rival->first->name, service.name, port.number),
                   {})
          .origin(rival->second->origin)
          .origin(port.origin);
      return;
    }
  }
}

/// Two keys under `networks` can name the same external network, so this is a warning.
void shared_networks(const std::vector<Service>& services, Findings found) {
  std::vector<const Service*> distinct;
  for (const Service& service : services) {
    const ComposeNetwork& own = *service.network;
    const auto is_joined = [&](const std::string& network) { return own.networks.contains(network); };
    bool is_new = !own.networks.empty();
    for (const Service* other : distinct) {
      if (!is_new || other->network->project != own.project) continue;
      is_new = other->network->networks != own.networks;
      if (std::ranges::any_of(other->network->networks, is_joined)) continue;
      found.warning(fmt::format("{} and {} share no Compose network, so they cannot reach each other by name",
                                other->name, service.name),
                    {});
      return;
    }
    if (is_new) distinct.push_back(&service);
  }
}

/// Whether only the deployment could define this name for `node`. Other names may be in DNS.
bool is_internal_name(const QuorumNode& node, const std::string& host) {
  if (is_unspecific_host(host) || is_ip_address(host) || !is_isolated(node)) return false;
  return node.runtime.compose && !node.runtime.compose->has_other_names && !host.contains('.');
}

/// POD.SERVICE.NAMESPACE.svc resolves only with the pod's own Service. The namespace may be chosen at deployment.
bool names_other_service(const QuorumNode& node, const std::string& host) {
  const std::string name = host.substr(0, host.find(".svc"));
  if (name == host || std::ranges::count(name, '.') != 2 || has_placeholder(name)) return false;
  return node.settings_are_whole && node.runtime.manager.value == NodeRuntime::Manager::kKubernetes &&
         !has_host(node, name.substr(0, name.rfind('.')));
}

void advertised_names(const Quorum& quorum, Findings found) {
  const HostIndex hosts(quorum);
  if (quorum.nodes.size() < 2) return;
  for (const QuorumNode& node : quorum.members()) {
    const auto address = inter_broker_address(node);
    if (!address || node.hosts.empty() || hosts.contains(address->host)) continue;
    if (!is_internal_name(node, address->host) && !names_other_service(node, address->host)) continue;
    found
        .warning(fmt::format("{} advertises the inter-broker listener {} at {}, but the deployment gives no node that "
                             "host name. Unless it resolves to {}, other brokers cannot replicate from it",
                             named(node), address->name, address->host, node.hosts.front()),
                 Advice(KafkaDocs::kConfiguration))
        .setting(node, "advertised.listeners");
    return;
  }
}

void zookeeper_names(const Quorum& quorum, Findings found) {
  std::set<std::string> names;
  for (const Deployment::ZookeeperServer& server : quorum.ensemble) {
    if (!server.runtime.compose) return;
    for (const std::string& host : server.hosts) names.insert(support::lower(host));
  }
  for (const QuorumNode& node : quorum.members()) {
    if (names.empty() || !node.is_zookeeper_broker()) continue;
    const std::string connect = known_value(node, "zookeeper.connect");
    const std::vector<std::string> servers = split_list(connect.substr(0, connect.find('/')));
    std::set<std::string> usable;
    std::string unknown;
    for (const std::string& server : servers) {
      const std::string host = address_host(server);
      const bool is_own = is_isolated(node) && is_local_host(host);
      if (is_own || (is_internal_name(node, host) && !names.contains(host))) {
        unknown = host;
      } else {
        usable.insert(server);
      }
    }
    if (unknown.empty() || usable.size() >= std::min<std::size_t>(2, quorum.ensemble.size())) continue;
    found
        .warning(fmt::format("zookeeper.connect of {} lists {}, but the deployment gives no ZooKeeper server that host "
                             "name",
                             named(node), unknown),
                 Advice(KafkaDocs::kConfiguration))
        .setting(node, "zookeeper.connect");
    return;
  }
}

}  // namespace
}  // namespace network_rules

std::vector<Problem> container_network_problems(const Quorum& quorum) {
  using namespace network_rules;
  std::vector<Problem> problems;
  const std::vector<Service> services = connected_services(quorum);
  published_ports(services, {ProblemCode::kPublishedPortConflict, problems});
  shared_networks(services, {ProblemCode::kNodeUnreachable, problems});
  advertised_names(quorum, {ProblemCode::kNodeUnreachable, problems});
  zookeeper_names(quorum, {ProblemCode::kNodeUnreachable, problems});
  return problems;
}

}  // namespace kraftsim::tools::checks
