// The grids, seeds and metrics of sweeps in Python.
// sweep_search.cpp makes the runs.
#include <pybind11/stl.h>

#include "python/bindings/bindings.hpp"
#include "python/bindings/search.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

SeedRanges seeds_of_gap(const Gap& gap, const SeedRanges& seeds) {
  SeedRanges some;
  for (const auto& [first, last] : seeds_of(pieces_of({gap}).front(), ranges_of(seeds))) some.emplace_back(first, last);
  return some;
}

py::list metrics() {
  py::list out;
  for (const measure::Metric& metric : measure::metrics()) {
    out.append(py::make_tuple(metric.name, line(metric.unit), metric.per, metric.what, metric.kafka));
  }
  return out;
}

py::tuple metric_meaning(const std::string& name) {
  const measure::Metric& metric = metric_named(name);
  return py::make_tuple(metric.title, line(metric.role), line(metric.subject),
                        metric.event ? std::optional(line(*metric.event)) : std::nullopt);
}

}  // namespace

scenario::Scenario only(const scenario::Scenario& scenario, scenario::Coordination coordination) {
  scenario::Scenario out = scenario;
  out.clusters = {scenario.spec(coordination)};
  out.coordination = {coordination};
  return out;
}

const measure::Metric& metric_named(const std::string& name) {
  const measure::Metric* metric = measure::find_metric(name);
  if (metric == nullptr) throw py::key_error("unknown metric '" + name + "'; kraftsim.metrics() lists them");
  return *metric;
}

std::vector<scenario::SeedRange> ranges_of(const SeedRanges& seeds) {
  std::vector<scenario::SeedRange> ranges;
  for (const auto& [first, last] : seeds) ranges.push_back({first, last});
  return ranges;
}

void bind_sweep(py::module_& module) {
  module.def("expect_none_replaced", &report::expect_none_replaced, py::arg("settings"), py::arg("axes"),
             "Raises ValueError if an axis of a grid would replace a setting or an earlier axis.");
  module.def("grid_indices", &report::grid_indices, py::arg("sizes"), "For each grid point, an index for each axis.");
  module.def("seeds_of", &seeds_of_gap, py::arg("gap"), py::arg("seeds"), "The ranges of seeds in a gap.");
  module.def(
      "seed_list", [](const SeedRanges& seeds) { return line(scenario::SeedList::of(ranges_of(seeds))); },
      "As --seeds takes them.");
  module.def("parameter_column", &report::parameter_column, "The column of a parameter of a grid.");
  module.def("metrics", &metrics, "Name, unit, per, what, kafka: of each metric.");
  module.def("metric_meaning", &metric_meaning, py::arg("name"), "The title, role, subject and event of a metric.");
}

}  // namespace kraftsim::python
