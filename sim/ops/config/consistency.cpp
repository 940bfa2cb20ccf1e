// Nodes are grouped by the addresses that they share: those of the controllers, or those of ZooKeeper. Two groups are
// different clusters unless another spelling of the same addresses can explain them.
#include "sim/ops/config/consistency.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/input_format.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/config/zoo_cfg.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace consistency {
namespace {

using Node = Deployment::Node;
using Names = std::set<std::string>;

/// Disjoint sets of names.
class Links {
 public:
  std::size_t set_of(const std::string& name) {
    const auto [entry, is_new] = indexes_.try_emplace(name, parents_.size());
    if (is_new) parents_.push_back(entry->second);
    std::size_t index = entry->second;
    while (parents_[index] != index) index = parents_[index] = parents_[parents_[index]];
    return index;
  }
  void link(const Names& names) {
    for (const std::string& name : names) {
      const std::size_t first = set_of(*names.begin());
      const std::size_t other = set_of(name);
      parents_[other] = first;
    }
  }

 private:
  std::map<std::string, std::size_t> indexes_;
  std::vector<std::size_t> parents_;
};

struct Group {
  std::vector<const Node*> nodes{};
  Names targets{};  // the specific hosts that its nodes connect to
  Names hosts{};    // of its own controllers or ZooKeeper servers
  Names ids{};      // of its own controllers, or of its ZooKeeper-mode brokers
  Names voter_ids{};
  Names cluster_ids{};

  /// Whether the input has every server that the group connects to, so that these are not other names of another's.
  [[nodiscard]] bool is_closed() const { return !targets.empty() && std::ranges::includes(hosts, targets); }
};

bool intersect(const Names& one, const Names& other) {
  if (one.size() > other.size()) return intersect(other, one);
  return std::ranges::any_of(one, [&](const std::string& name) { return other.contains(name); });
}

bool differ(const Names& one, const Names& other) { return !one.empty() && !other.empty() && !intersect(one, other); }

void add_host(std::string_view address, Names& hosts) {
  if (std::string host = address_host(address); !is_unspecific_host(host)) hosts.insert(std::move(host));
}

void add_number(const std::string& text, Names& ids) {
  if (const auto id = config_integer(text); id && *id >= 0) ids.insert(std::to_string(*id));
}

/// "a, b, c and 4 more (KEY=VALUE)".
std::string describe(const std::vector<const Node*>& nodes, std::string_view key) {
  constexpr std::size_t kShown = 3;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(nodes.size(), kShown); ++i) names.push_back(nodes[i]->from);
  std::string text = without_control_characters(fmt::format("{}", fmt::join(names, ", ")));
  if (nodes.size() > kShown) text += fmt::format(" and {} more", nodes.size() - kShown);
  const std::string value = nodes.front()->settings.value(key);
  return value.empty() ? text : fmt::format("{} ({}={})", text, key, printable_value(key, value));
}

std::string_view quorum_key(const Node& node) {
  return node.settings.value("controller.quorum.voters").empty() ? "controller.quorum.bootstrap.servers"
                                                                 : "controller.quorum.voters";
}

std::string describe_kraft(const std::vector<const Node*>& nodes) {
  return describe(nodes, quorum_key(*nodes.front()));
}

/// The groups in the order of their first nodes. Each node comes with one of its linked names.
std::vector<Group> group_nodes(const std::vector<std::pair<const Node*, std::string>>& nodes, Links& links) {
  std::vector<Group> groups;
  std::map<std::size_t, std::size_t> positions;
  for (const auto& [node, name] : nodes) {
    const auto [position, is_new] = positions.try_emplace(links.set_of(name), groups.size());
    if (is_new) groups.emplace_back();
    groups[position->second].nodes.push_back(node);
  }
  return groups;
}

/// Calls `check` with pairs of groups. Their number is limited, since real input has very few.
template <class Check> void for_pairs(const std::vector<Group>& groups, const Check& check) {
  constexpr std::size_t kMaxReferences = 16;
  for (std::size_t i = 0; i < std::min(groups.size(), kMaxReferences); ++i) {
    for (std::size_t j = i + 1; j < groups.size(); ++j) check(groups[i], groups[j]);
  }
}

