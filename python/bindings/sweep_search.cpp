// A sweep or a comparison in Python. The compiled module holds its runs, and makes its tables on request.
#include <pybind11/stl.h>

#include <memory>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/result.hpp"
#include "python/bindings/search.hpp"
#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/analysis/experiment/entries.hpp"
#include "sim/analysis/experiment/missing_metrics.hpp"
#include "sim/analysis/search/comparison_search.hpp"
#include "sim/analysis/search/sweep_header.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/search/sweep_report.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/sweep_expect.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::python {
namespace sweep_binding {
namespace {

namespace py = pybind11;
using Texts = std::vector<std::string>;

/// A scenario's text, path, settings and Kafka home directory, as the class Scenario takes them.
using Source = std::tuple<std::string, std::string, std::vector<std::pair<std::string, std::string>>,
                          std::optional<std::pair<std::string, std::string>>>;
/// The sources of the points, the values of the grid as --grid takes them, the metadata mode, the order of ties, and
/// the seeds.
using GivenPlan = std::tuple<std::vector<Source>, std::vector<std::pair<std::string, Texts>>,
                             std::optional<std::string>, bool, SeedRanges>;

report::ScenarioSource source_of(const Source& given) {
  const auto& [text, path, settings, home] = given;
  report::ScenarioSource source{.path = path, .text = text, .settings = overrides_of(settings)};
  if (home) source.settings.push_back(scenario::kafka_home_override(home->second, home->first));
  return source;
}

Source source_for_python(const report::ScenarioSource& source) {
  Source converted{source.text, source.path, {}, std::nullopt};
  auto& [text, path, settings, home] = converted;
  for (const scenario::Override& set : source.settings) {
    const scenario::Document value = scenario::setting_value(set.value);
    if (set.kafka_home) {
      home.emplace(*set.kafka_home, value.get<std::string>());
    } else {
      settings.emplace_back(set.pointer, search::one_line(value));
    }
  }
  return converted;
}

/// `subjects` are the scenarios that Python has read from the sources.
std::pair<report::Plan, std::vector<report::Point>> plan_of(const GivenPlan& given,
                                                            const std::vector<ScenarioPtr>& subjects) {
  const auto& [sources, grid, mode, shuffle_ties, seeds] = given;
  report::Plan plan;
  plan.source = source_of(sources.at(0));
  for (const Source& source : sources) plan.point_sources.push_back(source_of(source));
  for (const auto& [name, values] : grid) plan.grid.push_back({name, values});
  plan.shuffle_ties = shuffle_ties;
  plan.seeds = scenario::SeedList::of(ranges_of(seeds));
  std::vector<report::Point> points;
  for (std::vector<report::PointValue>& values : point_values(plan)) {
    const scenario::Scenario& subject = *subjects.at(points.size());
    if (mode) plan.coordination = choose(subject, mode);
    points.push_back({std::move(values), mode ? only(subject, choose(subject, mode)) : subject});
    if (shuffle_ties) points.back().scenario.arguments += " --shuffle-ties";
  }
  return {std::move(plan), std::move(points)};
}

class DrivenSweep final : public DrivenSearch {
 public:
  explicit DrivenSweep(std::unique_ptr<search::SweepSearch> sweep) : sweep_(std::move(sweep)) {}

  search::SweepSearch& search() override { return *sweep_; }

  /// Of the runs so far.
  const search::SweepReport& report() {
    if (!report_) report_.emplace(*sweep_, report::SweepFacts{.seeds = {}, .rule = rule()});
    return *report_;
  }
  void forget_report() override { report_.reset(); }

