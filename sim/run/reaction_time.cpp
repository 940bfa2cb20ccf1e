// Adds up the timeouts that can expire one after another when a node falls silent.
#include "sim/run/reaction_time.hpp"

#include <algorithm>
#include <chrono>

#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/run/failure_end.hpp"

namespace kraftsim::scenario {
namespace reaction_parts {
namespace {

using cluster::KeyRole;
using kraft::Duration;

constexpr int kElectionRounds = 5;  // allows for split votes

Duration largest_ms(const cluster::ClusterSpec& spec, KeyRole role, const keys::Declaration& key) {
  return std::chrono::milliseconds(largest_setting(spec, role, key));
}

Duration kraft_detection(const cluster::ClusterSpec& spec) {
  const auto of_controllers = [&](const keys::Declaration& key) { return largest_ms(spec, KeyRole::kController, key); };
  return 2 * of_controllers(keys::kQuorumFetchTimeout) +
         2 * kElectionRounds * of_controllers(keys::kQuorumElectionTimeout) +
         of_controllers(keys::kBrokerSessionTimeout) * 9 / 8 +
         largest_ms(spec, KeyRole::kBroker, keys::kBrokerHeartbeatInterval);
}

Duration zookeeper_detection(const cluster::ClusterSpec& spec) {
  const auto of_servers = [&](const keys::Declaration& key) {
    return largest_setting(spec, KeyRole::kZookeeperServer, key);
  };
  const Duration tick = std::min(largest_ms(spec, KeyRole::kZookeeperServer, keys::kTickTime), kLongestFailure);
  const Duration session = std::max({largest_ms(spec, KeyRole::kBroker, keys::kZookeeperSessionTimeout),
                                     largest_ms(spec, KeyRole::kZookeeperServer, keys::kMinSessionTimeout), 2 * tick});
  // A new ensemble leader renews every session.
  return tick * std::min<std::int64_t>(of_servers(keys::kSyncLimit) + of_servers(keys::kInitLimit) + 1, 1'000'000) +
         session;
}

/// The Java client may wait for a silent broker twice. A librdkafka group waits for its session twice instead.
Duration client_retry(const cluster::ClusterSpec& spec) {
  Duration longest{};
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    const data::ClientConfig config = data::client_config(clients);
    longest = std::max(longest, config.response_timeout * (config.behaviour.scans_for_timeouts ? 1 : 2));
    if (!clients.is_group() || config.group.on_silence != data::GroupConfig::Silence::kRejoins) continue;
    longest = std::max(longest, 2 * (config.group.session_timeout + config.group.heartbeat_interval));
  }
  return longest;
}

Duration isr_shrink(const cluster::ClusterSpec& spec) {
  return largest_ms(spec, KeyRole::kBroker, keys::kReplicaLagTimeMax) * 3 / 2 +
         largest_ms(spec, KeyRole::kBroker, keys::kControllerSocketTimeout);
}

}  // namespace
}  // namespace reaction_parts

Duration round_up_to_ten_seconds(Duration length) {
  constexpr Duration kStep = std::chrono::seconds(10);
  return (length + kStep - Duration(1)) / kStep * kStep;
}

Duration detection_time(const cluster::ClusterSpec& spec) {
  Duration longest{};
  for (const cluster::NodeSpec& node : spec.coordinators) {
    if (spec.coordination == Coordination::kZookeeper || cluster::is_of_ensemble(node.id)) continue;
    longest = std::max(longest, keys::kQuorumFetchTimeout.duration(node.config) * 5 / 2);
    if (!spec.brokers.empty()) longest = std::max(longest, keys::kBrokerSessionTimeout.duration(node.config) * 3 / 2);
  }
  if (spec.coordination == Coordination::kKraft) return longest;
  longest = std::max<Duration>(longest, std::chrono::seconds(15));  // ZooKeeper's default syncLimit is 10 s
  for (const cluster::NodeSpec& node : spec.brokers) {
    longest = std::max(longest, keys::kZookeeperSessionTimeout.duration(node.config) * 3 / 2);
  }
  return longest;
}

Duration fencing_time(const cluster::ClusterSpec& spec) {
  const bool has_quorum = spec.coordination != Coordination::kZookeeper;
  const bool has_ensemble = spec.coordination != Coordination::kKraft;
  return round_up_to_ten_seconds(std::max(has_quorum ? reaction_parts::kraft_detection(spec) : Duration{},
                                          has_ensemble ? reaction_parts::zookeeper_detection(spec) : Duration{}));
}

Duration reaction_time(const cluster::ClusterSpec& spec) {
  return fencing_time(spec) + std::max(reaction_parts::isr_shrink(spec), reaction_parts::client_retry(spec));
}

}  // namespace kraftsim::scenario
