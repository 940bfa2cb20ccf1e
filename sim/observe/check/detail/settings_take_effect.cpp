// Kafka's timers count whole milliseconds, and a wait ends up to one millisecond after the deadline that it is for.
#include "sim/observe/check/detail/settings_take_effect.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::check {
namespace settings_checks {
namespace {

constexpr std::chrono::milliseconds kRounding(2);
/// KafkaRaftClient.RETRY_BACKOFF_BASE_MS, which patch releases of 3.9 and 4.0 add to the longest backoff.
constexpr std::chrono::milliseconds kBackoffJitter(50);

/// Whether the node waits, and will still do so at the deadline.
bool sleeps_past(const Step& step, Time deadline) {
  return !step.after->writing && step.after->wake_at > std::max(step.local, deadline + kRounding);
}

}  // namespace
}  // namespace settings_checks

Broken SettingsTakeEffect::check(const Step& step) {
  if (step.ignored_setting != nullptr) return failure("n", step.after->id, " ignores ", *step.ignored_setting);
  if (!step.after->up) return {};
  Timers& timers = timers_[step.index];
  if (!same_process(step)) timers = {.clock = LatestReading(step)};
  const Time clock = timers.clock.observe(step);
  const Broken broken = check_election(step, clock, timers);
  return broken ? broken : check_linger(step, clock, timers);
}

Broken SettingsTakeEffect::check_election(const Step& step, Time clock, Timers& timers) {
  using kraft::raft::Role;
  const NodeView& node = *step.after;
  const kraft::raft::ElectionPolicy& policy = node.config->election;
  const char* const key = keys::kQuorumElectionTimeout.name;
  if (step.is_about(about::kProcess | about::kStanding)) {
    const kraft::Duration waited = clock - std::exchange(timers.role_began, step.local);
    timers.election_since = clock;
    const bool has_timed_out = same_process(step) && step.timer && step.before->role == Role::kProspective &&
                               (node.role == Role::kUnattached || node.role == Role::kFollower);
    if (has_timed_out && waited < policy.election_timeout.low - settings_checks::kRounding) {
      return failure("n", node.id, " ignores ", key, ": it gave up its pre-vote after only ", kraft::line(waited));
    }
  }
  // A prospective that grants a vote draws a new timeout.
  if (step.received != nullptr && holds_alternative<kraft::raft::VoteRequest>(step.received->body)) {
    timers.election_since = clock;
  }
  if (node.role != Role::kProspective && node.role != Role::kCandidate) return {};
  // A candidate that backs off does so from the moment at which it notices that it has lost.
  if (node.role == Role::kCandidate && policy.loser_backoff_max > kraft::Duration{}) {
    const Time deadline = std::max(timers.election_since + policy.election_timeout.high, clock) +
                          policy.loser_backoff_max + settings_checks::kBackoffJitter;
    if (!settings_checks::sleeps_past(step, deadline)) return {};
  } else if (!settings_checks::sleeps_past(step, timers.election_since + policy.election_timeout.high)) {
    return {};
  }
  return failure("n", node.id, " ignores ", key, ": it will still be ", node.role, " after ",
                 kraft::line(node.wake_at - timers.election_since));
}

Broken SettingsTakeEffect::check_linger(const Step& step, Time clock, Timers& timers) {
  const NodeView& node = *step.after;
  const bool lingers = node.active && node.role == kraft::raft::Role::kLeader && node.next_append > node.log_mark.end;
  if (!lingers || step.is_about(about::kLog)) timers.linger_since.reset();
  if (!lingers) return {};
  const Time since = timers.linger_since.value_or(clock);
  timers.linger_since = since;
  if (!node.settled || !settings_checks::sleeps_past(step, since + node.config->append_linger)) return {};
  return failure("n", node.id, " ignores ", keys::kQuorumAppendLinger.name, ": its records will wait for ",
                 kraft::line(node.wake_at - since));
}

std::optional<Finding> NoOpSchedule::check(const kraft_host::ControllerStep& step) {
  for (const kraft::records::MetadataRecords& records : step.writes) {
    if (!holds_alternative<kraft::records::NoOpRecord>(records.front())) continue;
    last_ = step.now;
    ++written_;
  }
  const auto finding = [&](const Broken& what) {
    return Finding{.info = &SettingsTakeEffect::kInfo,
                   .detail = *failure("n", step.node, " ignores ", keys::kMetadataMaxIdleInterval.name, ": ", *what)};
  };
  const bool is_enabled = interval_ > kraft::Duration::zero();
  if (written_ > (is_enabled ? (step.now - activated_) / interval_ + 1 : 0)) {
    return finding(failure("it has written ", written_, " no-op records in ", kraft::line(step.now - activated_)));
  }
  if (is_enabled && step.wake_at > std::max(step.now, last_ + interval_ + settings_checks::kRounding)) {
    return finding(failure("it will write no no-op record for ", kraft::line(step.wake_at - last_)));
  }
  return std::nullopt;
}

}  // namespace kraftsim::check
