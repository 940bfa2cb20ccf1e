// Events are read from what is committed, so the writes of a deposed controller, which fail, do not count.
#include "sim/model/zookeeper/partition_events.hpp"

#include <optional>

namespace kraftsim::zookeeper {
namespace {

std::optional<NodeId> leader_in(const DataRef* state) {
  return state == nullptr ? std::nullopt : std::optional(as<PartitionState>(*state).leader);
}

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
      fold_.add_move(leader_in(old == nullptr ? nullptr : &old->data),
                     leader_in(set != nullptr ? &set->data : written));
    }
    if (changed.kind == Path::Kind::kTopic) {
      if (old != nullptr) count_topic(old->data, -1);
      if (created != nullptr) count_topic(created->data, 1);
      if (set != nullptr) count_topic(set->data, 1);
    } else if (set == nullptr) {
      offline_.erase(changed);
    } else {
      add_change(before, changed, as<PartitionState>(old->data), as<PartitionState>(set->data));
    }
  }
}

void PartitionEvents::count_topic(const DataRef& assignment, std::int64_t sign) {
  fold_.count_topics(sign);
  for (const Replicas& replicas : as<AssignmentData>(assignment).partitions)
    fold_.count_partition(replicas.size(), sign);
}

void PartitionEvents::add_change(const ZnodeTree& tree, const Path& path, const PartitionState& before,
                                 const PartitionState& after) {
  const bool was_offline = offline_.erase(path) > 0;
  const bool is_offline = after.leader == kNoLeader && (was_offline || after.isr == before.isr);
  if (is_offline) offline_.insert(path);
  const cluster::PartitionFold::State was{before.leader, {before.isr.data(), before.isr.size()}, was_offline};
  const cluster::PartitionFold::State is{after.leader, {after.isr.data(), after.isr.size()}, is_offline};
  fold_.add_isr_change(was, is);
  // During a migration the assignment may be written after the partition, or be missing.
  const Znode* const topic = tree.find(topic_path(TopicNumber(path.first)));
  if (topic == nullptr) return;
  const std::vector<Replicas>& assignment = as<AssignmentData>(topic->data).partitions;
  const auto index = static_cast<std::size_t>(path.second);
  if (index < assignment.size()) fold_.add_election(was, is, assignment[index].front());
}

}  // namespace kraftsim::zookeeper
