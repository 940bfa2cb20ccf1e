// Reports of many runs: quantiles over seeds, phase by phase; two sides beside each other, with the distribution of
// their failovers drawn in characters. Every number says how many samples it stands on.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/analysis/experiment/comparison_runner.hpp"
#include "sim/report/detail/conclusion.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/detail/text/clients_text.hpp"
#include "sim/report/text/text.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using measure::Metric;
using measure::Sorted;
using measure::Unit;
using scenario::RunResult;
using scenario::Verdict;
using enum Table::Align;

constexpr std::size_t kMostFailuresShown = 10;
constexpr std::uint32_t kMedian = 500'000;

/// What columns are headed by: the titles, or letters where these are too long for that.
std::array<std::string, 2> column_names(const Summary& a, const Summary& b) {
  constexpr std::size_t kLongest = 12;
  std::array<std::string, 2> names{title_of(*a.side), title_of(*b.side)};
  if (std::max(names[0].size(), names[1].size()) > kLongest) names = {"A", "B"};
  return names;
}

// ---- head and foot ----

/// "pause active_controller for 5s at 10s, every 30s, 3 times"
std::string scheduled_text(const cluster::Fault& fault) {
  std::string text = line(fault.action);
  text += fault.latest > fault.at ? fmt::format(" between {} and {}", line(fault.at), line(fault.latest))
                                  : " at " + line(fault.at);
  if (fault.every == decltype(fault.every)()) return text;
  text += ", every " + (fault.every.is_constant() ? kraft::line(fault.every.quantile(0)) : line(fault.every));
  return fault.times > 0 ? fmt::format("{}, {} times", text, fault.times) : text;
}

std::string faults_text(const scenario::Scenario& scenario) {
  std::string text;
  for (const cluster::Fault& fault : scenario.faults) {
    text += (text.empty() ? "Faults: " : "; ") + scheduled_text(fault);
    if (fault.condition) text += " or later, when " + line(*fault.condition);
  }
  return text.empty() ? text : paragraph(text + '.');
}

/// The clients of all sides.
std::string clients_text_of(const std::vector<Summary>& sides) {
  std::vector<cluster::DataClients> clients;
  for (const Summary& summary : sides) {
    const auto& these = summary.side->scenario->spec(summary.side->coordination).workload.data_clients;
    clients.insert(clients.end(), these.begin(), these.end());
  }
  std::string text = clients_text(clients);
  return text.empty() ? text : paragraph("Simulated " + text + '.');
}

std::string head_text(const SweepFacts& facts, const std::vector<Summary>& sides, const Paint& paint) {
  const scenario::Scenario& scenario = *sides.front().side->scenario;
  std::string text = facts.seeds.gaps.empty() ? fmt::format("seeds {} to {}\n\n", facts.seeds.first, facts.seeds.last)
                                              : fmt::format("seeds {}\n\n", line(facts.seeds));
  text += heading(scenario.name, paint) + paragraph(scenario.description) + faults_text(scenario);
  text += clients_text_of(sides);
  for (std::size_t i = 1; i < sides.size() && sides.front().side->point.empty(); ++i) {
    const scenario::Scenario& other = *sides[i].side->scenario;
    const bool same = other.name == scenario.name && other.description == scenario.description;
    if (!same) text += paragraph("Compared with: " + other.name + ". " + other.description);
  }
  if (!facts.recorded_by.empty()) {
    text +=
        paragraph(fmt::format("These runs were recorded by kraftsim {}. The simulator differs in this version, so "
                              "rerunning a seed may give a different result.",
                              facts.recorded_by));
  }
  return text;
}

