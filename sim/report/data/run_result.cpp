// The metrics and the short tables of a run follow from the catalogue.
#include "sim/report/data/run_result.hpp"

#include <fmt/format.h>

#include <regex>
#include "sim/analysis/experiment/summary.hpp"
#include "sim/model/faults/obstacle_names.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/observe/measure/watched_faults.hpp"
#include "sim/observe/narrative/availability_effects.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/report/data/run_fields.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/html/events.hpp"
#include "sim/report/run/elections.hpp"
#include "sim/report/run/page.hpp"
#include "sim/report/sweep_notes.hpp"

namespace kraftsim::report {
namespace run_declaration {
namespace {

using measure::Measures;
using scenario::RunResult;
using Runs = std::vector<RunResult>;

Field catalogue_table(const measure::TableCard& table) {
  Fields columns;
  for (const measure::ColumnCard& card : columns_of(table)) {
    const auto declare = [&](auto value_of) {
      return field(std::string(card.name), std::string(card.what),
                   [value_of](const Measures& measures, RowNumber row) { return value_of(measures, row.value); });
    };
    columns.push_back(visit(declare, card.value).in(line(card.unit)));
  }
  const auto numbers = [&table](const Measures& measures) { return std::vector<char>(table.rows(measures)); };
  return rows(std::string(table.name), std::string(table.what), numbers, columns);
}

Field catalogue_tables() {
  Fields tables;
  for (const measure::TableCard& table : measure::tables()) {
    if (table.timeline) tables.push_back(catalogue_table(table));
  }
  return record("tables", "the short tables of the run; --table prints any table", &RunResult::measures, tables);
}

Named<std::int64_t> run_metrics(const Measures& measures) {
  Named<std::int64_t> values;
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.per != "run" || missing_input(metric, measures)) continue;
    if (const auto sample = metric.sample(measures, 0)) values.emplace_back(metric.name, sample->value);
  }
  return values;
}

std::vector<std::string_view> run_metric_names() {
  std::vector<std::string_view> names;
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.per == "run") names.push_back(metric.name);
  }
  return names;
}

Named<std::int64_t> lower_bounds(const Measures& measures) {
  Named<std::int64_t> bounds;
  for (const measure::Metric& metric : measure::metrics()) {
    if (!metric.can_be_open()) continue;
    std::optional<std::int64_t> largest;
    for (const measure::Sample& sample : metric.observed(measures)) {
      if (sample.open) largest = std::max(largest.value_or(0), sample.value);
    }
    if (largest) bounds.emplace_back(metric.name, *largest);
  }
  return bounds;
}

