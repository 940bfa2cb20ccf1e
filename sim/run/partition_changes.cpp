// Reading all partitions takes time in proportion to their number, so changes that follow each other share a check.
#include "sim/run/partition_changes.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "sim/run/due.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::PartitionChange;
using kraft::NodeId;
using Obstacle = measure::PartitionChangeResult::Obstacle;

constexpr kraft::Duration kCheckDelay = std::chrono::milliseconds(100);

std::set<std::string> topics_of(const PartitionChange& change, const cluster::ClusterSpec& spec) {
  if (!change.topic.empty()) return {change.topic};
  std::set<std::string> names;
  for (std::size_t group = 0; group < spec.topics.size(); ++group) {
    for (std::int32_t number = 0; number < spec.topics[group].count && !spec.topics[group].is_implicit; ++number) {
      names.insert(cluster::initial_topic_name(spec, group, number));
    }
  }
  return names;
}

}  // namespace

std::optional<std::vector<NodeId>> PartitionChanges::target_of(const PartitionChange& change,
                                                               const cluster::PartitionStatus& status) const {
  std::vector<NodeId> replicas(status.replicas.begin(), status.replicas.end());
  if (change.kind == PartitionChange::Kind::kPreferredElection) {
    return status.leader == replicas.front() ? std::nullopt : std::optional(replicas);
  }
  if (const auto earlier = targets_.find({status.topic, status.index}); earlier != targets_.end()) {
    replicas = earlier->second;
  }
  if (std::ranges::count(replicas, change.from) == 0 || std::ranges::count(replicas, change.to) > 0)
    return std::nullopt;
  std::ranges::replace(replicas, change.from, change.to);
  return replicas;
}

std::optional<cluster::Operation> PartitionChanges::request(const PartitionChange& change, std::uint64_t id,
                                                            const cluster::ClusterSpec& spec,
                                                            const cluster::ControlPlane& plane) {
  const bool reassigns = change.kind == PartitionChange::Kind::kReassign;
  using Kind = cluster::Operation::Kind;
  cluster::Operation operation{.id = id,
                               .kind = reassigns ? Kind::kReassign : Kind::kElectPreferredLeaders,
                               .topic = {},
                               .throttle = change.throttle};
  Request request{.operation = id, .result = {.change = change, .at = plane.world().now()}};
  const std::set<std::string> topics = topics_of(change, spec);
  for (const cluster::PartitionStatus& status : plane.partitions()) {
    const auto target = topics.contains(status.topic) ? target_of(change, status) : std::nullopt;
    if (!target) continue;
    operation.assignments.push_back({.topic = status.topic, .index = status.index, .replicas = *target});
    if (!reassigns) continue;
    request.remaining.emplace_back(status.topic, status.index);
    targets_[request.remaining.back()] = *target;
  }
  request.result.partitions = std::ssize(operation.assignments);
  if (request.remaining.empty()) request.result.completed = request.result.at;
  requests_.push_back(std::move(request));
  return operation.assignments.empty() ? std::nullopt : std::optional(std::move(operation));
}

void PartitionChanges::observe(const cluster::Observation& observation, world::World& world) {
  if (const auto* const done = get_if<cluster::OperationDone>(&observation.fact)) {
    for (Request& request : requests_) {
      if (request.operation == done->operation) request.result.error = done->error;
    }
  } else if (const auto* const catch_up = get_if<cluster::CatchUp>(&observation.fact)) {
    catch_ups_.erase(observation.node);
    if (catch_up->stage == cluster::RecoveryStage::kUnderWay) catch_ups_.emplace(observation.node, *catch_up);
  } else if (holds_alternative<cluster::LeadershipsChanged>(observation.fact) && !targets_.empty()) {
    if (!changed_at_) schedule(world, world.now() + kCheckDelay, Due::kReassignmentCheck, 0);
    changed_at_ = observation.at;
  }
}

void PartitionChanges::check(const cluster::ControlPlane& plane) {
  const kraft::Time at = std::exchange(changed_at_, std::nullopt).value_or(plane.world().now());
  std::set<Partition> completed;
  for (const cluster::PartitionStatus& status : plane.partitions()) {
    const auto target = targets_.find({status.topic, status.index});
    if (target == targets_.end() || !std::ranges::is_permutation(target->second, status.replicas)) continue;
    completed.insert(target->first);
    targets_.erase(target);
  }
  for (Request& request : requests_) {
    std::erase_if(request.remaining, [&](const Partition& partition) { return completed.contains(partition); });
    if (request.remaining.empty() && !request.result.completed) request.result.completed = at;
  }
}

void PartitionChanges::find_obstacle(const cluster::ControlPlane& plane, Request& request) const {
  const std::set<Partition> remaining(request.remaining.begin(), request.remaining.end());
  std::set<NodeId> missing;  // target replicas outside the ISR
  bool has_begun = false;
  bool lacks_leader = false;
  for (const cluster::PartitionStatus& status : plane.partitions()) {
    if (!remaining.contains({status.topic, status.index})) continue;
    const std::vector<NodeId>& target = targets_.at({status.topic, status.index});
    const auto is_replica = [&](NodeId broker) { return std::ranges::count(status.replicas, broker) > 0; };
    if (!std::ranges::all_of(target, is_replica)) continue;
    has_begun = true;
    lacks_leader = lacks_leader || !status.leader;
    for (const NodeId broker : target) {
      if (std::ranges::count(status.isr, broker) == 0) missing.insert(broker);
    }
  }
  measure::PartitionChangeResult& result = request.result;
  if (!has_begun && result.error != "") return;
  for (const NodeId broker : missing) {
    if (plane.world().process(broker) != world::ProcessState::kUp) result.awaited.push_back(broker);
  }
  result.obstacle = Obstacle::kBrokerDown;
  if (!result.awaited.empty()) return;
  result.awaited.assign(missing.begin(), missing.end());
  const auto copier = std::ranges::find_if(missing, [&](NodeId broker) { return catch_ups_.contains(broker); });
  if (lacks_leader) {
    result.obstacle = Obstacle::kNoLeader;
  } else if (copier != missing.end()) {
    result.obstacle = Obstacle::kCopying;
    result.awaited = {*copier};
    result.catch_up = catch_ups_.at(*copier);
  } else {
    result.obstacle = missing.empty() ? Obstacle::kController : Obstacle::kIsr;
  }
}

std::vector<measure::PartitionChangeResult> PartitionChanges::results(const cluster::ControlPlane& plane) const {
  PartitionChanges last = *this;
  if (!targets_.empty()) last.check(plane);
  std::vector<measure::PartitionChangeResult> results;
  results.reserve(requests_.size());
  for (Request& request : last.requests_) {
    request.result.remaining = std::ssize(request.remaining);
    if (!request.remaining.empty()) last.find_obstacle(plane, request);
    results.push_back(request.result);
  }
  return results;
}

}  // namespace kraftsim::scenario
