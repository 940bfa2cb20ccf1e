// The faults are added after the warm-up, when the leader is known.
#include "sim/analysis/forecast/episode_run.hpp"

#include <algorithm>

#include "sim/model/spec/recovery_spec.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/run/skip_rules.hpp"
#include "sim/run/stepping.hpp"
#include "sim/scenario/fault_text.hpp"

namespace kraftsim::forecast {
namespace episode_run {
namespace {

using namespace std::chrono_literals;
using cluster::Target;
using kraft::Time;
using measure::Missed;

using Outages = std::multimap<Time, Time>;  // their ends by their starts

/// An open one ends at `end`.
Outages outages_of(const measure::Measures& measures, Missed::What what, Time end) {
  Outages outages;
  for (const Missed& outage : measures.missed) {
    if (outage.what == what) outages.emplace(outage.from, outage.to.value_or(std::max(end, outage.from)));
  }
  return outages;
}

Outages stalls_of(const measure::Measures& measures, std::size_t client, Time end) {
  Outages outages;
  for (const measure::ClientStall& stall : measures.data.stalls) {
    if (std::cmp_equal(stall.client, client))
      outages.emplace(stall.from, stall.open ? std::max(end, stall.from) : stall.from + stall.length);
  }
  return outages;
}

/// Joined where they overlap.
std::vector<Duration> lengths_of(const Outages& outages) {
  std::vector<Duration> lengths;
  Time reached = Time::min();
  for (const auto& [from, to] : outages) {
    if (from > reached) lengths.emplace_back();
    lengths.back() += std::max(to, reached) - std::max(from, reached);
    reached = std::max(reached, to);
  }
  return lengths;
}

/// The records of some producers.
struct Writes {
  double all = 0;
  double late = 0;
  Duration slowest{};

  void add(const cluster::WriteStatistics& writes, Duration objective) {
    using enum cluster::WriteOutcome;
    all += static_cast<double>(writes.blocked());
    late += static_cast<double>(writes.late(objective));
    for (const cluster::WriteOutcome outcome : {kCompleted, kPending, kFailed}) {
      for (const auto& [key, bucket] : writes.latencies(outcome).buckets()) {
        all += static_cast<double>(bucket.records);
        slowest = std::max(slowest, bucket.longest);
      }
    }
  }
  [[nodiscard]] double late_share() const { return all > 0 ? late / all : 0; }
};

/// Whether the mean latency rises through ten consecutive periods, by a Mann-Kendall test. Without a trend, at most two
/// of their 45 pairs are out of order in one run of 67,000.
bool has_rising_latency(const cluster::WriteStatistics& writes) {
  constexpr std::size_t kPeriods = 10;
  constexpr int kMostOutOfOrder = 2;
  const std::vector<cluster::WriteInterval>& intervals = writes.intervals();
  std::array<cluster::WriteInterval, kPeriods> periods{};
  for (std::size_t i = 0; i < intervals.size(); ++i) periods.at(i * kPeriods / intervals.size()).merge(intervals[i]);
  const auto mean = [](const cluster::WriteInterval& period) {
    return period.total_microseconds / std::max<std::int64_t>(1, period.completed);
  };
  int out_of_order = 0;
  for (std::size_t later = 1; later < kPeriods; ++later) {
    for (std::size_t earlier = 0; earlier < later; ++earlier) {
      const bool rises = periods.at(later).pending > 0 && periods.at(later).completed == 0;
      out_of_order += rises || mean(periods.at(later)) > mean(periods.at(earlier)) ? 0 : 1;
    }
  }
  return out_of_order <= kMostOutOfOrder;
}

/// One run. Its arguments must outlive it.
class Runner {
 public:
  Runner(const Model& model, const Configuration& configuration, const scenario::Scenario& scenario, std::uint64_t seed,
         const KeepGoing& keep_going)
      : model_(model),
        configuration_(configuration),
        spec_(scenario.clusters.front()),
        keep_going_(keep_going),
        run_(scenario, spec_.coordination, seed, {}) {}

  /// It simulates at least the time `least`.
  std::optional<Outcome> run(const std::vector<Failure>& failures, Duration least = {}) && {
    if (!run_to(run_, 1s, keep_going_)) return std::nullopt;
    if (run_.is_over()) throw NoForecast("the cluster does not start: " + run_.result().detail);
    last_end_ += least;
    for (const Failure& failure : failures) add(failure, /*counts_from_leader=*/failures.size() == 1);
    const std::optional<scenario::Settling> settling =
        run_until_settled(run_, {.earliest = last_end_ + 1s, .limit = last_end_ + patience()}, keep_going_);
    if (!settling) return std::nullopt;
    outcome_.unrecovered = scenario::describe(settling->pending, spec_.naming());
    measure_outcome(/*has_failures=*/!failures.empty());
    return std::move(outcome_);
  }

