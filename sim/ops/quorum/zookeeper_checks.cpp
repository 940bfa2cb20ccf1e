// Cross-checks ZooKeeper-mode brokers, the ZooKeeper servers' configurations and ZooKeeper's data.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/addresses.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/config/zoo_cfg.hpp"
#include "sim/ops/quorum/checks.hpp"
#include "sim/ops/quorum/detail/rejoin_advice.hpp"

namespace kraftsim::tools::checks {
namespace zookeeper_rules {
namespace {

/// A subset of the servers works. Lists with no host in common, and different chroot paths, are refused as two clusters
/// when the files are read.
void connect_strings(const Quorum& quorum, Findings& found) {
  const QuorumNode* first = nullptr;
  std::set<std::string> expected;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.is_zookeeper_broker() && !node.enables_migration()) continue;
    const std::string connect = known_value(node, "zookeeper.connect");
    std::set<std::string> hosts;
    for (const std::string& server : split_list(connect.substr(0, connect.find('/')))) {
      if (std::string host = address_host(server); !is_unspecific_host(host)) hosts.insert(std::move(host));
    }
    if (first == nullptr && !hosts.empty()) {
      first = &node;
      expected = hosts;
    }
    const auto is_shared = [&](const std::string& host) { return expected.contains(host); };
    if (std::ranges::includes(expected, hosts) || std::ranges::includes(hosts, expected)) continue;
    if (std::ranges::none_of(hosts, is_shared) || hosts.size() < 3 || expected.size() < 3) continue;
    found
        .warning(fmt::format("zookeeper.connect lists different servers for {} ({}) and {} ({}). One list may contain "
                             "a server that is not in the ensemble",
                             named(*first), fmt::join(expected, ", "), named(node), fmt::join(hosts, ", ")),
                 Advice(KafkaDocs::kConfiguration))
        .setting(*first, "zookeeper.connect")
        .setting(node, "zookeeper.connect");
  }
}

/// Only the ids are compared: a server commonly lists itself at 0.0.0.0.
void server_lists(const Quorum& quorum, Findings& found) {
  std::map<std::set<std::int64_t>, Origin> lists;
  for (const Deployment::ZookeeperServer& server : quorum.ensemble) {
    std::set<std::int64_t> ids;
    Origin origin = server.origin;
    for (const auto& [key, value] : server.settings) {
      const auto id = key.starts_with("server.") ? config_integer(key.substr(key.find('.') + 1)) : std::nullopt;
      if (!id) continue;
      if (ids.empty() && !server.settings.origin(key).source.empty()) origin = server.settings.origin(key);
      ids.insert(*id);
    }
    if (!ids.empty()) lists.try_emplace(std::move(ids), std::move(origin));
  }
  if (lists.size() < 2) return;
  std::vector<std::string> texts;
  texts.reserve(lists.size());
  for (const auto& [ids, origin] : lists)
    texts.push_back(fmt::format("{} lists {}", origin.text(), fmt::join(ids, ", ")));
  found.problem(fmt::format("the ZooKeeper servers have different server.N lists ({}), so they count different "
                            "majorities",
                            fmt::join(texts, "; ")),
                {});
  for (const auto& [ids, origin] : lists) found.origin(origin);
}

void standalone_servers(const Quorum& quorum, Findings& found) {
  std::vector<Origin> origins;
  for (const Deployment::ZookeeperServer& server : quorum.ensemble) {
    if (server.settings.contains(kZookeeperStandaloneKey)) origins.push_back(server.origin);
  }
  if (origins.empty() || quorum.ensemble.size() < 2) return;
  found.problem(fmt::format("the ZooKeeper servers do not form one ensemble: {} of {} list no other server and run in "
                            "standalone mode, each with its own data. List all servers on each of them "
                            "(ZOOKEEPER_SERVERS or ZOO_SERVERS)",
                            origins.size(), quorum.ensemble.size()),
                {});
  for (const Origin& origin : origins) found.origin(origin);
}

/// QuorumPeer.start refuses an id that is not in the server list.
void server_ids(const Quorum& quorum, Findings& found) {
  std::map<std::int64_t, std::vector<Origin>> users;
  std::map<std::int64_t, std::vector<Origin>> repeated;
  for (const Deployment::ZookeeperServer& server : quorum.ensemble) {
    const Properties& settings = server.settings;
    if (const auto id = config_integer(settings.value(kZookeeperRepeatedIdKey))) {
      repeated.try_emplace(
          *id, std::vector{settings.origin(kZookeeperRepeatedIdKey), settings.origin(fmt::format("server.{}", *id))});
    }
    const auto id = config_integer(settings.value(kZookeeperIdKey));
    if (!id) continue;
    const Origin origin = settings.origin(kZookeeperIdKey);
    users[*id].push_back(origin);
    if (listed_zookeeper_servers(settings).contains(*id)) continue;
    found
        .problem(fmt::format("a ZooKeeper server has the id {} ({}), which is not in its server list, so it does not "
                             "start",
                             *id, origin.text()),
                 {})
        .origin(origin);
  }
  for (const auto& [id, origins] : repeated) {
    found.problem(fmt::format("server.{} is defined twice with different addresses ({}). ZooKeeper uses the last, so "
                              "the ensemble lacks a server",
                              id, origins.front().text()),
                  {});
    for (const Origin& origin : origins) found.origin(origin);
  }
  for (const auto& [id, origins] : users) {
    if (origins.size() < 2) continue;
    found.problem(fmt::format("{} ZooKeeper servers have the id {} (myid), so at most one of them can join the "
                              "ensemble. Give each server the number of its own server.N entry",
                              origins.size(), id),
                  {});
    for (const Origin& origin : origins) found.origin(origin);
  }
}

/// KafkaServer.startup verifies meta.properties against /cluster/id.
void cluster_id_in_zookeeper(const Quorum& quorum, Findings& found) {
  if (!quorum.zookeeper_data || quorum.zookeeper_data->cluster_id.empty()) return;
  const ZookeeperRecord& zookeeper = *quorum.zookeeper_data;
  for (const QuorumNode& node : quorum.nodes) {
    const std::string id = cluster_of(node);
    if (id.empty() || id == zookeeper.cluster_id) continue;
    found
        .problem(fmt::format("{} has the cluster id {}, but /cluster/id in {} is {}, so {}", named(node), id,
                             zookeeper.path, printable_value("cluster.id", zookeeper.cluster_id),
                             node.is_zookeeper_broker() ? "Kafka does not start"
                                                        : "the node cannot take part in this cluster's migration"),
                 Advice(node.is_zookeeper_broker() ? KafkaDocs::kProvisioning : KafkaDocs::kMigration))
        .origin(Origin::file(zookeeper.path));
    if (node.meta.empty()) {
      found.setting(node, "cluster.id");
    } else {
      found.meta(node, "cluster.id");
    }
  }
}

/// Outside a migration, a ZooKeeper-mode broker and KRaft controllers are separate clusters.
void broker_without_migration(const Quorum& quorum, Findings& found) {
  const auto may_migrate = [](const QuorumNode& node) {
    return node.enables_migration() || (node.is_controller() && !node.settings_are_whole) ||
           has_placeholder(node.settings.value(keys::kMigrationEnable.name));
  };
  if (std::ranges::any_of(quorum.nodes, may_migrate)) return;
  const auto controller = std::ranges::find_if(quorum.nodes, &QuorumNode::is_controller);
  if (controller == quorum.nodes.end()) return;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.is_zookeeper_broker() || node.settings.empty()) continue;
    found
        .problem(fmt::format("{} runs in ZooKeeper mode and {} is a KRaft controller, but no node sets "
                             "zookeeper.metadata.migration.enable=true, so they are not one cluster",
                             named(node), named(*controller)),
                 Advice(KafkaDocs::kMigration))
        .setting(node, "zookeeper.connect")
        .setting(*controller, "process.roles");
  }
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kZookeeperConnectDiffers, connect_strings, kZookeeper, kConfiguration | kResolvedValues, true},
    {kZookeeperServersDiffer, server_lists, kZookeeper, kEnsemble},
    {kZookeeperStandalone, standalone_servers, kZookeeper, kEnsemble},
    {kZookeeperServerIdConflict, server_ids, kZookeeper, kEnsemble},
    {kZookeeperClusterIdMismatch, cluster_id_in_zookeeper, kZookeeper, kLogDirectory | kZookeeperData},
    {kModeMismatch, broker_without_migration, kZookeeper, kConfiguration},
};

}  // namespace
}  // namespace zookeeper_rules

std::span<const Check> zookeeper_checks() { return zookeeper_rules::kChecks; }

}  // namespace kraftsim::tools::checks
