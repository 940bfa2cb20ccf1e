// What is shown of designs side by side: the answer, a sentence for each design, then the numbers that it rests on.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/check.hpp"
#include "sim/analysis/experiment/comparison.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/text/text.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using measure::Finding;
using measure::Metric;
using measure::Unit;
using enum Table::Align;

constexpr std::size_t kMostDifferences = 8;

/// What rows are called: the titles, or letters where these are too long for that.
std::vector<std::string> names_of(const std::vector<Summary>& sides) {
  constexpr std::size_t kLongest = 22;
  std::vector<std::string> names;
  for (const Summary& summary : sides) names.push_back(title_of(*summary.side));
  const bool fits = std::ranges::all_of(names, [](const std::string& name) { return name.size() <= kLongest; });
  if (fits) return names;
  for (std::size_t i = 0; i < names.size(); ++i) {
    names[i] = i < 26 ? std::string(1, static_cast<char>('A' + i)) : fmt::format("{}", i + 1);
  }
  return names;
}

std::string amount_text(double value, Unit unit) {
  if (!is_time(unit)) return mean_text(value);
  return duration_text(std::llround(value));
}

/// "+17.291 s".
std::string signed_text(double value, Unit unit) { return (value < 0 ? "" : "+") + amount_text(value, unit); }

/// "+17.291 s", or a bound on it where a side has lower bounds: "at least +17.291 s".
std::string mean_difference_text(const measure::Judged& judged, Unit unit) {
  if (judged.baseline_open > 0 && judged.design_open > 0) return "unknown";
  const char* bound = judged.design_open > 0 ? "at least " : judged.baseline_open > 0 ? "at most " : "";
  return bound + signed_text(judged.difference->mean, unit);
}

/// "+4.700 s [4.650 s, 4.750 s]".
std::string difference_text(const measure::Judged& judged, Unit unit) {
  if (!judged.difference) return "-";
  if (judged.has_lower_bounds()) return mean_difference_text(judged, unit);
  const auto& [mean, low, high] = *judged.difference;
  return fmt::format("{} [{}, {}]", signed_text(mean, unit), amount_text(low, unit), amount_text(high, unit));
}

std::string finding_text(Finding finding, const Paint& paint) {
  switch (finding) {
    case Finding::kBetter: return paint.good("better");
    case Finding::kWorse: return paint.bad("worse");
    case Finding::kAlike: return "equivalent";
    case Finding::kOpen: return paint.doubtful("inconclusive");
  }
  return {};
}

/// The stages of a commit are listed only with `verbose`, unless they were requested.
std::string numbers_text(const Comparison& comparison, const std::vector<std::string>& names,
                         const TextOptions& options) {
  const Paint paint(options.colour);
  Table table({kLeft, kRight, kRight, kLeft, kRight, kLeft});
  table.row({"", "p50", "p99", "mean difference [95 % CI]", "wins", ""});
  for (const MetricQuantiles& row : comparison.quantiles) {
    const Metric& metric = *row.metric;
    if (!options.verbose && std::ranges::count(comparison.metrics, &metric) == 0) continue;
    if (row.side == 0) table.row({of_entry(metric.title, row.entry)});
    std::vector<std::string> cells{"  " + names[row.side], sample_text(row.p50, metric.unit),
                                   sample_text(row.p99, metric.unit)};
    if (row.missing) {
      cells.push_back(missing_label(*row.missing));
    } else if (const Versus* versus = find_versus(comparison, row.side, metric, row.entry)) {
      const measure::Judged& judged = versus->judged;
      const bool has_wins = judged.better && !judged.has_lower_bounds();
      cells.push_back(difference_text(judged, metric.unit));
      cells.push_back(has_wins ? fmt::format("{:.0f} %", 100 * *judged.better) : "-");
      cells.push_back(finding_text(judged.finding, paint));
    }
    table.row(std::move(cells));
  }
  return table.text();
}

