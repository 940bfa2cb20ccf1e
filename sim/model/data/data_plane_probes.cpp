// The part of DataPlane that simulates replication for the availability of all partitions.
//
// While the link between two brokers or either of them is impaired, and until their fetchers have recovered, each
// fetches from the other whether or not clients use their partitions. Healthy pairs cost nothing.
#include <cstdint>

#include "sim/model/data/data_plane.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/spec/write_size.hpp"

namespace kraftsim::data {
namespace {

/// A replicated write passes two disks and two links, so shorter delays of each cannot add up to a stall.
constexpr Duration kHarmlessDelay = kStallThreshold / 4;

bool has_slow_disk(const world::World& world, NodeId broker) {
  return world.disk(broker).longest_append() >= kHarmlessDelay;
}

bool is_slow(const world::World& world, NodeId broker, std::int64_t bytes_per_second) {
  const Duration excess = world.at_its_pace(broker, cluster::kRequestCpu) - cluster::kRequestCpu;
  return excess >= (bytes_per_second > 0 ? Duration(1) : cluster::kShortestServiceTime) || has_slow_disk(world, broker);
}

bool is_impaired(const world::World& world, NodeId from, NodeId to, std::int64_t bytes_per_second) {
  constexpr std::int64_t kSmallestWindow = 65'536;  // the default of replica.socket.receive.buffer.bytes
  const world::LinkCondition link = world.link_condition(from, to);
  const std::int64_t in_flight = cluster::scaled(bytes_per_second, 2 * link.latency.count(), cluster::kNanosPerSecond);
  const bool is_narrow =
      link.bandwidth_bytes_per_s > 0 && link.bandwidth_bytes_per_s < 2 * bytes_per_second + kSmallestWindow;
  return world.is_cut(from, to) || world.is_blocked(from, to) || link.unreachable || link.loss_millionths > 0 ||
         link.tail_latency >= kHarmlessDelay || is_narrow || 2 * in_flight >= kSmallestWindow;
}

}  // namespace

/// A process that has crashed at this instant is down before `ended` is called.
bool DataPlane::is_serving(const world::World& world, NodeId broker) const {
  const Broker& its = at(broker);
  return world.process(broker) != world::ProcessState::kDown && its.replicas.runs() && !its.has_stopped;
}

/// A false positive costs only time, because the simulated fetches decide whether there is an outage.
bool DataPlane::may_delay_replication(const world::World& world, NodeId one, NodeId other) const {
  const std::int64_t rate = traffic_.bytes_per_second() / std::ssize(brokers_);
  return is_slow(world, one, rate) || is_slow(world, other, rate) || is_impaired(world, one, other, rate) ||
         is_impaired(world, other, one, rate);
}

void DataPlane::probe_replication(world::World& world) {
  for (auto one = brokers_.begin(); one != brokers_.end(); ++one) {
    if (Broker& broker = one->second; has_slow_disk(world, one->first) && broker.append_probe.due == kraft::kNever) {
      has_probed_ = true;
      broker.append_probe.due = clock_of(world, one->first);
      if (is_serving(world, one->first)) world.set_timer({one->first, kThread}, broker.wake_at());
    }
    for (auto other = std::next(one); other != brokers_.end(); ++other) {
      if (!may_delay_replication(world, one->first, other->first)) continue;
      begin_probe(world, one->first, other->first);
      begin_probe(world, other->first, one->first);
    }
  }
}

void DataPlane::begin_probe(world::World& world, NodeId follower, NodeId leader) {
  Broker& leading = at(leader);
  if (leading.monitor.watches(follower)) return;
  has_probed_ = true;
  leading.monitor.watch(follower);
  Broker& following = at(follower);
  following.replicas.begin_probe(clock_of(world, follower), leader);
  if (!is_serving(world, follower)) return;
  world.set_timer({follower, kThread}, following.wake_at());
  if (!is_serving(world, leader)) return;
  world.assume_connected(follower, leader, cluster::channel::kReplicaFetch);
  if (!holds_monitored_fetch(follower, leader)) leading.monitor.awaits(follower, clock_of(world, leader));
  world.set_timer({leader, kThread}, leading.wake_at());
}

void DataPlane::end_probe_if_healthy(const world::World& world, NodeId follower, NodeId leader) {
  FetchMonitor& monitor = at(leader).monitor;
  if (!monitor.watches(follower) || may_delay_replication(world, follower, leader)) return;
  monitor.fetched(follower, facts_);
  monitor.forget(follower);
  at(follower).replicas.end_probe(leader);
}

world::Channel DataPlane::monitored_channel(NodeId follower, NodeId leader) const {
  const bool has_fetcher = has_engines_ && at(follower).engine->fetches_from(leader);
  return has_fetcher ? cluster::channel::kKafkaFetcher : cluster::channel::kReplicaFetch;
}

bool DataPlane::holds_monitored_fetch(NodeId follower, NodeId leader) const {
  const bool is_kafkas = monitored_channel(follower, leader) == cluster::channel::kKafkaFetcher;
  return is_kafkas ? at(leader).engine->holds_fetch_of(follower) : at(leader).replicas.holds_fetch_of(follower);
}

void DataPlane::probe_arrived(const world::World& world, const Caller& follower, NodeId leader) {
  FetchMonitor& monitor = at(leader).monitor;
  if (!monitor.watches(follower.node) || follower.channel != monitored_channel(follower.node, leader)) return;
  monitor.fetched(follower.node, facts_);
  end_probe_if_healthy(world, follower.node, leader);
}

/// The record in the response has already waited for the leader's append.
void DataPlane::probe_answered(const world::World& world, const Caller& follower, NodeId leader) {
  Broker& leading = at(leader);
  if (!leading.monitor.watches(follower.node) || follower.channel != monitored_channel(follower.node, leader)) return;
  if (holds_monitored_fetch(follower.node, leader)) return;
  leading.monitor.awaits(follower.node, clock_of(world, leader) - leading.append_probe.last);
}

/// The monitor treats the leader's own log as that of a follower.
void DataPlane::probe_append(const world::World& world, NodeId leader) {
  Broker& broker = at(leader);
  AppendProbe& probe = broker.append_probe;
  const Time now = clock_of(world, leader);
  if (probe.in_progress) {
    broker.monitor.fetched(leader, facts_);
    probe = {.due = now + kProbeWait, .last = *probe.in_progress};
  } else if (has_slow_disk(world, leader)) {
    broker.monitor.watch(leader);
    broker.monitor.awaits(leader, now);
    const Duration append = broker.requests.draw_append(world);
    probe.in_progress = append;
    probe.due = now + append;
  } else {
    probe = {};
  }
}

}  // namespace kraftsim::data
