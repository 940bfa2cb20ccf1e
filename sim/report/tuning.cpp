// The curve first, then the answer with what it was checked by, then the settings that matter.
#include "sim/report/tuning.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/report/data/run_fields.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/support/document.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using scenario::Trade;
using scenario::Tuned;
using enum Table::Align;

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

std::string length_text(kraft::Duration duration) { return kraft::line(duration); }

std::string curve_text(const Tuned& tuned) {
  Table table({kRight, kRight, kRight, kRight, kLeft, kRight, kRight, kLeft, kRight, kRight, kLeft});
  table.row({"", "false", "simulated", "per hour,", "|", "detection", "", "|", "failover", "", ""});
  table.row({"timeout", "failovers", "hours", "at most", "|", "p50", "p99", "|", "p50", "p99", ""});
  for (const Trade& trade : tuned.curve) {
    const auto quantile = [](const measure::Censored& samples, std::uint32_t millionths) {
      return sample_text(samples.quantile(millionths), measure::Unit::kNanoseconds);
    };
    const bool none = trade.not_ready == trade.runs;
    table.row({length_text(trade.timeout), none ? "-" : count_text(trade.failovers), fmt::format("{:.0f}", trade.hours),
               rate_text(trade.most_per_hour), "|", quantile(trade.noticed, 500'000), quantile(trade.noticed, 990'000),
               "|", quantile(trade.back, 500'000), quantile(trade.back, 990'000),
               none                            ? "the cluster never became ready"
               : tuned.chosen == trade.timeout ? "<- selected"
                                               : ""});
  }
  return table.text();
}

std::string check_text(const Trade& trade, double wanted, const Paint& paint) {
  const bool below = trade.keeps(wanted);
  return fmt::format("  {}: {} in {:.0f} hours, at most {} per hour: {}\n", length_text(trade.timeout),
                     count_text(trade.failovers, "false failover", "false failovers"), trade.hours,
                     rate_text(trade.most_per_hour),
                     below ? paint.good("meets the target") : paint.bad("misses the target"));
}

std::string missing_metric_text(const Tuned& tuned, const measure::Metric& metric) {
  return missing_text(metric, *tuned.metric_missing, "these runs");
}

std::string influences_text(const Tuned& tuned, const measure::Metric& metric, const Paint& paint) {
  std::string text = heading(fmt::format("Settings with the largest effect on {}", metric.name), paint);
  if (tuned.metric_missing) return text + paragraph("Not ranked: " + missing_metric_text(tuned, metric) + ".");
  Table table({kLeft, kRight, kLeft, kRight});
  table.row({"", "", "", "false"});
  table.row({"", "from, to", "mean difference [95 % CI]", "failovers"});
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
    table.row({influence.setting + (influence.simulator_only ? " *" : ""),
               fmt::format("{}, {}", influence.usual, influence.tried),
               influence.judged.has_lower_bounds()
                   ? fmt::format("at {} {}", influence.judged.design_open > 0 ? "least" : "most", change)
                   : fmt::format("{} [{}, {}]", change, amount(low), amount(high)),
               fmt::format("{}, {}", count_text(influence.false_usual), count_text(influence.false_tried))});
  }
  const auto undecided = static_cast<std::uint64_t>(std::ranges::count_if(tuned.influences, [](const auto& influence) {
    return influence.judged.has_lower_bounds() && influence.judged.finding == measure::Finding::kOpen;
  }));
  const std::string open =
      undecided == 0
          ? ""
          : paragraph(fmt::format("The effect of {} is unknown, because {} is only a lower bound in some runs.",
                                  count_text(undecided, "change", "changes"), metric.name));
  if (shown == 0) return text + (open.empty() ? "No setting has a significant effect when halved or doubled.\n" : open);
  const std::string mark = marks_a_key ? "* Only kraftsim has this key; Kafka and ZooKeeper use a constant.\n" : "";
  return text + table.text() + mark + open +
         paragraph(fmt::format("Each of {} was halved and doubled separately, using the timeouts selected above. A "
                               "controller was killed in each run. Only statistically significant effects are listed "
                               "(Holm 1979). False failovers are counted over {} runs of {}.",
                               count_text(tuned.influences.size() / 2, "setting", "settings"), tuned.influence_runs,
                               length_text(tuned.influence_length)));
}

}  // namespace

std::string tuning_text(const scenario::Scenario& scenario, const Tuned& tuned, const scenario::TuneOptions& how,
                        const TextOptions& options) {
  const Paint paint(options.colour);
  std::string text = heading(scenario.name, paint) + paragraph(scenario.description);
  if (!tuned.engine_builds.empty()) {
    text += paragraph("Engine: " + engine_text(scenario.clusters.front(), tuned.engine_builds) + ".");
  }
  text += '\n' + (tuned.curve.empty() ? "" : curve_text(tuned) + '\n');
  const std::string wanted = rate_text(how.wanted_per_hour);
  if (tuned.interrupted) return text + "Interrupted: the results are partial.\n";
  if (tuned.lacks_evidence || tuned.not_modelled) {
    return text + paragraph("Inconclusive: no timeout is recommended. " + caveat_text(tuned));
  }
  if (!tuned.chosen) {
    return text + paragraph(fmt::format("No timeout of up to 30 s keeps false failovers below {} per hour.", wanted));
  }
  const std::string chosen = length_text(*tuned.chosen);
  text += paint.bold(tuned.fresh_smaller
                         ? fmt::format("The lowest timeout that keeps false failovers below {} per hour is {}:",
                                       wanted, chosen)
                         : fmt::format("{}, the lowest timeout tested, keeps false failovers below {} per hour:",
                                       chosen, wanted)) +
          '\n';
  for (const scenario::Override& set : tuned.fresh->settings)
    text += fmt::format("  --set {}={}\n", set.pointer, set.value);
  if (const std::string caveat = caveat_text(tuned); !caveat.empty()) text += paragraph("Caveat: " + caveat);
  text += "\nConfirmation with new seeds (95 % upper confidence bounds):\n";
  if (tuned.fresh_smaller) text += check_text(*tuned.fresh_smaller, how.wanted_per_hour, paint);
  text += check_text(*tuned.fresh, how.wanted_per_hour, paint);
  return text + '\n' + influences_text(tuned, *how.metric, paint);
}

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
             field("from", "its value", &Influence::usual), field("to", "the value that was tried", &Influence::tried),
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
                  .summary = is_chosen ? fmt::format("A timeout of {} meets the target.", length_text(*tuned.chosen))
                                       : "No timeout is recommended.",
                  .interrupted = tuned.interrupted};
  if (std::string caveat = caveat_text(tuned); !caveat.empty()) heading.caveats.push_back(std::move(caveat));
  heading.conclude(is_chosen ? kHeld : kInconclusive, tuned.interrupted ? "runs_missing" : "no_timeout");
  return {.layout = tuning_layout,
          .heading = std::move(heading),
          .body = body_of(scenario, tuned, how),
          .text = [&](const TextOptions& options) { return tuning_text(scenario, tuned, how, options); }};
}

}  // namespace kraftsim::report