 private:
  std::unique_ptr<search::SweepSearch> sweep_;
  std::optional<search::SweepReport> report_;
};

std::unique_ptr<DrivenSweep> new_sweep(const GivenPlan& given, const std::vector<ScenarioPtr>& subjects,
                                       const OptionTexts& options, const GivenRequest& request) {
  auto [plan, points] = plan_of(given, subjects);
  search::SweepSettings settings;
  set_options(options_of(settings), options);
  return std::make_unique<DrivenSweep>(
      std::make_unique<search::SweepSearch>(std::move(plan), std::move(points), settings, request_of(request).text()));
}

std::unique_ptr<DrivenSweep> new_comparison(const GivenPlan& given, const std::vector<ScenarioPtr>& subjects,
                                            const OptionTexts& options, const GivenRequest& request,
                                            const std::vector<std::pair<std::string, Texts>>& named, bool stops_early) {
  auto [plan, points] = plan_of(given, subjects);
  search::ComparisonSettings settings;
  set_options(options_of(settings), options);
  std::vector<search::Variant> variants;
  variants.reserve(named.size());
  for (const auto& [name, pointers] : named) variants.push_back({name, !name.empty(), pointers});
  return std::make_unique<DrivenSweep>(std::make_unique<search::ComparisonSearch>(
      std::move(plan), std::move(points), variants, settings, stops_early, request_of(request).text()));
}

/// For each point: its source, and the name, the pointer and the JSON of each parameter.
py::list points_for_python(DrivenSweep& self) {
  py::list all;
  for (const report::ScenarioSource& source : sources_of(self.search().plan())) {
    py::list values;
    for (const report::PointValue& each : self.search().points()[all.size()].values)
      values.append(py::make_tuple(each.name, each.pointer, search::one_line(each.json())));
    all.append(py::make_tuple(source_for_python(source), values));
  }
  return all;
}

py::list sides_for_python(DrivenSweep& self) {
  const std::vector<report::Point>& points = self.search().points();
  py::list all;
  for (const report::Side& side : self.report().sides()) {
    const auto point = std::ranges::find(points, side.scenario, [](const report::Point& its) { return &its.scenario; });
    std::vector<std::uint64_t> seeds;
    seeds.reserve(side.runs.size());
    for (const scenario::RunResult* run : side.runs) seeds.push_back(run->seed);
    all.append(py::make_tuple(point - points.begin(), line(side.coordination), side.label, label_of(side), seeds));
  }
  return all;
}

ObservedByRun observed(DrivenSweep& self, std::size_t side, const std::string& metric, const std::string& entry) {
  ObservedByRun runs;
  for (const scenario::RunResult* run : self.report().sides().at(side).runs) {
    auto& values = runs.emplace_back();
    for (const measure::Sample& sample : report::samples_of(metric_named(metric), run->measures, entry).observed)
      values.emplace_back(sample.value, sample.open);
  }
  return runs;
}

py::list table(DrivenSweep& self, const std::string& name) {
  const auto card = std::ranges::find(measure::tables(), name, &measure::TableCard::name);
  if (card == measure::tables().end()) throw py::key_error(name);
  return shown({self.report().table(*card)});
}

/// Each has its sentence, and the seed of the run with the largest sample.
py::list expectations(DrivenSweep& self, std::size_t side) {
  const report::Summary& summary = self.report().summaries().at(side);
  const auto expected = scenario::sweep_expectations(*summary.side->scenario, summary.side->coordination);
  py::list all;
  for (std::size_t i = 0; i < expected.size(); ++i) {
    std::optional<std::pair<std::int64_t, std::uint64_t>> worst;
    for (const scenario::RunResult* run : summary.side->runs) {
      for (const measure::Sample& sample : scenario::samples_for(*expected[i], run->measures))
        worst = std::max(worst, std::optional(std::pair(sample.value, run->seed)));
    }
    const scenario::ExpectationResult& result = summary.expect[i];
    all.append(py::make_tuple(result.held, result.observed_ns, result.lower_bound,
                              expectation_sentence(summary, result),
                              worst ? std::optional(worst->second) : std::nullopt));
  }
  return all;
}

double error_rate(const search::SweepReport& report) {
  if (report.comparison() == nullptr) throw py::type_error("expected a comparison, got a sweep");
  return error_of(*report.comparison());
}

py::tuple difference(DrivenSweep& self, std::size_t side, const std::string& name) {
  const std::vector<report::Summary>& all = self.report().summaries();
  const measure::Metric& metric = metric_named(name);
  const report::Difference found = report::difference(all.front(), all.at(side), metric, error_rate(self.report()));
  const auto part = [&](double measure::Estimate::* member) {
    return found.mean ? std::optional(*found.mean.*member) : std::nullopt;
  };
  return py::make_tuple(found.pairs, part(&measure::Estimate::mean), part(&measure::Estimate::low),
                        part(&measure::Estimate::high), found.ks, found.open,
                        why_unpaired(all.front(), all.at(side), metric), found.entry);
}

std::optional<bool> within(DrivenSweep& self, std::size_t side, const std::string& name, double share) {
  const std::vector<report::Summary>& all = self.report().summaries();
  const report::Limit limit{.metric = &metric_named(name), .share = share, .amount = 0, .text = {}};
  return check_limit(all.front(), all.at(side), limit, error_rate(self.report())).held;
}

std::string page(DrivenSweep& self, const Texts& code) {
  const search::SweepReport& made = self.report();
  report::SweepFacts facts = made.facts();
  facts.run_code = code;
  return away_from_python(
      [&](const std::atomic<bool>&) { return sweep_result(facts, made.summaries(), made.comparison()).html(); }, [] {});
}

/// Whether the target precision was reached, and a sentence about it. None until that is decided.
py::object precision(DrivenSweep& self) {
  const auto& its = self.search().precision();
  if (!its || !its->has_ended()) return py::none();
  return py::make_tuple(its->is_reached(), its->outcome());
}

}  // namespace
}  // namespace sweep_binding

