// Of the runs, these functions read only Summary::values.
#include "sim/report/comparison_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/report/sweep_notes.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

using cluster::Coordination;

std::vector<std::string> unpaired_sentences(const std::vector<Summary>& sides, const Comparison& comparison) {
  std::vector<std::string> sentences = missing_metric_sentences(sides, comparison.metrics);
  for (const measure::Metric* metric : comparison.metrics) {
    for (std::size_t i = 1; i < sides.size(); ++i) {
      if (why_missing(sides.front(), *metric) || why_missing(sides[i], *metric)) continue;
      if (const auto why = why_unpaired(sides.front(), sides[i], *metric)) sentences.push_back(*why + ".");
    }
  }
  return sentences;
}

std::string commit_sentence(const std::vector<Summary>& sides) {
  const auto has_commits_of = [&](Coordination mode) {
    return std::ranges::any_of(sides, [&](const Summary& summary) {
      return summary.side->coordination == mode || summary.side->coordination == Coordination::kMigration;
    });
  };
  std::vector<std::string> parts;
  if (has_commits_of(Coordination::kKraft)) {
    parts.emplace_back(
        "One KRaft commit is a record batch (NoOpRecord batches included), which waits for the append "
        "linger.");
  }
  if (has_commits_of(Coordination::kZookeeper)) {
    parts.emplace_back(
        "One ZooKeeper commit is a transaction of a broker or the controller; creating a topic takes "
        "several in sequence.");
  }
  return fmt::format("{}", fmt::join(parts, " "));
}

/// Empty if no operation failed.
std::string failed_operations_sentence(const std::vector<Summary>& sides) {
  const measure::Metric& failed = *measure::find_metric("operations_failed");
  std::vector<std::string> parts;
  for (const Summary& summary : sides) {
    double sum = 0;
    for (const RunValues& run : summary.values) sum += run.of(failed).recorded.value_or(0);
    if (sum == 0) continue;
    parts.push_back(fmt::format("{} per run in {}", mean_text(sum / static_cast<double>(summary.values.size())),
                                shown_label(*summary.side)));
  }
  if (parts.empty()) return {};
  return fmt::format(
      "Operation latency includes failed operations: {}. Errors can be quick, so the latency of the configuration "
      "with the larger share of failures is compared as a lower bound.",
      fmt::join(parts, "; "));
}

}  // namespace

std::vector<std::string> comparison_notes(const std::vector<Summary>& sides, const Comparison& comparison) {
  std::vector<std::string> notes = unpaired_sentences(sides, comparison);
  const auto is_of_commits = [](const measure::Metric* metric) { return metric->per == "batch"; };
  if (std::ranges::any_of(comparison.metrics, is_of_commits)) notes.push_back(commit_sentence(sides));
  if (std::ranges::count(comparison.metrics, measure::find_metric("operation_latency")) > 0) {
    if (std::string failed = failed_operations_sentence(sides); !failed.empty()) notes.push_back(std::move(failed));
  }
  return notes;
}

std::optional<std::string> why_unpaired(const Summary& baseline, const Summary& variant,
                                        const measure::Metric& metric) {
  for (const Summary* side : {&baseline, &variant}) {
    if (const auto reason = why_missing(*side, metric)) return missing_text(metric, *reason, shown_label(*side->side));
  }
  if (!pairs_of(baseline, variant, metric).baseline.empty()) return std::nullopt;
  return fmt::format("{} has no seed with comparable samples in both {} and {}", metric.name,
                     shown_label(*baseline.side), shown_label(*variant.side));
}

}  // namespace kraftsim::report