Field latencies() {
  using measure::Sorted;
  const auto distributions = [](const Measures& measures) {
    Named<Sorted> all;
    for (const measure::Metric& metric : measure::metrics()) {
      if (metric.role == measure::Role::kLatency || metric.per == "batch")
        all.emplace_back(metric.name, Sorted(metric.samples(measures)));
    }
    return all;
  };
  const auto quantile = [](std::uint32_t millionths) {
    return [millionths](const Sorted& samples) { return samples.quantile(millionths); };
  };
  return by_first_column(
      rows("latencies", "the distribution of each latency, in nanoseconds", distributions,
           {field("metric", "its name", [](const std::string& name) { return name; }),
            field("count", "number of samples", &Sorted::count), field("p50", "the median", quantile(500'000)),
            field("p90", "the 90th percentile", quantile(900'000)),
            field("p99", "the 99th percentile", quantile(990'000)), field("max", "the maximum", &Sorted::max)}));
}

Field availability() {
  using measure::Availability;
  using measure::PartitionGroup;
  using measure::PartitionLoss;
  using measure::PartitionOutage;
  const Fields group{field("partitions", "number of partitions", &PartitionGroup::partitions),
                     field("replicas", "their replication factor", &PartitionGroup::replicas),
                     field("min_isr", "their min.insync.replicas", &PartitionGroup::min_isr),
                     field("topics", "some of their topics", &PartitionGroup::topics),
                     field("has_more_topics", "whether others are omitted", &PartitionGroup::has_more_topics)};
  const auto covered = [](bool readers) {
    return [readers](const Measures& measures) { return measure::covered_partitions(measures, readers); };
  };
  return record(
      "availability", "the availability of all partitions for acks=all writes", &Measures::availability,
      {field("partitions", "partitions of the cluster", &Availability::partitions),
       rows("outages", "each outage of a group of partitions", &Availability::outages,
            Fields{field("from_ns", "its start", &PartitionOutage::from),
                   field("to_ns", "its end", &PartitionOutage::to),
                   field("lower_bound", "whether it had not ended with the run", &PartitionOutage::open),
                   field("longest_ns", "the longest wait of one partition", &PartitionOutage::longest),
                   field("condition", "why they were unavailable", &PartitionOutage::condition)} +
                with(&PartitionOutage::group, group)),
       rows("losses", "each loss of acknowledged data", &Availability::losses,
            Fields{field("at_ns", "its time", &PartitionLoss::at), field("cause", "its cause", &PartitionLoss::cause)} +
                with(&PartitionLoss::group, group)),
       field("producer_partitions", "partitions that producers cover", covered(false)),
       field("consumer_partitions", "partitions that consumers cover", covered(true)),
       field("longest_at_least_ns", "the longest outage, if its end is unknown", &Availability::longest_at_least),
       record("controller_view", "what the controller believed, if it differs",
              [](const Availability& all) { return all.controller_offline ? &all : nullptr; },
              {field("offline", "partitions that it counted as offline", &Availability::controller_offline),
               field("still_served", "those that still served clients", &Availability::served_while_offline)})});
}

Field metadata_disks() {
  using cluster::DiskUsage;
  return rows(
      "metadata_disks", "each metadata disk that has a disk.size", &Measures::disks,
      {field("node", "its node", &DiskUsage::node), field("capacity_bytes", "its size", &DiskUsage::capacity),
       field("peak_bytes", "its highest usage", &DiskUsage::peak_bytes),
       field("filled", "whether it became full", &DiskUsage::filled),
       field("log_bytes_per_hour", "growth of the log",
             [](const DiskUsage& disk) { return only_if(disk.log_bytes_per_hour > 0, disk.log_bytes_per_hour); }),
       field("full_after_ns", "forecast of the time until it is full", &DiskUsage::full_after),
       field("bounded_at_bytes", "the usage at which retention bounds it", &DiskUsage::bounded_at)});
}

Field rolling_restarts() {
  using cluster::RollStep;
  using measure::RollResult;
  return rows(
      "rolling_restarts", "each rolling restart", &Measures::rolls,
      {field("fault", "its description", &RollResult::fault).key(),
       field("outcome", "completed, gave_up or unfinished", &RollResult::outcome),
       field("from_ns", "its start", &RollResult::from), field("to_ns", "its end", &RollResult::to),
       field("nodes", "processes to restart", &RollResult::processes),
       field("done", "those that it restarted", [](const RollResult& roll) { return roll.restarted.size(); }),
       field("blocked_at", "the node at which it waits", &RollResult::node),
       field("obstacle", "the type of what it waits for",
             [](const RollResult& roll) { return only_if(!roll.reason.empty(), roll.obstacle.kind); }),
       field("reason", "what it waits for", &RollResult::reason),
       rows("steps", "the restart of each node", &RollResult::steps,
            {field("node", "the node", &RollStep::node), field("stopped_ns", "when it was stopped", &RollStep::stopped),
             field("killed", "whether its grace period expired", &RollStep::killed),
             field("started_ns", "when it was started", &RollStep::started),
             field("serving_ns", "when it served again", &RollStep::serving)})});
}

Field impact() {
  using measure::ImpactRow;
  const auto table = [](const scenario::Scenario& scenario, const RunResult& run) {
    return measure::impact_table(run.measures, scenario.spec(run.coordination));
  };
  return rows(
      "impact", "the impact on each area of the cluster", table,
      {field("area", "the area", &ImpactRow::area),
       field("label", "its title", [](const ImpactRow& row) { return title(row.area); }),
       field("status", "ok, affected, or not_simulated if an impact could not be ruled out", &ImpactRow::status),
       field("text", "the impact as a phrase", &ImpactRow::text)});
}

Field liveness() {
  using scenario::LivenessResult;
  return record("liveness", "the liveness check, if the scenario has one", &RunResult::liveness,
                {field("began_ns", "when the faults were healed", &LivenessResult::began),
                 field("bound_ns", "the time allowed for recovery", &LivenessResult::bound),
                 field("core", "the nodes that had to recover", &LivenessResult::core),
                 field("duration_ns", "the time that they took", &LivenessResult::took)});
}

}  // namespace
}  // namespace run_declaration

Fields one_run_fields() {
  using namespace run_declaration;
  const Fields totals{
      field("violated_at_ns", "time of the violation",
            [](const RunResult& run) { return only_if(run.verdict == scenario::Verdict::kViolated, run.violated_at); }),
      field("events", "events simulated", &RunResult::events),
      field("simulated_ns", "simulated time, from the start of the cluster", &RunResult::simulated),
      field("skipped_ns", "settled time that was skipped", &Measures::skipped),
      field("skipped_data_plane_ns", "that, and the time in which only clients were skipped", &Measures::skipped_data),
      field("ended_ns", "the end of the run",
            [](const RunResult& run) { return run.simulated - run.began.value_or(kraft::Time{}).time_since_epoch(); }),
      field("wall_ns", "wall-clock time of the run", &RunResult::wall),
      field("summary", "the impact on clients in one sentence", &Measures::summary),
      field("data_loss", "observed, or possible for records that are not simulated",
            [](const Measures& measures) { return measure::data_loss(measures); }),
      impact(),
      rows("timeline", "what happened, in order", &Measures::story, timeline_fields())};
  const Fields details{
      catalogue_tables(),
      record("operations", "the metadata operations of the workload", &Measures::operations,
             {field("errors", "by error, how many failed", &measure::Operations::errors),
              field("unanswered", "how many had no response", &measure::Operations::unanswered)}),
      field("metrics", "the metrics that have one value for each run", &run_metrics)
          .where("propertyNames", {{"enum", run_metric_names()}}),
      latencies(),
      field("lower_bounds", "the metrics that are only lower bounds, each with its largest", &lower_bounds),
      rows("not_modelled", "behaviour that the run depends on and lacks", &Measures::not_modelled,
           not_modelled_fields()),
      rows("expect", "the scenario's expectations", &RunResult::expect, expectation_fields()),
      liveness(),
      field("markers", "how often each coverage marker was hit",
            [](const RunResult& run) { return marker_counts(run.markers); }),
      availability(),
      metadata_disks(),
      rolling_restarts()};
  return with(&RunResult::measures, Fields{field("coordination", "the metadata mode", &RunResult::coordination).key()} +
                                        ending_fields() + totals + failover_tables(failover_fields()) + details +
                                        engine_run_fields());
}

Layout run_layout() {
  using run_declaration::Runs;
  return {.name = "run",
          .description = "One seed of a scenario, in each of its metadata modes.",
          .fields = {rows("runs", "one run for each metadata mode", &itself<Runs>, one_run_fields()),
                     rows(
                         "different_roles", "faults that hit different roles in the metadata modes",
                         [](const scenario::Scenario& scenario, const Runs& runs) {
                           return different_roles(scenario, runs);
                         },
                         different_roles_fields())},
          .main_table = "runs"};
}

VerdictReason reason_of(const scenario::RunResult& run) {
  ENSURE(run.verdict != scenario::Verdict::kHeld);
  if (run.verdict == scenario::Verdict::kViolated) return {"violation", run.invariant.value_or(""), 1, run.detail};
  return {line(run.reason.code), run.reason.subject, 1, run.detail};
}

Result run_result(const scenario::Scenario& scenario, const std::vector<scenario::RunResult>& runs,
                  const std::string& command, bool with_events) {
  ENSURE(!runs.empty());
  Heading heading{.command = command.empty() ? reproduce_line(scenario, runs.front()) : command,
                  .scenario = identity_of(scenario),
                  .seeds = std::to_string(runs.front().seed),
                  .summary = run_summary(runs)};
  std::vector<SideCaveats> caveats;
  for (const scenario::RunResult& run : runs) {
    ENSURE_EQ(run.seed, runs.front().seed);
    heading.verdict = worse_of(heading.verdict, run.verdict);
    if (run.verdict != scenario::Verdict::kHeld) heading.reasons.push_back(reason_of(run));
    heading.wall_ns += run.wall.count();
    caveats.push_back({.label = line(run.coordination), .runs = 1, .caveats = caveats_of(run.measures, run.seed)});
  }
  heading.caveats = caveat_texts(caveats);
  for (const SidesDiffer& roles : different_roles(scenario, runs)) heading.caveats.push_back(roles.text);
  return {.layout = run_layout,
          .heading = std::move(heading),
          .body = body_of(scenario, runs),
          .content = [&](doc::Page& page) { add_runs(scenario, runs, page); },
          .chart_data =
              [&, with_events] {
                scenario::Document all = scenario::Document::array();
                for (const scenario::RunResult& run : runs)
                  all.push_back(timeline_data(scenario, run, /*with_series=*/true, with_events));
                return all;
              }};
}

scenario::Document timeline_data(const scenario::Scenario& scenario, const scenario::RunResult& run, bool with_series,
                                 bool with_events) {
  return timeline_data(scenario, run.seed, object_of(one_run_fields(), Scope(), scenario, run), with_series,
                       with_events ? packed_events(run) : "");
}

scenario::Document live_timeline(const scenario::Scenario& scenario, const scenario::RunResult& run,
                                 std::int64_t now_ns) {
  scenario::Document chart = timeline_data(scenario, run, /*with_series=*/false, /*with_events=*/false);
  chart["ended_ns"] = now_ns;
  doc::Page page;
  if (run.verdict == scenario::Verdict::kViolated)
    page.section("Violation").add(doc::Paragraph{doc::sentence(failure_phrase(run))});
  doc::Items gaps;
  for (const measure::NotModelled& gap : run.measures.not_modelled)
    gaps.push_back({.text = gap.text, .tone = doc::Tone::kWarning});
  page.section("Not modelled").add(std::move(gaps));
  page.section(title(run.coordination)).add(live_viewer(run.measures));
  page.section("Elections").add(election_items(run.measures));
  return {{"html", as_html(page.sections)}, {"charts", scenario::Document::array({std::move(chart)})}};
}

}  // namespace kraftsim::report
