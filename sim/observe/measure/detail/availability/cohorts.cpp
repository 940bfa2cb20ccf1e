// Data loss follows from the set of replicas that have every acknowledged record. While a partition is available, that
// set is its ISR. While it is not, nothing is acknowledged and the set shrinks only when a replica loses data. Records
// are lost when the set becomes empty, or when a replica outside it serves as the leader.
#include "sim/observe/measure/detail/availability/cohorts.hpp"

#include <algorithm>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {
namespace {

bool has_broker(const BrokerList& brokers, NodeId broker) {
  return std::ranges::find(brokers, broker) != brokers.end();
}

}  // namespace

// ---- the definition ----

bool PartitionCohorts::replicates(NodeId follower, const PartitionLeadership& leadership) const {
  const BrokerHealth& broker = health(follower);
  return broker.is_ready && broker.can_append && !broker.cut_off.contains(leadership.leader) &&
         !has_broker(leadership.failed, follower) && !blocked_links_.contains({follower, leadership.leader});
}

std::optional<PartitionCondition> PartitionCohorts::condition_of(const Cohort& cohort) const {
  const PartitionLeadership& leadership = leadership_of(cohort);
  const NodeId leader = leadership.leader;
  if (leader == cluster::LeadershipsChanged::kNoLeader) return PartitionCondition::kNoLeader;
  if (!health(leader).can_lead || has_broker(leadership.failed, leader) ||
      blocked_links_.contains({cluster::kClientNode, leader})) {
    return PartitionCondition::kLeaderUnavailable;
  }
  if (std::ssize(leadership.isr) < leadership.settings.min_isr) return PartitionCondition::kUnderMinIsr;
  for (const NodeId member : leadership.isr) {
    if (!replicates(member, leadership)) return PartitionCondition::kFollowerUnavailable;
  }
  for (const auto& [follower, until] : cohort.awaited) {
    const auto stopped = stopped_following_.find(follower);
    const bool has_returned = stopped != stopped_following_.end() && stopped->second >= until - leadership.max_lag &&
                              health(follower).is_ready;
    if (has_returned) return PartitionCondition::kFollowerUnavailable;
  }
  return std::nullopt;
}

const PartitionCohorts::Stall* PartitionCohorts::oldest_stall(const PartitionLeadership& leadership) const {
  const Stall* oldest = nullptr;
  for (const NodeId member : leadership.isr) {
    const auto found = stalls_.find({member, leadership.leader});
    if (found != stalls_.end() && (oldest == nullptr || found->second.since < oldest->since)) oldest = &found->second;
  }
  return oldest;
}

/// An outage that stalls cause is the wait of one record. When the oldest stall ends, the high watermark advances, and
/// the next outage is already under way.
void PartitionCohorts::update_outage(Cohort& cohort) {
  const PartitionLeadership& leadership = leadership_of(cohort);
  const OutageLog::Affected affected{cohort.partitions, leadership.settings};
  OutageProgress& outage = cohort.outage;
  const std::optional<PartitionCondition> condition = condition_of(cohort);
  const Stall* const stall = condition || stalls_.empty() ? nullptr : oldest_stall(leadership);
  const Time previous = std::exchange(cohort.stalled_since, stall != nullptr ? stall->since : kraft::kNever);
  if (stall == nullptr) return log_.enter(outage, condition, affected, now_);

  std::optional<Time> from;
  if (outage.condition && stall->since > previous) {
    from = std::max(stall->since, outage.from);
    log_.enter(outage, std::nullopt, affected, now_);
  } else if (!outage.condition && stall->reported == now_) {
    from = stall->since;
  }
  log_.enter(outage, PartitionCondition::kFollowerUnavailable, affected, now_);
  if (from) outage.from = outage.condition_from = *from;
}

void PartitionCohorts::evaluate(Cohort& cohort) {
  const PartitionLeadership& leadership = leadership_of(cohort);
  const auto is_replicating = [&](NodeId member) { return replicates(member, leadership); };
  std::erase_if(cohort.awaited, [&](const auto& follower) { return follower.second <= now_; });
  update_outage(cohort);
  const std::optional<PartitionCondition> condition = cohort.outage.condition;
  std::optional<NodeId>& former = cohort.stale_leader;
  if (former && !health(*former).has_metadata) former.reset();
  const bool is_unaware = former && (is_stale(*former) || health(*former).cut_off.contains(controller_));
  log_.set_still_served(cohort.outage, is_unaware && health(*former).can_lead, cohort.partitions);

  const bool needs_shrink = condition == PartitionCondition::kFollowerUnavailable && !rules_.shrinks_every_isr &&
                            std::ranges::count_if(leadership.isr, is_replicating) >= leadership.settings.min_isr;
  Time& known_until = cohort.outage.known_until;
  if (known_until >= now_)
    known_until = needs_shrink ? std::min(known_until, now_ + leadership.max_lag) : kraft::kNever;
  if (lacks_available_leader(condition)) return;

  if (cohort.was_available && !has_broker(cohort.complete, leadership.leader)) {
    const auto damage = std::ranges::find(cohort.damaged, leadership.leader, &std::pair<NodeId, LossCause>::first);
    lose_records(cohort, damage == cohort.damaged.end() ? LossCause::kUncleanElection : damage->second);
    cohort.complete = {leadership.leader};
  }
  if (!condition) {
    cohort.was_available = true;
    cohort.complete = leadership.isr;
    cohort.damaged.clear();
    return;
  }
  // Followers replicate the leader's log even while the partition rejects writes.
  for (const NodeId member : leadership.isr) {
    if (cohort.was_available && is_replicating(member) && !has_broker(cohort.complete, member))
      cohort.complete.push_back(member);
  }
}

