// The findings of a comparison. Each rests on the means over the seeds that both sides have, so those are shown first.
// The quantiles follow in the whole report.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/run/answer.hpp"
#include "sim/report/sweep/page.hpp"
#include "sim/report/sweep/trade_offs.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/values.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace comparison_page {
namespace {

using measure::Finding;
using measure::Metric;
using measure::Unit;
using Sides = std::vector<Summary>;

std::vector<std::string> names_of(const Sides& sides) {
  std::vector<std::string> names;
  names.reserve(sides.size());
  for (const Summary& summary : sides) names.push_back(title_of(*summary.side));
  return names;
}

/// The two means behind a finding.
struct Means {
  double baseline = 0;
  double variant = 0;
  std::string baseline_text = "-";
  std::string variant_text = "-";
};

Means means_of(const Sides& sides, const Versus& versus) {
  const measure::Pairs pairs = pairs_of(sides.front(), sides[versus.side], *versus.metric, versus.entry);
  if (pairs.baseline.empty()) return {};
  const auto mean = [](const std::vector<double>& values) {
    return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
  };
  const auto text = [&](double value, std::uint64_t open) {
    return (open > 0 ? ">= " : "") + mean_text(value, versus.metric->unit);
  };
  const double baseline = mean(pairs.baseline);
  const double variant = mean(pairs.design);
  return {baseline, variant, text(baseline, versus.judged.baseline_open), text(variant, versus.judged.design_open)};
}

/// "+4.7 s [4.6 s, 4.8 s]", or a bound on it where a side has lower bounds: "at least +17.3 s".
std::string difference_text(const measure::Judged& judged, Unit unit) {
  if (!judged.difference) return "-";
  if (judged.baseline_open > 0 && judged.design_open > 0) return "unknown";
  const auto& [mean, low, high] = *judged.difference;
  const std::string text = (mean < 0 ? "" : "+") + mean_text(mean, unit);
  if (judged.has_lower_bounds()) return (judged.design_open > 0 ? "at least " : "at most ") + text;
  return fmt::format("{} [{}, {}]", text, mean_text(low, unit), mean_text(high, unit));
}

doc::Cell finding_cell(Finding finding) {
  switch (finding) {
    case Finding::kBetter: return {"better", doc::Tone::kGood};
    case Finding::kWorse: return {"worse", doc::Tone::kBad};
    case Finding::kAlike: return "equivalent";
    case Finding::kOpen: break;
  }
  return {"inconclusive", doc::Tone::kWarning};
}

std::vector<const Versus*> findings_of(const Comparison& comparison, std::size_t side) {
  std::vector<const Versus*> found;
  for (const Versus& versus : comparison.versus) {
    if (versus.side == side) found.push_back(&versus);
  }
  return found;
}

bool is_decided(const Versus* versus) {
  return versus->judged.finding == Finding::kBetter || versus->judged.finding == Finding::kWorse;
}

bool is_identical(const Comparison& comparison, const Versus& versus) {
  return versus.judged.difference && !versus.judged.has_lower_bounds() &&
         std::ranges::count(comparison.differing[versus.side], versus.metric) == 0;
}

/// For a variant whose compared metrics all equal the baseline's. Only identical runs show that nothing has changed.
std::string no_difference_sentence(const Sides& sides, const Comparison& comparison, std::size_t side) {
  if (!comparison.question.metrics.empty()) return "No difference in any run: the requested metrics are unchanged.";
  std::vector<std::string_view> others;
  for (const Metric* metric : comparison.differing[side]) others.push_back(metric->name);
  if (others.empty() && sides[side].digest == sides.front().digest) {
    return "No difference in any run: the change has no effect in this scenario.";
  }
  const std::string compared = comparison.metrics.empty()
                                   ? "Neither variant has an outage, a loss or a metadata write."
                                   : "The losses, outages and latencies are the same in every run.";
  if (others.empty()) return compared + " The runs differ, but not in anything that a metric measures.";
  return fmt::format("{} These other metrics differ, and --metric compares them: {}.", compared,
                     fmt::join(others, ", "));
}

/// A loss of records comes before the outages, and a finding in the other direction is never left out.
std::string variant_summary(const Sides& sides, const Comparison& comparison, std::size_t side) {
  const std::vector<std::string> names = names_of(sides);
  const std::string subject = fmt::format("{} compared with {}", names[side], baseline_of(names));
  std::vector<const Versus*> rows = findings_of(comparison, side);
  const auto count = [&](Finding finding) {
    return std::ranges::count(rows, finding, [](const Versus* versus) { return versus->judged.finding; });
  };
  if (rows.size() >= comparison.metrics.size() &&
      std::ranges::all_of(rows, [&](const Versus* versus) { return is_identical(comparison, *versus); })) {
    return subject + ": " +
           (count(Finding::kOpen) > 0
                ? "No run differs in the compared metrics, but there are too few runs to show equivalence."
                : no_difference_sentence(sides, comparison, side));
  }
  std::vector<std::string> found;
  for (const Finding finding : {Finding::kWorse, Finding::kBetter, Finding::kOpen}) {
    if (count(finding) > 0) found.push_back(fmt::format("{} {}", count(finding), finding_cell(finding).text));
  }
  const std::string counts =
      found.empty() ? ""
                    : fmt::format(" Of {}: {}.", count_text(rows.size(), "metric", "metrics"), fmt::join(found, ", "));
  std::erase_if(rows, std::not_fn(is_decided));
  if (rows.empty()) return fmt::format("{}: no difference is shown.{}", subject, counts);
  std::ranges::stable_partition(
      rows, [](const Versus* versus) { return versus->metric->subject == measure::Subject::kRecords; });
  const auto contrary = std::ranges::find_if(rows, [&](const Versus* versus) {
    return versus->judged.finding != rows.front()->judged.finding && versus->metric->is_outage_duration();
  });
  if (contrary != rows.end()) std::swap(rows[1], *contrary);
  std::vector<std::string> parts;
  for (const Versus* versus : std::span(rows).first(std::min<std::size_t>(sides.size() > 2 ? 1 : 2, rows.size()))) {
    const Means means = means_of(sides, *versus);
    parts.push_back(fmt::format("{} {} instead of {}", of_entry(versus->metric->title, versus->entry),
                                means.variant_text, means.baseline_text));
  }
  return fmt::format("{}: {}.{}", subject, fmt::join(parts, "; "), sides.size() > 2 ? "" : counts);
}

/// The seeds that would decide the first inconclusive metric; empty if more would not help.
std::string seeds_advice(const Sides& sides, const Comparison& comparison) {
  const auto runs = static_cast<double>(sides.front().side->runs.size());
  for (const Versus& versus : comparison.versus) {
    const measure::Judged& judged = versus.judged;
    if (judged.finding != Finding::kOpen || judged.pairs == 0 || judged.has_lower_bounds()) continue;
    const double seeds = std::ceil(static_cast<double>(judged.wanted) * runs / static_cast<double>(judged.pairs));
    if (seeds <= runs) continue;
    return fmt::format("Detecting a difference of {} in {} requires about {} seeds.",
                       percent_text(comparison.question.matters), of_entry(versus.metric->title, versus.entry),
                       count_text(static_cast<std::uint64_t>(seeds)));
  }
  return {};
}

void add_variant(const Sides& sides, const Comparison& comparison, std::size_t side, doc::Page& page) {
  constexpr std::size_t kLongestName = 14;
  const std::vector<std::string> names = names_of(sides);
  const bool fit = std::max(names.front().size(), names[side].size()) <= kLongestName;
  doc::Table table{
      "lrrll",
      {"mean", fit ? names.front() : "baseline", fit ? names[side] : "variant", "difference [95 % CI]", "finding"}};
  doc::Bars bars{.title = "Mean outage"};
  for (const Versus* versus : findings_of(comparison, side)) {
    const Metric& metric = *versus->metric;
    const std::string title = of_entry(metric.title, versus->entry);
    const Means means = means_of(sides, *versus);
    const bool is_harm = (metric.is_outage_duration() || std::ranges::contains(measure::harm_metrics(), &metric)) &&
                         means.baseline + means.variant > 0;
    const bool is_routine = comparison.question.metrics.empty() && !is_harm && is_identical(comparison, *versus);
    table.add({title, means.baseline_text, means.variant_text, difference_text(versus->judged, metric.unit),
               finding_cell(versus->judged.finding)},
              is_routine ? doc::kVerbose : std::ssize(table.rows) / 2 + (is_decided(versus) ? 0 : 1));
    if (!metric.is_outage_duration() || metric.unit != Unit::kNanoseconds) continue;
    bars.bars.push_back({title + ", " + table.header[1], means.baseline, means.baseline_text});
    bars.bars.push_back({title + ", " + table.header[2], means.variant, means.variant_text});
  }
  for (const Metric* metric : comparison.metrics) {
    if (find_versus(comparison, side, *metric) == nullptr)
      table.add({std::string(metric->title), "-", "-", "-", {"not compared", doc::Tone::kWarning}});
  }
  page.section(fmt::format("{} compared with {}", names[side], baseline_of(names)), 3)
      .add(std::move(table))
      .add(std::move(bars));
}

doc::Table quantile_table(const Comparison& comparison, const std::vector<std::string>& names) {
  doc::Table table{"llrrr", {"", "", "p50", "p99", "wins"}};
  for (const MetricQuantiles& row : comparison.quantiles) {
    const Metric& metric = *row.metric;
    const Versus* const versus = find_versus(comparison, row.side, metric, row.entry);
    const bool has_wins = versus != nullptr && versus->judged.better && !versus->judged.has_lower_bounds();
    table.add({of_entry(metric.title, row.entry), names[row.side],
               row.missing ? missing_label(*row.missing) : sample_text(row.p50, metric.unit),
               sample_text(row.p99, metric.unit), has_wins ? percent_text(*versus->judged.better) : ""});
  }
  return table;
}

doc::Items outcome_items(const Comparison& comparison, const std::vector<std::string>& names) {
  const auto always_fails_over = [](const Outcomes& outcomes) { return outcomes.none + outcomes.unfinished == 0; };
  const auto never_fails_over = [](const Outcomes& outcomes) { return outcomes.failovers + outcomes.unfinished == 0; };
  if (std::ranges::all_of(comparison.outcomes, always_fails_over) ||
      std::ranges::all_of(comparison.outcomes, never_fails_over))
    return {};
  std::vector<std::string> items;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Outcomes& outcomes = comparison.outcomes[i];
    const std::uint64_t runs = outcomes.failovers + outcomes.none + outcomes.unfinished;
    items.push_back(
        fmt::format("{}: {} of {}", names[i], count_text(outcomes.failovers + outcomes.unfinished), count_text(runs)));
    if (outcomes.unfinished > 0) {
      items.back() += fmt::format(" ({} unfinished at the end of the run, so times are at least those shown)",
                                  count_text(outcomes.unfinished));
    }
  }
  return {{.label = "Note", .text = fmt::format("Runs with a failover: {}.", fmt::join(items, "; ")), .rank = 8}};
}

