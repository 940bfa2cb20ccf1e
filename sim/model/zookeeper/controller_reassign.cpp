// Partition reassignment (KafkaController.onPartitionReassignment). The controller first adds the target replicas and
// starts a new leader epoch. When all of them are in sync, it moves the leader and the ISR into the target, and only
// then removes the other replicas from the assignment. A new controller continues from the topics' znodes.
#include <algorithm>
#include <map>
#include <utility>

#include "sim/model/zookeeper/controller.hpp"

namespace kraftsim::zookeeper {
namespace {

bool is_among(const Replicas& replicas, NodeId broker) { return std::ranges::count(replicas, broker) > 0; }

}  // namespace

void Controller::plan_reassignment(const PartitionsRequested& requested) {
  AnswerClient answer{.client = requested.client, .reply = {.operation = requested.request.operation}};
  std::map<PartitionKey, Replicas> targets;
  Partitions partitions;
  for (const auto& [key, target] : requested.request.assignments) {
    // KafkaController.validateReplicas: a replica can be added only on a live broker.
    const auto is_valid = [&, partition = key](NodeId broker) {
      return is_live(broker) || is_among(at(partition).replicas, broker);
    };
    if (lacks_topic(key.topic)) {
      answer.reply.error = kraft::Error::kUnknownTopicOrPartition;
    } else if (!std::ranges::all_of(target, is_valid)) {
      answer.reply.error = kraft::Error::kInvalidReplicaAssignment;
    } else {
      targets.emplace(key, target);
      partitions.push_back(key);
    }
  }
  if (!targets.empty()) {
    plan_.emplace_back(WriteAssignments{.targets = std::move(targets)});
    plan_.emplace_back(AdvanceReassignments{.partitions = std::move(partitions)});
    plan_.emplace_back(AdvanceReassignments{.completes = true});
  }
  plan_.emplace_back(answer);
}

void Controller::resume_reassignments() {
  if (!reassigning_.empty()) plan_.emplace_back(AdvanceReassignments{.completes = true});
}

Replicas Controller::replicas_after(const WriteAssignments& job, PartitionKey key) const {
  const auto target = job.targets.find(key);
  if (target == job.targets.end()) return at(key).replicas;
  Replicas replicas = target->second;
  for (const NodeId present : at(key).replicas) {
    if (!job.completes && !is_among(replicas, present)) replicas.push_back(present);
  }
  return replicas;
}

/// As in ReplicaAssignment.reassignTo, a replica that an earlier reassignment is adding still counts as added.
std::optional<Reassignment> Controller::reassignment_after(const WriteAssignments& job, PartitionKey key) const {
  const auto target = job.targets.find(key);
  const auto earlier = reassigning_.find(key);
  std::optional<Reassignment> after = earlier == reassigning_.end() ? std::nullopt : std::optional(earlier->second);
  if (target == job.targets.end()) return after;
  if (job.completes) return std::nullopt;
  if (!after) after.emplace();
  after->target = target->second;
  for (const NodeId broker : after->target) {
    if (!is_among(at(key).replicas, broker)) after->adding.push_back(broker);
  }
  return after;
}

Controller::Wait Controller::work(WriteAssignments& job, Step& step) {
  if (job.stage == Stage::kBegin) {
    std::map<TopicNumber, AssignmentData> topics;
    for (const auto& [key, target] : job.targets) topics.try_emplace(key.topic);
    std::vector<Request> writes;
    for (auto& [topic, data] : topics) {
      for (const PartitionKey& key : partitions_of(topic)) {
        data.partitions.push_back(replicas_after(job, key));
        if (const auto reassignment = reassignment_after(job, key)) data.reassignments[key.partition] = *reassignment;
      }
      writes.push_back(checked(SetData{topic_path(topic), kraft::share<Data>(std::move(data))}));
    }
    job.stage = Stage::kWritten;
    return ask(step, std::move(writes));
  }
  if (resign_if_moved(step)) return Wait::kNothing;
  Partitions changed;
  std::map<NodeId, std::int64_t> removed;  // replicas, by broker
  for (const auto& [key, target] : job.targets) {
    changed.push_back(key);
    const std::optional<Reassignment> reassignment = reassignment_after(job, key);
    for (const NodeId broker : std::exchange(at(key).replicas, replicas_after(job, key))) {
      if (!is_among(at(key).replicas, broker) && is_live(broker)) ++removed[broker];
    }
    reassigning_.erase(key);
    if (reassignment) reassigning_[key] = *reassignment;
  }
  if (job.completes) tell(changed, live_brokers(), {});
  for (const auto& [broker, replicas] : removed) send(broker, StopReplica{.partitions = replicas, .remove = true});
  return Wait::kNothing;
}

NodeId Controller::leader_after_reassignment(PartitionKey key) const {
  const Replicas& target = reassigning_.at(key).target;
  const PartitionState& state = at(key).state;
  if (!std::ranges::all_of(target, [&](NodeId broker) { return is_among(state.isr, broker); })) return kNoLeader;
  if (is_among(target, state.leader) && may_lead(state.leader)) return state.leader;
  const auto leader = std::ranges::find_if(target, [&](NodeId broker) { return may_lead(broker); });
  return leader == target.end() ? kNoLeader : *leader;
}

Controller::Wait Controller::work(AdvanceReassignments& job, Step& step) {
  if (job.stage == Stage::kBegin) {
    for (const auto& [key, target] : reassigning_) {
      const bool can_complete = !lacks_topic(key.topic) && leader_after_reassignment(key) != kNoLeader;
      if (job.completes && can_complete) job.partitions.push_back(key);
    }
    std::erase_if(job.partitions, [&](PartitionKey key) { return at(key).version < 0 || is_of_later(at(key)); });
    if (job.partitions.empty()) return Wait::kNothing;
    for (const PartitionKey& key : job.partitions) {
      PartitionState& state = wanted_[key] = at(key).state;
      state.leader_epoch += 1;
      if (!job.completes) continue;
      state.leader = leader_after_reassignment(key);
      state.isr = reassigning_.at(key).target;
    }
    job.stage = Stage::kWritten;
    return ask_writes(step);
  }
  if (job.stage == Stage::kWritten) {
    if (resign_if_moved(step)) return Wait::kNothing;
    // A write fails if its first attempt has succeeded without a response. The retry reads the state first.
    const Partitions failed = absorb_writes(*step.results);
    if (!failed.empty()) {
      plan_next({ReadStates{}, AdvanceReassignments{.completes = job.completes,
                                                    .partitions = job.completes ? Partitions{} : job.partitions}});
      return Wait::kNothing;
    }
    job.stage = Stage::kComputed;
    return compute(step, job.partitions);
  }
  if (!job.completes) {
    tell(job.partitions, live_brokers(), {});
    return Wait::kNothing;
  }
  WriteAssignments last{.completes = true};
  for (const PartitionKey& key : job.partitions) last.targets[key] = reassigning_.at(key).target;
  plan_.emplace_front(std::move(last));
  return Wait::kNothing;
}

Controller::Wait Controller::work(AnswerClient& job, Step& step) {
  step.out.reply(job.client, job.reply);
  return Wait::kNothing;
}

}  // namespace kraftsim::zookeeper
