// An outage that was under way when measuring began counts from then.
#include "sim/observe/measure/availability/outage_log.hpp"

namespace kraftsim::measure {
namespace {

constexpr Duration kOutageBucket = std::chrono::milliseconds(100);
/// A shorter difference between the controller's view and a broker's is ordinary metadata propagation.
constexpr Duration kPropagationAllowance = std::chrono::seconds(1);

void add_to_group(PartitionGroup& group, OutageLog::Affected affected) {
  group.partitions += affected.partitions;
  group.replicas = affected.replicas;
  group.min_isr = affected.min_isr;
  add_topics(group.topics, affected.topics, PartitionGroup::kMostTopics + 1);
  if (!group.topics.empty() && group.topics.size() <= PartitionGroup::kMostTopics) return;
  if (!group.topics.empty()) group.topics.pop_back();
  group.has_more_topics = true;
}

}  // namespace

void add_topics(std::vector<std::string>& topics, const std::vector<std::string>& others, std::size_t most) {
  for (const std::string& topic : others) {
    const auto place = std::ranges::lower_bound(topics, topic);
    if (place == topics.end() || *place != topic) topics.insert(place, topic);
    if (topics.size() > most) topics.pop_back();
  }
}

void OutageLog::enter(OutageProgress& outage, std::optional<PartitionCondition> condition, Affected affected,
                      Time now) {
  if (condition == outage.condition) return;
  if (outage.condition) {
    const auto before = static_cast<std::size_t>(*outage.condition);
    counts_.partitions[before] -= affected.partitions;
    outage.spent[before] += now - outage.condition_from;
    if (!condition) add_outage(outage, affected, now);
  } else {
    outage = {.from = now};
  }
  if (condition) counts_.partitions[static_cast<std::size_t>(*condition)] += affected.partitions;
  const bool was_unserved = lacks_available_leader(outage.condition);
  if (lacks_available_leader(condition) && !was_unserved) {
    unserved_ += affected.partitions;
    outage.unserved_from = now;
  } else if (!lacks_available_leader(condition) && was_unserved) {
    unserved_ -= affected.partitions;
    const Time since = std::max(outage.unserved_from, began_);
    if (since < now) ended_waits_[since] += affected.partitions;
  }
  outage.condition = condition;
  outage.condition_from = now;
}

void OutageLog::add_outage(const OutageProgress& progress, Affected affected, Time now) {
  if (now < began_ || (now == began_ && !has_ended_)) return;
  const Time from(std::max(progress.from, began_) - began_);
  const Time to(now - began_);
  const auto condition =
      static_cast<PartitionCondition>(std::ranges::max_element(progress.spent) - progress.spent.begin());
  const OutageKey key(from.time_since_epoch() / kOutageBucket, to.time_since_epoch() / kOutageBucket, has_ended_,
                      condition, affected.replicas, affected.min_isr);
  PartitionOutage& outage =
      outages_.try_emplace(key, PartitionOutage{.from = from, .open = has_ended_, .condition = condition})
          .first->second;
  outage.from = std::min(outage.from, from);
  outage.to = std::max(outage.to, to);
  outage.longest = std::max(outage.longest, to - from);
  add_to_group(outage.group, affected);
}

void OutageLog::add_loss(LossCause cause, Affected affected, Time now) {
  const std::tuple key(cause, affected.replicas, affected.min_isr);
  const PartitionLoss first{.at = Time(now - began_), .cause = cause};
  add_to_group(losses_.try_emplace(key, first).first->second.group, affected);
}

void OutageLog::add_sample(Time now) {
  std::vector<AvailabilitySample>& samples = result_.availability.samples;
  if (counts_.partitions == (samples.empty() ? AvailabilitySample{} : samples.back()).partitions) return;
  if (!keeps_samples_ && samples.size() == 2)
    samples.erase(std::ranges::min_element(samples, {}, &AvailabilitySample::total));
  counts_.at = Time(now - began_);
  samples.push_back(counts_);
}

void OutageLog::end_waits(Time now) {
  if (ended_waits_.empty()) return;
  UnservedStretch& stretch = result_.unserved.back();
  for (const auto& [since, partitions] : std::exchange(ended_waits_, {})) {
    stretch.waits.push_back({.from = since, .to = now, .partitions = partitions, .over = !has_ended_});
    stretch.longest = std::max(stretch.longest, now - since);
  }
  stretch.to = now;
  stretch.over = unserved_ == 0 && !has_ended_;
}

void OutageLog::pass(Time from, Time to) {
  Availability& availability = result_.availability;
  availability.partitions = std::max(availability.partitions, partitions_);
  from = std::max(from, began_);
  if (to <= from) return;
  add_sample(from);
  end_waits(from);
  if (controller_offline_ > availability.controller_offline) availability.controller_offline = controller_offline_;
  const std::int64_t served = std::max(still_served_, is_withheld_ ? controller_offline_ - unserved_ : 0);
  served_since_ = served > 0 ? std::min(served_since_, from) : kraft::kNever;
  if (served > availability.served_while_offline && to - served_since_ >= kPropagationAllowance)
    availability.served_while_offline = served;
  if (unserved_ == 0) return;

  if (result_.unserved.empty() || result_.unserved.back().over)
    result_.unserved.push_back({.from = from, .over = false});
  UnservedStretch& stretch = result_.unserved.back();
  stretch.most = std::max(stretch.most, unserved_);
  if (stretch.totals.empty() || stretch.totals.back().second != partitions_)
    stretch.totals.emplace_back(from, partitions_);
  Duration& sum = result_.unserved_sum;
  sum = to - from > (Duration::max() - sum) / unserved_ ? Duration::max() : sum + (to - from) * unserved_;
}

void OutageLog::end_run(Time now) {
  pass(now, now);
  if (now >= began_) add_sample(now);
  end_waits(now);
  has_ended_ = true;
}

AvailabilityResult OutageLog::finish(Time now) && {
  end_waits(now);
  Availability& availability = result_.availability;
  for (auto& [key, outage] : outages_) availability.outages.push_back(std::move(outage));
  std::ranges::stable_sort(availability.outages, {}, &PartitionOutage::from);
  for (auto& [key, loss] : losses_) availability.losses.push_back(std::move(loss));
  std::ranges::stable_sort(availability.losses, {}, &PartitionLoss::at);
  return std::move(result_);
}

}  // namespace kraftsim::measure
