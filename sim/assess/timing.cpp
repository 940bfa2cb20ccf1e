// Adds up the timeouts that can expire one after another when a node falls silent.
#include "sim/assess/timing.hpp"

#include <algorithm>

#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/recovery_spec.hpp"
#include "sim/data/config.hpp"

namespace kraftsim::assess {
namespace {

using cluster::KeyRole;
using std::chrono::seconds;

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
    longest = std::max(longest, config.response_timeout * (config.is_java() ? 2 : 1));
    if (config.is_java() || !clients.is_group()) continue;
    longest = std::max(longest, 2 * (config.group.session_timeout + config.group.heartbeat_interval));
  }
  return longest;
}

Duration round_up_to_ten_seconds(Duration length) {
  return (length + seconds(10) - Duration(1)) / seconds(10) * seconds(10);
}

}  // namespace

Duration longest_pause(const cluster::ClusterSpec& spec) {
  return spec.pauses.empty() ? Duration{} : std::ranges::max(spec.pauses, {}, &cluster::PauseSpec::length).length;
}

Timing derive_timing(const cluster::ClusterSpec& spec) {
  const bool kraft = spec.coordination == cluster::Coordination::kKraft;
  const Duration detection = round_up_to_ten_seconds(kraft ? kraft_detection(spec) : zookeeper_detection(spec));
  const Duration isr_shrink = largest_ms(spec, KeyRole::kBroker, keys::kReplicaLagTimeMax) * 3 / 2 +
                              largest_ms(spec, KeyRole::kBroker, keys::kControllerSocketTimeout);

  Timing timing;
  timing.noise = 2 * std::min(longest_pause(spec), kLongestFailure / 4);
  const Duration needed = round_up_to_ten_seconds(detection + std::max(isr_shrink, client_retry(spec)) + timing.noise);
  timing.failure = std::min(needed, kLongestFailure);
  timing.is_capped = needed > kLongestFailure;
  timing.detection = std::min(detection, timing.failure);

  const Duration downtime = timing.detection + timing.failure;
  const Duration allowance = cluster::recovery_allowance(spec, downtime, /*wiped=*/true).value_or(Duration{});
  // Clients may hold stale metadata for five minutes, and Kubernetes backs off for as long.
  const Duration slack = timing.failure + std::chrono::minutes(5);
  timing.recovery = round_up_to_ten_seconds(std::min(allowance, kLongestRecovery - slack) + slack);
  return timing;
}

}  // namespace kraftsim::assess
