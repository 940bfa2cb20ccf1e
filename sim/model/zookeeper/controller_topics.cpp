// Jobs that create and delete the partitions of a topic. Each stage is one group of writes; a znode that is there
// already, or gone already, is what an earlier controller left, and no error.
#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/zookeeper/controller.hpp"

namespace kraftsim::zookeeper {

using Kind = Path::Kind;

Controller::Partitions Controller::partitions_of(TopicNumber topic) const {
  Partitions keys;
  keys.reserve(topics_.at(topic).size());
  for (std::int32_t p = 0; p < std::ssize(topics_.at(topic)); ++p) keys.push_back({topic, p});
  return keys;
}

/// PartitionStateMachine.initializeLeaderAndIsrForPartitions: a parent znode, then a znode and a state per partition.
/// A partition without a live replica stays new until one registers.
Controller::Wait Controller::work(CreatePartitions& job, Step& step) {
  if (resign_if_moved(step)) return Wait::kNothing;
  const auto is_online = [&](NodeId replica) { return may_lead(replica); };
  std::vector<Request> writes;
  writes.reserve(job.partitions.size());
  switch (job.stage) {
    case Stage::kBegin:
      for (const PartitionKey& key : partitions_of(job.topic)) {
        if (at(key).version < 0 && std::ranges::any_of(at(key).replicas, is_online)) job.partitions.push_back(key);
      }
      if (job.partitions.empty()) return Wait::kNothing;
      job.stage = Stage::kListed;
      return ask(step, {checked(Create{topic_path(Kind::kPartitions, job.topic), kraft::share<Data>(NoData{})})});
    case Stage::kListed:
      job.stage = Stage::kRead;
      for (const PartitionKey& key : job.partitions) {
        writes.push_back(checked(Create{partition_path(key), kraft::share<Data>(NoData{})}));
      }
      return ask(step, std::move(writes));
    case Stage::kRead:
      for (const PartitionKey& key : job.partitions) {
        Partition& partition = at(key);
        partition.state.controller_epoch = epoch_;
        partition.state.isr.reserve(partition.replicas.size());
        std::ranges::copy_if(partition.replicas, std::back_inserter(partition.state.isr), is_online);
        partition.state.leader = partition.state.isr.front();
        partition.version = 0;
        writes.push_back(checked(Create{state_path(key), kraft::share<Data>(partition.state)}));
      }
      job.stage = Stage::kWritten;
      return ask(step, std::move(writes));
    case Stage::kWritten: job.stage = Stage::kComputed; return compute(step, job.partitions);
    case Stage::kComputed:
      tell(job.partitions, live_brokers(), {}, {.scope = LeaderAndIsr::Scope::kNew});
      return Wait::kNothing;
  }
  return Wait::kNothing;
}

std::vector<TopicNumber> Controller::led_topics(const Partitions& partitions) const {
  const auto has_leader = [](const Partition& partition) { return partition.state.leader != kNoLeader; };
  std::vector<TopicNumber> led;
  for (TopicNumber previous{}; const PartitionKey& key : partitions) {
    if (std::exchange(previous, key.topic) == key.topic || to_delete_.contains(key.topic)) continue;
    if (std::ranges::all_of(topics_.at(key.topic), has_leader)) led.push_back(key.topic);
  }
  return led;
}

// ---- TopicDeletionManager ----

std::vector<TopicNumber> Controller::marked_topics() const {
  std::vector<TopicNumber> topics;
  for (const auto& [topic, awaited] : to_delete_) topics.push_back(topic);
  return topics;
}

/// The deletion waits for the response of every broker with a replica. One that is offline is asked when it registers.
/// Only the controller's memory records the responses, so its successor needs all of them again.
void Controller::begin_deletion(TopicNumber topic, Output& out) {
  std::erase_if(reassigning_, [&](const auto& each) { return each.first.topic == topic; });
  std::set<NodeId>& awaited = to_delete_.at(topic);
  for (const Partition& partition : topics_.at(topic)) {
    awaited.insert(partition.replicas.begin(), partition.replicas.end());
  }
  ENSURE(!awaited.empty());
  for (const NodeId broker : awaited) {
    if (is_live(broker)) delete_replicas(topic, broker);
  }
  out.facts.emplace_back(self_, cluster::DeletionAwaits{topic.value(), {awaited.begin(), awaited.end()}});
}

void Controller::delete_replicas(TopicNumber topic, NodeId broker) {
  const auto held = std::ranges::count_if(topics_.at(topic), [&](const Partition& p) {
    return p.version >= 0 && std::ranges::find(p.replicas, broker) != p.replicas.end();
  });
  send(broker, StopReplica{.partitions = held, .remove = true, .topic = topic});
}

void Controller::replicas_deleted(const ReplicasDeleted& deleted, Output& out) {
  const auto deletion = to_delete_.find(deleted.topic);
  if (deletion == to_delete_.end() || deletion->second.erase(deleted.broker) == 0) return;
  const std::set<NodeId>& awaited = deletion->second;
  out.facts.emplace_back(self_, cluster::DeletionAwaits{deleted.topic.value(), {awaited.begin(), awaited.end()}});
  if (awaited.empty()) plan_.push_back(DeleteTopic{.topic = deleted.topic});
}

/// From the leaves up, and the marker last.
Controller::Wait Controller::work(DeleteTopic& job, Step& step) {
  if (resign_if_moved(step)) return Wait::kNothing;
  const Partitions keys = partitions_of(job.topic);
  std::vector<Request> writes;
  writes.reserve(keys.size());
  switch (job.stage) {
    case Stage::kBegin:
      job.stage = Stage::kListed;
      for (const PartitionKey& key : keys) writes.push_back(checked(Delete{state_path(key)}));
      return ask(step, std::move(writes));
    case Stage::kListed:
      job.stage = Stage::kRead;
      for (const PartitionKey& key : keys) writes.push_back(checked(Delete{partition_path(key)}));
      return ask(step, std::move(writes));
    case Stage::kRead:
      job.stage = Stage::kWritten;
      for (const Kind kind : {Kind::kPartitions, Kind::kTopic, Kind::kTopicConfig, Kind::kDeleteTopic}) {
        writes.push_back(checked(Delete{topic_path(kind, job.topic)}));
      }
      return ask(step, std::move(writes));
    case Stage::kWritten:
      topics_.erase(job.topic);
      to_delete_.erase(job.topic);
      return Wait::kNothing;
    case Stage::kComputed: ENSURE(false); break;
  }
  return Wait::kNothing;
}

}  // namespace kraftsim::zookeeper
