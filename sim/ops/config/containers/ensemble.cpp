// Finds the ZooKeeper ensemble that the brokers use among the ZooKeeper servers that containers start.
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/detail/containers/cluster.hpp"
#include "sim/ops/config/detail/readers.hpp"
#include "sim/ops/config/zoo_cfg.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

using ServerList = std::map<std::int64_t, ListedZookeeperServer>;

/// The first label of a host name, because the same host is written with and without its domain.
std::string short_host(std::string_view host) {
  const bool is_address = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return support::lower(is_address ? host : host.substr(0, host.find('.')));
}

std::set<std::string> own_hosts(const StartedZookeeper& started) {
  std::set<std::string> hosts;
  for (const std::string& host : started.server.hosts) hosts.insert(short_host(host));
  return hosts;
}

std::set<std::string> listed_hosts(const ServerList& list) {
  std::set<std::string> hosts;
  for (const auto& [id, server] : list) {
    for (const std::string& host : server.hosts) hosts.insert(short_host(host));
  }
  return hosts;
}

/// For each server, the index of one member of its ensemble. Servers are joined by the hosts that they list.
std::vector<std::size_t> find_ensembles(const std::vector<StartedZookeeper>& servers,
                                        const std::vector<ServerList>& lists) {
  std::vector<std::size_t> parent(servers.size());
  std::iota(parent.begin(), parent.end(), std::size_t{0});
  const auto root = [&](std::size_t i) {
    while (parent[i] != i) i = parent[i] = parent[parent[i]];
    return i;
  };
  std::map<std::string, std::size_t> listed_by;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (lists[i].size() < 2) continue;
    for (const std::string& host : listed_hosts(lists[i]))
      parent[root(i)] = root(listed_by.emplace(host, i).first->second);
  }
  for (std::size_t i = 0; i < servers.size(); ++i) {
    for (const std::string& host : own_hosts(servers[i])) {
      if (const auto found = listed_by.find(host); found != listed_by.end()) parent[root(i)] = root(found->second);
    }
  }
  for (std::size_t i = 0; i < servers.size(); ++i) parent[i] = root(i);
  return parent;
}

std::set<std::string> connect_hosts(const Deployment& deployment) {
  std::set<std::string> hosts;
  for (const Deployment::Node& node : deployment.nodes) {
    const std::string connect = node.settings.value("zookeeper.connect");
    for (const std::string& address : split_list(connect.substr(0, connect.find('/'))))
      hosts.insert(short_host(address_host(address)));
  }
  return hosts;
}

bool is_listed_as_observer(const StartedZookeeper& started, const ServerList& list) {
  const auto own = list.find(to_number<std::int64_t>(started.id).value_or(-1));
  if (own != list.end()) return own->second.is_observer;
  const std::set<std::string> hosts = own_hosts(started);
  return started.server.settings.value("peerType") == "observer" || std::ranges::any_of(list, [&](const auto& each) {
           return each.second.is_observer && !each.second.hosts.empty() &&
                  hosts.contains(short_host(each.second.hosts.front()));
         });
}

}  // namespace

void add_ensemble(std::vector<StartedZookeeper> servers, Deployment& deployment) {
  if (servers.empty()) return;
  std::vector<ServerList> lists;
  lists.reserve(servers.size());
  for (const StartedZookeeper& started : servers) lists.push_back(listed_zookeeper_servers(started.server.settings));
  const std::vector<std::size_t> ensembles = find_ensembles(servers, lists);
  const std::set<std::string> connected = connect_hosts(deployment);
  const auto is_connected = [&](const std::string& host) { return connected.contains(host); };
  std::set<std::size_t> used;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (std::ranges::any_of(own_hosts(servers[i]), is_connected) ||
        (lists[i].size() > 1 && std::ranges::any_of(listed_hosts(lists[i]), is_connected))) {
      used.insert(ensembles[i]);
    }
  }
  const bool are_named = !used.empty() && !connected.contains("localhost");
  const Origin origin = servers.front().server.origin;
  if (used.empty() && (deployment.nodes.empty() || !connected.empty())) {
    used.insert(ensembles.begin(), ensembles.end());
    if (!connected.empty() && !connected.contains("localhost")) {
      deployment.assume("zookeeper.connect refers to the ZooKeeper servers of the input, although it names other hosts",
                        {}, origin);
    }
  }
  if (used.size() > 1)
    deployment.assume("the ZooKeeper servers form one ensemble, although they do not all list each other", {}, origin,
                      kWithholdsPass);

  const bool has_several =
      std::ranges::count_if(ensembles, [&](std::size_t ensemble) { return used.contains(ensemble); }) > 1;
  Words unused;
  std::vector<Deployment::ZookeeperServer> members;
  std::size_t longest_list = 0;
  std::size_t longest_member = 0;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (!used.contains(ensembles[i])) {
      unused.push_back(servers[i].name);
      continue;
    }
    if (lists[i].size() > longest_list) longest_member = members.size();
    longest_list = std::max(longest_list, lists[i].size());
    servers[i].server.is_observer = is_listed_as_observer(servers[i], lists[i]);
    // Ids may repeat in different ensembles, and a standalone server is harmless unless the brokers use it too.
    if (used.size() > 1) servers[i].server.settings.erase(kZookeeperIdKey);
    if (!has_several || (used.size() > 1 && !are_named)) servers[i].server.settings.erase(kZookeeperStandaloneKey);
    members.push_back(std::move(servers[i].server));
  }
  note_names(deployment, {Note::Kind::kIgnored, "ZooKeeper servers that no Kafka node uses"}, unused);
  if (longest_list > members.size() && deployment.zookeeper.empty()) {
    deployment.assume("the listed ZooKeeper servers that are not in the input run elsewhere", {}, origin);
    members[longest_member].settings.erase(kZookeeperIdKey);  // every server gets a copy of these settings
    return read_zoo_cfg(members[longest_member].settings, members[longest_member].origin, deployment);
  }
  for (Deployment::ZookeeperServer& member : members) deployment.zookeeper.push_back(std::move(member));
}

}  // namespace kraftsim::tools::containers
