// The curve first, then the answer with what it was checked by, then the settings that matter.
#include "sim/report/tuning.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/report/engine_notes.hpp"
#include "sim/support/document.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using scenario::Document;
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

Document trade_json(const Trade& trade) {
  const auto quantiles = [](const measure::Censored& samples) {
    const auto value = [&](std::uint32_t millionths, bool open) {
      const auto sample = samples.quantile(millionths);
      return sample && sample->open == open ? Document(sample->value) : Document();
    };
    return Document{{"p50", value(500'000, false)},
                    {"p99", value(990'000, false)},
                    {"p50_at_least", value(500'000, true)},
                    {"p99_at_least", value(990'000, true)}};
  };
  Document settings = Document::object();
  for (const scenario::Override& set : trade.settings) {
    settings[set.pointer] = scenario::parse_document(set.value);
  }
  return {
      {"timeout_ns", trade.timeout.count()},
      {"settings", std::move(settings)},
      {"runs", trade.runs},
      {"not_ready", trade.not_ready},
      {"false_failovers", trade.failovers},
      {"hours", trade.hours},
      {"most_per_hour", std::isfinite(trade.most_per_hour) ? Document(trade.most_per_hour) : Document()},
      {"noticed_ns", quantiles(trade.noticed)},
      {"replaced_ns", quantiles(trade.back)}};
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

std::string tuning_json(const scenario::Scenario& scenario, const Tuned& tuned, const scenario::TuneOptions& how) {
  Document curve = Document::array();
  for (const Trade& trade : tuned.curve) curve.push_back(trade_json(trade));
  Document influences = Document::array();
  for (const scenario::Influence& influence : tuned.influences) {
    const auto& difference = influence.judged.difference;
    const auto rounded = [&](double measure::Estimate::* what) {
      return difference ? Document(std::llround(*difference.*what)) : Document();
    };
    influences.push_back({{"setting", influence.setting},
                          {"simulator_only", influence.simulator_only},
                          {"from", influence.usual},
                          {"to", influence.tried},
                          {"false_failovers_from", influence.false_usual},
                          {"false_failovers_to", influence.false_tried},
                          {"finding", line(influence.judged.finding)},
                          {"mean", rounded(&measure::Estimate::mean)},
                          {"low", rounded(&measure::Estimate::low)},
                          {"high", rounded(&measure::Estimate::high)},
                          {"open_from", influence.judged.baseline_open},
                          {"open_to", influence.judged.design_open}});
  }
  Document result{{"scenario", scenario.name},
                  {"coordination", line(scenario.coordination.front())},
                  {"wanted_per_hour", how.wanted_per_hour},
                  {"chosen_ns", tuned.chosen ? Document(tuned.chosen->count()) : Document()},
                  {"curve", std::move(curve)},
                  {"fresh", tuned.fresh ? trade_json(*tuned.fresh) : Document()},
                  {"fresh_smaller", tuned.fresh_smaller ? trade_json(*tuned.fresh_smaller) : Document()},
                  {"metric", how.metric->name},
                  {"influences", std::move(influences)},
                  {"interrupted", tuned.interrupted}};
  if (const std::string caveat = caveat_text(tuned); !caveat.empty()) result["caveat"] = caveat;
  if (tuned.metric_missing) {
    result["missing_metric"] = {{"reason", reason_name(*tuned.metric_missing)},
                                {"text", missing_metric_text(tuned, *how.metric)}};
  }
  if (!tuned.engine_builds.empty()) {
    result["engine"] = engine_name(scenario.clusters.front());
    result["engine_release"] = tuned.engine_builds.front().release;
  }
  return result.dump(2, ' ', false, Document::error_handler_t::replace) + '\n';
}

}  // namespace kraftsim::report
