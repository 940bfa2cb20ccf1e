// A committed change takes effect once a broker that clients can reach is able to receive it, because clients can then
// learn of it. Until then the brokers keep serving with the leaders and ISRs that they know.
#include "sim/observe/measure/detail/availability/tracker.hpp"

#include <cstring>

#include "sim/model/data/page_cache.hpp"

namespace kraftsim::measure {
namespace {

PartitionCohorts::Rules cohort_rules(const cluster::ClusterSpec& spec) {
  std::int64_t partitions = 0;
  for (const cluster::TopicSpec& topics : spec.topics) {
    if (!topics.is_implicit) partitions += std::int64_t{topics.count} * topics.partitions;
  }
  const auto writes_to_all = [&](const cluster::DataClients& clients) {
    return !clients.reads && clients.partitions >= partitions && spec.workload.create_topics.empty();
  };
  // In ZooKeeper mode an ISR shrink by the controller starts a new leader epoch, which resets the followers.
  return {.awaits_followers = spec.coordination == cluster::Coordination::kKraft && spec.recovery,
          .shrinks_every_isr = spec.recovery || std::ranges::any_of(spec.workload.data_clients, writes_to_all),
          .is_detailed = spec.availability};
}

}  // namespace

AvailabilityTracker::AvailabilityTracker(const cluster::ClusterSpec& spec)
    : names_topics_(spec.availability), cohorts_(cohort_rules(spec)) {
  for (const cluster::NodeSpec& broker : spec.brokers) brokers_.push_back(broker.id);
}

void AvailabilityTracker::advance(Time at) {
  if (at <= cohorts_.now()) return;
  cohorts_.advance(at);
  for (const auto& [topic, index] : moved_) cohort_of_[topic][index] = cohorts_.successor(cohort_of_[topic][index]);
  moved_.clear();
}

bool AvailabilityTracker::is_controller_isolated() const {
  bool any_serves = false;
  for (const NodeId broker : brokers_) {
    const BrokerHealth& health = cohorts_.health(broker);
    const bool is_left_out = cohorts_.is_stale(broker) && fenced_.contains(broker);
    if (health.can_lead && !health.cut_off.contains(controller_) && !is_left_out) return false;
    // A broker that is paused or unreachable now may resume with its old metadata.
    any_serves = any_serves || health.can_lead || (health.has_metadata && !withheld_.empty());
  }
  return any_serves;
}

void AvailabilityTracker::publish() {
  if (!withheld_.empty() && !is_controller_isolated()) {
    for (const cluster::LeadershipsChanged& changed : std::exchange(withheld_, {})) apply(changed);
  }
  cohorts_.set_controller_view(controller_, offline_, !withheld_.empty());
}

void AvailabilityTracker::committed(NodeId controller, const cluster::LeadershipsChanged& changed, Time at) {
  controller_changed(controller, at);
  if (is_controller_isolated()) {
    withheld_.push_back(changed);
    publish();
  } else {
    apply(changed);
  }
}

[[gnu::noinline]] std::uint32_t AvailabilityTracker::intern(const std::string& topic, const Change& change,
                                                            const NodeId* isr) {
  PartitionLeadership leadership{.leader = change.leader,
                                 .settings = {change.replicas, change.min_isr},
                                 .max_lag = std::chrono::milliseconds(change.max_lag_ms)};
  leadership.isr.assign(isr, isr + change.in_sync);
  std::sort(leadership.isr.begin(), leadership.isr.end());
  leadership.failed.assign(isr + change.in_sync, isr + change.in_sync + change.failed);
  if (names_topics_) leadership.settings.topic = topic;
  return cohorts_.intern(leadership);
}

std::uint32_t AvailabilityTracker::state_of(const std::string& topic, const Change& change, const NodeId* isr) {
  if (names_topics_ || change.failed > 0 || change.in_sync > 4) return intern(topic, change, isr);
  decltype(KnownState::key) key{change.leader.value(), change.replicas, change.min_isr, change.max_lag_ms,
                                change.in_sync};
  auto hash = static_cast<std::uint32_t>(change.leader.value()) << 16U;
  for (std::size_t i = 0; i < change.in_sync; ++i) {
    key[5 + i] = isr[i].value();
    hash = (hash + static_cast<std::uint32_t>(isr[i].value())) * 0x9e3779b9U;
  }
  KnownState& known = known_states_[hash >> (32 - kCacheBits)];
  if (std::memcmp(known.key.data(), key.data(), sizeof key) != 0) known = {key, intern(topic, change, isr)};
  return known.state;
}

[[gnu::flatten]] void AvailabilityTracker::apply(const cluster::LeadershipsChanged& changed) {
  const std::size_t first_move = moved_.size();
  auto partition = changed.partitions.begin();
  const NodeId* isr = changed.brokers.data();
  known_states_.resize(std::size_t{1} << kCacheBits);
  for (const auto& [name, count] : changed.topics) {
    const std::uint32_t topic = topics_.try_emplace(name, static_cast<std::uint32_t>(topics_.size())).first->second;
    if (topic == cohort_of_.size()) cohort_of_.emplace_back(static_cast<std::size_t>(count), PartitionCohorts::kAbsent);
    auto& cohorts = cohort_of_[topic];
    for (const auto last = partition + count; partition != last; ++partition) {
      const auto index = static_cast<std::uint32_t>(partition->index);
      if (index >= cohorts.size()) cohorts.resize(index + 1, PartitionCohorts::kAbsent);
      if (partition->replicas == 0) {
        cohorts_.remove(std::exchange(cohorts[index], PartitionCohorts::kAbsent));
        continue;
      }
      cohorts[index] = cohorts_.move(cohorts[index], state_of(name, *partition, isr));
      isr += partition->in_sync + partition->failed;
      moved_.emplace_back(topic, index);
    }
  }
  if (changed.is_complete) remove_unmoved(first_move);
}

void AvailabilityTracker::remove_unmoved(std::size_t first_move) {
  auto unmoved = cohort_of_;
  for (std::size_t i = first_move; i < moved_.size(); ++i)
    unmoved[moved_[i].first][moved_[i].second] = PartitionCohorts::kAbsent;
  for (std::size_t topic = 0; topic < unmoved.size(); ++topic) {
    for (std::size_t index = 0; index < unmoved[topic].size(); ++index) {
      if (unmoved[topic][index] == PartitionCohorts::kAbsent) continue;
      cohorts_.remove(std::exchange(cohort_of_[topic][index], PartitionCohorts::kAbsent));
    }
  }
}

void AvailabilityTracker::offline_changed(std::int64_t partitions, Time at) {
  advance(at);
  offline_ = partitions;
  publish();
}

void AvailabilityTracker::controller_changed(NodeId controller, Time at) {
  advance(at);
  controller_ = controller;
  publish();
}

void AvailabilityTracker::broker_changed(NodeId broker, BrokerHealth health, Time at) {
  if (health == cohorts_.health(broker)) return;
  advance(at);
  cohorts_.set_health(broker, std::move(health));
  publish();
}

void AvailabilityTracker::fence_changed(NodeId broker, bool is_fenced, Time at) {
  advance(at);
  fenced_.erase(broker);
  if (is_fenced) fenced_.insert(broker);
  // Unlike a registration in ZooKeeper, unfencing requires a working controller.
  if (is_fenced || !cluster::is_broker(controller_))
    cohorts_.set_stale(broker, is_fenced && cohorts_.health(broker).has_metadata);
  publish();
}

void AvailabilityTracker::metadata_applied(NodeId broker, Time at) {
  advance(at);
  cohorts_.set_stale(broker, /*is_stale=*/false);
  publish();
}

void AvailabilityTracker::link_blocked(NodeId client, NodeId server, Time at, Time until) {
  if (until <= at) return;
  advance(at);
  cohorts_.block_link(client, server, until);
}

void AvailabilityTracker::fetcher_changed(Fetcher fetcher, std::optional<Time> stalled_since, Time at) {
  advance(at);
  cohorts_.set_stall(fetcher, stalled_since);
}

void AvailabilityTracker::logs_flushed(NodeId broker, Time at) {
  advance(at);
  cohorts_.flush(broker);
}

void AvailabilityTracker::power_lost(NodeId broker, Time disk_worked_until, Time at) {
  advance(at);
  cohorts_.lose_storage(broker, LossCause::kPowerLoss, disk_worked_until - data::kWritebackDelay);
}

void AvailabilityTracker::disk_erased(NodeId broker, Time at) {
  advance(at);
  cohorts_.lose_storage(broker, LossCause::kDiskErased, Time::min());
}

}  // namespace kraftsim::measure
