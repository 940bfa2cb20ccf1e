// The options that select an engine and its Kafka release: --engine, --kafka and --kafka-home.
// They become overrides of the scenario's keys, so `overrides()` and `load()` apply them like --set.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cli/command.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/spec/engine_kind.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::cli {

/// `engines` are the values of --engine.
void add_engine_options(Options& options, std::span<const std::string_view> engines = cluster::kEngineNames);

/// The overrides of all three options; none for a command without them. --kafka-home takes effect for all later runs.
/// Throws UsageError, or external::EngineError if that directory cannot be used.
[[nodiscard]] std::vector<scenario::Override> engine_overrides(const Arguments& arguments);
/// The release that --kafka and --kafka-home select, for a command without a scenario; empty if neither is given.
[[nodiscard]] std::string selected_release(const Arguments& arguments);

/// The options as they were given, for a reproduction line: " --engine kafka --kafka 4.1.1".
[[nodiscard]] std::string engine_arguments(const Arguments& arguments);
/// Only " --kafka-home DIR" and the options that describe that build, which a saved scenario cannot carry.
[[nodiscard]] std::string kafka_home_argument(const Arguments& arguments);
/// " --fixed-bug NAME" and " --changed-decisions", as they were given.
[[nodiscard]] std::string build_change_arguments(const Arguments& arguments);
/// The diagnostic, attributed to --engine or --kafka if it concerns a value that one of them has set.
[[nodiscard]] scenario::Diagnostic with_engine_option(scenario::Diagnostic diagnostic, const Arguments& arguments);

/// For a command that runs only the first metadata mode: the scenario without the others.
[[nodiscard]] scenario::Scenario first_mode_of(scenario::Scenario scenario);
/// Call this before the first run. Throws UsageError if the options ask for a Kafka engine that none of the scenarios
/// uses, and external::EngineError if an engine that they need cannot be started.
void prepare_engines(const Arguments& arguments, const std::vector<const scenario::Scenario*>& scenarios);
/// The same for the releases of one run, which are none if it is native.
void prepare_releases(const Arguments& arguments, const std::vector<std::string>& releases);

/// Whether a command was stopped by a failure of the engine, as opposed to Ctrl-C or nothing.
[[nodiscard]] bool engine_failed(const std::optional<external::EngineError>& error);
/// Prints the error, followed by `kept` if the command has results to point to, and returns the exit code.
[[nodiscard]] int report_engine_error(const external::EngineError& error, std::string_view kept = {});

}  // namespace kraftsim::cli
