// The report of one run (verdict, impact, timeline, elections, details, final state), and of a failure. Reports of many
// runs are in text_sweep.cpp.
#include "sim/report/text/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/digest.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/detail/text/clients_text.hpp"
#include "sim/report/text/elections_text.hpp"
#include "sim/report/detail/text/final_state_section.hpp"
#include "sim/report/text/story_text.hpp"
#include "sim/run/skip_rules.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using scenario::RunResult;
using scenario::Verdict;
using enum Table::Align;

std::string verdict_text(const RunResult& run, const Paint& paint) {
  const Verdict verdict = run.verdict;
  const auto loss = measure::data_loss(run.measures);
  switch (verdict) {
    case Verdict::kHeld: return loss ? paint.doubtful("passed with " + title(*loss)) : paint.good("passed");
    case Verdict::kViolated: return paint.bad(line(verdict));
    case Verdict::kInconclusive: return paint.doubtful(line(verdict));
  }
  return {};
}

std::string latencies_text(const measure::Measures& measures) {
  Table table({kLeft, kRight, kRight, kRight, kRight, kRight});
  table.row({"latency", "count", "p50", "p90", "p99", "max"});
  const auto row = [&](std::string_view name, const measure::Censored& samples) {
    if (samples.count() == 0) return;
    const auto cell = [&](std::uint32_t millionths) {
      const measure::Sample sample = *samples.quantile(millionths);
      return (sample.open ? "> " : "") + duration_text(sample.value);
    };
    table.row({std::string(name), count_text(samples.count()), cell(500'000), cell(900'000), cell(990'000),
               cell(1'000'000)});
  };
  for (const measure::Metric* latency : measure::latency_metrics()) {
    if (latency->clients != measure::ClientRole::kNone) continue;  // see client_latencies_text
    for (const measure::Metric* stage : stages_of(*latency)) {
      row(stage->name, measure::Censored(stage->observed(measures)));
    }
    row(latency->name, measure::Censored(latency->observed(measures)));
    if (latency->per != "batch") continue;
    const auto at = [&](measure::When when) { return measure::Censored(measure::commit_latency(measures, when)); };
    if (at(measure::When::kDuring).count() + at(measure::When::kAfter).count() == 0) continue;
    row("  before the first fault", at(measure::When::kBefore));
    row("  during faults", at(measure::When::kDuring));
    row("  after faults", at(measure::When::kAfter));
  }
  return table.text(2);
}

/// "operations: 258 succeeded, 4 failed (REQUEST_TIMED_OUT 3, NOT_CONTROLLER 1)".
std::string operations_text(const measure::Operations& operations) {
  if (operations.ok + operations.failed + operations.unanswered == 0) return {};
  std::string errors;
  for (const auto& [error, count] : operations.errors) {
    errors += (errors.empty() ? " (" : ", ") + error + " " + count_text(static_cast<std::uint64_t>(count));
  }
  const auto waiting = static_cast<std::uint64_t>(operations.unanswered);
  const std::string unanswered =
      waiting == 0 ? "" : fmt::format(", {} without a response by the end", count_text(waiting));
  return paragraph(fmt::format("metadata operations: {} succeeded, {} failed{}{}{}",
                               count_text(static_cast<std::uint64_t>(operations.ok)),
                               count_text(static_cast<std::uint64_t>(operations.failed)), errors,
                               errors.empty() ? "" : ")", unanswered),
                   2);
}

/// "errors retried by clients: NETWORK_EXCEPTION 33, NOT_LEADER_OR_FOLLOWER 12".
std::string data_errors_text(const measure::Data& data) {
  std::string errors;
  for (const auto& [error, count] : data.errors) {
    errors += fmt::format("{}{} {}", errors.empty() ? "" : ", ", error, count_text(static_cast<std::uint64_t>(count)));
  }
  return errors.empty() ? errors : paragraph("errors retried by clients: " + errors, 2);
}

std::string unavailable_text(const measure::Measures& measures) {
  Table table({kLeft, kRight, kRight});
  table.row({"loss, outage or recovery", "value", "total"});
  bool any = false;
  const auto cell = [&](const measure::Metric* metric) {
    const auto sample = metric != nullptr ? metric->sample(measures, 0) : std::nullopt;
    return sample ? sample_text(sample, metric->unit) : std::string();
  };
  for (const measure::Metric* harm : measure::harm_metrics()) {
    if (harm->value(measures, 0).value_or(0) == 0) continue;
    table.row({std::string(harm->title), cell(harm), cell(total_of(*harm))});
    any = true;
  }
  return any ? table.text(2) : "";
}

/// "controller role held by: controller 2 for 11.0 s, controller 1 for 49.0 s".
std::string terms_text(const RunResult& run) {
  std::vector<std::pair<cluster::NodeId, kraft::Duration>> led;
  const kraft::Time end(run.simulated - run.began.value_or(kraft::Time{}).time_since_epoch());
  for (const measure::Term& term : run.measures.terms) {
    auto found = std::ranges::find(led, term.controller, &std::pair<cluster::NodeId, kraft::Duration>::first);
    if (found == led.end()) found = led.insert(found, {term.controller, {}});
    found->second += term.to.value_or(end) - term.from;
  }
  std::string text;
  for (const auto& [node, length] : led) {
    text += fmt::format("{}{} for {}", text.empty() ? "controller role held by: " : ", ",
                        cluster::name(node, run.measures.naming()), duration_text(length.count()));
  }
  return text.empty() ? text : paragraph(text, 2);
}

std::string observed_text(const scenario::ExpectationResult& expectation) {
  return expectation.observed.empty() ? duration_text(expectation.observed_ns) : expectation.observed;
}

std::string liveness_text(const scenario::LivenessResult& liveness, cluster::Naming naming) {
  if (liveness.core.empty()) return {};
  const std::string how = liveness.took ? "recovered after " + duration_text(liveness.took->count())
                                        : "did not recover";
  return paragraph(fmt::format("liveness: {} healed at {}; {} (bound {})", cluster::names(liveness.core, naming),
                               duration_text(kraft::nanos(liveness.began)), how, duration_text(liveness.bound.count())),
                   2);
}

std::string verdict_section(const RunResult& run, const Paint& paint) {
  const std::string mode =
      run.coordination == cluster::Coordination::kMigration ? "Migration" : std::string(title(run.coordination));
  const std::string text = paint.bold(mode) + ": " + verdict_text(run, paint) +
                           (run.invariant ? " (" + invariant_text(run) + ")" : "") + '\n';
  return text + paragraph(run.detail, 2);
}

/// The assumptions follow only the first run of a report, and a gap of the model that it has too is not repeated.
std::string run_caveats_text(const scenario::Scenario& scenario, const RunResult& run, const RunResult& first) {
  if (&run == &first) return paragraph(assumptions_of(scenario).text) + not_modelled_text(run.measures.not_modelled);
  std::vector<measure::NotModelled> own;
  std::vector<std::string> shared;
  for (const measure::NotModelled& gap : run.measures.not_modelled) {
    if (std::ranges::count(first.measures.not_modelled, gap.text, &measure::NotModelled::text) > 0) {
      std::ranges::replace(shared.emplace_back(line(gap.mechanism)), '_', ' ');
    } else {
      own.push_back(gap);
    }
  }
  if (shared.empty()) return not_modelled_text(own);
  return paragraph(fmt::format("Not modelled, as stated above: {}.", fmt::join(shared, ", "))) + not_modelled_text(own);
}

std::string impact_section(const scenario::Scenario& scenario, const RunResult& run, const RunResult& first,
                           const Paint& paint) {
  const auto rows = measure::impact_table(run.measures, scenario.spec(run.coordination));
  std::size_t width = 0;
  for (const measure::ImpactRow& row : rows) width = std::max(width, title(row.area).size());
  std::string text = '\n' + paint.bold("Impact") + '\n';
  for (const measure::ImpactRow& row : rows) {
    const std::string label = title(row.area);
    const bool affected = row.status == measure::ImpactStatus::kAffected;
    text += "  " + (affected ? paint.doubtful(label) : label) + paragraph(row.text, width + 4).substr(2 + label.size());
  }
  const std::string caveats = run_caveats_text(scenario, run, first);
  return caveats.empty() ? text : text + '\n' + caveats;
}

/// "commit latency: p50 26.6 ms, p99 30.8 ms"
std::string commit_latency_text(const measure::Measures& measures) {
  const measure::Censored samples(measure::find_metric("commit_latency")->observed(measures));
  if (samples.count() == 0) return {};
  const auto text = [&](std::uint32_t millionths) {
    const measure::Sample sample = *samples.quantile(millionths);
    return (sample.open ? "at least " : "") + duration_text(sample.value);
  };
  return fmt::format("  commit latency: p50 {}, p99 {}\n", text(500'000), text(990'000));
}

/// The time that was skipped, or that could have been.
std::string skipped_text(const scenario::Scenario& scenario, const RunResult& run) {
  const measure::Measures& measures = run.measures;
  const auto obstacle = obstacle_to_skipping(scenario, scenario.spec(run.coordination));
  if (!scenario.skip_settled) {
    const kraft::Duration length = measures.end.time_since_epoch();
    const bool gains =
        length >= std::chrono::hours(1) && length > std::chrono::minutes(5) * std::ssize(measures.faults);
    return gains && !obstacle ? "  --set /skip_settled=true skips the settled time of such a long run\n" : "";
  }
  if (obstacle) return "  no time was skipped, because of " + *obstacle + "\n";
  return paragraph(
      fmt::format("skipped as settled: {} of the whole cluster, {} of clients and replication{}",
                  duration_text(measures.skipped.count()), duration_text(measures.skipped_data.count()),
                  measures.skipped_data > kraft::Duration{} ? "; the highest latencies are lower bounds" : ""),
      2);
}

std::string one_run_text(const scenario::Scenario& scenario, const RunResult& run, const RunResult& first,
                         const TextOptions& options) {
  const Paint paint(options.colour);
  const measure::Measures& measures = run.measures;
  std::string text = verdict_section(run, paint) + expectations_text(run, paint) + engine_lines(scenario, run) +
                     impact_section(scenario, run, first, paint);
  if (!measures.story.empty()) {
    text += '\n' + paint.bold("Timeline") + '\n' + story_text(measures.story, options.verbose);
  }
  if (const std::string elections = elections_text(measures, {options.verbose}); !elections.empty()) {
    text += '\n' + paint.bold("Elections") + '\n' + elections;
  }
  text += '\n' + paint.bold("Details") + '\n';
  if (measures.failovers.empty()) text += "  no failover\n";
  text += options.verbose ? terms_text(run) + unavailable_text(measures) + latencies_text(measures)
                          : commit_latency_text(measures);
  text += operations_text(measures.operations);
  if (measures.zookeeper_behind > 0) {
    const auto behind = static_cast<std::uint64_t>(measures.zookeeper_behind);
    text += paragraph(fmt::format("ZooKeeper lagged KRaft by up to {} in dual-write mode",
                                  count_text(behind, "record", "records")),
                      2);
  }
  if (!measures.data.clients.empty()) text += paragraph(clients_text(measures.data.clients), 2);
  text += client_latencies_text(measures);
  if (options.verbose) text += data_errors_text(measures.data);
  if (run.liveness) text += liveness_text(*run.liveness, run.measures.naming());
  if (options.verbose) text += markers_text(run.markers, 2);
  text += skipped_text(scenario, run);
  const std::string events = options.verbose ? count_text(run.events, "event", "events") + ", " : "";
  return text + fmt::format("  {} simulated, {}digest {}\n", duration_text(run.simulated.count()), events,
                            kraft::hex(run.digest)) +
         final_state_section(measures, options.verbose, paint);
}

}  // namespace

