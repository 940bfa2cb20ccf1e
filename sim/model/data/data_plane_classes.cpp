// The part of DataPlane that follows the classes of partitions as they are created, split, merged and deleted.
#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

#include "sim/model/data/data_plane.hpp"
#include "sim/model/data/detail/recovery_model.hpp"

namespace kraftsim::data {

Place DataPlane::place_of(PartitionIndex index) const {
  if (is_class(index)) return classes_.members(class_at(index)).front();
  return sample_.places[static_cast<std::size_t>(index.value())];
}

ClassId DataPlane::class_logged_in(PartitionIndex index) const {
  if (has_engines_) return classes_.class_of(place_of(index));
  return is_class(index) ? class_at(index) : kNoClass;
}

bool DataPlane::concerns(NodeId broker, ClassId id) const {
  return !classes_.members(id).empty() &&
         (contains(classes_.key(id).replicas, broker) || contains(hosts_of(id), broker));
}

void DataPlane::host(NodeId broker, ClassId id) {
  ReplicaManager& replicas = at(broker).replicas;
  if (replicas.hosts(index_of(id))) return;
  replicas.add_class(index_of(id), canary(id).is_awake, canary(id).behind);
  if (!contains(hosts_of(id), broker)) canary(id).hosts.push_back(broker);
  if (!contains(classes_.key(id).replicas, broker)) at(broker).classes.insert(id);
}

void DataPlane::decided(world::World& world, NodeId controller, const PartitionUpdates& updates,
                        const MinInsync& of_topic) {
  cluster::ClassesChanged changed{.controller = controller};
  std::vector<ClassId> touched;
  // The waits that a move causes must follow it.
  std::vector<cluster::Fact> earlier = std::exchange(facts_, {});
  classes_.update(updates, of_topic, [&](const PartitionClasses::Move& move) {
    moved(world, move, changed);
    if (move.to != kNoClass && move.from != kNoClass) touched.push_back(move.to);
  });
  if (!changed.moves.empty()) earlier.emplace_back(std::move(changed));
  facts_.insert(facts_.begin(), std::make_move_iterator(earlier.begin()), std::make_move_iterator(earlier.end()));
  if (!has_begun_ && classes_.has_initial_topics()) begin(world);
  update_behind(world, touched);
  set_timers(world);
}

void DataPlane::moved(world::World& world, const PartitionClasses::Move& move, cluster::ClassesChanged& changed) {
  const auto [from, to, partitions, is_new] = move;
  changed.moves.push_back(describe(move));
  if (from != kNoClass) end_sharing(world, from);
  if (is_new || from == to) {
    for (const NodeId replica : classes_.key(to).replicas) at(replica).classes.insert(at(replica).classes.end(), to);
  }
  if (recovery_) recovery_->moved(world, classes_, move, changed.moves.back().min_isr);
  if (is_new && from == kNoClass) {
    canaries_.push_back({.leadership = {classes_.key(to).leader, classes_.key(to).epoch}});
    admit(world, to);
  } else if (is_new) {
    split(world, from, to);
  } else if (has_engines_ && to != kNoClass) {
    wake_class(world, to);  // Kafka's code does not report the ISRs that it applies
  }
  if (from == kNoClass || from == to) return;
  if (!classes_.members(from).empty()) {
    if (names_topics_) changed.moves.push_back(describe({from, from, std::ssize(classes_.members(from))}));
    return;
  }
  end_direct(world, index_of(from));
  for (const NodeId broker : hosts_of(from)) at(broker).replicas.remove_class(index_of(from));
  awake_.erase(from);
  canary(from) = {};
}

cluster::ClassMove DataPlane::describe(const PartitionClasses::Move& move) const {
  cluster::ClassMove described{.from = move.from, .to = move.to, .partitions = move.partitions};
  if (move.to == kNoClass) return described;
  const PartitionClasses::Key& key = classes_.key(move.to);
  described.leader = key.leader;
  described.isr = key.isr;
  described.replicas = static_cast<std::int32_t>(key.replicas.size());
  described.min_isr = min_isr(move.to);
  if (!names_topics_) return described;
  std::set<std::string_view> names;
  std::int32_t previous = -1;
  for (const Place place : classes_.members(move.to).last(static_cast<std::size_t>(move.partitions))) {
    if (std::exchange(previous, place.topic) == place.topic) continue;
    names.insert(classes_.name(place.topic));
    if (names.size() > cluster::kMostNamedTopics + 1) names.erase(std::prev(names.end()));
  }
  described.topics.assign(names.begin(), names.end());
  return described;
}

/// A class of new partitions begins asleep, so the race of its replicas to learn of it is no outage.
void DataPlane::admit(world::World& world, ClassId id) {
  const PartitionClasses::Key& key = classes_.key(id);
  const auto is_hit = [&](NodeId replica) {
    return is_impaired(world, replica) || (replica != key.leader && is_impaired(world, key.leader, replica));
  };
  const bool is_whole = key.leader != kNobody && key.isr.size() == key.replicas.size();
  if (has_begun_ && (!is_whole || !may_sleep_ || std::ranges::any_of(key.replicas, is_hit))) {
    wake_class(world, id);
  } else if (is_whole && (!has_begun_ || std::ssize(key.isr) >= min_isr(id))) {
    static_cast<void>(classes_.settle(id));
  }
}

/// So far every broker knows the same of both, so the new class is an exact copy.
void DataPlane::split(world::World& world, ClassId from, ClassId to) {
  end_direct(world, index_of(from));
  canaries_.push_back(Canary(canary(from)));
  Canary& copy = canary(to);
  for (const NodeId broker : copy.hosts) {
    at(broker).replicas.copy_class(clock_of(world, broker), index_of(from), index_of(to));
    at(broker).classes.insert(to);
    if (copy.is_awake) stirred_.insert(broker);
  }
  for (auto& [id, broker] : brokers_) {
    for (News& news : broker.inbox) {
      const auto pending = std::ranges::find(news, index_of(from), &News::value_type::first);
      if (pending != news.end()) news.emplace_back(index_of(to), PartitionState(pending->second));
    }
  }
  if (!copy.is_awake) return;
  awake_.insert(to);
  if (copy.stage != Canary::Stage::kSubmitted && copy.stage != Canary::Stage::kAccepted) return;
  CanaryWrites& writes = at(copy.leadership.leader).writes;
  (copy.stage == Canary::Stage::kSubmitted ? writes.submitted : writes.accepted).push_back(to);
}

/// The class has fallen asleep without a wait.
void DataPlane::merge_if_alike(world::World& world, ClassId id) {
  const ClassId into = classes_.settle(id);
  if (into == kNoClass || canary(into).leadership != canary(id).leadership) return;
  const auto has_alike = [&](NodeId broker) { return at(broker).replicas.are_alike(index_of(id), index_of(into)); };
  if (!std::ranges::all_of(hosts_of(id), has_alike) || !std::ranges::all_of(hosts_of(into), has_alike)) return;
  cluster::ClassesChanged changed;
  moved(world, classes_.merge(id, into), changed);
  facts_.emplace_back(std::move(changed));
}

/// A decision about a class holds for all its members, but one that clients use admits a follower by its own log.
void DataPlane::request_isr(NodeId leader, PartitionIndex partition, Brokers isr) {
  const PartitionState& state = at(leader).replicas.state(partition);
  const auto has_lagged = [&](NodeId member) { return contains(state.isr, member) && !contains(isr, member); };
  for (const ClassId borrower : is_class(partition) ? canary(class_at(partition)).borrowers : std::vector<ClassId>()) {
    Brokers its = at(leader).replicas.isr(index_of(borrower));
    its.erase(std::remove_if(its.begin(), its.end(), has_lagged), its.end());
    request_isr(leader, index_of(borrower), std::move(its));
  }
  WantedIsr wanted{.isr = std::move(isr), .present = state.isr, .leader_epoch = state.now.epoch};
  if (!is_class(partition)) {
    wanted.partitions.push_back(place_of(partition));
  } else {
    const bool expands = wanted.isr.size() > wanted.present.size();
    std::ranges::copy_if(classes_.members(class_at(partition)), std::back_inserter(wanted.partitions),
                         [&](Place member) { return !expands || !find(member); });
  }
  if (!wanted.partitions.empty()) isrs_[leader].push_back(std::move(wanted));
}

}  // namespace kraftsim::data
