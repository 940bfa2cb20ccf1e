// The part of DataPlane that lets classes share a canary.
//
// A broker fetches all classes of one leader in one request. Classes with a whole ISR therefore wait equally long if
// they have the same leader, and the same followers without direct copies. One of them writes, and the others sleep
// and report its waits, until anything may treat them differently.
#include <algorithm>
#include <utility>

#include "sim/model/data/data_plane.hpp"

namespace kraftsim::data {

std::optional<Brokers> DataPlane::fetch_path(const world::World& world, ClassId id) const {
  const NodeId leader = canaries_[static_cast<std::size_t>(id)].leadership.leader;
  if (!leads(world, leader, id) || !has_min_isr(leader, id)) return std::nullopt;
  const PartitionIndex index = index_of(id);
  const ReplicaManager& leading = at(leader).replicas;
  const PartitionClasses::Key& key = classes_.key(id);
  if (leading.state(index).version != key.version || leading.leader_epoch(index) != key.epoch) return std::nullopt;
  Brokers path;
  for (const NodeId follower : key.replicas) {
    if (follower == leader || leading.is_direct(index, follower)) continue;
    if (!leading.is_copy(index, at(follower).replicas)) return std::nullopt;
    path.push_back(follower);
  }
  std::ranges::sort(path);
  path.insert(path.begin(), leader);
  return path;
}

void DataPlane::share_canaries(const world::World& world) {
  if (!has_direct_copies()) return;
  for (auto each = awake_.begin(); each != awake_.end();) {
    const ClassId id = *each++;
    Canary& its = canary(id);
    if (its.waits() || !its.path.empty()) continue;
    const std::optional<Brokers> path = fetch_path(world, id);
    if (!path || is_steady(world, id)) continue;
    const auto [lender, is_first] = lenders_.try_emplace(*path, id);
    if (is_first) its.path = *path;
    if (is_first || canary(lender->second).waits()) continue;
    ENSURE(its.borrowers.empty() && canary(lender->second).is_awake);
    its.lender = lender->second;
    canary(its.lender).borrowers.push_back(id);
    put_to_sleep(world, id);
  }
}

void DataPlane::end_sharing(world::World& world, ClassId id) {
  if (const ClassId lender = canary(id).lender; lender != kNoClass) {
    std::erase(canary(lender).borrowers, id);
    take_back_canary(world, id);
  } else if (!canary(id).path.empty()) {
    lenders_.erase(std::exchange(canary(id).path, {}));
    for (const ClassId borrower : std::exchange(canary(id).borrowers, {})) take_back_canary(world, borrower);
  }
}

void DataPlane::take_back_canary(world::World& world, ClassId id) {
  Canary& its = canary(id);
  const ClassId lender = std::exchange(its.lender, kNoClass);
  const Canary& lent = canary(lender);
  const NodeId leader = its.leadership.leader;
  ENSURE(!its.is_awake && !its.waits());
  its.waits_since = lent.waits_since;
  its.reported = lent.reported;
  its.lacked_leader = lent.lacked_leader;
  ReplicaManager& leading = at(leader).replicas;
  const auto is_awaited = [&](NodeId follower) {
    return follower != leader && contains(leading.isr(index_of(lender)), follower) &&
           !leading.is_direct(index_of(lender), follower) && !leading.has_whole_log(index_of(lender), follower);
  };
  const bool is_in_flight = lent.stage == Canary::Stage::kAppended && leads(world, leader, id) &&
                            std::ranges::any_of(leading.isr(index_of(id)), is_awaited);
  if (is_in_flight) {
    its.stage = Canary::Stage::kAppended;
  } else if (lent.has_leader() && leads(world, leader, id)) {
    CanaryWrites& writes = at(leader).writes;
    its.stage = Canary::Stage::kAccepted;
    if (writes.accepted.empty()) writes.due = clock_of(world, leader);
    writes.accepted.push_back(id);
  }
  wake_class(world, id);
  if (is_in_flight) {
    // The messages under way do not name this class, so the followers get its record now, and report it when they can.
    end_direct(world, index_of(id));
    its.end = leading.log(index_of(id)).end() + 1;
    for (const NodeId replica : hosts_of(id)) {
      if (!at(replica).replicas.hosts(index_of(id))) continue;
      PartitionLog& log = at(replica).replicas.log(index_of(id));
      if (log.end() + 1 == its.end) log.append(its.leadership.epoch, 1);
    }
  }
  leading.copy_lag(index_of(lender), index_of(id));
}

/// The records of the borrowers would have been in it too.
std::int64_t DataPlane::size_with_borrowers(const Message& message) const {
  const auto size = [&]<class Fetch>(const Fetch& fetch) {
    std::int64_t classes = 0;
    for (const auto& each : fetch.partitions) {
      classes += 1 + std::ssize(canaries_[static_cast<std::size_t>(class_at(each.partition))].borrowers);
    }
    const std::int64_t fixed = size_bytes(Message{.body = Fetch{}});
    return fixed + (size_bytes(message) - fixed) * classes / std::ssize(fetch.partitions);
  };
  const auto* const request = get_if<FetchRequest>(&message.body);
  return request != nullptr ? size(*request) : size(get<FetchResponse>(message.body));
}

}  // namespace kraftsim::data
