// Automatic preferred leader election (KafkaController.checkAndTriggerAutoLeaderRebalance).
#include <algorithm>

#include "sim/zookeeper/controller.hpp"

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
      if (preferred_leader(partition) != kNoLeader) broker.electable.push_back(key);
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

NodeId Controller::preferred_leader(const Partition& partition) const {
  const NodeId first = partition.replicas.front();
  const bool in_sync = std::ranges::count(partition.state.isr, first) > 0;
  return first != partition.state.leader && in_sync && may_lead(first) ? first : kNoLeader;
}

}  // namespace kraftsim::zookeeper