void PartitionCohorts::note_isr_change(Cohort& cohort, const PartitionLeadership& before,
                                       const PartitionLeadership& after) {
  if (after.leader == cluster::LeadershipsChanged::kNoLeader || after.leader != before.leader) {
    const auto continues = [&](NodeId member) {
      if (member == before.leader) return !has_broker(before.failed, member);
      // Only in ZooKeeper mode can the ISR keep a registered follower, which is told to stop fetching.
      const bool is_told = cluster::is_broker(controller_) && !is_stale(member) && has_broker(after.isr, member);
      return replicates(member, before) && !is_told;
    };
    if (after.leader != cluster::LeadershipsChanged::kNoLeader) {
      cohort.stale_leader.reset();
    } else if (before.leader != after.leader && std::ranges::all_of(before.isr, continues)) {
      cohort.stale_leader = before.leader;
    }
    cohort.awaited.clear();
    return;
  }
  // A follower that joins the ISR has the leader's records, even if the leader fails before the change commits.
  for (const NodeId member : after.isr) {
    if (has_broker(before.isr, member)) continue;
    if (!has_broker(cohort.complete, member)) cohort.complete.push_back(member);
    std::erase_if(cohort.awaited, [&](const auto& follower) { return follower.first == member; });
  }
  for (const NodeId member : before.isr) {
    if (!rules_.awaits_followers || has_broker(after.isr, member)) continue;
    // A follower that still replicates is in a controlled shutdown.
    const bool runs = health(member).is_ready;
    if (runs && !replicates(member, before)) continue;
    const Time until = (runs ? now_ : stopped_following_[member]) + after.max_lag;
    if (until <= now_) continue;
    cohort.awaited.emplace_back(member, until);
    deadlines_.insert(until);
  }
}

void PartitionCohorts::lose_storage(NodeId broker, LossCause cause, Time synced_until) {
  all_changed_ = true;
  if (const auto flush = flushed_.find(broker); flush != flushed_.end()) {
    synced_until = std::max(synced_until, flush->second);
  }
  for (Cohort& cohort : cohorts_) {
    const bool is_flushed = cohort.outage.condition && cohort.outage.from <= synced_until;
    const auto replica = std::ranges::find(cohort.complete, broker);
    if (replica == cohort.complete.end() || (cause == LossCause::kPowerLoss && is_flushed)) continue;
    cohort.complete.erase(replica);
    cohort.damaged.emplace_back(broker, cause);
    if (cohort.complete.empty()) lose_records(cohort, cause);
  }
}

void PartitionCohorts::lose_records(Cohort& cohort, LossCause cause) {
  if (now_ < log_.began() || std::exchange(cohort.lost_records, true) || cohort.partitions == 0) return;
  log_.add_loss(cause, {cohort.partitions, leadership_of(cohort).settings}, now_);
}

// ---- brokers and links ----

const BrokerHealth& PartitionCohorts::health(NodeId broker) const {
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? healthy_ : found->second;
}

