// A pass is a negative answer, so every placement that was not run or not decided is a doubt.
#include "sim/report/exploration/report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/base/digest.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/values.hpp"

namespace kraftsim::report::exploration {
namespace {

std::string placements_text(std::uint64_t count) { return count_text(count, "placement", "placements"); }

std::optional<std::string_view> why_incomplete(Ending ending) {
  switch (ending) {
    case Ending::kComplete:
    case Ending::kShardComplete:
    case Ending::kFirstFailure: break;
    case Ending::kBudget: return "The time budget was exhausted before all placements had run.";
    case Ending::kInterrupted: return "The exploration was interrupted.";
    case Ending::kEngineError: return "The Kafka engine failed.";
    case Ending::kPartsMissing: return "Some placements have not been run.";
  }
  return std::nullopt;
}

std::string example_text(const Report& report, const explore::Example& example) {
  const std::string file = report.file_of(example.scenario);
  return run_text(example.seed, example.faults) + (file.empty() ? "" : " (" + file + ")");
}

/// Windows can be microseconds wide, so their start has more digits than other times.
std::string window_text(const explore::FailingWindow& window) {
  constexpr std::int64_t kMicrosPerSecond = 1'000'000;
  const std::int64_t micros = window.from_ns / 1000;
  const std::string width =
      window.to_ns > window.from_ns ? duration_text(window.to_ns - window.from_ns) + " from" : "at";
  return fmt::format("{} {}.{:06} s, seed {}", width, micros / kMicrosPerSecond, micros % kMicrosPerSecond,
                     window.seed);
}

/// Keeps the outages that some run measured, and each other loss or recovery that some run had.
void omit_harmless(Report& report) {
  std::set<std::string> kept;
  for (auto& [mode, metrics] : report.result.worst) {
    std::erase_if(metrics, [&](const auto& each) {
      const measure::Metric* const metric = measure::find_metric(each.first);
      return each.second.value == 0 && metric != nullptr && !report.plan.reports_zero(*metric);
    });
    for (const auto& [metric, worst] : metrics) kept.insert(metric);
  }
  std::erase_if(report.plan.metrics, [&](const std::string& metric) { return !kept.contains(metric); });
}

/// An interval whose worst placement was skipped as equivalent has no point. Its other placements would understate it.
void omit_repeated_points(Report& report) {
  const auto is_of_earlier_interval = [&](const auto& each) {
    return explore::Worst::interval_of(each.second.at_ns, report.plan.from_ns, report.plan.to_ns) != each.first;
  };
  for (auto& [mode, metrics] : report.result.worst) {
    for (auto& [metric, worst] : metrics) {
      for (auto& [type, points] : worst.series) std::erase_if(points, is_of_earlier_interval);
    }
  }
}

}  // namespace

std::pair<std::string, const explore::Worst*> longest_of(const Report& report) {
  std::pair<std::string, const explore::Worst*> found{};
  std::int64_t longest = -1;
  for (const auto& [mode, metrics] : report.result.worst) {
    for (const auto& [metric, worst] : metrics) {
      const measure::Metric* const known = measure::find_metric(metric);
      const std::int64_t length = known != nullptr && known->unit == measure::Unit::kNanoseconds ? worst.value : 0;
      if (worst.value == 0 || length <= longest) continue;
      longest = length;
      found = {metric, &worst};
    }
  }
  return found;
}

std::string Report::file_of(const std::string& scenario) const {
  const auto found = files.find(scenario);
  return found == files.end() ? std::string() : found->second;
}

Report report_of(const explore::Plan& plan, explore::Result result, const scenario::PassRule& rule) {
  Report report{.plan = plan, .result = std::move(result), .rule = rule};
  if (plan.has_default_metrics) omit_harmless(report);
  omit_repeated_points(report);
  return report;
}

scenario::Conclusion conclusion(const Report& report) {
  using scenario::ReasonCode;
  const explore::Result& result = report.result;
  scenario::Evidence evidence{.passed = result.passed,
                              .failed = result.has_fatal_failure(report.plan.allow_known_bugs) ? 1U : 0U};
  for (const auto& [key, alike] : result.inconclusive) evidence.doubts[alike.reason] += alike.runs;
  if (const auto run = std::ranges::find(report.plan.runs, true, &explore::PlannedRun::ended_early);
      run != report.plan.runs.end()) {
    evidence.doubts[{ReasonCode::kWindowNotCovered, fmt::format("seed {}", run->seed)}];
  }
  for (const std::string& limit : report.plan.untested_limits) evidence.doubts[{ReasonCode::kFaultNotPlaced, limit}];
  for (const std::string& limit : report.plan.limits_left_to_sweep) evidence.doubts[{ReasonCode::kNeedsSweep, limit}];
  if (report.rule.ending == Ending::kComplete) {
    if (result.passed == 0) evidence.doubts[{ReasonCode::kNoRunPassed}];
    for (const auto& [expectation, runs] : result.decided) {
      if (runs == 0) evidence.doubts[{ReasonCode::kNeverMeasured, expectation}];
    }
  }
  return conclude(evidence, report.rule);
}

std::vector<std::string> doubts(const Report& report) {
  std::vector<std::string> all;
  if (const auto why = why_incomplete(report.rule.ending)) all.emplace_back(*why);
  for (const auto& [key, alike] : report.result.inconclusive) {
    all.push_back(fmt::format("Inconclusive in {}: {}. The first is {}.", count_text(alike.runs, "run", "runs"),
                              alike.text, example_text(report, alike.first)));
  }
  scenario::Conclusion others = conclusion(report);
  std::erase_if(others.reasons, [](const auto& each) {
    return each.second > 0 || each.first.code == scenario::ReasonCode::kRunsMissing;
  });
  for (std::string& sentence : others.sentences()) all.push_back(std::move(sentence));
  return all;
}

std::string headline(const Report& report) {
  const explore::Result& result = report.result;
  std::string text = fmt::format("{}: {} passed, {} failed, {} inconclusive", placements_text(result.placements()),
                                 count_text(result.passed), count_text(result.failed()),
                                 count_text(result.placements() - result.passed - result.failed()));
  const auto needs_no_fault = [](const auto& each) { return each.second.first_faults.empty(); };
  if (std::ranges::any_of(result.failures, needs_no_fault)) text += "; the scenario also fails without a placed fault";
  const auto [metric, worst] = longest_of(report);
  if (worst == nullptr) return text + ".";
  return fmt::format("{}. At the worst instant, {}: {}.", text, metric_title(metric), worst_value_text(metric, *worst));
}

std::vector<std::string> coverage(const Report& report) {
  const explore::Plan& plan = report.plan;
  const explore::Result& result = report.result;
  const bool has_all = result.first_placements == plan.placements();
  const bool has_one_seed = plan.runs.size() == plan.modes.size();
  std::vector<std::string> all{fmt::format(
      "Covered: {} {} of {} from {} to {}, with {} {} in {} mode{}.",
      has_all ? "all" : count_text(result.first_placements) + " of the", placements_text(plan.placements()),
      fmt::join(plan.types, ", "), kraft::line(kraft::Duration(plan.from_ns)), kraft::line(kraft::Duration(plan.to_ns)),
      has_one_seed ? "seed" : "seeds", plan.seeds, fmt::join(plan.modes, " and "),
      plan.engine_builds.empty() ? "" : " on " + builds_text(plan.engine_builds))};
  if (plan.equivalent() > 0) {
    all.back() += fmt::format(" Another {} would have found a node or link in the same state, and were skipped.",
                              count_text(plan.equivalent()));
  }
  if (plan.depth > 1) {
    all.push_back(fmt::format(
        "Depth 2: {} of a second fault, which cover the whole recovery from {} of the {} first faults.",
        placements_text(result.second_placements), count_text(result.recoveries), count_text(plan.placements())));
  }
  if (report.rule.ending == Ending::kShardComplete)
    all.emplace_back("This is one shard; 'kraftsim merge' gives the whole result.");
  if (report.rule.ending == Ending::kFirstFailure) all.emplace_back("The search stopped at its first failure.");
  all.push_back(fmt::format(
      "{} over the instants of these seeds' runs, not over the order of messages or the timing after a fault. Other "
      "seeds vary those.",
      report.rule.ending == Ending::kComplete ? "The search is exhaustive" : "A complete search is exhaustive"));
  all.insert(all.end(), plan.notes.begin(), plan.notes.end());
  return all;
}

std::vector<std::string> caveats(const Report& report) {
  const explore::Result& result = report.result;
  const auto runs = [](const explore::Occurrences& these) { return count_text(these.runs, "run", "runs"); };
  std::vector<std::string> all;
  all.reserve(result.passed_with.size());
  for (const auto& [kind, loss] : result.passed_with) {
    all.push_back(
        fmt::format("{} passed with {}. The first is {}.", runs(loss), loss.text, example_text(report, loss.first)));
  }
  for (const auto& known : result.known_bugs) {
    const auto is_its_failure = [&](const auto& each) { return each.second.first.known_bug == known.first; };
    if (std::ranges::any_of(result.failures, is_its_failure)) continue;
    all.push_back(fmt::format("{} triggered the {}, which fails no run. The first is {}.", runs(known.second),
                              check::bug_label(known.first), example_text(report, known.second.first)));
  }
  for (const auto& [mechanism, gap] : result.not_modelled) {
    all.push_back(fmt::format("Not modelled in {}, for example: {}", runs(gap), gap.text));
  }
  return all;
}

std::vector<const explore::FailureGroup*> failures(const explore::Result& result) {
  std::vector<const explore::FailureGroup*> groups;
  groups.reserve(result.failures.size());
  for (const auto& [cause, group] : result.failures) groups.push_back(&group);
  std::ranges::stable_partition(groups,
                                [](const explore::FailureGroup* group) { return group->first.known_bug.empty(); });
  return groups;
}

doc::Table window_table(const explore::FailureGroup& group) {
  std::vector<std::pair<std::string, explore::FailingFault>> faults(group.faults.begin(), group.faults.end());
  std::ranges::stable_sort(faults, std::greater(), [](const auto& each) { return each.second.width_ns; });
  doc::Table table{"lrrl", {"fault", "placements", "total width", "first window"}};
  for (const auto& [label, fault] : faults) {
    const explore::FailingWindow& first = fault.windows.at(0);
    table.add({(first.after.empty() ? "" : "second: ") + label, count_text(fault.placements),
               fault.width_ns > 0 ? duration_text(fault.width_ns) : "-", window_text(first)});
  }
  return table;
}

std::string metric_title(const std::string& metric) {
  const measure::Metric* const known = measure::find_metric(metric);
  return known != nullptr ? std::string(known->title) : metric;
}

std::string value_text(const std::string& metric, std::int64_t value, bool is_lower_bound) {
  const measure::Metric* const known = measure::find_metric(metric);
  return sample_text(measure::Sample{value, is_lower_bound}, known != nullptr ? known->unit : measure::Unit::kCount);
}

std::string worst_value_text(const std::string& metric, const explore::Worst& worst) {
  const std::string value = value_text(metric, worst.value, worst.is_lower_bound());
  return worst.example_lasts ? fmt::format("until the failure ends ({})", value) : value;
}

std::string lasting_text(const explore::Worst& worst) {
  if (worst.lasting == 0) return {};
  return fmt::format(
      "in {} of {}, it lasts until the failure ends, so it can grow with a longer fault{}", count_text(worst.lasting),
      count_text(worst.runs, "run", "runs"),
      worst.example_lasts ? "" : fmt::format("; the first is {}", fmt::join(worst.first_lasting, "; then ")));
}

std::vector<std::pair<std::string, const std::string*>> scenarios(const explore::Result& result) {
  std::vector<std::pair<std::string, const std::string*>> all;
  const auto add = [&](std::string_view kind, const std::string& scenario) {
    if (std::ranges::any_of(all, [&](const auto& each) { return *each.second == scenario; })) return;
    kraft::Digest digest;
    digest.add(scenario);
    all.emplace_back(fmt::format("{}_{}.json", kind, kraft::hex(digest.value()).substr(0, 8)), &scenario);
  };
  for (const explore::FailureGroup* group : failures(result)) add("failure", group->first.scenario);
  for (const auto& [reason, alike] : result.inconclusive) add("inconclusive", alike.first.scenario);
  for (const auto& [kind, loss] : result.passed_with) add("warning", loss.first.scenario);
  for (const auto& [name, bug] : result.known_bugs) add("known_bug", bug.first.scenario);
  for (const auto& [mode, metrics] : result.worst) {
    for (const auto& [metric, worst] : metrics) add("worst", worst.example.scenario);
  }
  return all;
}

}  // namespace kraftsim::report::exploration