 private:
  /// After the last failure, until the cluster counts as not recovering by itself.
  [[nodiscard]] Duration patience() const {
    constexpr Duration kLongestRecovery = std::chrono::days(7);
    const Duration recovery = cluster::recovery_allowance(spec_, last_end_, /*wiped=*/true).value_or(1h);
    return 2 * scenario::longest_wait(spec_) + 2 * std::min(recovery, kLongestRecovery) + rolling_;
  }

  /// The position of the unit that is the active controller or the coordinators' leader; 0 if none is.
  [[nodiscard]] std::size_t leading_unit(const std::vector<Unit>& units) const {
    kraft::Rng unused(0);
    for (const Target::Kind role : {Target::Kind::kActiveController, Target::Kind::kLeader}) {
      for (const kraft::NodeId leader : run_.plane().resolve({.kind = role}, unused)) {
        for (const kraft::NodeId node : run_.plane().world().sharing(leader)) {
          const auto found = std::ranges::find(units, Unit{cluster::target_of(node, spec_.coordination)});
          if (found != units.end()) return static_cast<std::size_t>(found - units.begin());
        }
      }
    }
    return 0;
  }

  void inject(Duration at, const cluster::FaultAction& action) {
    const cluster::Fault fault{.at = Time(at), .action = action, .latest = Time(at)};
    outcome_.faults.push_back(scenario::to_json(fault));
    run_.add(fault);
  }

  void add(const Failure& failure, bool counts_from_leader) {
    const std::vector<Unit>& units = configuration_.units[failure.source];
    if (failure.unit >= units.size()) return;
    const Unit& unit = units[(failure.unit + (counts_from_leader ? leading_unit(units) : 0)) % units.size()];
    const cluster::FaultAction action =
        scenario::with_length(scenario::with_targets(model_.sources[failure.source].rate.action, unit), failure.length);
    const Duration at = kEpisodeStart + failure.at;
    last_end_ = std::max(last_end_, at + failure.length);
    if (const auto* const roll = cluster::roll_plan(action)) {
      const Duration restart =
          roll->downtime + roll->wait + roll->initial_delay + 2min +
          cluster::recovery_allowance(spec_, roll->downtime + 1min, !roll->wipe.empty()).value_or(1h);
      rolling_ += std::min<Duration>(restart, 24h) * (std::ssize(spec_.brokers) + std::ssize(spec_.coordinators));
    }
    if (traits(action).scope == cluster::FaultScope::kMachine && !wipes_disks(action))
      erase_ephemeral_disks(at, action);
    inject(at, action);
  }

  /// A pod with ephemeral storage returns from a lost machine without its data.
  void erase_ephemeral_disks(Duration at, const cluster::FaultAction& power_loss) {
    cluster::CrashFault crash{.restart_after = span_of(power_loss), .machine = true, .wipe = true};
    for (const Target& target : scenario::first_targets(power_loss)) {
      for (const kraft::NodeId node : fixed_nodes(target, spec_).value_or(std::vector<kraft::NodeId>())) {
        if (configuration_.ephemeral.contains(node))
          crash.node.targets.push_back(cluster::target_of(node, spec_.coordination));
      }
    }
    if (!crash.node.targets.empty()) inject(at, crash);
  }

  void measure_outcome(bool has_failures) {
    const scenario::RunResult result = run_.result();
    const measure::Measures& measures = result.measures;
    const Settings& settings = model_.settings;
    if (run_.is_over()) {
      outcome_.unrecovered = run_.durability_lost().has_value() ? "the quorum lost state that its safety depends on"
                                                                : "the run ended early: " + result.detail;
    }
    const auto fills = [](const cluster::DiskUsage& disk) {
      return disk.full_after && *disk.full_after < scenario::kYear;
    };
    if (!has_failures && std::ranges::any_of(measures.disks, fills))
      outcome_.unrecovered = "a metadata disk fills up within a year";
    if (!has_failures && outcome_.unrecovered.empty() &&
        std::ranges::any_of(run_.write_statistics(), has_rising_latency)) {
      outcome_.unrecovered = "the latency of records keeps rising, because their rate exceeds a capacity";
    }
    const bool has_settled = outcome_.unrecovered.empty();
    const Time end =
        has_settled
            ? measures.end
            : std::max(Time(last_end_), settings.repair_time ? Time(last_end_ + *settings.repair_time) : measures.end);
    Values& values = outcome_.values;
    Values& growth = outcome_.growth;
    for (const auto& [quantity, what] : {std::pair{kController, Missed::What::kController},
                                         {kAcksAll, Missed::What::kAcksAll},
                                         {kWriting, Missed::What::kWriting}}) {
      growth[quantity] = measures.is_open(what) || run_.is_over() ? 1 : 0;
      for (const Duration length : lengths_of(outages_of(measures, what, end))) {
        values[quantity] += in_seconds(length);
        if (quantity == kAcksAll && length > settings.long_outage) ++values[kLongOutages];
      }
    }
    const measure::Availability availability = measures.availability.value_or(measure::Availability{});
    const measure::AvailabilitySample last = availability.at(measures.end);
    for (const auto condition :
         {measure::PartitionCondition::kNoLeader, measure::PartitionCondition::kLeaderUnavailable}) {
      growth[kLeaderless] += static_cast<double>(last.partitions[static_cast<std::size_t>(condition)]);
    }
    const double affected =
        last.total() > 0 ? static_cast<double>(last.total()) / static_cast<double>(availability.partitions) : 1;
    values[kLeaderless] = std::max(
        0.0, in_seconds(measures.unavailable.partitions) + growth[kLeaderless] * in_seconds(end - measures.end));
    measure_clients(measures, end, affected);
    values[kPartitionsWithLoss] = static_cast<double>(availability.partitions_with_loss());
    values[kLoss] = values[kPartitionsWithLoss] > 0 || measures.data.lost > 0 || measures.metadata_lost > 0 ? 1 : 0;
    if (has_settled || settings.repair_time) {
      growth = {};
      for (Harm& client : outcome_.clients) client.growth = {};
    }
    note_gaps(measures);
    outcome_.settled_after =
        in_seconds((has_settled || settings.repair_time ? end.time_since_epoch() : last_end_) - kEpisodeStart);
    outcome_.simulated = in_seconds(measures.end.time_since_epoch() - kEpisodeStart);
    outcome_.skipped = in_seconds(measures.skipped);
  }