std::string verdicts_text(const SweepFacts& facts, const std::vector<Summary>& sides, const TextOptions& options) {
  const Paint paint(options.colour);
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  Verdicts all;
  std::string breakdown;
  for (const Summary& summary : sides) {
    runs += summary.side->runs.size();
    events += summary.events;
    all.held += summary.verdicts.held;
    all.violated += summary.verdicts.violated;
    all.inconclusive += summary.verdicts.inconclusive;
    breakdown += fmt::format("{}{} {}", breakdown.empty() ? "" : ", ", count_text(summary.side->runs.size()),
                             title_of(*summary.side));
  }
  if (!sides.front().side->point.empty()) breakdown = count_text(sides.size(), "configuration", "configurations");
  std::string text = fmt::format("{} ({}){}.", count_text(runs, "run", "runs"), breakdown,
                                 options.verbose ? ", " + count_text(events, "event", "events") + " simulated" : "");
  if (facts.rule.ending == scenario::Ending::kPartsMissing) {
    text += " Some seeds are missing.";
  } else if (lacks_runs(facts.rule.ending)) {
    text += facts.rule.ending == scenario::Ending::kPartsMissing ? " Seeds are missing:" : " Interrupted:";
    text += " only completed runs are included.";
  }
  text += '\n';
  std::string over_sweep;
  for (const Summary& summary : sides) {
    for (const scenario::ExpectationResult& result : summary.expect) {
      over_sweep += paragraph(expectation_sentence(summary, result));
    }
  }
  const auto has_known_bugs = [](const Summary& summary) { return !known_bug_runs(*summary.side).empty(); };
  const std::string losses = passes_with_loss(sides);
  if (runs == 0) {
    text += "No run completed.\n";
  } else if (all.held == runs && !losses.empty()) {
    text += paint.doubtful("All runs passed, but " + losses + ".") + '\n';
  } else if (all.held == runs && std::ranges::any_of(sides, has_known_bugs)) {
    text += "All runs passed, apart from known Kafka bugs that let a run continue.\n";
  } else if (all.held == runs && !over_sweep.empty()) {
    text += "All runs passed their invariants and per-run expectations.\n";
  } else if (all.held == runs) {
    text += paint.good("All runs passed: no invariant or expectation was violated.") + '\n';
  } else {
    text += fmt::format("{} passed{}, {} failed, {} inconclusive.\n", count_text(all.held),
                        losses.empty() ? "" : " (" + losses + ")", count_text(all.violated),
                        count_text(all.inconclusive));
  }
  text += over_sweep;
  for (const std::string& sentence : engine_sentences(sides)) text += paragraph(sentence);
  return text;
}

std::string met_text(const std::vector<Summary>& sides, const TextOptions& options) {
  const Paint paint(options.colour);
  std::string text;
  for (const Summary& summary : sides) {
    const std::string label = sides.size() > 1 ? label_of(*summary.side) : "";
    if (options.verbose) text += markers_text(summary.markers, 0, label);
    std::string unmet;
    for (const check::Marker marker : summary.unmet) unmet += (unmet.empty() ? "" : ", ") + line(marker);
    if (unmet.empty()) continue;
    text += paint.doubtful(label + (label.empty() ? "" : ", ") +
                           "required coverage markers that no run hit: " + unmet) + '\n';
  }
  return text;
}

std::string failures_text(const Build& build, const std::vector<Summary>& sides, const TextOptions& options) {
  std::string text;
  std::size_t shown = 0;
  std::size_t more = 0;
  for (const Verdict verdict : {Verdict::kViolated, Verdict::kInconclusive}) {
    for (const Summary& summary : sides) {
      for (const RunResult* run : summary.side->runs) {
        if (run->verdict != verdict) continue;
        if (shown++ < kMostFailuresShown) {
          text += '\n' + failure_text(build, *summary.side->scenario, *run, options);
        } else {
          ++more;
        }
      }
    }
  }
  if (more > 0) text += fmt::format("\nand {} more; --format json lists them all\n", count_text(more));
  return text;
}

std::string digest_text(const std::vector<Summary>& sides) {
  return fmt::format("digest {} (deterministic: identical for these seeds on every machine)\n",
                     kraft::hex(digest_of(sides)));
}

// ---- tables ----

void quantile_row(Table& table, std::string name, const measure::Censored& samples, Unit unit, std::string note) {
  const auto cell = [&](std::uint32_t millionths) { return sample_text(samples.quantile(millionths), unit); };
  table.row({std::move(name), cell(kMedian), cell(900'000), cell(990'000), cell(1'000'000), std::move(note)});
}

/// The failovers of a side that one fault of the scenario began, over all runs.
struct Group {
  std::string fault;
  std::vector<const measure::Failover*> failovers;
  std::vector<std::pair<const measure::Measures*, std::size_t>> rows;  // the same, as metrics address them
};

