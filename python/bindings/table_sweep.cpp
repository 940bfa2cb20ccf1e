// A sweep in Python, which holds its runs as tables.
// The plan passes in both directions: from Python for a new sweep, and to Python from a results file.
#include <pybind11/stl.h>

#include <algorithm>
#include <iterator>
#include <memory>

#include "python/bindings/engine.hpp"
#include "python/bindings/search.hpp"
#include "python/bindings/sides.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/names.hpp"
#include "sim/search/sweep_header.hpp"
#include "sim/search/sweep_search.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::RunResult;

std::vector<report::Frame> sweep_frames(const scenario::Scenario& subject, const std::vector<RunResult>& runs) {
  std::vector<report::Frame> tables;
  for (const measure::TableCard& table : measure::tables()) tables.push_back(report::frame(table, runs));
  std::ranges::move(private_frames(subject, runs), std::back_inserter(tables));
  return tables;
}

/// A scenario's text, path, settings and Kafka home directory, as the class Scenario takes them.
using Source = std::tuple<std::string, std::string, std::vector<std::pair<std::string, std::string>>,
                          std::optional<std::pair<std::string, std::string>>>;
/// The base scenario, those of the points, the values of the grid as JSON, the metadata mode, the order of ties, and
/// the seeds.
using PlanArguments =
    std::tuple<Source, std::vector<Source>, std::vector<std::pair<std::string, std::vector<std::string>>>,
               std::optional<std::string>, bool, SeedRanges>;

report::ScenarioSource source_of(const Source& given) {
  const auto& [text, path, settings, home] = given;
  report::ScenarioSource source{.path = path, .text = text, .settings = overrides_of(settings)};
  if (home) source.settings.push_back(scenario::kafka_home_override(home->second, home->first));
  return source;
}

/// The command line also takes a string without its quotes.
std::string as_json(const std::string& value) {
  const scenario::Document parsed = scenario::try_parse_document(value);
  return search::one_line(parsed.is_discarded() ? scenario::Document(value) : parsed);
}

Source source_for_python(const report::ScenarioSource& source) {
  Source converted{source.text, source.path, {}, std::nullopt};
  auto& [text, path, settings, home] = converted;
  for (const scenario::Override& set : source.settings) {
    if (set.kafka_home) {
      home.emplace(*set.kafka_home, scenario::parse_document(as_json(set.value)).get<std::string>());
    } else {
      settings.emplace_back(set.pointer, as_json(set.value));
    }
  }
  return converted;
}

PlanArguments plan_for_python(const report::Plan& plan) {
  PlanArguments converted;
  auto& [base, sources, grid, mode, shuffle_ties, seeds] = converted;
  base = source_for_python(plan.source);
  for (const report::ScenarioSource& source : sources_of(plan)) sources.push_back(source_for_python(source));
  for (const report::Axis& axis : plan.grid) {
    auto& [name, values] = grid.emplace_back();
    name = plan.point_sources.empty() ? scenario::setting_pointers(axis.pointer, "grid").front() : axis.pointer;
    for (const std::string& value : axis.values) values.push_back(as_json(value));
  }
  if (plan.coordination) mode = line(*plan.coordination);
  shuffle_ties = plan.shuffle_ties;
  for (const auto& [first, last] : plan.seeds.ranges()) seeds.emplace_back(first, last);
  return converted;
}

/// A sweep that turns its runs into tables, which Python takes over. Python can also hold results from elsewhere.
class TableSweep final : public search::SweepSearch, public DrivenSearch {
 public:
  using SweepSearch::SweepSearch;

  /// Is called with a metric's name and a number of seeds, with the GIL held. It returns what `samples` does.
  py::object lookup;

  search::Search& search() override { return *this; }
  void mark_complete(const report::Piece& piece) {
    const auto place = [](const report::Piece& one) { return std::pair(one.point, one.first); };
    completed_.insert(std::ranges::upper_bound(completed_, place(piece), {}, place), piece);
  }
  py::list take_tables() {
    py::list taken;
    for (auto& [piece, frames] : std::exchange(tables_, {})) {
      taken.append(py::make_tuple(gaps_of({piece}).front(), shown(std::move(frames))));
    }
    return taken;
  }

