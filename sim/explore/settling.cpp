// The state of the quorum is cheap to check. That of brokers and clients needs the measures of the run so far, so it is
// checked only afterwards, and at growing intervals.
#include "sim/explore/settling.hpp"

#include <algorithm>
#include <chrono>

#include "sim/explore/catalog.hpp"

namespace kraftsim::explore {
namespace {

/// After the last request has failed, nothing would end an outage of metadata operations.
bool has_endless_load(const cluster::Workload& workload) {
  const auto is_endless = [](const cluster::CreateTopicsLoad& load) { return !load.until; };
  return !workload.administration.empty() || std::ranges::any_of(workload.create_topics, is_endless);
}

/// A broker that has not found the new controller after this long has been fenced, which is checked by itself.
bool awaits_brokers(const measure::Measures& measures, kraft::Time now, const cluster::ClusterSpec& spec) {
  if (measures.unfinished.brokers.empty() || measures.failovers.empty()) return false;
  const measure::Failover& last = measures.failovers.back();
  return now < last.fault_at + last.at(measure::Phase::kActive).value_or(Duration{}) + detection_time(spec);
}

std::optional<Unsettled> pending_in(const measure::Measures& measures, const world::World& world,
                                    const cluster::ClusterSpec& spec) {
  const auto is_open = [&](measure::Kind kind) {
    return std::ranges::any_of(measures.events, [&](const auto& entry) { return entry.kind == kind && entry.open; });
  };
  const measure::Unfinished& unfinished = measures.unfinished;
  if (unfinished.established || unfinished.ensemble_failover) return Unsettled::kQuorum;
  const auto runs_fenced = [&](const measure::Fenced& fenced) { return !fenced.to && world.exists(fenced.broker); };
  if (is_open(measure::Kind::kBrokersFenced) || unfinished.silent_broker ||
      awaits_brokers(measures, world.now(), spec) || measures.recovery.log_recovery_open ||
      measures.recovery.catch_up_open || std::ranges::any_of(measures.fencings, runs_fenced)) {
    return Unsettled::kBrokers;
  }
  const auto lasts = [&](const measure::Missed& outage) {
    return !outage.to && (outage.what != measure::Missed::What::kChanges || has_endless_load(spec.workload));
  };
  if (unfinished.recent_fault || std::ranges::any_of(measures.missed, lasts) ||
      std::ranges::any_of(measures.data.impacts, &measure::ClientImpact::commits_open)) {
    return Unsettled::kOutage;
  }
  const bool reassigns = std::ranges::any_of(measures.events, [&](const measure::Entry& entry) {
    const bool was_rejected = entry.nodes.empty() && !measures.operations.errors.empty();
    return entry.kind == measure::Kind::kReassignment && entry.open && !was_rejected;
  });
  if (measures.operations.unanswered > 0 || reassigns || is_open(measure::Kind::kDeletionWaiting)) {
    return Unsettled::kOperations;
  }
  const bool awaits_first_step = measures.coordination == cluster::Coordination::kMigration &&
                                 std::ranges::count(measures.events, measure::Kind::kMove, &measure::Entry::kind) == 0;
  if (awaits_first_step || is_open(measure::Kind::kMove) || unfinished.zookeeper_lags) return Unsettled::kMigration;
  return std::nullopt;
}

std::optional<Unsettled> pending_in(const scenario::Run& run, const cluster::ClusterSpec& spec) {
  if (!run.has_recovered()) return Unsettled::kQuorum;
  if (spec.brokers.empty()) return std::nullopt;
  return pending_in(run.result().measures, run.plane().world(), spec);
}

}  // namespace

std::string_view describe(Unsettled unsettled) {
  switch (unsettled) {
    case Unsettled::kQuorum: return "the quorum had not recovered";
    case Unsettled::kBrokers: return "a broker had not recovered";
    case Unsettled::kOutage: return "an outage had not ended";
    case Unsettled::kOperations: return "a metadata operation had not completed";
    case Unsettled::kMigration: return "the migration had not completed";
  }
  return {};
}

Duration last_planned_operation(const cluster::ClusterSpec& spec) {
  Duration last{};
  for (const auto& change : spec.workload.quorum_changes) last = std::max(last, change.at);
  for (const auto& change : spec.workload.partition_changes) last = std::max(last, change.at);
  for (const auto& load : spec.workload.create_topics) last = std::max(last, load.until.value_or(Duration{}));
  return last;
}

Settled run_until_settled(scenario::Run& run, const cluster::ClusterSpec& spec, Duration earliest, Duration limit,
                          Stepper& stepper) {
  constexpr Duration kLongestInterval = std::chrono::seconds(4);
  Duration interval = std::chrono::milliseconds(500);
  for (Duration at = std::min(earliest, limit);; at = std::min(at + interval, limit)) {
    stepper.run_to(run, at);
    if (run.is_over()) return {at};
    const std::optional<Unsettled> pending = pending_in(run, spec);
    if (!pending || at == limit) return {at, pending};
    if (run.has_recovered()) interval = std::min(2 * interval, kLongestInterval);
  }
}

}  // namespace kraftsim::explore
