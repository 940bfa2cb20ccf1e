// What is shown of designs side by side: the answer, a sentence for each design, then the numbers that it rests on.
#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/check.hpp"
#include "sim/experiment/comparison.hpp"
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
  if (unit == Unit::kCount) return mean_text(value);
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
    case Finding::kAlike: return "alike";
    case Finding::kOpen: return paint.doubtful("open");
  }
  return {};
}

std::string numbers_text(const std::vector<Summary>& sides, const Comparison& comparison,
                         const std::vector<std::string>& names, const Paint& paint) {
  Table table({kLeft, kRight, kRight, kLeft, kRight, kLeft});
  table.row({"", "p50", "p99", "difference of the means", "wins", ""});
  const Metric* shown = nullptr;
  const auto quantiles = [&](std::size_t side, const Metric& metric) {
    const measure::Censored samples = compared_on(*sides[side].side, metric);
    return std::array{"  " + names[side], sample_text(samples.quantile(500'000), metric.unit),
                      sample_text(samples.quantile(990'000), metric.unit)};
  };
  for (const Versus& versus : comparison.versus) {
    const Metric& metric = *versus.metric;
    if (shown != &metric) {
      table.row({words(metric)});
      const auto [name, p50, p99] = quantiles(0, metric);
      table.row({name, p50, p99});
      shown = &metric;
    }
    const auto [name, p50, p99] = quantiles(versus.side, metric);
    const measure::Judged& judged = versus.judged;
    table.row({name, p50, p99, difference_text(judged, metric.unit),
               judged.better && !judged.has_lower_bounds() ? fmt::format("{:.0f} %", 100 * *judged.better) : "-",
               finding_text(judged.finding, paint)});
  }
  return table.text();
}

/// "ZooKeeper against KRaft: worse: time without a controller (+17.291 s); better: ...".
std::string answer_text(const std::vector<Summary>& sides, const Comparison& comparison,
                        const std::vector<std::string>& names, std::size_t side) {
  struct Said {
    Finding finding;
    std::string words;
  };
  const std::string alike = fmt::format("within {:g} %", 100 * comparison.question.matters);
  const auto same = [&](const Versus& versus) {
    const auto& difference = versus.judged.difference;
    return versus.side != side ||
           (difference && difference->low == 0 && difference->high == 0 && !versus.judged.has_lower_bounds());
  };
  std::string text;
  double seeds = 0;  // that it takes
  for (const Said& said : {Said{Finding::kBetter, "better"}, Said{Finding::kWorse, "worse"},
                           Said{Finding::kAlike, alike}, Said{Finding::kOpen, "not clear"}}) {
    std::string list;
    for (const Versus& versus : comparison.versus) {
      const measure::Judged& judged = versus.judged;
      if (versus.side != side || judged.finding != said.finding) continue;
      list += (list.empty() ? "" : ", ") + words(*versus.metric);
      if (judged.difference) list += fmt::format(" ({})", mean_difference_text(judged, versus.metric->unit));
      if (said.finding != Finding::kOpen || judged.pairs == 0 || judged.has_lower_bounds()) continue;
      const double runs_per_pair =
          static_cast<double>(sides.front().side->runs.size()) / static_cast<double>(judged.pairs);
      seeds = std::max(seeds, std::ceil(static_cast<double>(judged.wanted) * runs_per_pair));
    }
    if (!list.empty()) text += (text.empty() ? "" : "; ") + said.words + ": " + list;
  }
  if (text.empty()) {
    text = "nothing that could be compared";
  } else if (std::ranges::all_of(comparison.versus, same)) {
    const bool is_decided = seeds == 0;  // no row is open
    text = is_decided ? "no difference in any run, so that nothing in this scenario depends on what was changed"
                      : "not clear: no run differs, but there are too few to conclude that the designs are alike";
  }
  text += '.';
  if (seeds > static_cast<double>(sides.front().side->runs.size())) {
    text += fmt::format(" To find a difference of {:g} % takes about {} seeds.", 100 * comparison.question.matters,
                        count_text(static_cast<std::uint64_t>(seeds)));
  }
  return paragraph(fmt::format("{} against {}: {}", names[side], baseline_of(names), text));
}

std::string outcomes_text(const Comparison& comparison, const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Outcomes& outcomes = comparison.outcomes[i];
    if (outcomes.none + outcomes.unfinished == 0) continue;
    const std::uint64_t runs = outcomes.failovers + outcomes.none + outcomes.unfinished;
    text += fmt::format("{}{}: a failover in {} of {} runs", text.empty() ? "" : "; ", names[i],
                        count_text(outcomes.failovers + outcomes.unfinished), count_text(runs));
    if (outcomes.unfinished > 0) {
      text += fmt::format(", {} not over at the end, so that its times are at least what is shown",
                          count_text(outcomes.unfinished));
    }
  }
  return text.empty() ? text : paragraph(text + ".");
}

std::string also_text(const Comparison& comparison, const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 1; i < names.size(); ++i) {
    const auto& also = comparison.also_different[i];
    if (also.empty()) continue;
    std::string list;
    for (std::size_t j = 0; j < std::min(also.size(), kMostDifferences); ++j) {
      list += fmt::format("{}{} {} instead of {}", j == 0 ? "" : "; ", also[j].what, also[j].b, also[j].a);
    }
    if (also.size() > kMostDifferences) list += fmt::format("; and {} more", also.size() - kMostDifferences);
    text += paragraph(fmt::format("{} also differs from {}: {}.", names[i], names.front(), list));
  }
  return text;
}

std::string beside_text(const std::vector<Summary>& sides, const std::vector<std::string>& names) {
  const std::vector<std::string> sentences = to_be_weighed(sides, names);
  return sentences.empty() ? "" : paragraph(fmt::format("To be weighed against that: {}", fmt::join(sentences, " ")));
}

std::string limits_text(const Comparison& comparison, const std::vector<std::string>& names, const Paint& paint) {
  std::string text;
  for (const LimitKept& kept : comparison.limits) {
    const std::string verdict = !kept.has_values ? paint.doubtful("cannot be judged, there is no such value")
                                : !kept.held && kept.has_lower_bounds
                                    ? paint.doubtful("not decided, a value is only a lower bound")
                                : !kept.held ? paint.doubtful("not decided, more seeds would tell")
                                : *kept.held ? paint.good("kept")
                                             : paint.bad("broken");
    text += fmt::format("limit {} for {}: {}\n", kept.limit, names[kept.side], verdict);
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

std::string method_text(const std::vector<Summary>& sides, const Comparison& comparison) {
  std::string text =
      "The difference is taken seed by seed; in brackets its 95 % confidence interval. \"Wins\" says in how many "
      "seeds the design did better than the baseline; ties count half.";
  const auto of_failovers = [](const Versus& versus) { return versus.metric->per == "failover"; };
  if (std::ranges::any_of(comparison.versus, of_failovers) && std::ranges::any_of(sides, has_others)) {
    text += " Failovers that no fault has led to do not count.";
  }
  if (comparison.versus.size() > 1) {
    text += fmt::format(" All {} findings together are wrong in at most 5 % of such comparisons (Holm 1979).",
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
    text += fmt::format(" Looked at after {} seeds, which the intervals allow for (Lan and DeMets 1983).", seeds);
  }
  return paragraph(text);
}

/// The commands are not broken into lines: they are to be copied.
std::string worst_text(const std::vector<Summary>& sides, const Comparison& comparison) {
  const std::vector<WorstRun> runs = worst_runs(sides, comparison);
  if (runs.empty()) return {};
  std::string text = paragraph(fmt::format("The worst run of each by {}, to be seen again:", words(*runs[0].metric)));
  for (const WorstRun& worst : runs) {
    text += "  " + report::reproduce_line(*sides[worst.side].side->scenario, *worst.run) + '\n';
  }
  return '\n' + text;
}

}  // namespace

std::string side_by_side_text(const std::vector<Summary>& sides, const Comparison& comparison, const Paint& paint) {
  const std::vector<std::string> names = names_of(sides);
  std::string text = heading("Side by side", paint);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string title = title_of(*sides[i].side);
    if (names[i] != title) text += paragraph(names[i] + ": " + title);
  }
  for (std::size_t i = 1; i < names.size(); ++i) text += answer_text(sides, comparison, names, i);
  for (const std::string& sentence : role_sentences(sides)) text += paragraph(sentence);
  if (std::ranges::any_of(comparison.versus, [](const Versus& versus) { return versus.judged.has_lower_bounds(); })) {
    text += paragraph(kLowerBoundNote);
  }
  text += beside_text(sides, names) + outcomes_text(comparison, names) + also_text(comparison, names) +
          limits_text(comparison, names, paint);
  return text + '\n' + numbers_text(sides, comparison, names, paint) + '\n' + method_text(sides, comparison) +
         worst_text(sides, comparison);
}

}  // namespace kraftsim::report