  /// The runs of a seed that still lacks a metadata mode stay in their point.
  void restore(const search::Header& header, const search::SavedLines& lines) override {
    SweepSearch::restore(header, lines);
    for (const report::Piece& piece : missing_of(completed_of(points(), plan().seeds), completed_)) {
      std::vector<RunResult>& runs = points()[piece.point].result.runs;
      const auto first = std::ranges::lower_bound(runs, plan().seeds.at(piece.first), {}, &RunResult::seed);
      const auto last = std::ranges::upper_bound(runs, plan().seeds.at(piece.end - 1), {}, &RunResult::seed);
      const std::vector<RunResult> some(std::make_move_iterator(first), std::make_move_iterator(last));
      runs.erase(first, last);
      tabulate(piece, some);
    }
  }

 private:
  void tabulate(const report::Piece& piece, const std::vector<RunResult>& runs) {
    tables_.emplace_back(piece, sweep_frames(points()[piece.point].scenario, runs));
    mark_complete(piece);
  }
  void keep(const report::Piece& batch, scenario::SweepResult result) override {
    const std::size_t modes = points()[batch.point].scenario.coordination.size();
    const std::uint64_t whole_seeds = result.whole / modes;  // before the first that lacks a run
    result.runs.resize(whole_seeds * modes);
    if (whole_seeds > 0) tabulate({batch.point, batch.first, batch.first + whole_seeds}, result.runs);
  }
  [[nodiscard]] search::Pieces completed() const override { return completed_; }
  [[nodiscard]] std::vector<measure::SamplesByRun> samples(const measure::Metric& metric,
                                                           std::uint64_t seeds) const override {
    std::vector<measure::SamplesByRun> sides;
    for (const auto& runs : lookup(metric.name, seeds).cast<std::vector<ObservedByRun>>()) {
      sides.push_back(samples_by_run(runs));
    }
    return sides;
  }

  search::Pieces completed_;  // by point and position
  std::vector<std::pair<report::Piece, std::vector<report::Frame>>> tables_;
};

/// `subjects` are the scenarios of the points, which have been read from their sources.
std::unique_ptr<TableSweep> new_sweep(const PlanArguments& arguments, const std::vector<ScenarioPtr>& subjects,
                                      const OptionTexts& options) {
  const auto& [base, sources, grid, mode, shuffle_ties, seeds] = arguments;
  report::Plan plan;
  plan.source = source_of(base);
  for (const Source& source : sources) plan.point_sources.push_back(source_of(source));
  for (const auto& [name, values] : grid) plan.grid.push_back({name, values});
  plan.shuffle_ties = shuffle_ties;
  plan.seeds = scenario::SeedList::of(ranges_of(seeds));
  std::vector<report::Point> points;
  for (const ScenarioPtr& subject : subjects) {
    if (mode) plan.coordination = choose(*subject, mode);
    points.push_back({.values = {}, .scenario = mode ? only(*subject, *plan.coordination) : *subject});
  }
  search::SweepSettings settings;
  set_options(options_of(settings), options);
  return std::make_unique<TableSweep>(std::move(plan), std::move(points), settings, ranges_of(seeds));
}

/// Whether the target precision was reached, and a sentence about it if that is decided. None without a target.
py::object precision_of(const TableSweep& sweep) {
  const auto& precision = sweep.precision();
  if (!precision || !precision->has_ended()) return py::none();
  return py::make_tuple(precision->is_reached(), precision->outcome());
}

}  // namespace

void bind_table_sweep(py::module_& module) {
  module.attr("MOST_SEEDS_UNTIL_PRECISE") = search::kSeedsUntilPrecise.last;
  py::class_<TableSweep, DrivenSearch>(module, "SweepSearch", py::multiple_inheritance(), "A sweep that makes tables.")
      .def(py::init(&new_sweep))
      .def(py::init([](const std::string& path) { return std::make_unique<TableSweep>(search::Header::read(path)); }))
      .def_readwrite("lookup", &TableSweep::lookup)
      .def("mark_complete", [](TableSweep& self, const Gap& gap) { self.mark_complete(pieces_of({gap}).front()); })
      .def("take_tables", &TableSweep::take_tables,
           "The gaps that were completed since the last call, with their tables.")
      .def_property_readonly("plan", [](const TableSweep& self) { return plan_for_python(self.plan()); })
      .def_property_readonly("recorded_by", [](const TableSweep& self) { return self.header().other_build(); })
      .def_property_readonly("not_recorded", [](const TableSweep& self) { return not_recorded(self.header()); })
      .def_property_readonly("seed_count", [](const TableSweep& self) { return self.seed_count(); })
      .def_property_readonly("precision", &precision_of);
  module.def(
      "empty_tables", [](const ScenarioPtr& scenario) { return shown(sweep_frames(*scenario, {})); },
      "The tables of a sweep without runs.");
}

}  // namespace kraftsim::python