/// "18s (zookeeper.session.timeout.ms)".
std::string setting_text(const std::string& value, const std::string& key) {
  if (value == scenario::kNotSet) return "not set";
  return key.empty() ? value : fmt::format("{} ({})", value, key);
}

/// What differs besides the change that was asked for, such as the timeouts of two metadata modes.
doc::Items other_differences(const Comparison& comparison, const std::vector<std::string>& names) {
  doc::Items items;
  for (std::size_t i = 1; i < names.size(); ++i) {
    for (const scenario::Contrast& each : comparison.also_different[i]) {
      items.push_back({.label = "Differs",
                       .text = fmt::format("{}: {} in {}, {} in {}", each.what, setting_text(each.b, each.key_b),
                                           names[i], setting_text(each.a, each.key_a), baseline_of(names)),
                       .rank = 1 + 5 * std::ssize(items)});
    }
  }
  return items;
}

std::string limit_text(const LimitKept& kept, const std::vector<std::string>& names) {
  const std::string undecided = "inconclusive (" + scenario::InconclusiveReason{kept.why_undecided}.text() + ")";
  return fmt::format("Limit {} for {}: {}{}", kept.limit, names[kept.side],
                     !kept.held   ? undecided
                     : *kept.held ? "passed"
                                  : "exceeded",
                     kept.entries_text());
}

