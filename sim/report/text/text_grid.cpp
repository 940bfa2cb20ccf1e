// The table of a grid: one row for each point and metadata mode, split into several tables to fit the page.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/report/sweep_notes.hpp"
#include "sim/report/text/text.hpp"

namespace kraftsim::report {
namespace {

struct GridColumn {
  const measure::Metric* metric = nullptr;
  std::string_view title;
};

/// Client-visible impact. A column of zeros is shown only for producers and consumers.
std::vector<GridColumn> default_grid_columns(const std::vector<Summary>& sides) {
  struct Candidate {
    std::string_view metric;
    std::string_view title;
    bool even_if_zero = false;
  };
  constexpr std::array kCandidates{
      Candidate{"metadata_lost", "metadata lost"},
      Candidate{"records_lost", "records lost", true},
      Candidate{"unavailable_writing_longest", "unwritable", true},
      Candidate{"unavailable_reading_longest", "unreadable", true},
      Candidate{"unavailable_controller", "controller unavailability"},
      Candidate{"unavailable_changes", "metadata write unavailability"},
      Candidate{"unavailable_partitions_longest", "longest partition outage"},
  };
  std::vector<GridColumn> columns;
  for (const Candidate& candidate : kCandidates) {
    const auto is_shown = [&](const Summary& summary) {
      const Samples& samples = summary.of(candidate.metric);
      const auto greatest = samples.observed.max();
      if (candidate.even_if_zero) return greatest || !samples.recorded;
      return greatest && (greatest->value > 0 || greatest->open);
    };
    if (std::ranges::any_of(sides, is_shown))
      columns.push_back({measure::find_metric(candidate.metric), candidate.title});
  }
  return columns;
}

std::string grid_table(const std::vector<Summary>& sides, std::span<const GridColumn> shown, bool with_verdicts) {
  using enum Table::Align;
  const bool both = std::ranges::any_of(
      sides, [&](const Summary& summary) { return summary.side->coordination != sides.front().side->coordination; });
  std::vector<std::string> names;
  for (const PointValue& value : sides.front().side->point) names.push_back(value.name);
  if (both) names.emplace_back();
  std::vector<Table::Align> columns(names.size(), kLeft);
  std::vector<std::string> heads(names.size());
  for (const GridColumn& column : shown) {
    heads.insert(heads.end(), {"|", std::string(column.title), ""});
    names.insert(names.end(), {"|", "p50", "p99"});
    columns.insert(columns.end(), {kLeft, kRight, kRight});
  }
  if (with_verdicts) {
    heads.insert(heads.end(), {"|", "runs"});
    names.insert(names.end(), {"|", "passed"});
    columns.insert(columns.end(), {kLeft, kRight});
  }
  Table table(columns);
  table.row(heads);
  table.row(names);
  for (const Summary& summary : sides) {
    std::vector<std::string> cells;
    cells.reserve(summary.side->point.size());
    for (const PointValue& value : summary.side->point) cells.push_back(value.value);
    if (both) cells.push_back(title(summary.side->coordination));
    for (const GridColumn& column : shown) {
      const std::optional<Missing> missing = why_missing(summary, *column.metric);
      const auto quantile = [&](std::uint32_t millionths) -> std::string {
        if (missing) return "-";
        return sample_text(summary.of(column.metric->name).observed.quantile(millionths), column.metric->unit);
      };
      cells.insert(cells.end(), {"|", missing == Missing::kNotRecorded ? missing_label(*missing) : quantile(500'000),
                                 quantile(990'000)});
    }
    if (with_verdicts) {
      const std::string runs = count_text(summary.side->runs.size());
      const bool all = summary.verdicts.held == summary.side->runs.size();
      cells.insert(cells.end(), {"|", (all ? "all " : count_text(summary.verdicts.held) + " of ") + runs});
      const std::string losses = passes_with_loss({&summary, 1});
      if (!losses.empty()) cells.back() += " (" + losses + ")";
    }
    table.row(std::move(cells));
  }
  return table.text();
}

}  // namespace

std::string grid_text(const SweepFacts& facts, const std::vector<Summary>& sides, const Paint& paint) {
  constexpr std::size_t kColumnsPerTable = 3;
  std::vector<GridColumn> columns;
  columns.reserve(facts.metrics.size());
  for (const measure::Metric* metric : facts.metrics) columns.push_back({metric, metric->name});
  if (columns.empty()) columns = default_grid_columns(sides);
  std::string text = heading("Results by grid point", paint);
  for (std::size_t first = 0; first == 0 || first < columns.size(); first += kColumnsPerTable) {
    const auto some = std::span(columns).subspan(first, std::min(kColumnsPerTable, columns.size() - first));
    text += (first == 0 ? "" : "\n") + grid_table(sides, some, first == 0);
  }
  return text +
         paragraph(
             "p50 and p99 are taken over the runs of each grid point, or over its failovers for a failover metric.");
}

}  // namespace kraftsim::report
