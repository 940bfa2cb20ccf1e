// The sides of one grid point are adjacent. Without a grid, all sides belong to the same point.
#include "sim/report/sweep_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/analysis/experiment/label_list.hpp"
#include "sim/analysis/experiment/missing_metrics.hpp"
#include "sim/run/sweep_expect.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

/// Several runs have a fault at the same time of timers that count from the start of the cluster.
bool samples_one_phase(const Summary& summary) {
  const scenario::Scenario& scenario = *summary.side->scenario;
  const auto has_one_time = [](const cluster::Fault& fault) { return fault.latest <= fault.at; };
  return summary.values.size() > 1 && scenario.timer_phase == scenario::TimerPhase::kFixed &&
         scenario.warm_up.is_constant() && !scenario.spec(summary.side->coordination).raft_paper &&
         std::ranges::any_of(scenario.faults, has_one_time);
}

}  // namespace

std::string shown_label(const Side& side) { return side.point.empty() ? title_of(side) : label_of(side); }

std::string passes_with_loss(std::span<const Summary> sides) {
  std::map<measure::DataLoss, std::uint64_t> runs;
  for (const Summary& summary : sides) {
    for (const RunValues& run : summary.values) {
      if (!run.failure && run.data_loss) ++runs[*run.data_loss];
    }
  }
  return passes_with_loss(runs);
}

std::string passes_with_loss(const std::map<measure::DataLoss, std::uint64_t>& runs) {
  std::string text;
  for (const auto& [loss, count] : runs) {
    text += fmt::format("{}{} with {}", text.empty() ? "" : ", ", count_text(count), title(loss));
  }
  return text;
}

std::vector<std::string> caveat_sentences(const std::vector<Summary>& sides) {
  std::vector<SideCaveats> all;
  all.reserve(sides.size());
  for (const Summary& summary : sides) {
    const auto& [held, violated, inconclusive, reasons] = summary.verdicts;
    all.push_back({shown_label(*summary.side), held + violated + inconclusive, summary.caveats});
  }
  std::vector<std::string> sentences = caveat_texts(all);
  for (std::string& sentence : role_sentences(sides)) sentences.push_back(std::move(sentence));
  if (std::ranges::any_of(sides, samples_one_phase)) {
    sentences.emplace_back(
        "The scenario fixes the timer phase, so each fault meets the heartbeats and periodic checks at about the same "
        "point in every run. Real outages vary by up to one period more; use --set /timer_phase=random to cover that.");
  }
  return sentences;
}

std::string assumptions_sentence(const std::vector<Summary>& sides) {
  const auto assumed = [](const Summary& summary) { return assumptions_of(*summary.side->scenario).text; };
  const auto first = std::ranges::find_if(sides, [&](const Summary& summary) { return !assumed(summary).empty(); });
  if (first == sides.end()) return {};
  const std::string text = assumed(*first);
  const bool is_shared = std::ranges::all_of(sides, [&](const Summary& summary) { return assumed(summary) == text; });
  return is_shared ? text : text + " These are the values of " + shown_label(*first->side) + ".";
}

std::vector<std::string> missing_metric_sentences(const std::vector<Summary>& sides,
                                                  const std::vector<const measure::Metric*>& metrics) {
  std::vector<std::string> sentences;
  for (const measure::Metric* metric : metrics) {
    for (const Missing reason : kMissingReasons) {
      std::vector<std::string> labels;
      for (const Summary& summary : sides) {
        if (why_missing(summary, *metric) == reason) labels.push_back(shown_label(*summary.side));
      }
      if (!labels.empty()) sentences.push_back(missing_text(*metric, reason, label_list(labels, sides.size())) + ".");
    }
  }
  return sentences;
}

std::vector<SidesDiffer> different_roles(const std::vector<Summary>& sides) {
  std::vector<SidesDiffer> found;
  std::size_t baseline = 0;
  for (std::size_t i = 1; i < sides.size(); ++i) {
    const Side& first = *sides[baseline].side;
    if (!std::ranges::equal(first.point, sides[i].side->point, {}, &PointValue::value, &PointValue::value)) {
      baseline = i;
      continue;
    }
    for (const RoleDifference& roles : role_differences(sides[baseline].roles, sides[i].roles)) {
      found.push_back({baseline, i, roles, line(first.scenario->faults.at(roles.baseline.fault).action),
                       role_difference_text(roles, *first.scenario, title_of(first), title_of(*sides[i].side))});
    }
  }
  return found;
}

std::vector<SidesDiffer> different_roles(const scenario::Scenario& scenario,
                                         const std::vector<scenario::RunResult>& runs) {
  std::vector<SidesDiffer> found;
  for (std::size_t i = 1; i < runs.size(); ++i) {
    for (const RoleDifference& roles : role_differences(roles_hit(scenario, runs[0]), roles_hit(scenario, runs[i]))) {
      const std::string text =
          role_difference_text(roles, scenario, title(runs[0].coordination), title(runs[i].coordination));
      found.push_back({0, i, roles, line(scenario.faults.at(roles.baseline.fault).action), text});
    }
  }
  return found;
}

std::vector<std::string> role_sentences(const std::vector<Summary>& sides) {
  std::vector<std::string> sentences;
  for (SidesDiffer& difference : different_roles(sides)) {
    if (std::ranges::count(sentences, difference.text) == 0) sentences.push_back(std::move(difference.text));
  }
  return sentences;
}

std::string expectation_sentence(const Summary& side, const scenario::ExpectationResult& result) {
  return shown_label(*side.side) + ": " + scenario::sweep_result_text(result);
}

}  // namespace kraftsim::report
