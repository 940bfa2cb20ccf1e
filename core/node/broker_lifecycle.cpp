// The timing of a broker's conversation with the controller. All intervals are Kafka's
// configuration or hard-coded in its BrokerLifecycleManager; none is ours.
#include "core/node/broker_lifecycle.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace kraft::node {
namespace {

using namespace std::chrono_literals;

// Hard-coded in BrokerLifecycleManager.
constexpr Duration kStartingInterval = 10ms;
constexpr Duration kFirstShutdownInterval = 50ms;
// Before KAFKA-19294: resendExponentialBackoff, without its draw, and with the default session as its limit.
constexpr Duration kFirstRepetition = 100ms;
constexpr Duration kLastRepetition = 9s;

}  // namespace

BrokerLifecycle::BrokerLifecycle(const BrokerConfig& config, NodeId self, Uuid incarnation_id, Time now,
                                 std::optional<BrokerEpoch> previous)
    : config_(config),
      self_(self),
      incarnation_id_(incarnation_id),
      previous_(previous),
      send_at_(now),
      registration_deadline_(now + config.initial_registration_timeout) {}

std::optional<Body> BrokerLifecycle::next_request(Time now, Offset applied) {
  if (under_way_ || state_ == BrokerState::kShuttingDown || now < send_at_) return std::nullopt;
  under_way_ = true;
  if (!broker_epoch_) {
    return BrokerRegistrationRequest{.broker_id = self_,
                                     .incarnation_id = incarnation_id_,
                                     .features = metadata::feature_list(config_.supported),
                                     .rack = config_.rack,
                                     .is_migrating_zk_broker = config_.is_migrating,
                                     .log_dirs = {config_.log_dirs.begin(), config_.log_dirs.end()},
                                     .previous_broker_epoch = previous_.value_or(BrokerEpoch(-1))};
  }
  telling_ = offline_.size();
  return BrokerHeartbeatRequest{.broker_id = self_,
                                .broker_epoch = *broker_epoch_,
                                .current_metadata_offset = applied,
                                .want_fence = !ready_to_unfence_,
                                .want_shut_down = state_ == BrokerState::kPendingControlledShutdown,
                                .offline_log_dirs = {offline_.begin(), offline_.end()}};
}

void BrokerLifecycle::responded(Time now, const Body& response) {
  if (error_of(response) != Error::kNone) {
    failed(now);
    return;
  }
  under_way_ = false;
  failures_ = 0;
  const auto unasked = [] { ENSURE(false, "a broker sends registrations and heartbeats only"); };
  visit(
      overloaded{[&](const BrokerRegistrationResponse& r) { on_response(now, r); },
                 [&](const BrokerHeartbeatResponse& r) { on_response(now, r); }, [&](const auto&) { unasked(); }},
      response);
}

void BrokerLifecycle::on_response(Time now, const BrokerRegistrationResponse& response) {
  broker_epoch_ = response.broker_epoch;
  registration_deadline_ = kNever;
  schedule_now(now);
}

void BrokerLifecycle::on_response(Time now, const BrokerHeartbeatResponse& response) {
  fenced_ = response.is_fenced;
  tell_by_ = telling_ == offline_.size() ? kNever : now + config_.log_dir_failure_timeout;
  switch (state_) {
    case BrokerState::kStarting:
      schedule(now, kStartingInterval);
      if (!response.is_caught_up) return;
      state_ = BrokerState::kRecovery;
      ready_to_unfence_ = !loading_logs_;
      schedule_now(now);
      return;
    case BrokerState::kRecovery:
      if (!response.is_fenced) state_ = BrokerState::kRunning;
      schedule(now, config_.heartbeat_interval);
      return;
    case BrokerState::kRunning: schedule(now, config_.heartbeat_interval); return;
    case BrokerState::kPendingControlledShutdown:
      if (response.should_shut_down) {
        state_ = BrokerState::kShuttingDown;
        return;
      }
      // The first answer comes before the partitions have moved: ask again soon.
      schedule(now, saw_shutdown_answer_ ? config_.heartbeat_interval : kFirstShutdownInterval);
      saw_shutdown_answer_ = true;
      return;
    case BrokerState::kShuttingDown: return;
  }
}

/// Never at once, whatever was wanted meanwhile (scheduleNextCommunicationAfterFailure; KAFKA-19294).
void BrokerLifecycle::failed(Time now) {
  under_way_ = false;
  immediately_ = false;
  const Duration longer = kFirstRepetition * (std::int64_t{1} << std::min(failures_++, 10));
  schedule(now, config_.heartbeat_timeout ? std::min(longer, kLastRepetition) : config_.heartbeat_interval);
}

void BrokerLifecycle::failed_log_dir(Time now, const DirectoryId& directory) {
  offline_.push_back(directory);
  tell_by_ = std::min(tell_by_, now + config_.log_dir_failure_timeout);
  if (broker_epoch_) schedule_now(now);
}

void BrokerLifecycle::set_loading_logs(Time now, bool loading) {
  if (loading_logs_ == loading) return;
  loading_logs_ = loading;
  if (loading || state_ != BrokerState::kRecovery) return;
  ready_to_unfence_ = true;
  schedule_now(now);
}

void BrokerLifecycle::shut_down(Time now) {
  if (state_ == BrokerState::kRunning && config_.controlled_shutdown) {
    state_ = BrokerState::kPendingControlledShutdown;
    shutdown_deadline_ = now + config_.controlled_shutdown_timeout;
    aligned_at_ = Time::min();
    schedule_now(now);
  } else if (state_ != BrokerState::kPendingControlledShutdown) {
    state_ = BrokerState::kShuttingDown;
  }
}

std::optional<LifecycleTimedOut> BrokerLifecycle::expire(Time now) {
  using Wait = LifecycleTimedOut::Wait;
  if (state_ == BrokerState::kShuttingDown) return std::nullopt;
  if (std::min(registration_deadline_, shutdown_deadline_) <= now) {
    state_ = BrokerState::kShuttingDown;
    return broker_epoch_ ? LifecycleTimedOut{Wait::kControlledShutdown, config_.controlled_shutdown_timeout}
                         : LifecycleTimedOut{Wait::kRegistration, config_.initial_registration_timeout};
  }
  if (now < tell_by_) return std::nullopt;
  tell_by_ = kNever;
  shut_down(now);
  return LifecycleTimedOut{Wait::kLogDirFailure, config_.log_dir_failure_timeout};
}

void BrokerLifecycle::align_heartbeats(Time at) {
  if (state_ != BrokerState::kRunning && state_ != BrokerState::kRecovery) return;
  aligned_at_ = at;
  send_at_ = std::min(send_at_, at);
}

Time BrokerLifecycle::wake_at() const {
  const Time deadline = std::min({registration_deadline_, shutdown_deadline_, tell_by_});
  return under_way_ ? deadline : std::min(deadline, send_at_);
}

void BrokerLifecycle::schedule(Time now, Duration delay) {
  send_at_ = immediately_ ? now : now + delay;
  if (now < aligned_at_) send_at_ = std::min(send_at_, aligned_at_);
  immediately_ = false;
}

/// Right away, or right after the request that is under way.
void BrokerLifecycle::schedule_now(Time now) {
  if (under_way_) {
    immediately_ = true;
  } else {
    schedule(now, Duration::zero());
  }
}

}  // namespace kraft::node