/// By fault, in the scenario's order; last, those that no fault began. Groups without a failover are left out.
std::vector<Group> groups_of(const Side& side) {
  const auto& faults = side.scenario->faults;
  std::vector<Group> groups(2 * faults.size() + 1);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    groups[i].fault = scheduled_text(faults[i]);
    groups[faults.size() + i].fault = std::string(measure::kEndOf) + groups[i].fault;
  }
  groups.back().fault = "no initiating fault";
  for (const RunResult* run : side.runs) {
    for (std::size_t row = 0; row < run->measures.failovers.size(); ++row) {
      const measure::Failover& failover = run->measures.failovers[row];
      std::optional<std::size_t> planned;
      if (!failover.fault.empty() && !failover.faults.empty()) {
        planned = run->measures.faults[failover.faults.front()].planned;
      }
      // A failover that names no fault of the scenario belongs to the one that is planned for its time.
      if (const auto same = std::ranges::find(faults, failover.fault_at, &cluster::Fault::at);
          !planned && same != faults.end()) {
        planned = static_cast<std::size_t>(same - faults.begin());
      }
      Group& group = planned ? groups[*planned + (failover.is_of_a_fault ? 0 : faults.size())] : groups.back();
      group.failovers.push_back(&failover);
      group.rows.emplace_back(&run->measures, row);
    }
  }
  std::erase_if(groups, [](const Group& group) { return group.failovers.empty(); });
  return groups;
}

measure::Censored phase_samples(const Group& group, const Metric& metric) {
  std::vector<measure::Sample> samples;
  for (const auto& [measures, row] : group.rows) {
    if (const auto sample = metric.sample(*measures, row)) samples.push_back(*sample);
  }
  return measure::Censored(samples);
}

/// From the first who stood to the leadership that lasted. `several`: where that took more than one election.
std::optional<std::int64_t> median_of_voting(const Group& group, bool several) {
  std::vector<std::int64_t> samples;
  for (const measure::Failover* failover : group.failovers) {
    const auto& stood = failover->at(cluster::Phase::kCandidate);
    const auto& elected = failover->at(cluster::Phase::kElected);
    if (stood && elected && (failover->elections > 1) == several) samples.push_back((*elected - *stood).count());
  }
  return Sorted(std::move(samples)).quantile(kMedian);
}

/// How often the first votes elected nobody, and what that cost: another round may follow within milliseconds.
std::string rounds_text(const Group& group) {
  const auto count = static_cast<std::uint64_t>(std::ranges::count_if(
      group.failovers, [](const measure::Failover* failover) { return failover->elections > 1; }));
  std::string text = fmt::format("More than one election was needed in {} of {} failovers ({})", count_text(count),
                                 count_text(group.failovers.size()), share_text(count, group.failovers.size()));
  const auto with = median_of_voting(group, true);
  const auto without = median_of_voting(group, false);
  if (with) text += fmt::format("; their median election time was {}", duration_text(*with));
  if (with && without) text += fmt::format(", compared with {} for the others", duration_text(*without));
  return paragraph(text + ".");
}

std::string group_text(const Group& group, cluster::Coordination coordination) {
  Table table({kLeft, kRight, kRight, kRight, kRight, kLeft});
  table.row({"", "p50", "p90", "p99", "max", "milestone"});
  for (const cluster::Phase phase : phases_of(coordination)) {
    const Metric& metric = measure::phase_metric(phase);
    const measure::Censored samples = phase_samples(group, metric);
    std::string note(metric.what);
    if (const std::size_t reached = samples.count() - samples.open(); reached < group.failovers.size()) {
      note += fmt::format(" ({} of {})", count_text(reached), count_text(group.failovers.size()));
    }
    quantile_row(table, line(phase), samples, metric.unit, std::move(note));
  }
  return table.text() + (coordination == cluster::Coordination::kKraft ? rounds_text(group) : "");
}

std::string phases_text(const Summary& summary, const Paint& paint) {
  const std::uint64_t failovers = summary["epochs"].count();  // one sample each
  std::string text = heading(fmt::format("{}: time after the fault, by phase ({})", title_of(*summary.side),
                                         count_text(failovers, "failover", "failovers")),
                             paint);
  const std::vector<Group> groups = groups_of(*summary.side);
  if (groups.empty()) text += summary.side->runs.empty() ? "No run completed.\n" : "No failover in any run.\n";
  for (const Group& group : groups) {
    if (groups.size() > 1) {
      text += fmt::format("{}{} ({})\n", &group == &groups.front() ? "" : "\n", group.fault,
                          count_text(group.failovers.size(), "failover", "failovers"));
    }
    text += group_text(group, summary.side->coordination);
  }
  return text;
}

