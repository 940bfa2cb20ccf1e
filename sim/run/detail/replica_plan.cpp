// Unlike kafka-reassign-partitions.sh --generate, the plan moves only the replicas that have to move.
// Ties go to the lowest id.
#include "sim/run/detail/replica_plan.hpp"

#include <algorithm>

namespace kraftsim::scenario {

ReplicaPlan::ReplicaPlan(const cluster::OperatorAction& action, const cluster::ClusterSpec& spec,
                         const Replicas& destinations, const std::vector<cluster::PartitionStatus>& partitions)
    : action_(&action), spec_(&spec) {
  for (const kraft::NodeId broker : destinations) load_[broker] = 0;
  for (const cluster::PartitionStatus& status : partitions) {
    for (const kraft::NodeId replica : status.replicas) {
      if (const auto found = load_.find(replica); found != load_.end()) ++found->second;
    }
  }
}

std::optional<kraft::NodeId> ReplicaPlan::take_destination(const Replicas& replicas) {
  const auto rack_of = [&](kraft::NodeId broker) {
    const auto index = static_cast<std::size_t>(broker.value() - cluster::kFirstBroker);
    return index < spec_->brokers.size() ? spec_->brokers[index].rack : std::nullopt;
  };
  Replicas staying = replicas;
  std::erase(staying, action_->from);
  std::optional<std::tuple<std::int64_t, std::int64_t, kraft::NodeId>> best;
  for (const auto& [broker, load] : load_) {
    if (std::ranges::count(replicas, broker) > 0) continue;
    const std::tuple rank(std::int64_t{std::ranges::count(staying, rack_of(broker), rack_of)}, load, broker);
    best = std::min(best.value_or(rank), rank);
  }
  if (!best) return std::nullopt;
  const auto chosen = std::get<kraft::NodeId>(*best);
  ++load_[chosen];
  return chosen;
}

std::optional<ReplicaPlan::Replicas> ReplicaPlan::target(const cluster::PartitionStatus& status, Replicas replicas) {
  if (action_->replication > 0) {
    while (std::ssize(replicas) < action_->replication) {
      const std::optional<kraft::NodeId> added = take_destination(replicas);
      if (!added) return std::nullopt;
      replicas.push_back(*added);
    }
    if (std::ssize(replicas) > action_->replication) {
      std::ranges::stable_partition(replicas, [&](kraft::NodeId id) { return std::ranges::count(status.isr, id) > 0; });
      replicas.resize(static_cast<std::size_t>(action_->replication));
    }
    return replicas;
  }
  if (std::ranges::count(replicas, action_->from) == 0 || std::ranges::count(replicas, action_->to) > 0)
    return replicas;
  const bool retires = action_->kind == cluster::OperatorAction::Kind::kRetireBroker;
  const std::optional<kraft::NodeId> destination = retires ? take_destination(replicas) : action_->to;
  if (!destination) return std::nullopt;
  std::ranges::replace(replicas, action_->from, *destination);
  return replicas;
}

}  // namespace kraftsim::scenario
