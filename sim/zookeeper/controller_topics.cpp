// Jobs that create and delete the partitions of a topic. Each stage is one group of writes; a znode that is there
// already, or gone already, is what an earlier controller left, and no error.
#include <algorithm>

#include "core/base/check.hpp"
#include "sim/zookeeper/controller.hpp"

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
    case Stage::kComputed: {
      UpdateMetadata update;
      // CreateTopics completes when every partition has a leader (DelayedCreatePartitions).
      if (std::ranges::all_of(topics_.at(job.topic), [](const Partition& p) { return p.version >= 0; })) {
        update.created = {job.topic};
      }
      tell(job.partitions, live_brokers(), std::move(update), {.scope = LeaderAndIsr::Scope::kNew});
      return Wait::kNothing;
    }
  }
  return Wait::kNothing;
}

bool Controller::is_deletable(TopicNumber topic) const {
  return std::ranges::all_of(topics_.at(topic), [&](const Partition& partition) {
    return std::ranges::all_of(partition.replicas, [&](NodeId replica) { return is_live(replica); });
  });
}

/// TopicDeletionManager: waits until all replicas live, stops them, then removes the znodes from the leaves up.
Controller::Wait Controller::work(DeleteTopic& job, Step& step) {
  if (resign_if_moved(step)) return Wait::kNothing;
  if (job.stage == Stage::kBegin && (!topics_.contains(job.topic) || !is_deletable(job.topic))) return Wait::kNothing;
  const Partitions keys = partitions_of(job.topic);
  std::vector<Request> writes;
  writes.reserve(keys.size());
  switch (job.stage) {
    case Stage::kBegin:
      for (const NodeId broker : live_brokers()) {
        const auto held = std::ranges::count_if(topics_.at(job.topic), [&](const Partition& p) {
          return p.version >= 0 && std::ranges::find(p.replicas, broker) != p.replicas.end();
        });
        if (held > 0) send(broker, StopReplica{.partitions = held, .remove = true});
      }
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
