// The Kafka engine in Python: conversions of engine choices, results and errors that several bindings share.
// engine.cpp also binds the engine cache.
#pragma once

#include <pybind11/pybind11.h>

#include <exception>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::python {

/// Converts pairs of a JSON pointer and a JSON value.
[[nodiscard]] std::vector<scenario::Override> overrides_of(
    const std::vector<std::pair<std::string, std::string>>& settings);

/// Makes `document`, which was parsed from `text`, state the engine and release of one metadata mode.
void write_engine_of_mode(const std::string& text, const std::string& path, scenario::Coordination mode,
                          scenario::Document& document);

/// Converts the argument engine_log. Raises ValueError.
[[nodiscard]] external::LogLevel log_level_named(const std::optional<std::string>& name);

/// The release, the known bugs and the log lines of a run.
[[nodiscard]] pybind11::tuple engine_facts(const scenario::RunResult& run);

/// The Python exception that ended work early: the one in `stopped`, else one for `error`, else None.
[[nodiscard]] pybind11::object exception_of(const std::exception_ptr& stopped,
                                            const std::optional<external::EngineError>& error);

void bind_engine(pybind11::module_& module);

}  // namespace kraftsim::python