void check_quorums(const std::vector<const Node*>& nodes) {
  Links links;
  std::vector<std::pair<const Node*, std::string>> named;
  for (const Node* node : nodes) {
    Names names;
    const bool has_own_loopback = !node->hosts.empty() && std::ranges::count(node->hosts, "localhost") == 0;
    for (const std::string& address : node->settings.list(quorum_key(*node))) {
      add_host(address, names);
      if (is_unspecific_host(address_host(address))) names.insert(has_own_loopback ? "node " + node->from : address);
    }
    if (names.empty()) continue;
    if (node->settings.has("process.roles", "controller")) {
      for (const std::string& host : node->hosts) add_host(host, names);
    }
    links.link(names);
    named.emplace_back(node, *names.begin());
  }
  std::vector<Group> groups = group_nodes(named, links);
  for (Group& group : groups) {
    for (const Node* node : group.nodes) {
      const Properties& settings = node->settings;
      for (const std::string& address : settings.list(quorum_key(*node))) {
        add_host(address, group.targets);
        add_number(address.substr(0, address.find('@')), group.voter_ids);
      }
      if (const std::string id = settings.value("cluster.id"); !id.empty()) group.cluster_ids.insert(id);
      if (!settings.has("process.roles", "controller")) continue;
      add_number(settings.value(settings.contains("node.id") ? "node.id" : "broker.id"), group.ids);
      for (const std::string& host : node->hosts) add_host(host, group.hosts);
      for (const char* key : {"listeners", "advertised.listeners"}) {
        for (const std::string& listener : settings.list(key)) add_host(listener, group.hosts);
      }
    }
  }
  for_pairs(groups, [](const Group& one, const Group& other) {
    const auto refuse = [&](std::string_view difference) {
      refuse_two_clusters(difference, describe_kraft(one.nodes), describe_kraft(other.nodes));
    };
    if (differ(one.voter_ids, other.voter_ids) || intersect(one.ids, other.ids) ||
        (one.is_closed() && other.is_closed())) {
      refuse("no controller in common");
    }
    if (differ(one.cluster_ids, other.cluster_ids)) refuse("different cluster ids");
  });
}

/// "zk1" and "zk1.example.com" are taken as one host, but not "zk1.east" and "zk1.west".
void link_short_names(const Names& hosts, Links& links) {
  for (const std::string& host : hosts) {
    if (is_ip_address(host)) continue;
    for (std::size_t dot = host.find('.'); dot < 256; dot = host.find('.', dot + 1)) {
      if (hosts.contains(host.substr(0, dot))) links.link({host, host.substr(0, dot)});
    }
  }
}

Names connect_hosts(const Node& node) {
  const std::string connect = node.settings.value("zookeeper.connect");
  Names hosts;
  for (const std::string& address : split_list(connect.substr(0, connect.find('/')))) add_host(address, hosts);
  return hosts;
}

void check_chroots(const std::vector<const Node*>& nodes) {
  std::map<std::string, std::vector<const Node*>> by_chroot;
  for (const Node* node : nodes) {
    const std::string connect = node->settings.value("zookeeper.connect");
    if (connect.empty() || connect.contains('$')) continue;
    std::string chroot = connect.substr(std::min(connect.find('/'), connect.size()));
    if (chroot.ends_with('/')) chroot.pop_back();
    by_chroot[chroot].push_back(node);
  }
  if (by_chroot.size() < 2) return;
  refuse_two_clusters("different ZooKeeper chroots", describe(by_chroot.begin()->second, "zookeeper.connect"),
                      describe(by_chroot.rbegin()->second, "zookeeper.connect"));
}