/// How often each kind of thing happened, and the seed to look at for the worst of it.
std::string happened_text(const Summary& summary, const Paint& paint) {
  if (summary.happened.empty()) return {};
  Table table({kLeft, kRight, kRight, kRight, kRight});
  table.row({"", "runs", "count", "longest", "worst seed"});
  for (const Happened& what : summary.happened) {
    table.row(
        {title(what.kind), fmt::format("{} of {}", count_text(what.runs), count_text(summary.side->runs.size())),
         count_text(what.times),
         what.longest ? sample_text(measure::Sample{what.longest->count(), what.open > 0}, Unit::kNanoseconds) : "",
         fmt::format("{}", what.worst_seed)});
  }
  return heading(title_of(*summary.side) + ": events", paint) + table.text();
}

/// The metrics that were requested. Otherwise the outages, losses and latencies in `main`, or with `verbose` all
/// metrics that have samples and are not phases.
std::string metrics_text(const SweepFacts& facts, const Summary& summary, const std::vector<const Metric*>& main,
                         const TextOptions& options) {
  Table table({kLeft, kRight, kRight, kRight, kRight, kLeft});
  table.row({"", "p50", "p90", "p99", "max", ""});
  bool has_rows = false;
  for (const Samples& samples : summary.metrics) {
    const Metric& metric = *samples.metric;
    if (!facts.shows(metric)) continue;
    const std::optional<Missing> missing = why_missing(summary, metric);
    const bool is_default = missing ? missing == Missing::kNotRecorded
                                    : options.verbose || std::ranges::count(main, &metric) > 0;
    if (facts.metrics.empty() && (metric.per == "failover" || !is_default)) continue;
    has_rows = true;
    if (missing) {
      quantile_row(table, std::string(metric.name), {}, metric.unit, missing_label(*missing));
      continue;
    }
    for (const Samples& row : samples.entries.empty() ? std::span(&samples, 1) : std::span(samples.entries)) {
      quantile_row(
          table, of_entry(metric.name, row.entry), row.observed, metric.unit,
          fmt::format("{} {}{}", count_text(row.observed.count()), metric.per, metric.per == "batch" ? "es" : "s"));
    }
  }
  const char* const nothing =
      summary.side->runs.empty()
          ? "No run completed.\n"
          : "No run had a loss, or an outage of the controller or of a topic or client that the scenario has.\n";
  return heading(title_of(*summary.side) + ": metrics", Paint(options.colour)) + (has_rows ? table.text() : nothing);
}

/// Whether the report of `summary` has a ">" to explain.
bool shows_lower_bounds(const SweepFacts& facts, const Summary& summary, const std::vector<const Metric*>& main,
                        const TextOptions& options) {
  const auto is_shown_and_open = [&](const Samples& samples) {
    const Metric& metric = *samples.metric;
    const bool is_selected = facts.metrics.empty() ? options.verbose || std::ranges::count(main, &metric) > 0
                                                   : facts.shows(metric);
    return (is_selected || metric.per == "failover") && samples.observed.open() > 0;
  };
  return std::ranges::any_of(summary.metrics, is_shown_and_open) ||
         std::ranges::any_of(summary.happened, [](const Happened& what) { return what.open > 0; });
}

// ---- the chart ----

/// The least of 1, 2 and 5 times a power of ten that makes at most `most` bins of the span.
std::int64_t bin_width(std::int64_t span, std::int64_t most) {
  for (std::int64_t power = 1'000;; power *= 10) {
    for (const std::int64_t factor : {1, 2, 5}) {
      if (span / (power * factor) < most) return power * factor;
    }
  }
}

std::string bar(std::uint64_t count, std::uint64_t greatest, std::size_t width) {
  const std::uint64_t length = (count * width + greatest - 1) / greatest;  // whatever is there is seen
  return fmt::format("{:<{}}", std::string(static_cast<std::size_t>(length), '#'), width);
}

