// A simulation that Python drives. While it runs by itself, Python's other threads go on, and may not touch it.
#include "sim/run/simulation.hpp"

#include <pybind11/functional.h>
#include <pybind11/stl.h>

#include <stdexcept>
#include <utility>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/document/render.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::Simulation;
using Settings = std::vector<std::pair<std::string, std::string>>;

class Live {
 public:
  Live(const std::string& text, const std::string& path, const Settings& settings, std::uint64_t seed,
       const std::optional<std::string>& coordination, const std::optional<std::string>& engine_log)
      : simulation_(away_from_python(
            [&, level = log_level_named(engine_log)](const std::atomic<bool>& going) {
              Simulation::Source source{text, path, {}};
              for (const auto& [pointer, value] : settings) source.overrides.push_back({pointer, value});
              return Simulation(std::move(source), seed, coordination, [&] { return !going.load(); }, level);
            },
            [] {})) {}
  explicit Live(Simulation simulation) : simulation_(std::move(simulation)) {}

  [[nodiscard]] const Simulation& see() const {
    if (busy_) throw std::runtime_error("this simulation is already running in another thread");
    return simulation_;
  }
  [[nodiscard]] Simulation& take() { return const_cast<Simulation&>(std::as_const(*this).see()); }

  /// work(simulation, stop), without the GIL.
  template <class Work>
  auto away(Work work) {
    Simulation& simulation = take();
    const Busy busy(busy_, true);
    return away_from_python(
        [&](const std::atomic<bool>& going) { return work(simulation, [&] { return !going.load(); }); }, [] {});
  }

  /// Simulation::run_until with a `stop` that calls Python. The GIL is released while an external engine works.
  void run_until_python_stops(std::int64_t time_ns, const Simulation::Stop& stop) {
    Simulation& simulation = take();
    if (!simulation.uses_external_engine()) return simulation.run_until(time_ns, stop);
    const Busy busy(busy_, true);
    const py::gil_scoped_release released;
    simulation.run_until(time_ns, [&] {
      const py::gil_scoped_acquire held;
      const Busy idle(busy_, false);
      return stop();
    });
  }

 private:
  /// Sets the flag for a scope.
  struct Busy {
    bool& flag;
    Busy(bool& busy, bool value) : flag(busy) { flag = value; }
    ~Busy() { flag = !flag; }
  };

  Simulation simulation_;
  bool busy_ = false;  // changes with the GIL held
};

/// Asks Python after each event whether the condition holds; it may look at the simulation, and does.
bool run_until_it_holds(Live& live, std::int64_t latest_ns, const std::function<bool()>& condition) {
  bool holds = condition();
  const auto ask = [&] {
    if (PyErr_CheckSignals() != 0) throw py::error_already_set();
    return holds = condition();
  };
  if (!holds) live.run_until_python_stops(latest_ns, ask);
  return holds;
}

Settings settings(const Live& live) {
  Settings all;
  for (const scenario::Override& set : live.see().source().overrides) all.emplace_back(set.pointer, set.value);
  return all;
}

std::int64_t nanoseconds(const std::string& text) {
  const auto parsed = scenario::parse_duration(text);
  if (!parsed.value) throw py::value_error("'" + text + "': " + parsed.error);
  return parsed.value->count();
}

}  // namespace

void bind_simulation(py::module_& module) {
  module.def("nanoseconds", &nanoseconds, py::arg("text"), "Of a duration as scenarios have it, \"150ms\".");
  module.def("viewer_page", [] { return report::doc::html_file("Simulation", {}, scenario::Document::array()); },
             "A report without content.");
  py::class_<Live>(module, "Live", "A run in progress; kraftsim.Simulation is made of it.")
      .def(py::init<const std::string&, const std::string&, const Settings&, std::uint64_t,
                    const std::optional<std::string>&, const std::optional<std::string>&>(),
           py::arg("text"), py::arg("path"), py::arg("settings"), py::arg("seed"), py::arg("coordination"),
           py::arg("engine_log"))
      .def_property_readonly("time_ns", [](const Live& live) { return live.see().time_ns(); })
      .def_property_readonly("over", [](const Live& live) { return live.see().is_over(); })
      .def_property_readonly("coordination", [](const Live& live) { return line(live.see().coordination()); })
      .def_property_readonly("active_controller", [](const Live& live) { return live.see().active_controller(); })
      .def_property_readonly("state", [](const Live& live) { return live.see().state(); }, "As JSON.")
      .def_property_readonly("settings", &settings, "Of the scenario, with the faults that were put in.")
      .def("run_until",
           [](Live& live, std::int64_t time_ns) {
             live.away([&](Simulation& simulation, const auto& stop) { simulation.run_until(time_ns, stop); });
           },
           py::arg("time_ns"))
      .def("run_until_it_holds", &run_until_it_holds, py::arg("latest_ns"), py::arg("condition"))
      .def("run_until_condition",
           [](Live& live, const std::string& condition, std::int64_t latest_ns) {
             return live.away([&](Simulation& simulation, const auto& stop) {
               return simulation.run_until_condition(condition, latest_ns, stop);
             });
           },
           py::arg("condition"), py::arg("latest_ns"))
      .def("metrics", [](const Live& live) { return live.see().metrics(); }, "As JSON.")
      .def("metric",
           [](const Live& live, const std::string& name, const std::optional<std::string>& node) {
             return live.see().metric(name, node);
           },
           py::arg("name"), py::arg("node"))
      .def("partitions", [](const Live& live) { return live.see().partitions(); }, "As JSON.")
      .def("step", [](Live& live) {
        if (!live.see().uses_external_engine()) return live.take().step();
        return live.away([](Simulation& simulation, const auto&) { return simulation.step(); });
      })
      .def("inject",
           [](Live& live, const std::string& fault) {
             return live.away([&](Simulation& simulation, const auto& stop) { return simulation.inject(fault, stop); });
           },
           py::arg("fault"))
      .def("fork",
           [](Live& live, std::optional<std::uint64_t> seed) {
             if (!seed && !live.see().uses_external_engine()) return Live(live);
             return Live(live.away([&](Simulation& simulation, const auto& stop) {
               return seed ? simulation.fork(*seed, stop) : Simulation(simulation, stop);
             }));
           },
           py::arg("seed"))
      .def("so_far",
           [](const Live& live, const ScenarioPtr& scenario) {
             return report::live_timeline(*scenario, live.see().so_far(), live.see().time_ns()).dump();
           },
           py::arg("scenario"), "The timeline until now, as JSON for the function `tell` of `viewer_page`.")
      .def("finish",
           [](Live& live, const ScenarioPtr& scenario) {
             return shown(*scenario, live.away([](Simulation& simulation, const auto& stop) {
                            return simulation.finish(stop);
                          }));
           },
           py::arg("scenario"), "What came of the run, which is one of that scenario.");
}

}  // namespace kraftsim::python
