// An offline partition counts as having an empty ISR, so its last replica leaves when it fails and joins when it leads.
#include "sim/model/host/partition_fold.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraftsim::cluster {
namespace {

bool has_replica(std::span<const NodeId> replicas, NodeId broker) {
  return std::ranges::find(replicas, broker) != replicas.end();
}

std::span<const NodeId> in_sync_replicas(const PartitionFold::State& state) {
  return state.is_offline ? std::span<const NodeId>() : state.isr;
}

}  // namespace

void PartitionFold::count_partition(std::size_t replicas, std::int64_t sign) {
  counts_.partitions += sign;
  if (replicas == 1) counts_.unreplicated += sign;
}

void PartitionFold::add_move(std::optional<NodeId> before, std::optional<NodeId> after) {
  if (before == after) return;
  ++moved_.partitions;
  if (before == kNoLeader || !after) ++moved_.repaired;
}

void PartitionFold::add_isr_change(const State& before, const State& after) {
  const std::span<const NodeId> was = in_sync_replicas(before);
  const std::span<const NodeId> is = in_sync_replicas(after);
  for (const NodeId broker : was) {
    if (has_replica(is, broker)) continue;
    IsrChanged& left = isrs_[{false, broker}];
    ++left.partitions;
    // A ZooKeeper-mode controller takes the leadership away before it has shrunk the ISR to its last member.
    const bool is_last = broker == before.leader || before.leader == kNoLeader;
    if (after.is_offline && is_last) ++left.last_in_sync;
  }
  for (const NodeId broker : is) {
    if (has_replica(was, broker)) continue;
    IsrChanged& joined = isrs_[{true, broker}];
    joined.joined = true;
    ++joined.partitions;
  }
}

void PartitionFold::add_election(const State& before, const State& after, NodeId preferred) {
  using Type = LeadersElected::Type;
  if (after.leader == before.leader || after.leader == kNoLeader) return;
  const bool is_unclean =
      after.may_lack_records && !has_replica(before.isr, after.leader) && !has_replica(before.eligible, after.leader);
  // No other election replaces a leader that stays in the ISR.
  const bool is_preferred = after.leader == preferred && has_replica(after.isr, before.leader);
  if (!is_unclean && !is_preferred) return;
  const Type type = is_unclean ? Type::kUnclean : Type::kPreferred;
  LeadersElected& elected = elections_[type];
  elected.type = type;
  ++elected.partitions;
  if (has_replica(elected.leaders, after.leader)) return;
  elected.leaders.insert(std::ranges::lower_bound(elected.leaders, after.leader), after.leader);
}

void PartitionFold::report(NodeId controller, Facts& facts) {
  ENSURE(counts_.topics >= 0 && counts_.unreplicated >= 0 && counts_.partitions >= counts_.unreplicated);
  constexpr NodeId kCluster{-1};
  if (std::exchange(reported_, counts_) != counts_) facts.emplace_back(kCluster, counts_);
  if (moved_.partitions > 0) facts.emplace_back(kCluster, std::exchange(moved_, {}));
  for (const auto& [key, change] : isrs_) facts.emplace_back(key.second, change);
  for (auto& [type, elected] : elections_) facts.emplace_back(controller, std::move(elected));
  isrs_.clear();
  elections_.clear();
}

}  // namespace kraftsim::cluster