void bind_sweep_search(pybind11::module_& module) {
  using namespace sweep_binding;
  using Self = DrivenSweep;
  module.attr("MOST_SEEDS_UNTIL_PRECISE") = search::kSeedsUntilPrecise.last;
  module.attr("MOST_COMPARED_SEEDS") = report::kMostComparedSeeds;
  py::class_<Self, DrivenSearch>(module, "SweepSearch", "A sweep or a comparison, from its plan or from a header.")
      .def(py::init(&new_sweep))
      .def(py::init(&new_comparison))
      .def(py::init([](const std::string& header) {
        return std::make_unique<Self>(saved_sweep(search::Header::parse("this sweep", header)));
      }))
      .def("json",
           [](Self& self, std::int64_t wall_ns) {
             report::Result result = self.report().result();
             result.heading.wall_ns = wall_ns;
             return result.json_text();
           })
      .def("report", [](Self& self, std::int64_t wall_ns) { return rendered(self.report().result(), wall_ns, false); })
      .def("page", &page, "The HTML report, with Python's code for each side.")
      .def("table", &table, "One table of the catalogue, with the rows of all runs.")
      .def("observed", &observed, "For each run of a side, the samples of a metric and whether they are lower bounds.")
      .def("expectations", &expectations, "Of a side: passed, observed_ns, lower_bound, a sentence and the worst seed.")
      .def("difference", &difference, "pairs, mean, low, high, ks, lower bounds, why there is no pair, and the entry.")
      .def("within", &within, "Whether a side is worse by at most a fraction; None if that is inconclusive.")
      .def_property_readonly("points", &points_for_python)
      .def_property_readonly("sides", &sides_for_python, "Each has its point, mode, name, title and seeds.")
      .def_property_readonly("precision", &precision)
      .def_property_readonly("varying_metric",
                             [](Self& self) { return varying_metric(self.report().summaries()).name; });
  module.def("has_sweep_expectations", [](const ScenarioPtr& subject, const std::string& coordination) {
    return !scenario::sweep_expectations(*subject, choose(*subject, coordination)).empty();
  });
  module.def("run_table_names", [] {
    Texts names;
    for (const measure::TableCard& card : measure::tables()) names.emplace_back(card.name);
    return names;
  });
}

}  // namespace kraftsim::python
