// The part of ReplicaManager that keeps the replicas of classes of partitions.
#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/data/replica_manager.hpp"

namespace kraftsim::data {

const ReplicaManager::Partition* ReplicaManager::find_class(PartitionIndex index) const {
  const auto found = classes_.find(index);
  return found == classes_.end() || !found->second ? nullptr : &*found->second;
}

const ReplicaManager::Partition& ReplicaManager::class_at(PartitionIndex index) const {
  const Partition* const found = find_class(index);
  return found == nullptr ? not_hosted_ : *found;
}

ReplicaManager::Partition& ReplicaManager::class_at(PartitionIndex index) {
  kraft::Boxed<Partition>& found = classes_.at(index);
  ENSURE(found);
  return *found;
}

ReplicaManager::Partition& ReplicaManager::put_class(Partition&& replica) {
  kraft::Boxed<Partition>& place = classes_.try_emplace(classes_.end(), replica.index)->second;
  ENSURE(!place);
  place = kraft::Boxed<Partition>(std::in_place, std::move(replica));
  return *place;
}

bool ReplicaManager::is_of_classes(const Message& message) const {
  const auto names_a_class = [&](const auto* fetch) {
    return fetch != nullptr && !fetch->partitions.empty() && is_class(fetch->partitions.front().partition);
  };
  return names_a_class(get_if<FetchRequest>(&message.body)) || names_a_class(get_if<FetchResponse>(&message.body));
}

void ReplicaManager::add_class(PartitionIndex index, bool is_awake, const Brokers& behind) {
  put_class({.index = index, .is_awake = is_awake, .behind = behind});
}

void ReplicaManager::copy_class(Time now, PartitionIndex from, PartitionIndex to) {
  if (!hosts(from)) return;
  Partition copy = at(from);
  copy.index = to;
  if (const auto delay = delayed_.find(from); delay != delayed_.end()) delayed_[to] = delay->second;
  start_following(now, put_class(std::move(copy)));
}

void ReplicaManager::remove_class(PartitionIndex index) {
  if (!hosts(index)) return;
  const kraft::Boxed<Partition> removed = std::exchange(classes_.at(index), {});
  stop_following(*removed);
  delayed_.erase(index);
  for (DelayedFetch& fetch : fetches_) {
    if (!fetch.of_classes || fetch.has_news || !contains(removed->state.replicas, fetch.from.node)) continue;
    const std::vector<FetchFrom>& asked = get<FetchRequest>(fetch.request.body).partitions;
    fetch.has_news = std::ranges::binary_search(asked, index, {}, &FetchFrom::partition);
  }
}

/// The members of the ISR have fetched all along.
void ReplicaManager::wake(Time now, PartitionIndex index) {
  if (!hosts(index) || at(index).is_awake) return;
  Partition& partition = at(index);
  partition.is_awake = true;
  for (auto& [node, follower] : partition.followers) {
    if (!contains(partition.state.isr, node)) continue;
    follower.end = follower.seen_end = partition.log.end();
    follower.caught_up = follower.fetched = now;
  }
  if (!follows(partition)) return;
  followed_.at(partition.state.now.leader).awake.insert(index);
  refetch(now, partition);
}

void ReplicaManager::sleep(PartitionIndex index) {
  if (!hosts(index)) return;
  Partition& partition = at(index);
  partition.is_awake = false;
  if (!follows(partition)) return;
  Followed& followed = followed_.at(partition.state.now.leader);
  followed.awake.erase(index);
  followed.is_connected = followed.is_connected || !contains(partition.behind, self_);
}

void ReplicaManager::copy_lag(PartitionIndex from, PartitionIndex to) {
  if (!hosts(from) || !hosts(to)) return;
  Partition& partition = at(to);
  for (auto& [node, follower] : partition.followers) {
    const auto other = at(from).followers.find(node);
    const bool fetches_both = other != at(from).followers.end() && !other->second.is_direct;
    if (!fetches_both || has_whole_log(from, node)) follower.end = partition.log.end();
    if (!fetches_both) continue;
    follower.caught_up = other->second.caught_up;
    follower.fetched = other->second.fetched;
  }
}

bool ReplicaManager::are_alike(PartitionIndex one, PartitionIndex other) const {
  const Partition& a = at(one);
  const Partition& b = at(other);
  return a.state == b.state && a.is_offline == b.is_offline && a.behind == b.behind;
}

bool ReplicaManager::is_outdated(NodeId leader, std::int64_t request) const {
  const std::optional<Lane> lane = lane_of(leader, request);
  return lane && fetchers_.at(*lane).is_outdated;
}

void ReplicaManager::release(Time now, NodeId follower, bool of_classes) {
  for (DelayedFetch& fetch : fetches_) {
    if (fetch.from.node != follower || fetch.of_classes != of_classes) continue;
    fetch.deadline = std::min(fetch.deadline, now);
  }
}

bool ReplicaManager::has_whole_log(PartitionIndex index, NodeId follower) const {
  const Partition& partition = at(index);
  const auto found = partition.followers.find(follower);
  return found != partition.followers.end() && found->second.end == partition.log.end();
}

}  // namespace kraftsim::data