/// For a variant whose compared metrics all equal the baseline's. Only identical runs show that nothing has changed.
std::string no_difference_sentence(const std::vector<Summary>& sides, const Comparison& comparison, std::size_t side) {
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

/// The findings for one variant, one row for each metric.
std::string answer_text(const std::vector<Summary>& sides, const Comparison& comparison,
                        const std::vector<std::string>& names, std::size_t side, const Paint& paint) {
  const double percent = 100 * comparison.question.matters;
  Table table({kLeft, kRight, kLeft});
  double seeds = 0;  // that it takes
  bool has_uncompared = false;
  const auto is_exactly_equal = [&](const Versus& versus) {
    return versus.side != side || (versus.judged.difference && !versus.judged.has_lower_bounds() &&
                                   std::ranges::count(comparison.differing[side], versus.metric) == 0);
  };
  const bool all_are_equal = std::ranges::all_of(comparison.versus, is_exactly_equal);
  for (const MetricQuantiles& row : comparison.quantiles) {
    const Metric* const metric = row.metric;
    if (row.side != side || std::ranges::count(comparison.metrics, metric) == 0) continue;
    const Versus* versus = find_versus(comparison, side, *metric, row.entry);
    const std::string title = of_entry(metric->title, row.entry);
    if (versus == nullptr) {
      has_uncompared = true;
      table.row({title, "-", paint.doubtful("not compared")});
      continue;
    }
    // Beside a difference, an unchanged metric that the user did not request is left to the table of all metrics.
    if (!all_are_equal && comparison.question.metrics.empty() && is_exactly_equal(*versus)) continue;
    const measure::Judged& judged = versus->judged;
    table.row({title, judged.difference ? mean_difference_text(judged, metric->unit) : "-",
               finding_text(judged.finding, paint) +
                   (judged.finding == Finding::kAlike ? fmt::format(" (within {:g} %)", percent) : "")});
    if (judged.finding != Finding::kOpen || judged.pairs == 0 || judged.has_lower_bounds()) continue;
    const double runs_per_pair =
        static_cast<double>(sides.front().side->runs.size()) / static_cast<double>(judged.pairs);
    seeds = std::max(seeds, std::ceil(static_cast<double>(judged.wanted) * runs_per_pair));
  }
  std::string text = paragraph(fmt::format("{} compared with {} (mean difference):", names[side], baseline_of(names)));
  if (has_uncompared || !all_are_equal) {
    text += table.text(2);
  } else if (seeds > 0) {  // a row is open
    text += paragraph("Inconclusive: no run differs in the compared metrics, but there are too few runs to show "
                      "equivalence.", 2);
  } else {
    text += paragraph(no_difference_sentence(sides, comparison, side), 2);
  }
  if (seeds > static_cast<double>(sides.front().side->runs.size())) {
    text += paragraph(fmt::format("Detecting a difference of {:g} % requires about {} seeds.", percent,
                                  count_text(static_cast<std::uint64_t>(seeds))),
                      2);
  }
  return text;
}

/// A titled list after an empty line; nothing if there are no items.
std::string list_text(const std::string& title, const std::vector<std::string>& items) {
  if (items.empty()) return {};
  std::string text = '\n' + paragraph(title);
  for (const std::string& item : items) text += paragraph(item, 4).replace(0, 4, "  - ");
  return text;
}

std::string outcomes_text(const Comparison& comparison, const std::vector<std::string>& names) {
  const auto always_fails_over = [](const Outcomes& outcomes) { return outcomes.none + outcomes.unfinished == 0; };
  if (std::ranges::all_of(comparison.outcomes, always_fails_over)) return {};
  std::vector<std::string> items;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Outcomes& outcomes = comparison.outcomes[i];
    const std::uint64_t runs = outcomes.failovers + outcomes.none + outcomes.unfinished;
    items.push_back(fmt::format("{}: {} of {}", names[i], count_text(outcomes.failovers + outcomes.unfinished),
                                count_text(runs)));
    if (outcomes.unfinished > 0) {
      items.back() += fmt::format(" ({} unfinished at the end of the run, so times are at least those shown)",
                                  count_text(outcomes.unfinished));
    }
  }
  return list_text("Runs with a failover:", items);
}

/// "18s (zookeeper.session.timeout.ms)".
std::string setting_text(const std::string& value, const std::string& key) {
  if (value == scenario::kNotSet) return "not set";
  return key.empty() ? value : fmt::format("{} ({})", value, key);
}

std::string also_text(const Comparison& comparison, const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 1; i < names.size(); ++i) {
    const auto& also = comparison.also_different[i];
    std::vector<std::string> items;
    for (std::size_t j = 0; j < std::min(also.size(), kMostDifferences); ++j) {
      items.push_back(fmt::format("{}: {} vs {}", also[j].what, setting_text(also[j].b, also[j].key_b),
                                  setting_text(also[j].a, also[j].key_a)));
    }
    if (also.size() > kMostDifferences) items.push_back(fmt::format("and {} more", also.size() - kMostDifferences));
    text += list_text(fmt::format("Other differences, {} vs {}:", names[i], names.front()), items);
  }
  return text;
}

