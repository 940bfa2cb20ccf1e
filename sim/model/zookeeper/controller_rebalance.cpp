// Leader elections that no failure causes: automatic ones of the preferred replica
// (KafkaController.checkAndTriggerAutoLeaderRebalance), and those on request (processReplicaLeaderElection).
#include <algorithm>

#include "sim/model/zookeeper/controller.hpp"

namespace kraftsim::zookeeper {

Controller::Wait Controller::work(CheckImbalance&, Step&) {
  struct Preferred {
    std::int64_t partitions = 0;
    std::int64_t led_by_others = 0;
    Partitions electable{};
  };
  std::map<NodeId, Preferred> brokers;
  for (const auto& [topic, partitions] : topics_) {
    if (to_delete_.contains(topic)) continue;
    for (std::int32_t number = 0; const Partition& partition : partitions) {
      const PartitionKey key{topic, number++};
      Preferred& broker = brokers[partition.replicas.front()];
      ++broker.partitions;
      if (partition.version < 0 || partition.state.leader == partition.replicas.front()) continue;
      ++broker.led_by_others;
      if (preferred_leader(partition) != kNoLeader && !reassigning_.contains(key)) broker.electable.push_back(key);
    }
  }
  for (auto& [id, broker] : brokers) {
    const bool imbalanced = 100 * broker.led_by_others > config_.imbalance_percentage * broker.partitions;
    if (!imbalanced || broker.electable.empty()) continue;
    plan_.push_back(ElectLeaders{.partitions = std::move(broker.electable), .preferred = true});
  }
  plan_.push_back(ScheduleImbalanceCheck{config_.imbalance_check_interval});
  return Wait::kNothing;
}

Controller::Wait Controller::work(ScheduleImbalanceCheck& job, Step& step) {
  if (config_.auto_rebalance) imbalance_check_at_ = step.now + job.delay;
  return Wait::kNothing;
}

void Controller::plan_election(const PartitionsRequested& requested) {
  AnswerClient answer{.client = requested.client, .reply = {.operation = requested.request.operation}};
  Partitions electable;
  for (const auto& [key, replicas] : requested.request.assignments) {
    if (lacks_topic(key.topic)) {
      answer.reply.error = kraft::Error::kUnknownTopicOrPartition;
    } else if (preferred_leader(at(key)) != kNoLeader) {
      electable.push_back(key);
    } else if (at(key).state.leader != at(key).replicas.front()) {
      answer.reply.error = kraft::Error::kPreferredLeaderNotAvailable;
    }
  }
  if (!electable.empty()) plan_.push_back(ElectLeaders{.partitions = std::move(electable), .preferred = true});
  plan_.push_back(answer);
}

void Controller::plan_unclean_election(const PartitionsRequested& requested) {
  AnswerClient answer{.client = requested.client, .reply = {.operation = requested.request.operation}};
  Partitions electable;
  for (const auto& [key, replicas] : requested.request.assignments) {
    if (lacks_topic(key.topic)) {
      answer.reply.error = kraft::Error::kUnknownTopicOrPartition;
    } else if (is_live(at(key).state.leader)) {
      continue;
    } else if (std::ranges::any_of(at(key).replicas, [&](NodeId replica) { return may_lead(replica); })) {
      electable.push_back(key);
    } else {
      answer.reply.error = kraft::Error::kEligibleLeadersNotAvailable;
    }
  }
  if (!electable.empty()) plan_.push_back(ElectLeaders{.partitions = std::move(electable), .forced = true});
  plan_.push_back(answer);
}

NodeId Controller::preferred_leader(const Partition& partition) const {
  const NodeId first = partition.replicas.front();
  const bool in_sync = std::ranges::count(partition.state.isr, first) > 0;
  return first != partition.state.leader && in_sync && may_lead(first) ? first : kNoLeader;
}

}  // namespace kraftsim::zookeeper
