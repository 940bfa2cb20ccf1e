// These rules depend only on the scenario. The state of links and nodes is checked before each suspension.
#include "sim/run/skip_rules.hpp"

#include <algorithm>

#include "sim/model/data/client_effects.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/run/reaction_time.hpp"

namespace kraftsim::scenario {
namespace skip_rules {
namespace {

constexpr std::uint32_t kMaximum = 1'000'000;

template <class Predicate> bool any_node(const cluster::ClusterSpec& spec, const Predicate& matches) {
  return std::ranges::any_of(spec.coordinators, matches) || std::ranges::any_of(spec.brokers, matches);
}

/// The slowest write, with two round trips, takes half of the time after which a leader is replaced.
bool has_tail_near_timeout(const cluster::ClusterSpec& spec) {
  return std::ranges::any_of(spec.coordinators, [&](const cluster::NodeSpec& node) {
    const Duration timeout =
        spec.coordination == Coordination::kKraft
            ? keys::kQuorumFetchTimeout.duration(node.config) - keys::kQuorumFetchMaxWait.duration(node.config)
            : keys::kTickTime.duration(node.config) * keys::kSyncLimit.number(node.config);
    return 2 * (node.disk.fsync.quantile(kMaximum) + node.disk.write.quantile(kMaximum) +
                4 * spec.link.latency.quantile(kMaximum)) >=
           timeout;
  });
}

/// However rare the slowest message of a link is, it could stall a client in skipped time.
bool has_tail_near_stall(const cluster::ClusterSpec& spec) {
  const auto stalls = [](const world::LinkProfile& link) {
    return 2 * (link.latency.quantile(kMaximum) - link.latency.quantile(kMaximum / 2)) >= data::kStallThreshold;
  };
  return !spec.workload.data_clients.empty() &&
         (stalls(spec.link) || std::ranges::any_of(spec.links, stalls, &cluster::LinkSpec::link));
}

}  // namespace
}  // namespace skip_rules

std::optional<std::string> obstacle_to_skipping(const Scenario& scenario, const cluster::ClusterSpec& spec) {
  using skip_rules::any_node;
  const cluster::Workload& load = spec.workload;
  const auto is_of_clock = [](const cluster::Fault& fault) {
    return traits(fault.action).mechanism == world::Mechanism::kClock;
  };
  if (cluster::uses_external_engine(spec)) return "the Kafka engine";
  if (spec.coordination == Coordination::kMigration) return "a migration";
  if (spec.raft_paper || scenario.stop_at_first_failover) return "an election study";
  if (scenario.jmx > Duration{}) return "JMX samples";
  if (!spec.pauses.empty()) return "background GC pauses";
  if (!load.create_topics.empty() || !load.administration.empty() || !load.zookeeper_clients.empty())
    return "a metadata workload";
  if (any_node(spec, [](const cluster::NodeSpec& node) { return node.disk_size > 0; })) return "a disk of limited size";
  if (any_node(spec, [](const cluster::NodeSpec& node) { return node.clock_drift_ppm != 0; }) ||
      std::ranges::any_of(scenario.faults, is_of_clock)) {
    return "a clock that drifts or is stepped";
  }
  if (skip_rules::has_tail_near_timeout(spec)) return "latencies near a timeout";
  if (skip_rules::has_tail_near_stall(spec)) return "latencies that can stall a client";
  return std::nullopt;
}

bool has_short_metadata_retention(const cluster::ClusterSpec& spec) {
  return skip_rules::any_node(spec, [](const cluster::NodeSpec& node) {
    return std::ranges::any_of(node.config, [&](const auto& setting) {
      return setting.first.starts_with("metadata.log.segment.") &&
             std::ranges::count(node.release_keys, setting.first) == 0;
    });
  });
}

bool has_disruptive_voters(const cluster::ClusterSpec& spec) {
  return spec.coordination == Coordination::kKraft &&
         std::ranges::any_of(spec.coordinators,
                             [](const cluster::NodeSpec& node) { return !keys::kQuorumPreVote.enabled(node.config); });
}

Duration longest_retry(const cluster::ClusterSpec& spec) {
  Duration longest = reaction_time(spec);
  for (const cluster::NodeSpec& broker : spec.brokers) {
    const data::ReplicaConfig config = data::replica_config(broker.config);
    longest = std::max(longest, config.request_timeout + config.socket_timeout + config.fetch_backoff);
  }
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    const data::ClientConfig config = data::client_config(clients);
    Duration session{};
    for (const cluster::NodeSpec& coordinator : spec.brokers) {
      if (!clients.is_group()) break;
      session = std::max(session, data::client_config(clients, coordinator.config).group.session_timeout);
    }
    longest = std::max(longest, session + config.response_timeout);
  }
  return longest;
}

Duration longest_server_timeout(const cluster::ClusterSpec& spec) {
  const keys::Declaration& key = spec.coordination == Coordination::kKraft ? keys::kInitialBrokerRegistrationTimeout
                                                                           : keys::kZookeeperConnectionTimeout;
  const std::chrono::milliseconds start_up(largest_setting(spec, cluster::KeyRole::kBroker, key));
  return std::max<Duration>(longest_retry(spec), start_up + std::chrono::seconds(1));
}

Duration longest_wait(const cluster::ClusterSpec& spec) {
  Duration longest = longest_retry(spec);
  for (const cluster::NodeSpec& broker : spec.brokers) {
    const Duration shutdown = kraft_host::broker_config(spec, broker).controlled_shutdown_timeout;
    longest = std::max<Duration>(longest, shutdown + std::chrono::seconds(1));
  }
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    const data::ClientConfig config = data::client_config(clients);
    longest = std::max(longest, config.metadata_max_age + config.response_timeout);
    // A client before Kafka 4.0 has no such trigger, which shows as a very long one.
    if (config.rebootstraps && config.rebootstrap_trigger < std::chrono::days(1)) {
      longest = std::max(longest, config.rebootstrap_trigger + config.response_timeout);
    }
  }
  return longest;
}

}  // namespace kraftsim::scenario