/// Failovers that designs are not compared by.
bool has_others(const Summary& summary) {
  return std::ranges::any_of(summary.side->runs, [](const scenario::RunResult* run) {
    return std::ranges::any_of(run->measures.failovers, [&](const measure::Failover& failover) {
      return !is_compared(run->measures, failover);
    });
  });
}

std::string method_text(const std::vector<Summary>& sides, const Comparison& comparison) {
  std::string text =
      "Differences are paired by seed; brackets show the 95 % confidence interval (CI). \"Wins\" is the fraction of "
      "seeds in which the variant beat the baseline; ties count half.";
  const auto of_failovers = [](const Versus& versus) { return versus.metric->per == "failover"; };
  if (std::ranges::any_of(comparison.versus, of_failovers) && std::ranges::any_of(sides, has_others)) {
    text += " Failovers that were not caused by a fault are excluded.";
  }
  if (comparison.versus.size() > 1) {
    text += fmt::format(
        " The family-wise error rate of the {} findings is at most 5 % (Holm 1979), so a finding can be "
        "inconclusive although its interval excludes 0.",
        comparison.versus.size());
  }
  if (comparison.looks.size() > 1) {
    std::string seeds;
    for (std::size_t i = 0; i < comparison.looks.size(); ++i) {
      seeds += (i == 0                             ? ""
                : i + 1 == comparison.looks.size() ? " and "
                                                   : ", ") +
               count_text(comparison.looks[i].seeds);
    }
    text +=
        fmt::format(" The intervals are adjusted for interim analyses after {} seeds (Lan and DeMets 1983).", seeds);
  }
  return text;
}

}  // namespace
}  // namespace comparison_page