void PartitionCohorts::set_health(NodeId broker, BrokerHealth health) {
  if (!health.is_ready && this->health(broker).is_ready) stopped_following_[broker] = now_;
  if (!health.has_metadata) {
    stale_.erase(broker);
    std::erase_if(stalls_, [&](const auto& stall) { return stall.first.leader == broker; });
  }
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

void PartitionCohorts::set_stall(Fetcher fetcher, std::optional<Time> since) {
  if (since) {
    stalls_[fetcher] = {.since = *since, .reported = now_};
  } else if (stalls_.erase(fetcher) == 0) {
    return;
  }
  changed_leaders_.insert(fetcher.leader);
}

void PartitionCohorts::forget_unawaited_stalls() {
  std::map<Fetcher, Stall> awaited;
  for (const Cohort& cohort : cohorts_) {
    if (cohort.partitions == 0 || !cohort.outage.condition) continue;
    const PartitionLeadership& leadership = leadership_of(cohort);
    for (const NodeId member : leadership.isr) awaited.insert(stalls_.extract({member, leadership.leader}));
  }
  stalls_ = std::move(awaited);
}

// ---- splitting and merging ----

std::uint32_t PartitionCohorts::intern(const PartitionLeadership& leadership) {
  std::uint64_t hash = 0;
  const auto mix = [&hash](std::int64_t value) {
    hash = (hash + static_cast<std::uint64_t>(value)) * 0x9e3779b97f4a7c15U;
  };
  mix(leadership.leader.value());
  for (const NodeId member : leadership.isr) mix(member.value());
  for (const char letter : leadership.settings.topic) mix(letter);
  for (;; ++hash) {
    const auto [entry, is_new] = states_by_hash_.try_emplace(hash, static_cast<std::uint32_t>(states_.size()));
    if (is_new) states_.push_back({leadership});
    if (states_[entry->second].leadership == leadership) return entry->second;
  }
}

PartitionCohorts::Id PartitionCohorts::move(Id from, std::uint32_t state) {
  if (from != kAbsent && cohorts_[from].state == state) return from;
  const Id steady = states_[state].steady;
  const bool joins_steady = from == kAbsent && steady != kAbsent && !all_changed_;
  auto& last = states_[state].last_split;
  if (!joins_steady && (last.first != from || last.second == kAbsent)) last = {from, split(from, state)};
  const Id next = joins_steady ? steady : last.second;
  ++cohorts_[next].partitions;
  if (from == kAbsent) {
    log_.add_partitions(1);
  } else if (--cohorts_[from].partitions == 0) {
    emptied_.push_back(from);
  }
  return next;
}

[[gnu::noinline]] PartitionCohorts::Id PartitionCohorts::split(Id from, std::uint32_t state) {
  Id& id = splits_[{from, state}];
  if (id != kAbsent) return id;
  if (unused_.empty()) {
    id = static_cast<Id>(cohorts_.size());
    cohorts_.emplace_back();
  } else {
    id = unused_.back();
    unused_.pop_back();
  }
  Cohort& cohort = cohorts_[id] = cohorts_[from];
  if (from != kAbsent) note_isr_change(cohort, leadership_of(cohort), states_[state].leadership);
  cohort.state = state;
  cohort.successor = id;
  cohort.partitions = 0;
  return id;
}

[[gnu::noinline]] void PartitionCohorts::remove(Id from) {
  if (from == kAbsent) return;
  Cohort& cohort = cohorts_[from];
  OutageProgress outage = cohort.outage;
  log_.enter(outage, std::nullopt, {1, leadership_of(cohort).settings}, now_);
  log_.set_still_served(outage, false, 1);
  log_.add_partitions(-1);
  if (--cohort.partitions == 0) emptied_.push_back(from);
}

/// Only a cohort of this instant can be merged into another, because only its partitions look up their successor.
void PartitionCohorts::merge_if_steady(Id id) {
  Cohort& cohort = cohorts_[id];
  if (cohort.outage.condition || cohort.lost_records || !cohort.awaited.empty()) return;
  Id& steady = states_[cohort.state].steady;
  if (steady == kAbsent) {
    steady = id;
    return;
  }
  cohorts_[steady].partitions += std::exchange(cohort.partitions, 0);
  cohort.successor = steady;
  unused_.push_back(id);
}

void PartitionCohorts::release(Id id) {
  Cohort& cohort = cohorts_[id];
  if (cohort.partitions > 0 || cohort.successor != id || states_[cohort.state].steady == id) return;
  cohort.successor = kAbsent;
  unused_.push_back(id);
}

void PartitionCohorts::settle() {
  const bool all_changed = std::exchange(all_changed_, false);
  const bool any_changed = all_changed || !changed_leaders_.empty();
  for (Id id = 1; any_changed && id < cohorts_.size(); ++id) {
    Cohort& cohort = cohorts_[id];
    if (!all_changed && !changed_leaders_.contains(leadership_of(cohort).leader)) continue;
    if (cohort.partitions > 0) evaluate(cohort);
    Id& steady = states_[cohort.state].steady;
    if (steady != id || (cohort.partitions > 0 && !cohort.outage.condition && !cohort.lost_records)) continue;
    steady = kAbsent;
    release(id);
  }
  for (const auto& [origin, id] : splits_) {
    states_[origin.second].last_split = {0, 0};
    if (cohorts_[id].partitions == 0) continue;
    if (!all_changed) evaluate(cohorts_[id]);
    merge_if_steady(id);
  }
  if (!stalls_.empty() && (any_changed || !splits_.empty())) forget_unawaited_stalls();
  changed_leaders_.clear();
  splits_.clear();
  for (const Id id : emptied_) release(id);
  emptied_.clear();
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
    if (cohort.partitions == 0) continue;
    log_.enter(cohort.outage, std::nullopt, {cohort.partitions, leadership_of(cohort).settings}, now_);
  }
  return std::move(log_).finish(now_);
}

}  // namespace kraftsim::measure