void check_ensembles(const std::vector<const Node*>& nodes, Deployment& deployment) {
  Links links;
  Names server_hosts;
  for (const Deployment::ZookeeperServer& server : deployment.zookeeper) {
    Names names;
    for (const std::string& host : server.hosts) add_host(host, names);
    for (const auto& [id, listed] : listed_zookeeper_servers(server.settings)) {
      names.insert(listed.hosts.begin(), listed.hosts.end());
    }
    links.link(names);
    server_hosts.merge(names);
  }
  Names all_hosts = server_hosts;
  std::vector<std::pair<const Node*, std::string>> named;
  for (const Node* node : nodes) {
    Names hosts = connect_hosts(*node);
    if (hosts.empty()) continue;
    links.link(hosts);
    named.emplace_back(node, *hosts.begin());
    all_hosts.merge(hosts);
  }
  link_short_names(all_hosts, links);
  std::vector<Group> groups = group_nodes(named, links);
  for (Group& group : groups) {
    for (const Node* node : group.nodes) {
      group.targets.merge(connect_hosts(*node));
      add_number(node->settings.value("broker.id"), group.ids);
    }
  }
  for_pairs(groups, [&](const Group& one, const Group& other) {
    const bool may_be_aliases =
        std::ranges::all_of(one.targets, is_ip_address) != std::ranges::all_of(other.targets, is_ip_address);
    if (!may_be_aliases || intersect(one.ids, other.ids)) {
      refuse_two_clusters("no ZooKeeper server in common", describe(one.nodes, "zookeeper.connect"),
                          describe(other.nodes, "zookeeper.connect"));
    }
  });
  if (groups.size() > 1) {
    deployment.assume("the IP addresses and the host names in zookeeper.connect belong to one ensemble", {}, {},
                      kWithholdsPass);
  }
}

}  // namespace
}  // namespace consistency

void refuse_two_clusters(std::string_view difference, std::string_view one, std::string_view other) {
  throw FileError(fmt::format("expected one cluster, found two with {}: {}; and {}. Supply one cluster at a time",
                              difference, one, other));
}

void expect_one_cluster(Deployment& deployment) {
  std::vector<const Deployment::Node*> kraft;
  std::vector<const Deployment::Node*> brokers;  // in ZooKeeper mode
  std::vector<const Deployment::Node*> with_quorum;
  std::vector<const Deployment::Node*> migrating;  // KRaft nodes that use ZooKeeper
  for (const Deployment::Node& node : deployment.nodes) {
    const bool has_roles = !node.settings.value("process.roles").empty();
    const bool has_connect = node.settings.contains("zookeeper.connect");
    if (has_roles) kraft.push_back(&node);
    if (has_connect) (has_roles ? migrating : brokers).push_back(&node);
    if (has_roles || !node.settings.value(consistency::quorum_key(node)).empty()) with_quorum.push_back(&node);
  }
  if (!kraft.empty() && !brokers.empty()) {
    const auto enables_migration = [](const Deployment::Node& node) {
      return config_boolean(node.settings.value(keys::kMigrationEnable.name)).value_or(false);
    };
    if (migrating.empty() && with_quorum.size() == kraft.size() &&
        std::ranges::none_of(deployment.nodes, enables_migration)) {
      refuse_two_clusters("different metadata modes and no migration settings",
                          "KRaft in " + consistency::describe_kraft(kraft),
                          "ZooKeeper in " + consistency::describe(brokers, "zookeeper.connect"));
    }
    brokers.insert(brokers.end(), migrating.begin(), migrating.end());
  }
  consistency::check_ensembles(brokers, deployment);
  consistency::check_chroots(brokers);
  consistency::check_quorums(with_quorum);
}

void expect_some_cluster(const Deployment& deployment) {
  if (!deployment.nodes.empty() || !deployment.known_brokers.empty()) return;
  std::vector<std::string> names;
  for (const auto& [name, format] : deployment.files) {
    if (names.empty() || names.back() != name) names.push_back(name);
  }
  std::string_view found = "no Kafka broker or controller";
  if (!deployment.topics.empty()) found = "only topics";
  if (!deployment.zookeeper.empty()) found = "only a ZooKeeper ensemble";
  // What a reader skipped is often the cause.
  constexpr std::size_t kMaxShown = 10;
  std::string skipped;
  std::size_t shown = 0;
  for (const Note& note : deployment.notes) {
    if (note.kind != Note::Kind::kIgnored || ++shown > kMaxShown) continue;
    skipped += "\n  ignored: " + note.text;
    if (!note.subject.empty()) skipped += ": " + without_control_characters(note.subject);
    if (!note.origin.source.empty()) skipped += fmt::format(" ({})", note.origin.text());
  }
  throw FileError(fmt::format(
      "{}: nothing here describes a cluster: found {}; supply the configuration of the brokers "
      "and controllers, or the Compose file or Kubernetes resources that deploy them. For a running cluster, {}{}",
      names.empty() ? "the input" : fmt::format("{}", fmt::join(names, ", ")), found, kSupplyResolvedSettings,
      skipped));
}

}  // namespace kraftsim::tools
