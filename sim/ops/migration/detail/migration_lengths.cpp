// The operator's actions are numbered in the order of the plan: the controllers start, each broker restarts ready
// for the move, each restarts with KRaft, each controller restarts without the migration
// (sim/model/migration/operator.cpp).
// What the drivers do stands in the measures.
#include "sim/ops/migration/detail/migration_lengths.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/scenario/built_in.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/stats/statistics.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {
namespace {

using kraft::Duration;
using kraft::Time;

/// When a driver entered that state first.
std::optional<Time> first(const scenario::RunResult& run, std::string_view state) {
  const auto& states = run.measures.migration;
  const auto found = std::ranges::find(states, state, &measure::Moving::state);
  return found == states.end() ? std::nullopt : std::optional(found->from);
}

/// Between which nine of ten further samples lie. Of n samples in order, a further one falls into each of the n + 1
/// gaps as often as into any other (Wilks 1941): their own 5 % and 95 % quantiles would hold too few. Below
/// kRunsForRange samples it is all that there is.
std::pair<std::int64_t, std::int64_t> nine_of_ten(std::span<const std::int64_t> sorted) {
  const std::size_t beside = (sorted.size() + 1) / (kRunsForRange + 1);  // gaps that are left out on each side
  const std::size_t first = beside == 0 ? 0 : beside - 1;
  return {sorted[first], sorted[sorted.size() - 1 - first]};
}

/// The driver's states between the first copy and dual write, which are the plan's step "metadata".
constexpr std::string_view kCopying[] = {"BECOME_CONTROLLER", "ZK_MIGRATION", "SYNC_KRAFT_TO_ZK",
                                         "KRAFT_CONTROLLER_TO_BROKER_COMM"};
constexpr std::uint64_t kTrialRuns = 3;
constexpr double kMuch = 0.3;  // of the CPUs: a trial counts for nothing while others took so much of them

struct Span {
  Time from{};
  Time to{};
};

/// When a run's steps were, by their ids.
std::map<std::string, Span> spans_of(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const cluster::ClusterSpec& spec = scenario.spec(cluster::Coordination::kMigration);
  const std::size_t brokers = spec.brokers.size();
  std::map<std::size_t, Time> acts;  // by their index in the operator's plan
  for (const measure::Entry& entry : run.measures.events) {
    if (entry.kind == measure::Kind::kMove && entry.planned) acts[*entry.planned] = entry.at;
  }
  std::map<std::string, Span> spans;
  const auto add = [&](const char* id, std::size_t begin, std::optional<Time> end) {
    if (begin < acts.size() && end) spans[id] = {acts[begin], *end};
  };
  const std::size_t first_roll = 1;
  const std::size_t second_roll = first_roll + brokers;
  const std::size_t end = second_roll + brokers;
  add("controllers", 0, first(run, "WAIT_FOR_BROKERS"));
  const std::optional<Time> copies = first(run, "BECOME_CONTROLLER");
  add("brokers_migrating", first_roll, copies);
  if (const std::optional<Time> both = first(run, "DUAL_WRITE"); both && copies) spans["metadata"] = {*copies, *both};
  if (end < acts.size()) add("brokers_kraft", second_roll, acts[end] - spec.migration.finalize);
  const auto controllers = static_cast<std::size_t>(std::ranges::count_if(
      spec.coordinators, [](const cluster::NodeSpec& node) { return !cluster::is_of_ensemble(node.id); }));
  if (end + controllers < acts.size()) add("finalised", end, acts[end + controllers]);  // he says that all is done
  return spans;
}

/// The longest that a partition took no writes, of those that began to stand within this time.
Duration no_writes(const scenario::RunResult& run, const Span& span) {
  Duration longest{};
  for (const measure::Entry& entry : run.measures.events) {
    if (entry.kind != measure::Kind::kWritingStood || entry.at < span.from || entry.at >= span.to) continue;
    longest = std::max(longest, entry.duration.value_or(Duration{}));
  }
  return longest;
}

}  // namespace

std::map<std::string, Duration> migration_lengths(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  std::map<std::string, Duration> lengths;
  for (const auto& [id, span] : spans_of(scenario, run)) lengths[id] = span.to - span.from;
  return lengths;
}

void add_lengths(tools::PlannedMigration& plan, const scenario::Scenario& scenario,
                 const std::vector<scenario::RunResult>& runs) {
  std::map<std::string, std::vector<std::int64_t>> all;
  std::map<std::string, Duration> stood;
  for (const scenario::RunResult& run : runs) {
    for (const auto& [id, span] : spans_of(scenario, run)) {
      all[id].push_back((span.to - span.from).count());
      stood[id] = std::max(stood[id], no_writes(run, span));
    }
  }
  plan.runs = runs.size();
  plan.restart = scenario.spec(cluster::Coordination::kMigration).migration.restart;
  for (tools::PlanStep& step : plan.steps) {
    const auto found = all.find(step.id);
    if (found == all.end() || found->second.size() < runs.size()) continue;
    const measure::Sorted samples(found->second);
    const auto [low, high] = nine_of_ten(samples.samples());
    step.length = tools::PlanLength{.low = Duration(low),
                                    .middle = Duration(*samples.quantile(500'000)),
                                    .high = Duration(high)};
    step.no_writes = stood[step.id];
  }
}

std::vector<tools::PlanTrials> migration_trials() {
  const scenario::Document kept = scenario::parse_document(scenario::migration_trials());
  std::map<std::int64_t, std::vector<Duration>> sizes;  // how long copying took, by the number of partitions
  for (const scenario::Document& trial : kept.at("trials")) {
    const scenario::Document& steps = trial.at("steps");
    const auto copied = steps.find("brokers_migrating");
    if (copied == steps.end() || copied->at("others_used").get<double>() >= kMuch) continue;
    Duration took{};
    for (const std::string_view state : kCopying) {
      const scenario::Document& states = copied->at("states");
      took += std::chrono::milliseconds(states.at(std::string(state)).get<std::int64_t>());
    }
    sizes[trial.at("partitions").get<std::int64_t>()].push_back(took);
  }
  std::vector<tools::PlanTrials> all;
  for (auto& [partitions, real] : sizes) {
    std::ranges::sort(real);
    scenario::Document same = kept.at("scenario");
    scenario::Document& topics = same.at("cluster").at("topics").at(0);
    topics["count"] = partitions / topics.at("partitions").get<std::int64_t>();
    same["duration"] = fmt::format("{}s", std::max<std::int64_t>(120, partitions / 20));  // as simulated.py
    const scenario::Scenario scenario = scenario::read_text(same.dump(), "kafka_migration.json");
    std::vector<std::int64_t> simulated;
    for (std::uint64_t seed = 1; seed <= kTrialRuns; ++seed) {
      const auto lengths =
          migration_lengths(scenario, scenario::run(scenario, cluster::Coordination::kMigration, seed, {}));
      const auto copy = lengths.find("metadata");
      if (copy != lengths.end()) simulated.push_back(copy->second.count());
    }
    if (const auto median = measure::Sorted(simulated).quantile(500'000)) {
      all.push_back({.partitions = partitions, .real = std::move(real), .simulated = Duration(*median)});
    }
  }
  return all;
}

}  // namespace kraftsim::report