std::string chart_text(const Summary& a, const Summary& b, const Paint& paint) {
  constexpr std::size_t kBar = 30;
  constexpr std::int64_t kBins = 16;
  const Metric& metric = *measure::find_metric("controller_failover");
  const auto compared = [&](const Summary& summary) {
    std::vector<std::int64_t> all;
    for (const RunResult* run : summary.side->runs) {
      const auto of_run = metric.compared(run->measures);
      all.insert(all.end(), of_run.begin(), of_run.end());
    }
    return Sorted(std::move(all));
  };
  const Sorted left = compared(a);
  const Sorted right = compared(b);
  if (left.count() == 0 || right.count() == 0) return {};
  const std::int64_t low = std::min(*left.min(), *right.min());
  const std::int64_t high = std::max(*left.max(), *right.max());
  const std::int64_t width = bin_width(high - low, kBins - 1);
  const std::int64_t first = low / width;
  std::vector<std::array<std::uint64_t, 2>> bins(static_cast<std::size_t>(high / width - first + 1));
  for (const std::int64_t sample : left.samples()) ++bins[static_cast<std::size_t>(sample / width - first)][0];
  for (const std::int64_t sample : right.samples()) ++bins[static_cast<std::size_t>(sample / width - first)][1];
  std::uint64_t greatest = 1;
  for (const auto& [of_a, of_b] : bins) greatest = std::max({greatest, of_a, of_b});

  std::string text = heading("Distribution of failover time (from the fault until a controller is active)", paint);
  Table table({kRight, kLeft, kRight, kLeft, kRight});
  const auto [left_name, right_name] = column_names(a, b);
  table.row({"from", "| " + left_name, "", "| " + right_name, ""});
  for (std::size_t i = 0; i < bins.size(); ++i) {
    const auto cell = [&](std::uint64_t count) { return count == 0 ? std::string() : count_text(count); };
    table.row({duration_text((first + static_cast<std::int64_t>(i)) * width), "| " + bar(bins[i][0], greatest, kBar),
               cell(bins[i][0]), "| " + bar(bins[i][1], greatest, kBar), cell(bins[i][1])});
  }
  const std::size_t open_left = compared_on(*a.side, metric).open();
  const std::size_t open_right = compared_on(*b.side, metric).open();
  if (open_left + open_right > 0) table.row({"unfinished", "|", count_text(open_left), "|", count_text(open_right)});
  return text + table.text();
}

}  // namespace

std::string sweep_text(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides,
                       const TextOptions& options) {
  ENSURE(!sides.empty());
  const Paint paint(options.colour);
  std::string text = head_text(facts, sides, paint) + '\n' + verdicts_text(facts, sides, options) +
                     conclusion_text(sweep_conclusion(sides, facts.rule)) + '\n';
  std::string caveats;
  for (const std::string& sentence : caveat_sentences(sides)) caveats += paragraph(sentence);
  caveats += paragraph(assumptions_sentence(sides));
  if (!caveats.empty()) text += caveats + '\n';
  const bool grid = !sides.front().side->point.empty();
  if (grid) text += grid_text(facts, sides, paint) + '\n';
  const std::vector<const Metric*> main = default_metrics(sides);
  for (const Summary& summary : sides) {
    if (grid) break;
    text += metrics_text(facts, summary, main, options) + '\n';
    if (const std::string happened = happened_text(summary, paint); !happened.empty()) text += happened + '\n';
    text += phases_text(summary, paint) + '\n';
  }
  std::string missing;
  for (const std::string& sentence : missing_metric_sentences(sides, facts.metrics)) missing += paragraph(sentence);
  if (!missing.empty()) text += missing + '\n';
  const auto has_lower_bounds = [&](const Summary& summary) {
    return shows_lower_bounds(facts, summary, main, options);
  };
  if (std::ranges::any_of(sides, has_lower_bounds)) text += paragraph(kLowerBoundNote) + '\n';
  text += met_text(sides, options) + digest_text(sides);
  return text + failures_text(build, sides, options);
}

std::string compare_text(const Build& build, const SweepFacts& facts, const std::vector<Summary>& sides,
                         const Comparison& comparison, const TextOptions& options) {
  const Paint paint(options.colour);
  std::string text = head_text(facts, sides, paint) + '\n' + side_by_side_text(sides, comparison, options) + '\n';
  if (options.verbose && sides.size() == 2) {  // of more, `sweep` shows each by itself
    for (const Summary& summary : sides) text += phases_text(summary, paint) + '\n';
    if (const std::string chart = chart_text(sides[0], sides[1], paint); !chart.empty()) text += chart + '\n';
  }
  return text + verdicts_text(facts, sides, options) +
         conclusion_text(comparison_conclusion(sides, comparison, facts.rule)) + digest_text(sides) +
         failures_text(build, sides, options);
}

}  // namespace kraftsim::report