std::string limits_text(const Comparison& comparison, const std::vector<std::string>& names, const Paint& paint) {
  std::string text;
  for (const LimitKept& kept : comparison.limits) {
    const std::string undecided = "inconclusive (" + scenario::InconclusiveReason{kept.why_undecided}.text() + ")";
    const std::string verdict =
        !kept.held ? paint.doubtful(undecided) : *kept.held ? paint.good("passed") : paint.bad("exceeded");
    text += fmt::format("Limit {} for {}: {}{}\n", kept.limit, names[kept.side], verdict, kept.entries_text());
  }
  return text;
}

/// Failovers that designs are not compared by.
bool has_others(const Summary& summary) {
  return std::ranges::any_of(summary.side->runs, [](const scenario::RunResult* run) {
    return std::ranges::any_of(run->measures.failovers, [&](const measure::Failover& failover) {
      return !is_compared(run->measures, failover);
    });
  });
}

std::string method_text(const std::vector<Summary>& sides, const Comparison& comparison, bool verbose) {
  std::string text =
      "Differences are paired by seed; brackets show the 95 % confidence interval (CI). \"Wins\" is the fraction of "
      "seeds in which the variant beat the baseline; ties count half.";
  const auto of_failovers = [](const Versus& versus) { return versus.metric->per == "failover"; };
  if (std::ranges::any_of(comparison.versus, of_failovers) && std::ranges::any_of(sides, has_others)) {
    text += " Failovers that were not caused by a fault are excluded.";
  }
  if (!verbose) return paragraph(text);
  if (comparison.versus.size() > 1) {
    text += fmt::format(" The family-wise error rate of the {} findings is at most 5 % (Holm 1979).",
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
  return paragraph(text);
}

/// The commands are not broken into lines: they are to be copied.
std::string worst_text(const std::vector<Summary>& sides, const Comparison& comparison) {
  const std::vector<WorstRun> runs = worst_runs(sides, comparison);
  if (runs.empty()) return {};
  std::string text =
      paragraph(fmt::format("To reproduce each configuration's worst run by {}:", runs[0].metric->title));
  for (const WorstRun& worst : runs) {
    text += "  " + report::reproduce_line(*sides[worst.side].side, worst.seed) + '\n';
  }
  return '\n' + text;
}

}  // namespace

std::string side_by_side_text(const std::vector<Summary>& sides, const Comparison& comparison,
                              const TextOptions& options) {
  const Paint paint(options.colour);
  const std::vector<std::string> names = names_of(sides);
  std::string text = heading("Conclusion", paint);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string title = title_of(*sides[i].side);
    if (names[i] != title) text += paragraph(names[i] + ": " + title);
  }
  for (std::size_t i = 1; i < names.size(); ++i) text += answer_text(sides, comparison, names, i, paint);
  if (!comparison.limits.empty()) text += '\n' + limits_text(comparison, names, paint);
  text += list_text("Caveats:", caveat_sentences(sides)) + list_text("Notes:", comparison_notes(sides, comparison)) +
          list_text("Trade-offs:", to_be_weighed(sides, names)) +
          outcomes_text(comparison, names) + also_text(comparison, names);
  if (const std::string assumed = assumptions_sentence(sides); !assumed.empty()) text += '\n' + paragraph(assumed);
  text += '\n' + heading("Metrics", paint) + numbers_text(comparison, names, options) + '\n';
  const auto has_unfinished_run = [&](const Versus& versus) {
    const auto is_open = [&](const RunValues& run) {
      const auto& value = run.of(*versus.metric, versus.entry).compared;
      return value && value->open;
    };
    return versus.judged.has_lower_bounds() && (std::ranges::any_of(sides.front().values, is_open) ||
                                                std::ranges::any_of(sides[versus.side].values, is_open));
  };
  if (std::ranges::any_of(comparison.versus, has_unfinished_run)) text += paragraph(kLowerBoundNote);
  return text + method_text(sides, comparison, options.verbose) + worst_text(sides, comparison);
}

}  // namespace kraftsim::report
