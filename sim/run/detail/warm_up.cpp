// A sum of independent delays is uniform modulo a period if one of the delays is uniform over that period.
#include "sim/run/detail/warm_up.hpp"

#include <algorithm>
#include <set>

#include "core/base/rng.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::TimerPhases;

/// The periods of the timers that ControlPlane::apply_phases cannot move.
std::set<Duration> unmovable_periods(const cluster::ClusterSpec& spec) {
  std::set<Duration> periods;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    const bool is_server = spec.coordination == Coordination::kZookeeper || cluster::is_of_ensemble(node.id);
    periods.insert((is_server ? keys::kTickTime : keys::kQuorumFetchMaxWait).duration(node.config));
    // An engine keeps its own schedule. Its fence check runs eight times per session timeout, and by default two
    // timeouts are also a whole number of heartbeat intervals, so both timers get their phases independently.
    if (cluster::uses_external_engine(spec)) periods.insert(2 * keys::kBrokerSessionTimeout.duration(node.config));
  }
  for (const cluster::NodeSpec& node : spec.brokers) {
    periods.insert(keys::kReplicaFetchWaitMax.duration(node.config));
    if (cluster::uses_external_engine(spec)) periods.insert(keys::kBrokerHeartbeatInterval.duration(node.config));
  }
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    if (clients.reads) periods.insert(data::client_config(clients).fetch_max_wait);
  }
  return periods;
}

}  // namespace

Duration begin_warm_up(const Scenario& scenario, const cluster::ClusterSpec& spec, std::uint64_t seed,
                       model::Cluster& cluster) {
  kraft::Rng rng = kraft::Rng::stream(seed, 0, "warm-up");
  Duration length = scenario.warm_up.sample(rng);
  if (scenario.timer_phase == TimerPhase::kRandom) {
    TimerPhases phases(seed, {.heartbeats = true});
    cluster.apply_phases(phases);
    length = std::max(length, std::min(phases.longest_heartbeat(), TimerPhases::kShortPeriod));
    for (const Duration period : unmovable_periods(spec)) {
      length += rng.between(Duration::zero(), std::min(period, TimerPhases::kShortPeriod));
    }
  }
  cluster.control().begin_warm_up(length);
  return length;
}

TimerPhases task_phases(const Scenario& scenario, const cluster::ClusterSpec& spec, std::uint64_t seed) {
  if (scenario.timer_phase == TimerPhase::kFixed) return {seed, {}};
  return {seed, {.longest_task = std::max(spec.uptime, TimerPhases::kShortPeriod)}};
}

}  // namespace kraftsim::scenario
