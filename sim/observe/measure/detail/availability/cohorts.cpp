// Data loss follows from the set of replicas that have every acknowledged record. While a partition is available, that
// set is its ISR. While it is not, nothing is acknowledged and the set shrinks only when a replica loses data. Records
// are lost when the set becomes empty, or when a replica outside it serves as the leader.
#include "sim/observe/measure/detail/availability/cohorts.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {
namespace {

bool has_broker(const BrokerList& brokers, NodeId broker) {
  return std::ranges::find(brokers, broker) != brokers.end();
}

}  // namespace

// ---- the definition ----

bool PartitionCohorts::can_fetch(NodeId follower, NodeId leader) const {
  const BrokerHealth& broker = health(follower);
  return broker.can_follow && !broker.cut_off.contains(leader) && !blocked_links_.contains({follower, leader});
}

std::optional<PartitionCondition> PartitionCohorts::condition_of(const Cohort& cohort) const {
  const NodeId leader = cohort.visible.leader;
  if (leader == cluster::kNoLeader) return PartitionCondition::kNoLeader;
  if (!health(leader).can_lead || blocked_links_.contains({cluster::kClientNode, leader}) ||
      (cohort.wait && !cohort.wait->has_leader)) {
    return PartitionCondition::kLeaderUnavailable;
  }
  if (std::ssize(cohort.visible.isr) < cohort.visible.min_isr) return PartitionCondition::kUnderMinIsr;
  if (cohort.wait) return PartitionCondition::kFollowerUnavailable;
  return std::nullopt;
}

/// A wait is reported only when it has become noticeable, but the outage counts from its beginning.
void PartitionCohorts::update_outage(Cohort& cohort, std::optional<PartitionCondition> condition) {
  std::optional<NodeId>& former = cohort.stale_leader;
  if (former && !health(*former).has_metadata) former.reset();
  const bool is_unaware = former && (is_stale(*former) || health(*former).cut_off.contains(controller_));
  for (auto& [partitions, outage] : cohort.parts) {
    const bool was_available = !outage.condition;
    log_.enter(outage, condition, cohort.affected(partitions), now_);
    log_.set_still_served(outage, is_unaware && health(*former).can_lead, partitions);
    if (!condition && !was_available) cohort.available_since = now_;
    if (!cohort.wait) continue;
    outage.from = std::min(outage.from, std::max(cohort.wait->since, cohort.available_since));
    if (was_available) outage.condition_from = outage.from;
  }
  if (!condition && cohort.parts.size() > 1) cohort.parts = {{.partitions = cohort.partitions}};
}

void PartitionCohorts::Cohort::restore(NodeId replica) {
  if (!has_broker(complete, replica)) complete.push_back(replica);
  std::erase_if(damaged, [&](const auto& damage) { return damage.first == replica; });
}

void PartitionCohorts::evaluate(Cohort& cohort) {
  const NodeId leader = cohort.visible.leader;
  const BrokerList& isr = cohort.visible.isr;
  const std::optional<PartitionCondition> condition = condition_of(cohort);
  update_outage(cohort, condition);
  if (lacks_available_leader(condition)) return;

  if (cohort.was_available && !has_broker(cohort.complete, leader)) {
    const auto damage = std::ranges::find(cohort.damaged, leader, &std::pair<NodeId, LossCause>::first);
    lose_records(cohort, damage == cohort.damaged.end() ? LossCause::kUncleanElection : damage->second);
    cohort.complete.clear();
    cohort.restore(leader);
  }
  if (!condition) {
    if (!std::exchange(cohort.was_available, true)) cohort.complete = isr;
    BrokerList& complete = cohort.complete;
    const auto has_left = [&](NodeId replica) { return !has_broker(isr, replica); };
    complete.erase(std::remove_if(complete.begin(), complete.end(), has_left), complete.end());
    std::erase_if(cohort.damaged, [&](const auto& damage) { return has_left(damage.first); });
  }
  // Followers replicate the leader's log even while the partition rejects writes.
  for (const NodeId member : isr) {
    if (cohort.was_available && can_fetch(member, leader)) cohort.restore(member);
  }
}

