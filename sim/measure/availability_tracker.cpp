// Data loss follows from the set of replicas that have every acknowledged record. While a partition is available, that
// set is its ISR. While it is not, nothing is acknowledged and the set shrinks only when a replica loses data. Records
// are lost when the set becomes empty, or when a replica outside it serves as the leader.
#include "sim/measure/availability_tracker.hpp"

#include <algorithm>
#include <chrono>

#include "sim/cluster/spec.hpp"
#include "sim/data/page_cache.hpp"

namespace kraftsim::measure {
namespace {

constexpr kraft::Duration kOutageBucket = std::chrono::milliseconds(100);

void add_to_group(PartitionGroup& group, const cluster::PartitionStatus& status) {
  ++group.partitions;
  group.replicas = static_cast<std::int32_t>(status.replicas.size());
  group.min_isr = status.min_isr;
  const auto place = std::ranges::lower_bound(group.topics, status.topic);
  if (place != group.topics.end() && *place == status.topic) return;
  group.topics.insert(place, status.topic);
  if (group.topics.size() <= PartitionGroup::kMostTopics) return;
  group.topics.pop_back();
  group.has_more_topics = true;
}

bool has_working_leader(std::optional<PartitionCondition> condition) {
  return condition != PartitionCondition::kNoLeader && condition != PartitionCondition::kLeaderUnavailable;
}

}  // namespace

void AvailabilityTracker::partitions_changed(const cluster::PartitionsChanged& changed, kraft::Time at) {
  advance(at);
  for (const cluster::PartitionStatus& status : changed.partitions) {
    const std::pair key(status.topic, status.index);
    auto known = indexes_.find(key);
    if (status.replicas.empty()) {
      if (known == indexes_.end()) continue;
      enter(partitions_[known->second], std::nullopt);
      partitions_[known->second] = {};
      unused_.push_back(known->second);
      indexes_.erase(known);
      continue;
    }
    if (known == indexes_.end()) {
      if (unused_.empty()) {
        unused_.push_back(partitions_.size());
        partitions_.emplace_back();
      }
      known = indexes_.emplace(key, unused_.back()).first;
      unused_.pop_back();
    }
    Tracked& partition = partitions_[known->second];
    note_isr_change(partition, status);
    partition.status = status;
    changed_.push_back(known->second);
  }
  most_partitions_ = std::max<std::int64_t>(most_partitions_, std::ssize(indexes_));
}

void AvailabilityTracker::note_isr_change(Tracked& partition, const cluster::PartitionStatus& status) {
  if (!status.leader || status.leader != partition.status.leader) {
    partition.awaited.clear();
    return;
  }
  // A follower that joins the ISR has the leader's records, even if the leader fails before the change commits.
  for (const kraft::NodeId member : status.isr) {
    if (std::ranges::count(partition.status.isr, member) > 0) continue;
    if (std::ranges::count(partition.complete, member) == 0) partition.complete.push_back(member);
    std::erase_if(partition.awaited, [&](const auto& follower) { return follower.first == member; });
  }
  for (const kraft::NodeId member : partition.status.isr) {
    if (std::ranges::count(status.isr, member) > 0) continue;
    // A follower that still replicates is in a controlled shutdown.
    const bool runs = health(member).can_follow;
    if (runs && !replicates(member, *status.leader)) continue;
    const kraft::Time until = (runs ? now_ : stopped_following_[member]) + awaited_for_;
    if (until <= now_) continue;
    partition.awaited.emplace_back(member, until);
    deadlines_.insert(until);
  }
}

void AvailabilityTracker::broker_changed(kraft::NodeId broker, BrokerHealth health, kraft::Time at) {
  if (health == this->health(broker)) return;
  advance(at);
  if (!health.can_follow && this->health(broker).can_follow) stopped_following_[broker] = at;
  brokers_[broker] = std::move(health);
  all_changed_ = true;
}

void AvailabilityTracker::appends_blocked(kraft::NodeId broker, bool blocked, kraft::Time at) {
  advance(at);
  if (blocked) {
    blocked_brokers_.insert(broker);
  } else {
    blocked_brokers_.erase(broker);
  }
  all_changed_ = true;
}

void AvailabilityTracker::link_blocked(kraft::NodeId client, kraft::NodeId server, kraft::Time at, kraft::Time until) {
  if (until <= at) return;
  advance(at);
  const auto [link, is_new] = blocked_links_.try_emplace({client, server}, until);
  link->second = std::max(link->second, until);
  deadlines_.insert(until);
  all_changed_ = all_changed_ || is_new;
}

void AvailabilityTracker::storage_lost(kraft::NodeId broker, LossCause cause, kraft::Time at) {
  advance(at);
  for (Tracked& partition : partitions_) {
    const bool is_flushed = partition.condition && at - partition.outage_from >= data::kWritebackDelay;
    if (cause == LossCause::kPowerLoss && is_flushed) continue;
    if (std::erase(partition.complete, broker) == 0) continue;
    partition.damaged.emplace_back(broker, cause);
    if (partition.complete.empty()) record_loss(partition, cause);
  }
}

void AvailabilityTracker::advance(kraft::Time at) {
  if (at <= now_) return;
  settle();
  while (!deadlines_.empty() && *deadlines_.begin() <= at) {
    now_ = std::max(now_, deadlines_.extract(deadlines_.begin()).value());
    std::erase_if(blocked_links_, [&](const auto& link) { return link.second <= now_; });
    all_changed_ = true;
    if (now_ < at) settle();
  }
  now_ = at;
}

void AvailabilityTracker::settle() {
  if (std::exchange(all_changed_, false)) {
    for (Tracked& partition : partitions_) evaluate(partition);
  } else {
    for (const std::size_t index : changed_) evaluate(partitions_[index]);
  }
  changed_.clear();
  counts_.at = now_;
  const AvailabilitySample last = samples_.empty() ? AvailabilitySample{} : samples_.back();
  if (counts_.partitions != last.partitions) samples_.push_back(counts_);
}

void AvailabilityTracker::evaluate(Tracked& partition) {
  const cluster::PartitionStatus& status = partition.status;
  if (status.replicas.empty()) return;
  const std::optional<PartitionCondition> condition = condition_of(partition);
  enter(partition, condition);
  if (!status.leader || !has_working_leader(condition)) return;

  const kraft::NodeId leader = *status.leader;
  if (partition.was_available && std::ranges::count(partition.complete, leader) == 0) {
    const auto damage = std::ranges::find_if(partition.damaged, [&](const auto& each) { return each.first == leader; });
    record_loss(partition, damage == partition.damaged.end() ? LossCause::kUncleanElection : damage->second);
    partition.complete = {leader};
  }
  if (!condition) {
    partition.was_available = true;
    partition.complete = status.isr;
    partition.damaged.clear();
    return;
  }
  // Followers replicate the leader's log even while the partition rejects writes.
  for (const kraft::NodeId member : status.isr) {
    if (!partition.was_available || !replicates(member, leader)) continue;
    if (std::ranges::count(partition.complete, member) == 0) partition.complete.push_back(member);
  }
}

const AvailabilityTracker::BrokerHealth& AvailabilityTracker::health(kraft::NodeId broker) const {
  const auto found = brokers_.find(broker);
  return found == brokers_.end() ? healthy_ : found->second;
}

bool AvailabilityTracker::replicates(kraft::NodeId follower, kraft::NodeId leader) const {
  const BrokerHealth& state = health(follower);
  return state.can_follow && !state.cut_off.contains(leader) && !blocked_brokers_.contains(follower) &&
         !blocked_links_.contains({follower, leader});
}

std::optional<PartitionCondition> AvailabilityTracker::condition_of(const Tracked& partition) const {
  const cluster::PartitionStatus& status = partition.status;
  if (!status.leader) return PartitionCondition::kNoLeader;
  const kraft::NodeId leader = *status.leader;
  if (!health(leader).can_lead || blocked_brokers_.contains(leader) ||
      blocked_links_.contains({cluster::kClientNode, leader})) {
    return PartitionCondition::kLeaderUnavailable;
  }
  if (std::ssize(status.isr) < status.min_isr) return PartitionCondition::kUnderMinIsr;
  for (const kraft::NodeId member : status.isr) {
    if (!replicates(member, leader)) return PartitionCondition::kFollowerUnavailable;
  }
  for (const auto& [follower, until] : partition.awaited) {
    const auto stopped = stopped_following_.find(follower);
    const bool has_returned =
        stopped != stopped_following_.end() && stopped->second >= until - awaited_for_ && health(follower).can_follow;
    if (has_returned && now_ < until) return PartitionCondition::kFollowerUnavailable;
  }
  return std::nullopt;
}

void AvailabilityTracker::enter(Tracked& partition, std::optional<PartitionCondition> condition, bool run_ended) {
  if (condition == partition.condition) return;
  if (partition.condition) {
    const auto before = static_cast<std::size_t>(*partition.condition);
    --counts_.partitions[before];
    partition.spent[before] += now_ - partition.condition_from;
    if (!condition) record_outage(partition, run_ended);
  } else {
    partition.outage_from = now_;
    partition.spent = {};
  }
  if (condition) ++counts_.partitions[static_cast<std::size_t>(*condition)];
  partition.condition = condition;
  partition.condition_from = now_;
}

void AvailabilityTracker::record_outage(const Tracked& partition, bool open) {
  if (now_ < began_ || (now_ == began_ && !open)) return;
  const kraft::Time from(std::max(partition.outage_from, began_) - began_);
  const kraft::Time to(now_ - began_);
  const auto condition =
      static_cast<PartitionCondition>(std::ranges::max_element(partition.spent) - partition.spent.begin());
  const OutageKey key(from.time_since_epoch() / kOutageBucket, to.time_since_epoch() / kOutageBucket, open, condition,
                      partition.status.replicas.size(), partition.status.min_isr);
  PartitionOutage& outage =
      outages_.try_emplace(key, PartitionOutage{.from = from, .open = open, .condition = condition}).first->second;
  outage.from = std::min(outage.from, from);
  outage.to = std::max(outage.to, to);
  outage.longest = std::max(outage.longest, to - from);
  add_to_group(outage.group, partition.status);
}

void AvailabilityTracker::record_loss(Tracked& partition, LossCause cause) {
  if (now_ < began_ || std::exchange(partition.lost_records, true)) return;
  const LossKey key(cause, partition.status.replicas.size(), partition.status.min_isr);
  const PartitionLoss first{.at = kraft::Time(now_ - began_), .cause = cause};
  add_to_group(losses_.try_emplace(key, first).first->second.group, partition.status);
}

Availability AvailabilityTracker::finish(kraft::Time end) const {
  Availability result{.partitions = most_partitions_};
  if (end < began_) return result;
  AvailabilityTracker last = *this;
  last.advance(end);
  last.settle();
  for (Tracked& partition : last.partitions_) last.enter(partition, std::nullopt, /*run_ended=*/true);

  for (AvailabilitySample sample : last.samples_) {
    sample.at = kraft::Time(std::max(sample.at, began_) - began_);
    if (!result.samples.empty() && result.samples.back().at == sample.at) result.samples.pop_back();
    result.samples.push_back(sample);
  }
  for (auto& [key, outage] : last.outages_) result.outages.push_back(std::move(outage));
  std::ranges::stable_sort(result.outages, {}, &PartitionOutage::from);
  for (auto& [key, loss] : last.losses_) result.losses.push_back(std::move(loss));
  std::ranges::stable_sort(result.losses, {}, &PartitionLoss::at);
  return result;
}

}  // namespace kraftsim::measure
