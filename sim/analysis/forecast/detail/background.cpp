// Each quantity needs a delay of some length. Latencies and pauses are bounded, so a longer delay needs TCP to lose the
// same segment several times in a row, and the rate of that has a bound too.
#include "sim/analysis/forecast/detail/background.hpp"

#include <algorithm>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/observe/measure/waves.hpp"

namespace kraftsim::forecast {
namespace background_bounds {
namespace {

constexpr std::uint32_t kMaximum = 1'000'000;

/// The worst of a cluster's links, nodes and pauses.
struct Noise {
  Duration network{};  // what the tails add to two round trips
  Duration commit{};   // the slowest synced write, with the slowest work of a node
  Duration pause{};
  double loss = 0;  // of a segment
};

Noise noise_of(const cluster::ClusterSpec& spec) {
  Noise noise;
  const auto add_link = [&](const world::LinkProfile& link) {
    noise.network = std::max(noise.network, 4 * (link.latency.quantile(kMaximum) - link.latency.quantile(0)));
    noise.loss = std::max(noise.loss, static_cast<double>(link.loss_millionths) / kMaximum);
  };
  add_link(spec.link);
  for (const cluster::LinkSpec& each : spec.links) add_link(each.link);
  Duration work{};
  for (const auto* const nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      noise.commit = std::max(noise.commit, node.disk.write.quantile(kMaximum) + node.disk.fsync.quantile(kMaximum));
      for (const auto& [name, time] : node.service) work = std::max(work, time.quantile(kMaximum));
    }
  }
  noise.commit += work;
  for (const cluster::PauseSpec& pause : spec.pauses) noise.pause = std::max(noise.pause, pause.length);
  return noise;
}

/// The shortest silences after which a node is replaced.
struct Timeouts {
  Duration controller = Duration::max();
  Duration broker = Duration::max();
};

Timeouts timeouts_of(const cluster::ClusterSpec& spec) {
  Timeouts least;
  for (const cluster::NodeSpec& coordinator : spec.coordinators) {
    const cluster::ConfigValues& config = coordinator.config;
    for (const cluster::NodeSpec& broker : spec.brokers) {
      const bool is_kraft = spec.coordination == cluster::Coordination::kKraft;
      const Duration session = is_kraft ? keys::kBrokerSessionTimeout.duration(config) -
                                              keys::kBrokerHeartbeatInterval.duration(broker.config)
                                        : keys::kZookeeperSessionTimeout.duration(broker.config) / 3;
      const Duration quorum =
          is_kraft ? keys::kQuorumFetchTimeout.duration(config) - keys::kQuorumFetchMaxWait.duration(config)
                   : std::min(session, keys::kTickTime.duration(config) * keys::kSyncLimit.number(config) / 2);
      least = {.controller = std::min(least.controller, quorum), .broker = std::min(least.broker, session)};
    }
  }
  return least;
}

/// A generous estimate: a thousand for each node in a second, and every produced byte once for each broker.
double segments_per_year(const cluster::ClusterSpec& spec) {
  const auto brokers = static_cast<double>(spec.brokers.size());
  const double of_nodes = 1000 * (brokers + static_cast<double>(spec.coordinators.size()));
  return (of_nodes + brokers * static_cast<double>(spec.recovery->produce_rate) / 1000) * in_seconds(scenario::kYear);
}

/// The most delays in a year that exceed those without packet loss by `excess`.
double delays_per_year(const cluster::ClusterSpec& spec, const Noise& noise, Duration excess) {
  double count = segments_per_year(spec);
  for (Duration timeout = spec.connection.retransmission_timeout; excess > Duration{} && count > 0;
       timeout = std::min(2 * timeout, spec.connection.retransmission_timeout_max)) {
    excess -= std::max<Duration>(timeout, std::chrono::milliseconds(1));
    count *= noise.loss;
  }
  return count;
}

}  // namespace
}  // namespace background_bounds

Values unseen_background(const Configuration& configuration, const Settings& settings, const Outcome& idle,
                         Duration sample) {
  using namespace background_bounds;
  const cluster::ClusterSpec& spec = configuration.background.clusters.front();
  const Noise noise = noise_of(spec);
  const Timeouts timeouts = timeouts_of(spec);
  const double sampled_once = in_seconds(scenario::kYear) / in_seconds(sample);
  const auto events = [&](Duration needed, Duration usual) {
    return std::min(sampled_once, delays_per_year(spec, noise, needed - usual - noise.network - 2 * noise.pause));
  };
  // One that just has the needed length is the most likely, and it is allowed to last twice as long.
  const Duration shortest = std::max(noise.pause, noise.loss > 0 ? spec.connection.retransmission_timeout : Duration{});
  const auto seconds = [&](Duration needed, Duration usual) {
    return events(needed, usual) * 2 * in_seconds(std::max(needed, shortest));
  };
  const double of_pauses = sampled_once * in_seconds(noise.pause);  // a paused leader is unavailable at once
  const double of_sessions = seconds(timeouts.broker, noise.commit);
  double partitions = 0;
  for (const cluster::TopicSpec& topics : spec.topics)
    partitions += static_cast<double>(topics.count) * topics.partitions;

  Values most{};
  most[kController] = std::max(of_pauses, seconds(timeouts.controller, noise.commit));
  most[kLeaderless] = std::max(of_pauses, of_sessions) * partitions;
  most[kAcksAll] = most[kWriting] = std::max({of_pauses, of_sessions, seconds(measure::kNoticed, idle.slowest_write)});
  Duration objective = settings.objective.value_or(Duration::max());
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    if (!settings.objective && !clients.reads) objective = std::min(objective, clients.objective);
  }
  most[kLateWrites] = std::max(of_sessions, seconds(objective, idle.slowest_write));
  most[kLongOutages] = events(settings.long_outage / 2, idle.slowest_write);
  const auto loses_with_leader = [](const cluster::DataClients& clients) {
    return !clients.reads && clients.acks != cluster::Acks::kAll;
  };
  if (std::ranges::any_of(spec.workload.data_clients, loses_with_leader))
    most[kLoss] = most[kPartitionsWithLoss] = events(timeouts.broker, noise.commit);
  return most;
}

}  // namespace kraftsim::forecast
