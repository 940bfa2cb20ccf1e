// The part of ReplicaManager that takes part in direct copies (direct_copies.hpp).
#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/data/replica_manager.hpp"

namespace kraftsim::data {

bool ReplicaManager::is_copy(PartitionIndex index, const ReplicaManager& following) const {
  const Partition& own = at(index);
  const Partition& other = following.at(index);
  const NodeId follower = following.self_;
  return leads(index) && own.is_awake && !other.is_direct && other.state == own.state &&
         contains(own.state.isr, follower) && contains(own.state.active, follower) && own.behind.empty() &&
         other.behind.empty() && has_whole_log(index, follower) && other.log.end() == own.log.end() &&
         other.log.last_epoch() == own.log.last_epoch() && !following.delayed_.contains(index);
}

bool ReplicaManager::is_direct(PartitionIndex index, NodeId follower) const {
  const Followers& followers = at(index).followers;
  const auto found = followers.find(follower);
  return found != followers.end() && found->second.is_direct;
}

void ReplicaManager::begin_direct(PartitionIndex index, NodeId follower) {
  Partition& partition = at(index);
  if (follower != self_) {
    partition.followers.at(follower).is_direct = true;
    return;
  }
  partition.is_direct = partition.was_replicated = true;
  partition.fetch_error = Error::kNone;
  followed_.at(partition.state.now.leader).awake.erase(index);
}

void ReplicaManager::end_direct(Time now, PartitionIndex index, NodeId follower, Offset committed) {
  if (!hosts(index)) return;
  Partition& partition = at(index);
  if (const auto found = partition.followers.find(follower); found != partition.followers.end()) {
    Follower& its = found->second;
    its.is_direct = false;
    its.seen_end = partition.log.end();
    its.caught_up = its.fetched = now;
  }
  if (follower != self_ || !std::exchange(partition.is_direct, false)) return;
  // An empty response would have brought the high watermark.
  if (now - std::exchange(partition.fetched_at, now) > config_.fetch_wait_max) partition.log.commit(committed);
  Followed& followed = followed_.at(partition.state.now.leader);
  followed.is_connected = true;
  if (!partition.is_awake) return;
  followed.awake.insert(index);
  refetch(now, partition, /*at_once=*/true);
}

void ReplicaManager::copy(Time now, PartitionIndex index, const PartitionLog& from) {
  Partition& partition = at(index);
  ENSURE(partition.is_direct);
  partition.log.append(from.last_epoch(), from.end() - partition.log.end());
  partition.log.commit(from.high_watermark());
  partition.fetched_at = now;
}

void ReplicaManager::confirm_copy(Time now, PartitionIndex index, LeaderEpoch epoch, NodeId follower, Offset end) {
  if (leadership(index) != Leadership{self_, epoch}) return;
  Partition& partition = at(index);
  const auto found = partition.followers.find(follower);
  if (found == partition.followers.end() || !found->second.is_direct) return;
  found->second.end = std::max(found->second.end, end);
  advance(now, partition);
}

}  // namespace kraftsim::data
