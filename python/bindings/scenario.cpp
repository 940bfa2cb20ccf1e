// Scenarios and their errors in Python.
#include <algorithm>

#include <pybind11/stl.h>

#include "core/base/digest.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/output_file.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/schema.hpp"
#include "sim/support/document.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::Scenario;
using Settings = std::vector<std::pair<std::string, std::string>>;

std::vector<std::string> coordinations(const Scenario& scenario) {
  std::vector<std::string> out;
  for (const auto coordination : scenario.coordination) out.push_back(line(coordination));
  return out;
}

// kraftsim.ScenarioError is a class written in Python: it takes the text and a list of (path, line, column, pointer,
// message, suggestion).
void raise(const scenario::ScenarioError& error) {
  py::list errors;
  for (const auto& d : error.diagnostics()) {
    errors.append(py::make_tuple(d.path, d.line, d.column, d.pointer, d.message, d.suggestion));
  }
  const py::object type = py::module_::import("kraftsim").attr("ScenarioError");
  PyErr_SetObject(type.ptr(), type(error.what(), errors).ptr());
}

scenario::Document document_with(const std::string& text, const Settings& settings) {
  scenario::Document document = scenario::parse_document(text);
  for (const auto& [pointer, value] : settings) {
    document[scenario::Document::json_pointer(pointer)] = scenario::Document::parse(value);
  }
  return document;
}

/// Removes the engines of single controllers that the reader discarded because "/engine" was overridden.
void remove_discarded_engines(const Scenario& checked, scenario::Document& document) {
  const scenario::Document::json_pointer nodes("/cluster/nodes");
  if (!document.contains(nodes)) return;
  for (const auto& node : document[nodes].items()) {
    const std::string pointer = scenario::pointer_to(nodes.to_string(), node.key()) + "/engine";
    if (!checked.stated.contains(pointer)) node.value().erase("engine");
  }
}

std::string kraft_engine(const Scenario& scenario) {
  const auto external = std::ranges::find_if(scenario.clusters, cluster::uses_external_engine);
  return report::engine_name(external == scenario.clusters.end() ? scenario.clusters.front() : *external);
}

std::optional<std::size_t> list_length(const std::string& text, const Settings& settings, const std::string& pointer) {
  try {
    const scenario::Document list = document_with(text, settings)[scenario::Document::json_pointer(pointer)];
    if (list.is_array() || list.is_null()) return list.size();
  } catch (const scenario::Document::exception&) {  // the reader reports an invalid pointer
  }
  return std::nullopt;
}

}  // namespace

void bind_scenario(py::module_& module) {
  py::register_exception_translator([](std::exception_ptr thrown) {
    try {
      std::rethrow_exception(thrown);
    } catch (const scenario::ScenarioError& error) {
      raise(error);
    } catch (const tools::BadRequest& error) {
      PyErr_SetString(PyExc_ValueError, error.what());
    } catch (const tools::FileError& error) {
      PyErr_SetString(PyExc_OSError, error.what());
    } catch (const scenario::OutputError& error) {
      PyErr_SetString(PyExc_OSError, error.what());
    }
  });

  py::class_<Scenario, std::shared_ptr<Scenario>>(module, "Checked",
                                                  "What a scenario says, with every default filled in.")
      .def_readonly("name", &Scenario::name)
      .def_readonly("description", &Scenario::description)
      .def_readonly("arguments", &Scenario::arguments)
      .def_property_readonly("engine", &kraft_engine)
      .def_property_readonly("engine_releases", &scenario::engine_releases)
      .def_property_readonly("hash", [](const Scenario& s) { return kraft::hex(s.hash); })
      .def_property_readonly("value_hash", [](const Scenario& s) { return kraft::hex(s.value_hash); })
      .def_property_readonly("duration_ns", [](const Scenario& s) { return s.duration.count(); })
      .def_property_readonly("coordination", [](const Scenario& s) { return py::tuple(py::cast(coordinations(s))); })
      .def_property_readonly("timer_phase", [](const Scenario& s) { return line(s.timer_phase); })
      .def_property_readonly("replay_seed", [](const Scenario& s) { return s.replay.seed; })
      .def_property_readonly("replay_property", [](const Scenario& s) { return s.replay.property; })
      .def_property_readonly("replay_shuffles_ties", [](const Scenario& s) { return s.replay.shuffle_ties; })
      .def_property_readonly("breaks_durability", [](const Scenario& s) {
        return std::ranges::any_of(s.faults, [](const auto& f) { return cluster::breaks_durability(f.action); });
      })
      .def_property_readonly("warnings", [](const Scenario& s) {
        std::vector<std::string> lines;
        for (const scenario::Diagnostic& warning : s.warnings) lines.push_back(line(warning));
        return lines;
      });

  module.def(
      "text_of", [](const std::string& path) { return py::bytes(scenario::scenario_text(path)); }, py::arg("path"),
      "The text of a file, or of a built-in scenario.");
  module.def(
      "read",
      [](const std::string& text, const std::string& path, const Settings& settings,
         const std::optional<std::pair<std::string, std::string>>& home, bool side_files) {
        scenario::ReadOptions options;
        options.side_files = side_files;
        options.overrides = overrides_of(settings);
        if (home) options.overrides.push_back(scenario::kafka_home_override(home->second, home->first));
        return scenario::read_text(text, path, options);
      },
      py::arg("text"), py::arg("path"), py::arg("settings"), py::arg("home") = py::none(), py::arg("side_files") = true,
      "Checks a scenario. `settings` are put in the places that JSON pointers name, as JSON.");
  module.def(
      "document",
      [](const std::string& text, const Settings& settings, const ScenarioPtr& checked) {
        scenario::Document document = document_with(text, settings);
        remove_discarded_engines(*checked, document);
        return scenario::text_of(document);
      },
      py::arg("text"), py::arg("settings"), py::arg("checked"), "A scenario that was read, as one text.");
  module.def("list_length", &list_length, py::arg("text"), py::arg("settings"), py::arg("pointer"),
             "The length of a list in a scenario: 0 if it is absent, None if the value is not a list.");
  module.def("setting_pointers", &scenario::setting_pointers, py::arg("name"), py::arg("source"),
             "The JSON pointers for a configuration key, or the pointer that was given.");
  module.def("schema", [] { return scenario::json_schema("scenario"); }, "The JSON Schema of scenarios.");
  module.def("targets", &cluster::target_names, "Whom a fault can be for; <n> and <name> stand for those of a node.");
}

}  // namespace kraftsim::python
