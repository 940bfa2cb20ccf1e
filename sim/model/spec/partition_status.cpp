// The gauges follow Partition.isUnderReplicated and Partition.isUnderMinIsr, which both metadata modes of Kafka run.
#include "sim/model/spec/partition_status.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <limits>

#include "core/base/check.hpp"

namespace kraftsim::cluster {

void LeadershipsChanged::add(const PartitionStatus& status) {
  if (topics.empty() || topics.back().name != status.topic) topics.push_back({.name = status.topic});
  ++topics.back().partitions;
  constexpr std::int64_t kLongestLagMs = std::numeric_limits<std::int32_t>::max();  // 24 days
  const std::int64_t lag_ms = status.max_lag / std::chrono::milliseconds(1);
  partitions.push_back({.index = status.index,
                        .leader = status.leader.value_or(kNoLeader),
                        .replicas = static_cast<std::int32_t>(status.replicas.size()),
                        .min_isr = status.min_isr,
                        .max_lag_ms = static_cast<std::int32_t>(std::min(lag_ms, kLongestLagMs)),
                        .in_sync = static_cast<std::uint16_t>(status.isr.size())});
  // For lists this short, a range insertion costs three times as much.
  std::ranges::copy(status.isr, std::back_inserter(brokers));
  std::ranges::copy(status.replicas, std::back_inserter(assigned));
}

void LeadershipsChanged::add_failed(kraft::NodeId member) {
  ENSURE(!partitions.empty() && partitions.back().failed < partitions.back().in_sync);
  ++partitions.back().failed;
  brokers.push_back(member);
}

void LeadershipsChanged::visit(const std::function<void(const PartitionStatus&)>& each) const {
  PartitionStatus status;
  auto partition = partitions.begin();
  auto isr = brokers.begin();
  auto replicas = assigned.begin();
  for (const Topic& topic : topics) {
    status.topic = topic.name;
    for (const auto last = partition + topic.partitions; partition != last; ++partition) {
      status.index = partition->index;
      status.leader = partition->leader == kNoLeader ? std::nullopt : std::optional(partition->leader);
      status.replicas.assign(replicas, replicas + partition->replicas);
      status.isr.assign(isr, isr + partition->in_sync);
      status.min_isr = partition->min_isr;
      status.max_lag = std::chrono::milliseconds(partition->max_lag_ms);
      each(status);
      replicas += partition->replicas;
      isr += partition->in_sync + partition->failed;
    }
  }
  ENSURE(partition == partitions.end() && isr == brokers.end() && replicas == assigned.end());
}

void LedCounts::add(const PartitionStatus& status) {
  if (std::ssize(status.isr) + status.adding < std::ssize(status.replicas)) ++under_replicated;
  if (std::ssize(status.isr) < status.min_isr) ++under_min_isr;
}

}  // namespace kraftsim::cluster
