// Events are read from what is committed, so the writes of a deposed controller, which fail, do not count.
#include "sim/zookeeper/partition_events.hpp"

#include <algorithm>

namespace kraftsim::zookeeper {
namespace {

bool is_member(const Replicas& replicas, NodeId broker) { return std::ranges::count(replicas, broker) > 0; }

}  // namespace

PartitionEvents::PartitionEvents(const ZnodeTree& initial) {
  for (const std::int32_t topic : initial.children(path(Path::Kind::kTopics))) {
    count_topic(initial.find(topic_path(TopicNumber(topic)))->data, 1);
  }
}

void PartitionEvents::add(const ZnodeTree& before, const Txn& txn) {
  const auto* changes = get_if<Changes>(&txn.body);
  if (changes == nullptr) return;
  for (const Change& change : *changes) {
    if (holds_alternative<Check>(change)) continue;
    const Path changed = visit([](const auto& each) { return each.path; }, change);
    if (changed.kind != Path::Kind::kTopic && changed.kind != Path::Kind::kPartitionState) continue;
    const Znode* const old = before.find(changed);
    const auto* const created = get_if<Create>(&change);
    const auto* const set = get_if<SetData>(&change);
    if (changed.kind == Path::Kind::kPartitionState) {
      const DataRef* const written = created != nullptr ? &created->data : nullptr;
      add_move(old == nullptr ? nullptr : &old->data, set != nullptr ? &set->data : written);
    }
    if (changed.kind == Path::Kind::kTopic) {
      if (old != nullptr) count_topic(old->data, -1);
      if (created != nullptr) count_topic(created->data, 1);
      if (set != nullptr) count_topic(set->data, 1);
    } else if (set == nullptr) {
      offline_.erase(changed);
    } else {
      const auto& was = as<PartitionState>(old->data);
      const auto& is = as<PartitionState>(set->data);
      add_isr_change(changed, was, is);
      // During a migration the assignment may be written after the partition, or be missing.
      const Znode* const topic = before.find(topic_path(TopicNumber(changed.first)));
      if (topic == nullptr) continue;
      const std::vector<Replicas>& assignment = as<AssignmentData>(topic->data).partitions;
      const auto index = static_cast<std::size_t>(changed.second);
      if (index < assignment.size()) add_election(assignment[index].front(), was, is);
    }
  }
}

void PartitionEvents::count_topic(const DataRef& assignment, std::int64_t sign) {
  counts_.topics += sign;
  for (const Replicas& replicas : as<AssignmentData>(assignment).partitions) {
    counts_.partitions += sign;
    if (replicas.size() == 1) counts_.unreplicated += sign;
  }
}

void PartitionEvents::add_move(const DataRef* before, const DataRef* after) {
  const auto leader = [](const DataRef* state) {
    return state == nullptr ? std::nullopt : std::optional(as<PartitionState>(*state).leader);
  };
  if (leader(before) == leader(after)) return;
  ++moved_.partitions;
  if (leader(before) == kNoLeader || after == nullptr) ++moved_.repaired;
}

void PartitionEvents::add_isr_change(const Path& path, const PartitionState& before, const PartitionState& after) {
  const bool was_offline = offline_.erase(path) > 0;
  const bool is_offline = after.leader == kNoLeader && (was_offline || after.isr == before.isr);
  if (is_offline) offline_.insert(path);
  const Replicas none;
  const Replicas& was = was_offline ? none : before.isr;
  const Replicas& is = is_offline ? none : after.isr;
  for (const NodeId broker : was) {
    if (is_member(is, broker)) continue;
    cluster::IsrChanged& left = isrs_[{false, broker}];
    ++left.partitions;
    if (is_offline) ++left.last_in_sync;
  }
  for (const NodeId broker : is) {
    if (is_member(was, broker)) continue;
    cluster::IsrChanged& joined = isrs_[{true, broker}];
    joined.joined = true;
    ++joined.partitions;
  }
}

void PartitionEvents::add_election(NodeId preferred, const PartitionState& before, const PartitionState& after) {
  using Type = cluster::LeadersElected::Type;
  if (after.leader == before.leader || after.leader == kNoLeader) return;
  const bool is_unclean = !is_member(before.isr, after.leader);
  // No other election replaces a leader that stays in the ISR.
  const bool is_preferred = after.leader == preferred && is_member(after.isr, before.leader);
  if (!is_unclean && !is_preferred) return;
  const Type type = is_unclean ? Type::kUnclean : Type::kPreferred;
  cluster::LeadersElected& elected = elections_[type];
  elected.type = type;
  ++elected.partitions;
  if (is_member(elected.leaders, after.leader)) return;
  elected.leaders.insert(std::ranges::lower_bound(elected.leaders, after.leader), after.leader);
}

void PartitionEvents::report(NodeId controller, Facts& facts) {
  if (std::exchange(reported_, counts_) != counts_) facts.emplace_back(NodeId(-1), counts_);
  if (moved_.partitions > 0) facts.emplace_back(NodeId(-1), std::exchange(moved_, {}));
  for (const auto& [key, change] : isrs_) facts.emplace_back(key.second, change);
  for (auto& [type, elected] : elections_) facts.emplace_back(controller, std::move(elected));
  isrs_.clear();
  elections_.clear();
}

}  // namespace kraftsim::zookeeper
