// Binds the engine cache, and converts engine choices, results and errors.
#include "python/bindings/engine.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pybind11/stl.h>

#include <algorithm>
#include <cctype>

#include "python/bindings/away.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/engine_document.hpp"

namespace kraftsim::python {
namespace engine_bindings {
namespace {

namespace py = pybind11;
using external::EngineError;

py::object python_exception(const EngineError& error) {
  // The message can quote the JVM's output, which need not be UTF-8.
  const py::object text = py::bytes(error.what()).attr("decode")("utf-8", "replace");
  const py::object type = py::module_::import("kraftsim.engine").attr("EngineError");
  switch (error.kind()) {
    case EngineError::Kind::kUnavailable: return type(text, "unavailable");
    case EngineError::Kind::kUnsupported: return type(text, "unsupported");
    case EngineError::Kind::kFailed: return type(text, "failed");
    case EngineError::Kind::kInterrupted: break;
  }
  return py::handle(PyExc_KeyboardInterrupt)();
}

template <class Work> auto without_gil(Work work) {
  return away_from_python([&](const std::atomic<bool>&) { return work(); }, [] {});
}

py::tuple for_python(const external::Installation& installation) {
  return py::make_tuple(installation.release, installation.directory.string());
}

py::tuple install(const std::string& release, const py::object& progress) {
  return for_python(without_gil([&] {
    return external::install(release, [&](const std::string& step) {
      const py::gil_scoped_acquire held;
      if (!progress.is_none()) progress(step);
    });
  }));
}

py::list installed() {
  py::list all;
  for (const external::Installation& installation : external::installed()) all.append(for_python(installation));
  return all;
}

std::optional<std::string> select_kafka_home(const std::optional<std::string>& directory) {
  return without_gil([&]() -> std::optional<std::string> {
    if (directory) return external::use_kafka_home(*directory);
    external::use_cache();
    return std::nullopt;
  });
}

void check_engine(const py::object& name) {
  if (py::isinstance<py::str>(name) && scenario::parse_engine(name.cast<std::string>())) return;
  throw py::value_error(fmt::format("engine: expected one of {}, got {}", fmt::join(cluster::kEngineNames, ", "),
                                    py::repr(name).cast<std::string>()));
}

}  // namespace
}  // namespace engine_bindings

std::vector<scenario::Override> overrides_of(const std::vector<std::pair<std::string, std::string>>& settings) {
  std::vector<scenario::Override> overrides;
  overrides.reserve(settings.size());
  for (const auto& [pointer, value] : settings) {
    overrides.push_back({pointer, value});
    if (pointer != scenario::kEnginePointer) continue;
    const auto name = scenario::Document::parse(value, nullptr, /*allow_exceptions=*/false);
    const auto engine = name.is_string() ? scenario::parse_engine(name.get<std::string>()) : std::nullopt;
    if (engine) overrides.back() = scenario::engine_override(*engine);  // reproduction lines then say --engine
  }
  return overrides;
}

void write_engine_of_mode(const std::string& text, const std::string& path, scenario::Coordination mode,
                          scenario::Document& document) {
  const scenario::Scenario one_mode = scenario::read_text(text, path, {.overrides = {}, .only = mode});
  if (scenario::selects_kafka_engine(one_mode)) scenario::write_engine(one_mode, document);
}

external::LogLevel log_level_named(const std::optional<std::string>& name) {
  if (!name) return external::LogLevel::kOff;
  std::string upper = *name;
  for (char& letter : upper) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  const auto found = std::ranges::find(external::kLogLevelNames, upper);
  if (found == external::kLogLevelNames.end()) {
    throw pybind11::value_error(
        fmt::format("engine_log: expected one of {}, got '{}'", fmt::join(external::kLogLevelNames, ", "), *name));
  }
  return static_cast<external::LogLevel>(found - external::kLogLevelNames.begin());
}

pybind11::tuple engine_facts(const scenario::RunResult& run) {
  pybind11::list bugs;
  for (const check::KnownBugHit& bug : run.known_bugs) {
    bugs.append(pybind11::make_tuple(bug.name, bug.summary, bug.invariant, bug.detail,
                                     bug.first_at.time_since_epoch().count(), bug.count, bug.affects_safety));
  }
  pybind11::list lines;
  for (const external::LogLine& logged : run.engine_log) {
    lines.append(pybind11::make_tuple(
        logged.at.time_since_epoch().count(), cluster::name(logged.node, run.measures.naming()),
        external::kLogLevelNames.at(static_cast<std::size_t>(logged.level)), logged.logger, logged.text));
  }
  return pybind11::make_tuple(run.engine_release, bugs, lines);
}

pybind11::object exception_of(const std::exception_ptr& stopped, const std::optional<external::EngineError>& error) {
  return error && !stopped ? engine_bindings::python_exception(*error) : exception_of(stopped);
}

void bind_engine(pybind11::module_& module) {
  using namespace engine_bindings;
  external::set_interrupt_check([] { return signalled_calls().load() > 0; });
  py::register_exception_translator([](std::exception_ptr thrown) {
    try {
      std::rethrow_exception(std::move(thrown));
    } catch (const EngineError& error) {
      const py::object raised = python_exception(error);
      PyErr_SetObject(py::type::handle_of(raised).ptr(), raised.ptr());
    }
  });
  module.def("install_engine", &install, "The release and its directory.");
  module.def("installed_engines", &installed, "The release and the directory of each installation.");
  module.def(
      "remove_engine",
      [](const std::string& release) { return without_gil([&] { return external::uninstall(release); }); },
      "Whether the release was installed.");
  module.def("select_kafka_home", &select_kafka_home,
             "Makes later runs use a directory, and returns the release of its jars. None selects the cache.");
  module.def(
      "prepare_engine",
      [](const std::vector<std::string>& releases) { without_gil([&] { external::prepare(releases, {}); }); },
      "Raises EngineError unless a run with these releases can start.");
  module.attr("LOCAL_SUFFIX") = std::string(cluster::kLocalSuffix);
  module.def("known_release", &external::known_release, "The supported release that represents a release of jars.");
  module.def("check_engine", &check_engine, "Raises ValueError unless this is the name of an engine.");
}

}  // namespace kraftsim::python