void PartitionCohorts::show(Cohort& cohort, const Leadership& after) {
  const Leadership before = std::exchange(cohort.visible, after);
  if (after.leader != cluster::kNoLeader) cohort.stale_leader.reset();
  if (after.leader == cluster::kNoLeader && before.leader != after.leader) {
    const auto continues = [&](NodeId member) {
      // Only in ZooKeeper mode can the ISR keep a registered follower, which is told to stop fetching.
      const bool is_told = cluster::is_broker(controller_) && !is_stale(member) && has_broker(after.isr, member);
      return member == before.leader || (can_fetch(member, before.leader) && !is_told);
    };
    if (!cohort.wait && std::ranges::all_of(before.isr, continues)) cohort.stale_leader = before.leader;
  }
  if (after.leader == cluster::kNoLeader || after.leader != before.leader) return;
  // A follower that joins the ISR has the leader's records, even if the leader fails before the change commits.
  for (const NodeId member : after.isr) {
    if (!has_broker(before.isr, member)) cohort.restore(member);
  }
}

void PartitionCohorts::writes_wait(const cluster::WritesWait& wait) { change(wait.id).wait = wait; }

/// Every member of the ISR has fetched the canary's record, and all before it.
void PartitionCohorts::writes_resume(cluster::ClassId id) {
  Cohort& cohort = change(id);
  cohort.wait.reset();
  if (lacks_available_leader(condition_of(cohort))) return;
  evaluate(cohort);
  for (const NodeId member : cohort.visible.isr) cohort.restore(member);
}

void PartitionCohorts::lose_storage(NodeId broker, LossCause cause, Time synced_until) {
  all_changed_ = true;
  if (const auto flush = flushed_.find(broker); flush != flushed_.end()) {
    synced_until = std::max(synced_until, flush->second);
  }
  for (Cohort& cohort : cohorts_) {
    if (cohort.partitions == 0) continue;
    const OutageProgress& outage = cohort.parts.front().outage;
    const bool is_flushed = outage.condition && outage.from <= synced_until;
    const auto replica = std::ranges::find(cohort.complete, broker);
    if (replica == cohort.complete.end() || (cause == LossCause::kPowerLoss && is_flushed)) continue;
    cohort.complete.erase(replica);
    cohort.damaged.emplace_back(broker, cause);
    if (cohort.complete.empty()) lose_records(cohort, cause);
  }
}

void PartitionCohorts::lose_records(Cohort& cohort, LossCause cause) {
  if (now_ < log_.began() || cohort.lost == cohort.partitions) return;
  log_.add_loss(cause, cohort.affected(cohort.partitions - cohort.lost), now_);
  cohort.lost = cohort.partitions;
}

// ---- brokers and links ----

const BrokerHealth& PartitionCohorts::health(NodeId broker) const {
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? healthy_ : found->second;
}

void PartitionCohorts::set_health(NodeId broker, BrokerHealth health) {
  if (!health.has_metadata) stale_.erase(broker);
  if (health == healthy_) {
    brokers_.erase(broker);
  } else {
    brokers_[broker] = std::move(health);
  }
  all_changed_ = true;
}

void PartitionCohorts::set_stale(NodeId broker, bool is_stale) {
  if (is_stale ? stale_.insert(broker).second : stale_.erase(broker) > 0) all_changed_ = true;
  for (Cohort& cohort : cohorts_) {
    if (is_stale || cohort.stale_leader != broker) continue;
    cohort.stale_leader.reset();
    all_changed_ = true;
  }
}

void PartitionCohorts::block_link(NodeId client, NodeId server, Time until) {
  const auto [link, is_new] = blocked_links_.try_emplace({client, server}, until);
  link->second = std::max(link->second, until);
  deadlines_.insert(until);
  all_changed_ = all_changed_ || is_new;
}

// ---- splitting and merging ----

PartitionCohorts::Cohort& PartitionCohorts::change(cluster::ClassId id) {
  Cohort& cohort = cohorts_.at(static_cast<std::size_t>(id));
  if (!std::exchange(cohort.has_changed, true)) changed_.push_back(id);
  return cohort;
}

