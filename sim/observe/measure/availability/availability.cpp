// Names and summaries of partition availability.
#include "sim/observe/measure/availability/availability.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>

namespace kraftsim::measure {

std::string line(PartitionCondition condition) {
  switch (condition) {
    case PartitionCondition::kNoLeader: return "no_leader";
    case PartitionCondition::kLeaderUnavailable: return "leader_unavailable";
    case PartitionCondition::kUnderMinIsr: return "under_min_isr";
    case PartitionCondition::kFollowerUnavailable: return "follower_unavailable";
  }
  return {};
}

std::string title(PartitionCondition condition) {
  switch (condition) {
    case PartitionCondition::kNoLeader: return "no leader";
    case PartitionCondition::kLeaderUnavailable: return "the leader was unavailable";
    case PartitionCondition::kUnderMinIsr: return "ISR below min.insync.replicas";
    case PartitionCondition::kFollowerUnavailable:
      return "the leader waited for a replica that was unavailable, slow or catching up";
  }
  return {};
}

std::string line(LossCause cause) {
  switch (cause) {
    case LossCause::kUncleanElection: return "unclean_election";
    case LossCause::kPowerLoss: return "power_loss";
    case LossCause::kDiskErased: return "disk_erased";
  }
  return {};
}

std::string title(LossCause cause) {
  switch (cause) {
    case LossCause::kUncleanElection: return "an out-of-sync replica became the leader";
    case LossCause::kPowerLoss: return "unflushed writes were lost with the power";
    case LossCause::kDiskErased: return "the disk with the records was erased";
  }
  return {};
}

std::int64_t AvailabilitySample::total() const {
  return std::accumulate(partitions.begin(), partitions.end(), std::int64_t{0});
}

AvailabilitySample Availability::at(kraft::Time time) const {
  const auto next = std::ranges::upper_bound(samples, time, {}, &AvailabilitySample::at);
  return next == samples.begin() ? AvailabilitySample{} : *std::prev(next);
}

kraft::Duration Availability::longest() const {
  kraft::Duration longest{};
  for (const PartitionOutage& outage : outages) longest = std::max(longest, outage.longest);
  return longest;
}

std::int64_t Availability::peak() const {
  std::int64_t peak = 0;
  for (const AvailabilitySample& sample : samples) peak = std::max(peak, sample.total());
  return peak;
}

std::int64_t Availability::partitions_with_loss() const {
  std::int64_t sum = 0;
  for (const PartitionLoss& loss : losses) sum += loss.group.partitions;
  return sum;
}

}  // namespace kraftsim::measure
