// A cluster that lacks nothing but some nodes is suspended after the time in which it detects a failure. Any other
// state, such as an outage or a partition, must first outlast every timeout that could end it.
#include "sim/run/time_skipper.hpp"

#include <algorithm>
#include <numeric>

#include "sim/model/data/config.hpp"
#include "sim/model/data/page_cache.hpp"
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/data/write_load.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/zookeeper/cluster.hpp"
#include "sim/run/detail/unsampled_tails.hpp"
#include "sim/run/due.hpp"
#include "sim/run/reaction_time.hpp"
#include "sim/run/skip_rules.hpp"

namespace kraftsim::scenario {
namespace time_skipping {
namespace {

using namespace std::chrono_literals;
using data::Steadiness;
using kraft::NodeId;

constexpr Duration kAfterChange = 1s;  // until latencies are those of the new state
constexpr Duration kShortSample = 3s;
constexpr Duration kLongSample = 20s;  // of writes, before more than kLongGap is skipped
constexpr Duration kLongGap = 5min;
constexpr Duration kLead = 1s;  // of a resumption before a change
constexpr Duration kShortestSkip = 2s;
constexpr Duration kTimerPeriods = 2s;   // a common multiple of the default fetch waits and ZooKeeper's tick
constexpr Duration kRetryPeriods = 30s;  // likewise of the attempts to reach a node that is missing

/// The other Dues only observe, and what they start shows as a fault or a process change.
bool is_change(std::uint32_t kind) {
  constexpr std::array kObserving{Due::kSkip, Due::kSupervisor, Due::kWatch, Due::kReassignmentCheck};
  return kind != data::kDueRecovery && kind != data::kDueCanaries &&
         std::ranges::count(kObserving, static_cast<Due>(kind)) == 0;
}

template <class... Facts> bool is_one_of(const cluster::Fact& fact) { return (holds_alternative<Facts>(fact) || ...); }

/// These recur in a steady state, such as the attempts of a minority to elect a leader.
bool is_routine(const cluster::Observation& observation) {
  using namespace cluster;
  if (const auto* const reached = get_if<PhaseReached>(&observation.fact)) return reached->phase < Phase::kElected;
  if (const auto* const copying = get_if<CatchUp>(&observation.fact)) return copying->stage != RecoveryStage::kDone;
  return is_one_of<BatchCommitted, CommitAdvanced, Reason, ClientError, RecordsFailed, RoleChanged, RoundStarted,
                   VoteDecided, BrokerServed>(observation.fact);
}

bool is_election(std::string_view task) {
  return task == kraft::kImbalanceCheckTask || task == kraft::kUncleanElectionTask ||
         task == kraft::kDeferredElectionTask;
}

/// A slow or lossy node or link is never steady, because chance decides when it causes a timeout.
Steadiness steadiness_among(const std::vector<NodeId>& nodes, const world::World& world) {
  Steadiness lowest = Steadiness::kFlowing;
  for (const NodeId node : nodes) {
    if (world.is_slowed(node) || world.appends_blocked(node) ||
        (world.exists(node) && world.disk(node).fails_write(true))) {
      return Steadiness::kChanging;
    }
    if (world.process(node) == world::ProcessState::kPaused) lowest = Steadiness::kWaiting;
    for (const NodeId peer : nodes) {
      if (peer == node || !cluster::can_be_linked(node, peer)) continue;
      if (!world.reaches(node, peer)) {
        lowest = Steadiness::kWaiting;
        continue;
      }
      const world::LinkCondition link = world.link_condition(node, peer);
      const bool is_erratic = 4 * (link.tail_latency - link.latency) >= data::kStallThreshold;
      const bool is_lossy = link.loss_millionths > 0 && world.exists(node) && world.exists(peer);
      if (!world.is_whole(node, peer) || is_lossy || is_erratic) return Steadiness::kChanging;
    }
  }
  return lowest;
}

/// The queue of such a link can grow or shrink too slowly for a sample to show it. The margin allows for a sample that
/// ends just before a write.
bool has_nearly_full_link(const world::World& world, std::vector<Duration> busy_before, Duration sample) {
  const std::vector<Duration> busy = world.link_busy_times();
  busy_before.resize(busy.size());
  return !std::ranges::equal(busy, busy_before,
                             [&](Duration now, Duration then) { return now - then < sample / 10 * 9; });
}

Steadiness steadiness_of(const measure::Pending& item, const data::DataPlane& data) {
  using enum measure::Pending::Kind;
  switch (item.kind) {
    case kFault:
    case kDown:
    case kLostVoter:
    case kOffline:
    case kMinIsr: return Steadiness::kFlowing;
    case kReplicas: return data.is_recovering() ? Steadiness::kFlowing : Steadiness::kWaiting;
    case kNotServing: {
      const auto is_loading = [&](NodeId node) { return cluster::is_broker(node) && data.is_loading_logs(node); };
      return std::ranges::all_of(item.nodes, is_loading) ? Steadiness::kFlowing : Steadiness::kWaiting;
    }
    case kQuorumChange: return Steadiness::kChanging;
    default: return Steadiness::kWaiting;
  }
}

std::vector<NodeId> servers_of(const cluster::ClusterSpec& spec) {
  std::vector<NodeId> nodes = cluster::ids_of(spec.coordinators);
  std::ranges::copy(cluster::ids_of(spec.brokers), std::back_inserter(nodes));
  return nodes;
}

Time before(Time time, Duration lead) { return time == kraft::kNever ? time : time - lead; }

/// A suspension of whole periods keeps the schedule of a full buffer, and of the commits and heartbeats of groups.
/// A timer is left out if it would make the period too long. 0: there is no such timer.
Duration common_period(std::optional<Duration> buffer_cycle, std::span<const cluster::DataClients> all,
                       const cluster::ClusterSpec& spec) {
  Duration period = buffer_cycle.value_or(Duration{});
  const Duration longest = std::max(period, kRetryPeriods);
  const auto include = [&](Duration timer) {
    if (timer <= Duration{} || timer > longest) return;
    const std::int64_t factor = period == Duration{} ? 1 : period.count() / std::gcd(period.count(), timer.count());
    if (factor <= longest / timer) period = factor * timer;
  };
  for (const cluster::DataClients& clients : all) {
    if (!clients.is_group()) continue;
    for (const cluster::NodeSpec& coordinator : spec.brokers) {
      const data::GroupConfig group = data::client_config(clients, coordinator.config).group;
      if (group.commit == cluster::OffsetCommit::kAuto) include(group.auto_commit_interval);
      include(group.heartbeat_interval);
    }
  }
  return period;
}

void copy_commit(const measure::CommitStages& from, std::size_t index, Time at, measure::CommitStages& to) {
  to.lingered_ns.push_back(from.lingered_ns[index]);
  to.leader_durable_ns.push_back(from.leader_durable_ns[index]);
  to.replicated_ns.push_back(from.replicated_ns[index]);
  to.total_ns.push_back(from.total_ns[index]);
  to.when.push_back(from.when[index]);
  to.at.push_back(at);
}

}  // namespace
}  // namespace time_skipping

void TimeSkipper::begin(const Scenario& scenario, const cluster::ClusterSpec& spec, world::World& world, Time start,
                        std::uint64_t seed) {
  if (!scenario.skip_settled || obstacle_to_skipping(scenario, spec)) return;
  spec_ = &spec;
  rng_ = kraft::Rng::stream(seed, 0, "skipped time");
  least_sample_ = sample_for_expectations(scenario, spec);
  longest_retry_ = longest_retry(spec);
  longest_timeout_ = longest_server_timeout(spec);
  longest_wait_ = std::max(longest_wait(spec), longest_timeout_);
  start_ = disturbed_at_ = start;
  first_check_ = start + scenario.skip_after;
  check_at(world, start);
}

void TimeSkipper::end(model::Cluster& cluster) {
  disturb(cluster);
  first_check_ = kraft::kNever;
  check_at(cluster.world(), kraft::kNever);
}

void TimeSkipper::check_at(world::World& world, Time at) {
  world.cancel(timer_);
  timer_at_ = std::max(at, first_check_);
  if (at != kraft::kNever) timer_ = schedule(world, timer_at_, Due::kSkip, 0);
}

void TimeSkipper::disturb(model::Cluster& cluster) {
  world::World& world = cluster.world();
  if (world.now() < start_) return;
  if (is_control_suspended()) resume_control(cluster);
  cluster.data().resume(world);
  if (is_data_suspended()) data_gaps_.back().to = world.now();
  disturbed_at_ = world.now();
  sampled_since_ = confirmed_at_ = kraft::kNever;
  const Time next = std::max(world.now() + time_skipping::kAfterChange, first_check_);
  if (timer_at_ > next) check_at(world, next);
}

void TimeSkipper::before_due(std::uint32_t kind, model::Cluster& cluster) {
  if (time_skipping::is_change(kind)) disturb(cluster);
}

void TimeSkipper::after_event(const std::vector<cluster::Observation>& observations, std::size_t faults,
                              model::Cluster& cluster) {
  for (const cluster::Observation& observation : observations) {
    if (holds_alternative<cluster::RoundStarted>(observation.fact)) last_round_at_ = observation.at;
  }
  const bool has_resumed = is_data_suspended() && !cluster.data().is_suspended();
  if (std::exchange(faults_, faults) != faults || has_resumed ||
      !std::ranges::all_of(observations, time_skipping::is_routine)) {
    disturb(cluster);
  }
}

void TimeSkipper::check(model::Cluster& cluster, const RunState& run) {
  using namespace time_skipping;
  world::World& world = cluster.world();
  timer_at_ = kraft::kNever;
  if (is_data_suspended() && world.now() >= data_resumes_at_) return disturb(cluster);
  Time next = world.now() + 2 * kLead;  // an election has then had its effect
  if (is_control_suspended()) {
    resume_control(cluster);
  } else {
    next = is_data_suspended() ? suspend_control(cluster, run) : suspend_data(cluster, run);
  }
  check_at(world, is_data_suspended() ? std::min(next, data_resumes_at_) : next);
}

Time TimeSkipper::suspend_data(model::Cluster& cluster, const RunState& run) {
  using namespace time_skipping;
  const world::World& world = cluster.world();
  data::DataPlane& data = cluster.data();
  const Time now = world.now();
  const Duration quiet = now - disturbed_at_;
  const Time later = now + std::max(kAfterChange, quiet / 20);
  if (quiet < kAfterChange) return disturbed_at_ + kAfterChange;
  const Steadiness of_data = data.steadiness(world);
  // A backlog that is being worked off does not represent the time after it.
  if (of_data == Steadiness::kChanging) {
    sampled_since_ = kraft::kNever;
    return later;
  }
  if (sampled_since_ == kraft::kNever) {
    sampled_since_ = now;
    busy_before_sample_ = world.link_busy_times();
    data.begin_sample(now);
    heartbeats_.begin(cluster);
  }

  const world::World::Outlook outlook = world.outlook(is_change);
  Duration sample = outlook.next_change - now > kLongGap && !data.is_recovering() ? kLongSample : kShortSample;
  std::vector<NodeId> nodes = cluster::ids_of(spec_->brokers);
  // A group commits before and after the suspension, so that its commits tell whether it has read the skipped records.
  Duration commit_interval{};
  Duration write_interval{};
  for (std::int32_t index = 0; const cluster::DataClients& clients : cluster.control().data_clients()) {
    nodes.push_back(cluster::data_client_id(index++));
    if (clients.commit == cluster::OffsetCommit::kAuto) {
      commit_interval = std::max(commit_interval, data::client_config(clients).group.auto_commit_interval);
    }
    if (!clients.reads) write_interval = std::max(write_interval, data::write_interval(clients));
  }
  sample = std::max({sample, least_sample_, commit_interval + 2 * write_interval});
  if (now < sampled_since_ + sample) return sampled_since_ + sample;
  const Steadiness steadiness = std::min(of_data, steadiness_among(nodes, world));
  const bool waits = steadiness == Steadiness::kWaiting;
  // A timeout of the control plane, which is suspended later, resumes the data plane if it changes anything.
  const Duration patience = waits && data.has_stranded_client(world) ? longest_wait_ : longest_retry_;
  if (run.awaits_condition || steadiness == Steadiness::kChanging || (waits && quiet < patience)) return later;
  if (has_nearly_full_link(world, busy_before_sample_, now - sampled_since_)) return later;

  const bool loses_power =
      outlook.next_change != kraft::kNever && run.may_cut_power_by(outlook.next_change + data::kWritebackDelay);
  Duration lead = kLead + commit_interval + (loses_power ? Duration(data::kWritebackDelay) : Duration{});
  lead += waits ? rng_.between(kRetryPeriods, 2 * kRetryPeriods) : rng_.between({}, kLead);
  data_resumes_at_ = before(outlook.next_change, lead);
  if (const Duration period = common_period(data.cycle(), cluster.control().data_clients(), *spec_);
      period > Duration{} && data_resumes_at_ != kraft::kNever) {
    data_resumes_at_ -= (data_resumes_at_ - now) % period;
  }
  if (data_resumes_at_ < now + kShortestSkip) return kraft::kNever;
  data.suspend(cluster.control());
  data_gaps_.push_back({.sample_from = sampled_since_, .sample_to = now, .from = now});
  return now + kAfterChange;
}

Time TimeSkipper::suspend_control(model::Cluster& cluster, const RunState& run) {
  using namespace time_skipping;
  world::World& world = cluster.world();
  const Time now = world.now();
  const Duration quiet = now - disturbed_at_;
  const Time later = now + quiet / 4;
  if (quiet < fencing_time(*spec_)) return disturbed_at_ + fencing_time(*spec_);
  if (last_round_at_ > now - fencing_time(*spec_) / 2 && has_disruptive_voters(*spec_)) return later;
  const std::vector<NodeId> nodes = servers_of(*spec_);
  Steadiness steadiness = steadiness_among(nodes, world);
  const bool lacks_node = steadiness != Steadiness::kFlowing ||
                          !std::ranges::all_of(nodes, [&](NodeId node) { return world.exists(node); });
  const world::World::Outlook outlook = world.outlook(is_change);
  if (steadiness == Steadiness::kChanging || outlook.retransmits ||
      (lacks_node && has_short_metadata_retention(*spec_)))
    return later;

  if (confirmed_at_ == kraft::kNever) {
    const bool any_stops = std::ranges::any_of(nodes, [&](NodeId node) { return world.is_stopping(node); });
    const Duration patience = any_stops ? longest_wait_ : longest_timeout_;
    // Listing what is pending visits every partition, so it is left until it can make a difference.
    if (steadiness == Steadiness::kWaiting && quiet < patience) return disturbed_at_ + patience;
    for (const measure::Pending& item : run.pending())
      steadiness = std::min(steadiness, steadiness_of(item, cluster.data()));
    if (steadiness == Steadiness::kChanging) return later;
    if (steadiness == Steadiness::kWaiting && quiet < patience) return disturbed_at_ + patience;
    confirmed_at_ = now;
    Duration lead = std::max(2 * kLead, heartbeats_.end(cluster));
    // Connection attempts all restart at the resumption, and need some rounds to drift apart.
    if (steadiness == Steadiness::kWaiting) lead = std::max(lead, 2 * kRetryPeriods);
    // The random lead gives new phases to the timers that cannot be moved.
    control_resumes_at_ = std::min(data_resumes_at_, before(outlook.next_change, lead));
    control_resumes_at_ = before(control_resumes_at_, rng_.between({}, lacks_node ? kRetryPeriods : kTimerPeriods));
  }
  if (control_resumes_at_ < now + kShortestSkip) return kraft::kNever;
  if (outlook.is_busy) return now + rng_.between(10ms, 200ms);
  const Time election = next_election(cluster);
  if (election < now + kLead + kShortestSkip) return std::max(now, election) + kLead;
  world.suspend(control_threads());
  gaps_.push_back({.sample_from = sampled_since_, .sample_to = confirmed_at_, .from = now});
  return std::min(control_resumes_at_, before(election, kLead));
}

std::vector<world::ThreadOf> TimeSkipper::control_threads() const {
  std::vector<world::ThreadOf> threads;
  for (const kraft::NodeId node : time_skipping::servers_of(*spec_)) {
    for (world::ThreadNumber number = 0; number < world::kThreads; ++number) {
      if (number != data::DataPlane::kThread || !cluster::is_broker(node)) threads.emplace_back(node, number);
    }
  }
  return threads;
}

Time TimeSkipper::next_election(model::Cluster& cluster) const {
  Time first = kraft::kNever;
  cluster::TimerPhases probe([&](std::string_view task, Duration period, Duration remaining) {
    const Time due = cluster.world().now() + remaining;
    // A task that is overdue belongs to a paused process.
    if (time_skipping::is_election(task) && remaining >= Duration{} && due - period < sampled_since_)
      first = std::min(first, due);
    return std::optional<Duration>();
  });
  cluster.apply_phases(probe);
  return first;
}

void TimeSkipper::resume_control(model::Cluster& cluster) {
  Gap& gap = gaps_.back();
  gap.to = cluster.world().now();
  cluster.world().resume(control_threads(), gap.sample_to - (gap.sample_to - gap.sample_from) / 2);
  cluster::TimerPhases phases(
      [&](std::string_view task, Duration period, Duration remaining) -> std::optional<Duration> {
        const bool keeps_schedule = time_skipping::is_election(task) || task == kraft::kFenceCheckTask;
        if (!keeps_schedule || remaining < Duration{}) return std::nullopt;
        return cluster::TimerPhases::after_skip(period, remaining, gap.to - gap.from);
      },
      heartbeats_.resumed_at(gap.to));
  cluster.apply_phases(phases);
}

std::vector<cluster::RecordsFailed> TimeSkipper::unreported(const model::Cluster& cluster) const {
  return cluster.data().failed_while_suspended(cluster.world().now());
}

/// The samples before each gap are repeated at their own rate, for at most kMostRepeated in all.
void TimeSkipper::complete(const model::Cluster& cluster, measure::Measures& measures) const {
  constexpr Duration kMostRepeated = std::chrono::hours(48);
  const Time now = cluster.world().now();
  const Duration zero = start_.time_since_epoch();
  measures.skipped_data = cluster.data().skipped(now);
  for (const Gap& gap : gaps_) measures.skipped += std::min(gap.to, now) - gap.from;

  const measure::CommitStages simulated = std::exchange(measures.commit, {});
  const auto index_of = [&](Time at) {
    return static_cast<std::size_t>(std::ranges::lower_bound(simulated.at, at - zero) - simulated.at.begin());
  };
  std::size_t next = 0;
  std::int64_t unsampled_commits = 0;
  const auto copy_until = [&](std::size_t end) {
    for (; next < end; ++next) time_skipping::copy_commit(simulated, next, simulated.at[next], measures.commit);
  };
  for (const Gap& gap : gaps_) {
    copy_until(index_of(gap.from));
    const std::size_t first = index_of(gap.sample_from);
    const std::size_t count = index_of(gap.sample_to) - first;
    if (count == 0) continue;
    const Duration step =
        (gap.sample_to - gap.sample_from) / static_cast<std::int64_t>(count) * (1 + measures.skipped / kMostRepeated);
    std::size_t repeated = 0;
    for (Time at = gap.from + step; at < std::min(gap.to, now); at += step) {
      time_skipping::copy_commit(simulated, first + repeated++ % count, at - zero, measures.commit);
    }
    unsampled_commits += static_cast<std::int64_t>((repeated + count - 1) / count);
  }
  copy_until(simulated.at.size());
  mark_unsampled_commits(unsampled_commits, measures.commit);

  std::int64_t unsampled_writes = 0;
  for (const Gap& gap : data_gaps_) {
    const Duration sample = gap.sample_to - gap.sample_from;
    unsampled_writes += (std::min(gap.to, now) - gap.from + sample - Duration(1)) / sample;
  }
  mark_unsampled_writes(unsampled_writes, now - start_, measures.data);
}

}  // namespace kraftsim::scenario
