// A state counts only if time passes in it, so changes within one instant leave no trace.
#include "tests/sim/properties/naive_outages.hpp"

#include <algorithm>

#include "sim/model/data/data_plane.hpp"

namespace kraftsim::properties {

void NaiveOutages::watch(scenario::Run& run) {
  for (bool more = true; more;) {
    more = run.step();
    const world::World& world = run.plane().world();
    pass_time(world.now());
    zero_ = run.began().value_or(kraft::kNever);
    for (const cluster::Observation& observation : run.observations()) take(observation);
    look(run);
  }
  for (const auto& [partition, since] : stalled_since_) end_client_wait(partition.first, since, now_, true);
}

void NaiveOutages::pass_time(Time to) {
  const Time from = std::max(now_, zero_);
  now_ = to;
  if (to <= from) return;
  partitions.total += unserved_ * (to - from);
  partitions.open = unserved_ > 0;
  most_partitions = std::max(most_partitions, unserved_);
  if (!active_runs_) without_running_controller += to - from;
  std::erase_if(unserved_since_, [&](const auto& entry) { return !unserved_partitions_.contains(entry.first); });
  for (const auto& partition : unserved_partitions_) {
    partitions.longest = std::max(partitions.longest, to - unserved_since_.try_emplace(partition, from).first->second);
  }
}

void NaiveOutages::end_client_wait(std::int32_t client, Time since, Time to, bool open) {
  Figure& figure = spec_.workload.data_clients.at(static_cast<std::size_t>(client)).reads ? reading : writing;
  if (to <= zero_) return;
  figure.longest = std::max(figure.longest, to - std::max(since, zero_));
  figure.open = figure.open || open;
}

void NaiveOutages::take(const cluster::Observation& observation) {
  const cluster::Fact& fact = observation.fact;
  const bool counts = observation.at >= zero_;
  if (const auto* const changed = get_if<cluster::ActiveControllerChanged>(&fact)) active_ = changed->controller;
  if (const auto* const wait = get_if<cluster::WritesWait>(&fact)) awaits_leader_[wait->id] = !wait->has_leader;
  if (const auto* const resumed = get_if<cluster::WritesResume>(&fact)) awaits_leader_[resumed->id] = false;
  if (const auto* const changed = get_if<cluster::ClassesChanged>(&fact)) {
    for (const cluster::ClassMove& move : changed->moves) {
      if (move.to != cluster::kNoClass) awaits_leader_.try_emplace(move.to, awaits_leader_[move.from]);
    }
  }
  if (const auto* const fence = get_if<cluster::BrokerFenceChanged>(&fact); fence != nullptr && !fence->fenced) {
    if (!fence->awaits_metadata) restarting_.erase(observation.node);
  }
  if (holds_alternative<cluster::MetadataApplied>(fact)) restarting_.erase(observation.node);
  if (const auto* const stalls = get_if<cluster::PartitionStands>(&fact)) {
    stalled_since_.try_emplace({stalls->client, stalls->partition}, stalls->since);
  }
  if (const auto* const flows = get_if<cluster::PartitionFlows>(&fact)) {
    const auto known = stalled_since_.extract({flows->client, flows->partition});
    end_client_wait(flows->client, known ? std::min(known.mapped(), flows->since) : flows->since, observation.at,
                    false);
  }
  if (!counts) return;
  const Time at = observation.at - zero_.time_since_epoch();
  if (const auto* const lost = get_if<cluster::RecordsLost>(&fact); lost != nullptr && lost->acks) {
    lost_records += lost->records;
  }
  if (const auto* const done = get_if<cluster::OperationDone>(&fact); done != nullptr && done->ok) {
    successes.push_back(at);
  }
  if (holds_alternative<cluster::BatchCommitted>(fact) && observation.node == active_) commits.push_back(at);
}

bool NaiveOutages::serves(const world::World& world, NodeId broker) const {
  const auto linked = [&](NodeId other) {
    return other == broker || (!world.is_cut(broker, other) && !world.is_cut(other, broker));
  };
  return world.process(broker) == world::ProcessState::kUp && !restarting_.contains(broker) &&
         !world.appends_blocked(broker) && linked(cluster::kClientNode);
}

void NaiveOutages::look(const scenario::Run& run) {
  const world::World& world = run.plane().world();
  active_runs_ = active_ && world.process(*active_) == world::ProcessState::kUp;
  std::set<NodeId> serving;
  for (const cluster::NodeSpec& broker : spec_.brokers) {
    if (world.process(broker.id) == world::ProcessState::kDown) restarting_.insert(broker.id);
    if (serves(world, broker.id)) serving.insert(broker.id);
  }
  unserved_partitions_.clear();
  const data::PartitionClasses& classes = run.cluster().data().classes();
  for (data::ClassId id = 0; id < classes.end(); ++id) {
    if (serving.contains(classes.key(id).leader) && !awaits_leader_[id]) continue;
    unserved_partitions_.insert(classes.members(id).begin(), classes.members(id).end());
  }
  unserved_ = std::ssize(unserved_partitions_);
}

}  // namespace kraftsim::properties