PartitionCohorts::Parts PartitionCohorts::Cohort::take(std::int64_t count) {
  ENSURE_LE(count, partitions);
  partitions -= count;
  Parts taken;
  while (count > 0) {
    Part& oldest = parts.front();
    taken.push_back({std::min(count, oldest.partitions), oldest.outage});
    count -= taken.back().partitions;
    oldest.partitions -= taken.back().partitions;
    if (oldest.partitions == 0) parts.erase(parts.begin());
  }
  return taken;
}

void PartitionCohorts::move(const cluster::ClassMove& move, bool is_visible) {
  const bool is_new = move.to == std::ssize(cohorts_);
  const bool is_created = move.from == cluster::kNoClass;
  if (is_new) {
    Cohort& copy =
        cohorts_.emplace_back(is_created ? Cohort{} : Cohort(cohorts_.at(static_cast<std::size_t>(move.from))));
    copy.partitions = copy.lost = 0;
    copy.parts.clear();
    copy.has_changed = false;
  }
  Parts moved;
  std::int64_t lost = 0;
  if (is_created) {
    moved.push_back({.partitions = move.partitions});
    log_.add_partitions(move.partitions);
  } else {
    Cohort& from = change(move.from);
    lost = from.lost * move.partitions / from.partitions;
    from.lost -= lost;
    moved = from.take(move.partitions);
    if (move.to == cluster::kNoClass) {
      for (auto& [partitions, outage] : moved) {
        log_.enter(outage, std::nullopt, from.affected(partitions), now_);
        log_.set_still_served(outage, false, partitions);
      }
      log_.add_partitions(-move.partitions);
    }
    if (from.partitions == 0 && move.to != move.from) {
      from = {};
      withholding_.erase(move.from);
    }
  }
  if (move.to == cluster::kNoClass) return;

  Cohort& to = change(move.to);
  to.parts.insert(to.parts.end(), moved.begin(), moved.end());
  to.partitions += move.partitions;
  to.lost += lost;
  const bool joins = !is_new && move.to != move.from;
  if (!joins) to.topics.clear();
  add_topics(to.topics, move.topics, cluster::kMostNamedTopics + 1);
  if (joins) return;
  const Leadership leadership{move.leader, move.isr, move.replicas, move.min_isr};
  if (is_created || (is_visible && to.withheld.empty())) return show(to, leadership);
  to.withheld.push_back(leadership);
  withholding_.insert(move.to);
}

void PartitionCohorts::publish() {
  for (const cluster::ClassId id : std::exchange(withholding_, {})) {
    Cohort& cohort = change(id);
    for (const Leadership& leadership : std::exchange(cohort.withheld, {})) show(cohort, leadership);
  }
}

// ---- time ----

void PartitionCohorts::settle() {
  const auto evaluate_changed = [&](Cohort& cohort) {
    cohort.has_changed = false;
    if (cohort.partitions > 0) evaluate(cohort);
  };
  if (std::exchange(all_changed_, false)) {
    std::ranges::for_each(cohorts_, evaluate_changed);
  } else {
    for (const cluster::ClassId id : changed_) evaluate_changed(cohorts_[static_cast<std::size_t>(id)]);
  }
  changed_.clear();
}

void PartitionCohorts::advance(Time at) {
  while (now_ < at) {
    settle();
    const bool expires = !deadlines_.empty() && *deadlines_.begin() <= at;
    const Time next = expires ? std::max(now_, deadlines_.extract(deadlines_.begin()).value()) : at;
    log_.pass(now_, next);
    now_ = next;
    if (!expires) return;
    std::erase_if(blocked_links_, [&](const auto& link) { return link.second <= now_; });
    all_changed_ = true;
  }
}

AvailabilityResult PartitionCohorts::finish(Time end) && {
  advance(end);
  settle();
  log_.end_run(now_);
  for (Cohort& cohort : cohorts_) {
    for (auto& [partitions, outage] : cohort.parts) log_.enter(outage, std::nullopt, cohort.affected(partitions), now_);
  }
  return std::move(log_).finish(now_);
}

}  // namespace kraftsim::measure
