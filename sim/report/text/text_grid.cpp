// The table of a grid: one row for each point and metadata mode, split into several tables to fit the page.
#include <fmt/format.h>

#include <algorithm>

#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/text/text.hpp"

namespace kraftsim::report {
namespace {

/// A metric, of one `clients` entry if there are several.
using GridColumn = std::pair<const measure::Metric*, std::string>;

std::vector<GridColumn> grid_columns(const std::vector<Summary>& sides, const measure::Metrics& metrics) {
  std::vector<GridColumn> columns;
  for (const measure::Metric* metric : metrics) {
    const std::size_t before = columns.size();
    for (const Summary& summary : sides) {
      for (const Samples& samples : summary.of(metric->name).entries) {
        const GridColumn column(metric, samples.entry);
        if (std::ranges::count(columns, column) == 0) columns.push_back(column);
      }
    }
    if (columns.size() == before) columns.emplace_back(metric, "");
  }
  return columns;
}

std::string grid_table(const std::vector<Summary>& sides, std::span<const GridColumn> shown, bool by_name,
                       bool with_verdicts) {
  using enum Table::Align;
  const bool both = std::ranges::any_of(
      sides, [&](const Summary& summary) { return summary.side->coordination != sides.front().side->coordination; });
  std::vector<std::string> names;
  for (const PointValue& value : sides.front().side->point) names.push_back(value.name);
  if (both) names.emplace_back();
  std::vector<Table::Align> columns(names.size(), kLeft);
  std::vector<std::string> heads(names.size());
  for (const auto& [metric, entry] : shown) {
    heads.insert(heads.end(), {"|", of_entry(by_name ? metric->name : metric->title, entry), ""});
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
      const measure::Metric* const metric = column.first;
      const std::string& entry = column.second;
      const std::optional<Missing> missing = why_missing(summary, *metric);
      const bool lacks_entry = !entry.empty() && std::ranges::count(entries_with(summary, *metric), entry) == 0;
      const auto quantile = [&](std::uint32_t millionths) -> std::string {
        if (missing || lacks_entry) return "-";
        return sample_text(summary.of(metric->name).of(entry).observed.quantile(millionths), metric->unit);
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
  const bool is_requested = !facts.metrics.empty();
  const std::vector<GridColumn> columns = grid_columns(sides, is_requested ? facts.metrics : default_metrics(sides));
  std::string text = heading("Results by grid point", paint);
  for (std::size_t first = 0; first == 0 || first < columns.size(); first += kColumnsPerTable) {
    const auto some = std::span(columns).subspan(first, std::min(kColumnsPerTable, columns.size() - first));
    text += (first == 0 ? "" : "\n") + grid_table(sides, some, is_requested, first == 0);
  }
  std::string note = "p50 and p99 are taken over the samples of all runs of each grid point.";
  if (is_requested) return text + paragraph(note);
  note += " Other losses, outages and recoveries are 0 in every run, or not part of the scenario.";
  measure::Metrics unrecorded = measure::harm_metrics();
  std::erase_if(unrecorded, [&](const measure::Metric* metric) { return sides.front().of(metric->name).recorded; });
  for (const measure::Metric* metric : unrecorded) {
    note += fmt::format("{}{}", metric == unrecorded.front() ? " These were not recorded: " : ", ", metric->name);
  }
  return text + paragraph(unrecorded.empty() ? note : note + ".");
}

}  // namespace kraftsim::report
