// The pages of a sweep and of a comparison, which has all parts of a sweep and its own findings.
// Chart 0 is the distribution over the seeds, and the others are the timelines of the runs that the page embeds.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/report/document/page.hpp"
#include "sim/report/sweep_facts.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// What a page of many runs is made from. It has at least one side, and refers to its parts.
struct SweepView {
  const SweepFacts* facts = nullptr;
  const std::vector<Summary>* sides = nullptr;
  const Comparison* comparison = nullptr;  // null for a sweep
};

/// Heading::summary.
[[nodiscard]] std::string sweep_summary(const SweepView& sweep);
void add_sweep(const SweepView& sweep, doc::Page& page);
[[nodiscard]] scenario::Document sweep_chart_data(const SweepView& sweep);
/// Chart 0 alone, for a page that embeds no runs.
[[nodiscard]] scenario::Document distribution_data(const SweepView& sweep);

// ---- the parts that those functions combine ----

/// The metrics that were requested, or else the default ones.
[[nodiscard]] measure::Metrics shown_metrics(const SweepView& sweep);
/// "11 s (12.6 s)": the median and the 99th percentile.
[[nodiscard]] std::string median_and_p99(const Samples& samples);
void add_grid(const SweepView& sweep, doc::Page& page);
/// The failovers of one side, by fault and phase.
void add_phases(const Summary& summary, doc::Page& page);
/// "pause active_controller for 5s at 10s, every 30s, 3 times".
[[nodiscard]] std::string scheduled_text(const cluster::Fault& fault);
/// The distribution, and the median run, the worst run and the first failed run of the sides.
void add_examples(const SweepView& sweep, doc::Page& page);

/// The differences of each variant, the outages first.
[[nodiscard]] std::string findings_summary(const std::vector<Summary>& sides, const Comparison& comparison);
void add_findings(const std::vector<Summary>& sides, const Comparison& comparison, doc::Page& page);

}  // namespace kraftsim::report
