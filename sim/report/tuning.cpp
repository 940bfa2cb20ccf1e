// The answer first, then what it was checked by, the curve, and the settings that matter.
#include "sim/report/tuning.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/report/data/run_fields.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/values.hpp"
#include "sim/support/document.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using scenario::Trade;
using scenario::Tuned;

constexpr std::size_t kMostInfluences = 6;

/// What the runs did not cover; empty if there is nothing.
std::string caveat_text(const Tuned& tuned) {
  if (tuned.not_modelled) return "Not modelled: " + *tuned.not_modelled;
  if (tuned.has_pauses || tuned.interrupted) return {};
  return "The scenario never pauses a controller, but every JVM has GC pauses, which are a common cause of false "
         "failovers. Derive them from a GC log with 'kraftsim calibrate', or start from the built-in scenario "
         "controllers_with_gc.";
}

/// "0.042 an hour", with as many digits as mean something.
std::string rate_text(double per_hour) { return std::isfinite(per_hour) ? fmt::format("{:.2g}", per_hour) : "-"; }

std::string length_text(kraft::Duration duration) { return kraft::line(duration); }  // exactly, as a setting

/// The brief form keeps the rows around the selected timeout.
doc::Table curve_table(const Tuned& tuned) {
  doc::Table table{
      "rrrrrrl",
      {"timeout", "false failovers", "hours", "per hour, at most", "detection p50, p99", "failover p50, p99", ""}};
  const auto chosen = std::ranges::find(tuned.curve, tuned.chosen, &Trade::timeout) - tuned.curve.begin();
  for (const Trade& trade : tuned.curve) {
    const auto quantiles = [](const measure::Censored& samples) {
      return sample_text(samples.quantile(500'000), measure::Unit::kNanoseconds) + ", " +
             sample_text(samples.quantile(990'000), measure::Unit::kNanoseconds);
    };
    const bool none = trade.not_ready == trade.runs;
    table.add({length_text(trade.timeout), none ? "-" : count_text(trade.failovers), fmt::format("{:.0f}", trade.hours),
               rate_text(trade.most_per_hour), quantiles(trade.noticed), quantiles(trade.back),
               none                            ? "the cluster never became ready"
               : tuned.chosen == trade.timeout ? "<- selected"
                                               : ""},
              std::abs(std::ssize(table.rows) - chosen));
  }
  return table;
}

doc::Item check_item(const Trade& trade, double wanted) {
  const bool below = trade.keeps(wanted);
  return {.label = length_text(trade.timeout),
          .text = fmt::format("{} in {:.0f} hours, at most {} per hour: {} the target",
                              count_text(trade.failovers, "false failover", "false failovers"), trade.hours,
                              rate_text(trade.most_per_hour), below ? "meets" : "misses"),
          .tone = below ? doc::Tone::kGood : doc::Tone::kBad};
}

std::string missing_metric_text(const Tuned& tuned, const measure::Metric& metric) {
  return missing_text(metric, *tuned.metric_missing, "these runs");
}

void add_influences(const Tuned& tuned, const measure::Metric& metric, doc::Section& section) {
  if (tuned.metric_missing) {
    section.add(doc::Paragraph{"Not ranked: " + missing_metric_text(tuned, metric) + "."});
    return;
  }
  doc::Table table{"lrlr", {"setting", "from, to", "mean difference [95 % CI]", "false failovers"}};
  std::size_t shown = 0;
  bool marks_a_key = false;
  for (const scenario::Influence& influence : tuned.influences) {
    const bool found =
        influence.judged.finding == measure::Finding::kBetter || influence.judged.finding == measure::Finding::kWorse;
    if (!found || shown++ == kMostInfluences) break;
    const auto& [mean, low, high] = *influence.judged.difference;
    const auto amount = [&](double value) { return value_text(std::llround(value), metric.unit); };
    const std::string change = (mean < 0 ? "" : "+") + amount(mean);
    marks_a_key = marks_a_key || influence.simulator_only;
    table.add({influence.setting + (influence.simulator_only ? " *" : ""),
               fmt::format("{}, {}", influence.usual, influence.tried),
               influence.judged.has_lower_bounds()
                   ? fmt::format("at {} {}", influence.judged.design_open > 0 ? "least" : "most", change)
                   : fmt::format("{} [{}, {}]", change, amount(low), amount(high)),
               fmt::format("{}, {}", count_text(influence.false_usual), count_text(influence.false_tried))});
  }
  const auto undecided = static_cast<std::uint64_t>(std::ranges::count_if(tuned.influences, [](const auto& influence) {
    return influence.judged.has_lower_bounds() && influence.judged.finding == measure::Finding::kOpen;
  }));
  section.add(std::move(table));
  if (marks_a_key) section.add(doc::Paragraph{"* Only kraftsim has this key; Kafka and ZooKeeper use a constant."});
  if (undecided > 0) {
    section.add(
        doc::Paragraph{fmt::format("The effect of {} is unknown, because {} is only a lower bound in some runs.",
                                   count_text(undecided, "change", "changes"), metric.name)});
  } else if (shown == 0) {
    section.add(doc::Paragraph{"No setting has a significant effect when halved or doubled."});
  }
  section.add(
      doc::Paragraph{fmt::format("Each of {} was halved and doubled separately, using the selected timeouts. A "
                                 "controller was killed in each run. Only statistically significant effects are listed "
                                 "(Holm 1979). False failovers are counted over {} runs of {}.",
                                 count_text(tuned.influences.size() / 2, "setting", "settings"), tuned.influence_runs,
                                 length_text(tuned.influence_length)),
                     doc::kVerbose});
}

std::string tuning_summary(const Tuned& tuned, const scenario::TuneOptions& how) {
  const std::string wanted = rate_text(how.wanted_per_hour);
  if (tuned.interrupted) return "Interrupted: the results are partial, and no timeout is recommended.";
  if (tuned.lacks_evidence || tuned.not_modelled) return "No timeout is recommended.";
  if (!tuned.chosen) return fmt::format("No timeout of up to 30 s keeps false failovers below {} per hour.", wanted);
  const std::string chosen = length_text(*tuned.chosen);
  return tuned.fresh_smaller
             ? fmt::format("The lowest timeout that keeps false failovers below {} per hour is {}.", wanted, chosen)
             : fmt::format("{}, the lowest timeout tested, keeps false failovers below {} per hour.", chosen, wanted);
}

void add_tuning(const scenario::Scenario& scenario, const Tuned& tuned, const scenario::TuneOptions& how,
                doc::Page& page) {
  if (!tuned.engine_builds.empty())
    page.lead.push_back({"Engine", engine_text(scenario.clusters.front(), tuned.engine_builds)});
  page.lead.push_back({.label = "Scenario", .text = scenario.description, .rank = doc::kVerbose});
  page.section("Timeouts", 2).add(curve_table(tuned));
  if (page.verdict != scenario::Verdict::kHeld) return;
  for (const std::string& setting : settings_of(tuned.fresh->settings))
    page.lead.push_back(doc::command("Change", "--set " + setting, 0));
  doc::Items checks;
  if (tuned.fresh_smaller) checks.push_back(check_item(*tuned.fresh_smaller, how.wanted_per_hour));
  checks.push_back(check_item(*tuned.fresh, how.wanted_per_hour));
  page.section("Confirmation with new seeds (95 % upper confidence bounds)", 1).add(std::move(checks));
  add_influences(tuned, *how.metric,
                 page.section(fmt::format("Settings with the largest effect on {}", how.metric->name), 3));
}

}  // namespace

Layout tuning_layout() {
  using measure::Judged;
  using scenario::Influence;
  using scenario::TuneOptions;
  const auto percentiles = [](measure::Censored Trade::* member) {
    return [member](const Trade& its) {
      return Percentiles{(its.*member).quantile(500'000), (its.*member).quantile(990'000)};
    };
  };
  const Fields trade{
      field("timeout_ns", "the timeout", &Trade::timeout),
      field("settings", "the values of --set that apply it",
            [](const Trade& its) { return settings_of(its.settings); }),
      field("runs", "number of runs", &Trade::runs),
      field("not_ready", "those whose cluster never became ready", &Trade::not_ready),
      field("false_failovers", "failovers of live controllers", &Trade::failovers),
      field("hours", "the simulated time in which they were counted", &Trade::hours),
      field("upper_bound_per_hour", "their rate, with 95 % confidence", &Trade::most_per_hour),
      record("detection_ns", "time to detect a killed controller", percentiles(&Trade::noticed), percentile_fields()),
      record("failover_ns", "time to replace it", percentiles(&Trade::back), percentile_fields())};
  const auto part = [](double measure::Estimate::* member) {
    return [member](const Judged& its) {
      return its.difference ? std::optional<std::int64_t>(std::llround(*its.difference.*member)) : std::nullopt;
    };
  };
  const Fields influence =
      Fields{field("setting", "the key", &Influence::setting),
             field("simulator_only", "whether Kafka has no such key", &Influence::simulator_only),
             field("from", "its value", &Influence::usual),
             field("to", "the value that was tried", &Influence::tried),
             field("false_failovers_from", "false failovers with its value", &Influence::false_usual),
             field("false_failovers_to", "those with the other", &Influence::false_tried)} +
      with(&Influence::judged,
           {field("finding", "better, worse, equivalent or inconclusive", &Judged::finding),
            field("difference", "mean change of the metric", part(&measure::Estimate::mean)),
            field("low", "lower end of its 95 % confidence interval", part(&measure::Estimate::low)),
            field("high", "upper end of that interval", part(&measure::Estimate::high)),
            field("baseline_lower_bounds", "runs with its value that have only a lower bound", &Judged::baseline_open),
            field("variant_lower_bounds", "likewise with the other", &Judged::design_open)});
  return {
      .name = "tune",
      .description = "The lowest timeouts that meet a target for false failovers.",
      .fields =
          {field("coordination", "the metadata mode",
                 [](const scenario::Scenario& its) { return its.coordination.front(); }),
           field("target_per_hour", "the highest acceptable rate of false failovers", &TuneOptions::wanted_per_hour),
           field("chosen_ns", "the recommended timeout", &Tuned::chosen),
           rows("curve", "each timeout that was tried", &Tuned::curve, trade),
           record("validation", "the chosen timeout with new seeds", &Tuned::fresh, trade),
           record("validation_of_smaller", "the next smaller one with the same seeds", &Tuned::fresh_smaller, trade),
           field("metric", "the metric of the sensitivity", [](const TuneOptions& how) { return how.metric->name; }),
           rows("sensitivity", "the effect of each setting on it, the largest first", &Tuned::influences, influence),
           record("missing_metric", "why there is no sensitivity", &Tuned::metric_missing,
                  {field("reason", "other_mode or no_samples", [](Missing why) { return reason_name(why); }),
                   field("text", "the reason as a sentence",
                         [](const Tuned& tuned, const TuneOptions& how) {
                           return missing_metric_text(tuned, *how.metric);
                         })}),
           field("engine", "the engine of the controllers",
                 [](const scenario::Scenario& its) { return engine_name(its.clusters.front()); }),
           field("engine_release", "the release of Kafka that ran",
                 [](const Tuned& its) { return its.engine_builds.empty() ? "" : its.engine_builds.front().release; })},
      .main_table = "curve"};
}

Result tuning_result(const scenario::Scenario& scenario, const Tuned& tuned, const scenario::TuneOptions& how,
                     const std::string& command) {
  using enum scenario::Verdict;
  const bool is_chosen = tuned.chosen && !tuned.interrupted;
  Heading heading{.command = command,
                  .scenario = identity_of(scenario),
                  .summary = tuning_summary(tuned, how),
                  .interrupted = tuned.interrupted};
  if (std::string caveat = caveat_text(tuned); !caveat.empty()) heading.caveats.push_back(std::move(caveat));
  heading.conclude(is_chosen ? kHeld : kInconclusive, tuned.interrupted ? "runs_missing" : "no_timeout");
  return {.layout = tuning_layout,
          .heading = std::move(heading),
          .body = body_of(scenario, tuned, how),
          .content = [&](doc::Page& page) { add_tuning(scenario, tuned, how, page); }};
}

}  // namespace kraftsim::report