std::string expectations_text(const RunResult& run, const Paint& paint) {
  std::string text;
  for (const scenario::ExpectationResult& expectation : run.expect) {
    const char* const unknown = expectation.observed.empty() ? "no sample" : "inconclusive";
    const std::string mark = !expectation.held  ? paint.doubtful(unknown)
                             : *expectation.held ? paint.good("ok")
                                                 : paint.bad("not met");
    const bool has_observation = expectation.observed_ns || !expectation.observed.empty();
    text += fmt::format("  expected: {}; observed: {}: {}\n", expectation.text,
                        has_observation ? observed_text(expectation) : "nothing", mark);
  }
  return text;
}

std::string failure_text(const Build& build, const scenario::Scenario& scenario, const RunResult& run,
                         const TextOptions& options) {
  const Paint paint(options.colour);
  const bool violated = run.verdict == Verdict::kViolated;
  std::string text = fmt::format("{}  {}  {}  seed={}", violated ? paint.bad("FAIL") : paint.doubtful("INCONCLUSIVE"),
                                 scenario.path, line(run.coordination), run.seed);
  // A broken expectation has no moment of its own.
  text += violated && run.invariant ? fmt::format("  at t={}\n", line(run.violated_at)) : "\n";
  if (run.invariant) text += fmt::format("  invariant  {}\n", invariant_text(run));
  if (!run.detail.empty()) text += fmt::format("  detail     {}\n", run.detail);
  for (const scenario::ExpectationResult& expectation : run.expect) {
    if (expectation.held == true) continue;
    text += fmt::format("  expected   {}; observed: {}\n", expectation.text, observed_text(expectation));
  }
  text += fmt::format("  digest     {} after {}\n", kraft::hex(run.digest), count_text(run.events, "event", "events"));
  if (!run.engine_release.empty()) {
    text += fmt::format("  engine     {}\n", engine_text(scenario.spec(run.coordination), run.engine_builds));
  }
  text += fmt::format("  build      kraftsim {} ({}, {})\n", build.version, build.commit, build.compiler);
  return text + fmt::format("  reproduce  {}\n", reproduce_line(scenario, run));
}

std::string run_text(const Build& build, const scenario::Scenario& scenario, const std::vector<RunResult>& runs,
                     const TextOptions& options) {
  const Paint paint(options.colour);
  std::string text = fmt::format("seed {}\n{}\n", runs.front().seed, paint.bold(scenario.name));
  text += paragraph(scenario.description);
  for (const SidesDiffer& difference : different_roles(scenario, runs)) text += '\n' + paragraph(difference.text);
  for (const RunResult& run : runs) text += '\n' + one_run_text(scenario, run, runs.front(), options);
  for (const RunResult& run : runs) {
    if (run.verdict != Verdict::kHeld) text += '\n' + failure_text(build, scenario, run, options);
  }
  return text;
}

}  // namespace kraftsim::report