  /// A stall that is open lasts until `end`, and delays the fraction `affected` of the writes.
  void measure_clients(const measure::Measures& measures, Time end, double affected) {
    const auto add_late_writes = [&](const Writes& writes, Harm& harm) {
      harm.growth[kLateWrites] = harm.growth[kWriting] * affected;
      harm.values[kLateWrites] = std::max(0.0, writes.late_share() * in_seconds(measures.end.time_since_epoch()) +
                                                   harm.growth[kLateWrites] * in_seconds(end - measures.end));
    };
    Writes together;
    for (std::size_t next = 0; const cluster::WriteStatistics& statistics : run_.write_statistics()) {
      const std::size_t client = next++;
      if (run_.plane().data_clients()[client].reads) continue;
      const Duration objective = model_.settings.objective.value_or(run_.plane().data_clients()[client].objective);
      together.add(statistics, objective);
      if (std::ranges::count(configuration_.clients, client) == 0) continue;
      Harm& harm = outcome_.clients.emplace_back();
      harm.growth[kWriting] = measures.data.impacts.at(client).open || run_.is_over() ? 1 : 0;
      for (const Duration length : lengths_of(stalls_of(measures, client, end)))
        harm.values[kWriting] += in_seconds(length);
      Writes own;
      own.add(statistics, objective);
      add_late_writes(own, harm);
    }
    add_late_writes(together, outcome_);
    outcome_.slowest_write = together.slowest;
  }

  void note_gaps(const measure::Measures& measures) {
    for (const QuantityRow& row : kQuantities) {
      std::optional<std::string> gap = hidden_by(measures, row.subject);
      if (row.subject == measure::Subject::kRecords) {
        if (outcome_.values[kLoss] > 0) continue;
        const bool is_at_risk =
            !outcome_.unrecovered.empty() && (measures.unfinished.records_at_risk || run_.is_over());
        if (!gap && is_at_risk) gap = "the repair of a cluster that does not recover can lose records";
      }
      if (gap) outcome_.gaps.emplace(row.name, *gap);
    }
  }

  const Model& model_;
  const Configuration& configuration_;
  const cluster::ClusterSpec& spec_;
  const KeepGoing& keep_going_;
  scenario::Run run_;
  Duration last_end_ = kEpisodeStart;
  Duration rolling_{};  // the most that its rolling restarts may take
  Outcome outcome_;
};

}  // namespace
}  // namespace episode_run

std::optional<Outcome> simulate_idle(const Model& model, const Configuration& configuration, std::uint64_t seed,
                                     const KeepGoing& keep_going) {
  scenario::Scenario unskipped = configuration.scenario;
  unskipped.skip_settled = false;
  return episode_run::Runner(model, configuration, unskipped, seed, keep_going).run({}, std::chrono::minutes(1));
}

std::optional<Outcome> simulate(const Model& model, const Configuration& configuration,
                                const std::vector<Failure>& failures, std::uint64_t seed, const KeepGoing& keep_going) {
  using episode_run::Runner;
  if (!failures.empty()) return Runner(model, configuration, configuration.scenario, seed, keep_going).run(failures);
  std::optional<Outcome> outcome =
      Runner(model, configuration, configuration.background, seed, keep_going).run({}, kBackgroundLength);
  if (!outcome) return outcome;
  // The run continues until the cluster has settled, so it is longer than the time that it stands for.
  const double share = in_seconds(kBackgroundLength) / (outcome->settled_after + in_seconds(kEpisodeStart));
  for (const Quantity quantity : {kController, kAcksAll, kWriting, kLeaderless, kLateWrites}) {
    outcome->values[quantity] *= share;
    for (Harm& client : outcome->clients) client.values[quantity] *= share;
  }
  return outcome;
}

}  // namespace kraftsim::forecast
