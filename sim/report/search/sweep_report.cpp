// The column of a parameter has integers if all its values are, and otherwise their texts.
#include "sim/report/search/sweep_report.hpp"

#include <algorithm>

#include "sim/analysis/search/comparison_search.hpp"
#include "sim/report/data/sweep_result.hpp"

namespace kraftsim::search {
namespace {

/// Has the value of each run's side, once for each of the run's rows.
struct LabelColumn {
  std::string name;
  std::string description;
  std::vector<Document> by_side;

  [[nodiscard]] report::Column filled(const std::vector<std::pair<std::size_t, std::size_t>>& rows_by_run) const {
    report::Column::Numbers numbers;
    report::Column::Texts texts;
    const bool are_integers = std::ranges::all_of(by_side, &Document::is_number_integer);
    for (const auto& [side, rows] : rows_by_run) {
      const Document& value = by_side[side];
      const std::string text = value.is_string() ? value.get<std::string>() : one_line(value);
      if (are_integers) numbers.insert(numbers.end(), rows, value.get<std::int64_t>());
      for (std::size_t row = 0; row < rows && !are_integers; ++row) texts.push_back(text);
    }
    if (are_integers) return {.name = name, .unit = {}, .what = description, .values = std::move(numbers)};
    return {.name = name, .unit = {}, .what = description, .values = std::move(texts)};
  }
};

std::vector<LabelColumn> label_columns(const std::vector<report::Side>& sides, bool is_comparison) {
  std::vector<LabelColumn> columns;
  for (const report::PointValue& parameter : sides.front().point)
    columns.push_back({report::parameter_column(parameter.name), "the scenario's " + parameter.pointer, {}});
  if (is_comparison) columns.push_back({"configuration", "the name of the configuration", {}});
  for (const report::Side& side : sides) {
    for (std::size_t i = 0; i < side.point.size(); ++i) columns[i].by_side.push_back(side.point[i].json());
    if (is_comparison) columns.back().by_side.emplace_back(side.label);
  }
  return columns;
}

}  // namespace

SweepReport::SweepReport(const SweepSearch& sweep, report::SweepFacts facts)
    : facts_(std::move(facts)),
      sides_(sweep.sides()),
      summaries_(summarise(sides_)),
      comparison_(sweep.comparison(summaries_)) {
  const Header header = sweep.header();
  facts_.seeds = sweep.plan().seeds.slice({0, sweep.seed_count() - 1});
  if (facts_.metrics.empty()) facts_.metrics = sweep.named_metrics();
  facts_.recorded_by = header.other_build();
  facts_.command = header.command;
  if (const auto& precision = sweep.precision()) {
    facts_.is_precise = precision->is_reached();
    if (precision->has_ended()) facts_.precision_outcome = precision->outcome();
  }
}

report::Result SweepReport::result() const { return sweep_result(facts_, summaries_, comparison()); }

report::Frame SweepReport::table(const measure::TableCard& card) const {
  std::vector<std::pair<const scenario::RunResult*, std::size_t>> runs;  // with their sides
  for (std::size_t side = 0; side < sides_.size(); ++side) {
    for (const scenario::RunResult* run : sides_[side].runs) runs.emplace_back(run, side);
  }
  std::ranges::stable_sort(runs, {}, [&](const auto& each) {
    return std::pair(sides_[each.second].scenario, each.first->seed);  // the points are one array
  });
  std::vector<const scenario::RunResult*> in_order;
  std::vector<std::pair<std::size_t, std::size_t>> rows_by_run;
  for (const auto& [run, side] : runs) {
    in_order.push_back(run);
    rows_by_run.emplace_back(side, card.rows(run->measures));
  }
  report::Frame frame = report::frame(card, in_order);
  for (std::ptrdiff_t place = 0; const LabelColumn& column : label_columns(sides_, comparison_.has_value()))
    frame.columns.insert(frame.columns.begin() + place++, column.filled(rows_by_run));
  return frame;
}

std::unique_ptr<SweepSearch> saved_sweep(const Header& header) {
  if (header.kind == Kind::kComparison) return std::make_unique<ComparisonSearch>(header);
  return std::make_unique<SweepSearch>(header);
}

}  // namespace kraftsim::search