std::string findings_summary(const std::vector<Summary>& sides, const Comparison& comparison) {
  std::vector<std::string> sentences;
  for (const LimitKept& kept : comparison.limits) {
    if (kept.held == false)
      sentences.push_back(comparison_page::limit_text(kept, comparison_page::names_of(sides)) + ".");
  }
  for (std::size_t side = 1; side < sides.size(); ++side)
    sentences.push_back(comparison_page::variant_summary(sides, comparison, side));
  return fmt::format("{}", fmt::join(sentences, " "));
}

void add_findings(const std::vector<Summary>& sides, const Comparison& comparison, doc::Page& page) {
  using namespace comparison_page;
  using enum scenario::Verdict;
  const std::vector<std::string> names = names_of(sides);
  if (comparison.limits.empty() && page.finding == finding_of(Harm::kOutage)) {
    page.finding = "COMPARED";
    page.finding_tone = doc::Tone::kPlain;
  }
  std::ranges::move(other_differences(comparison, names), std::back_inserter(page.lead));
  if (std::string advice = seeds_advice(sides, comparison); !advice.empty())
    page.tail.push_back({.label = "Seeds",
                         .text = std::move(advice),
                         .rank = page.verdict == scenario::Verdict::kInconclusive ? 1 : 14});
  doc::Items limits;
  for (const LimitKept& kept : comparison.limits) {
    const scenario::Verdict verdict = !kept.held ? kInconclusive : *kept.held ? kHeld : kViolated;
    limits.push_back({doc::verdict_word(verdict), limit_text(kept, names), doc::tone_of(verdict)});
  }
  page.section("Limits", 1).add(std::move(limits));
  for (std::size_t side = 1; side < sides.size(); ++side) add_variant(sides, comparison, side, page);
  doc::Items worst;
  for (const WorstRun& run : worst_runs(sides, comparison))
    worst.push_back(doc::command("worst run", reproduce_line(*sides[run.side].side, run.seed)));
  page.section("Quantiles and method")
      .add(quantile_table(comparison, names))
      .add(doc::Paragraph{method_text(sides, comparison)})
      .add(std::move(worst));
  for (const doc::Items& items :
       {doc::items_of(to_be_weighed(sides, names), "Trade-off", 4), outcome_items(comparison, names),
        doc::items_of(comparison_notes(sides, comparison), "Note", 14)}) {
    page.tail.insert(page.tail.end(), items.begin(), items.end());
  }
}

}  // namespace kraftsim::report
