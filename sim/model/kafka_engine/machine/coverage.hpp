// Measures which lines of Kafka the engine's JVMs execute, with JaCoCo.
// The agent appends to one file from every JVM, and engines/kafka/tools/ChangedLines.java compares it with a change.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "sim/model/kafka_engine/machine/installation.hpp"

namespace kraftsim::external {

/// Fetches JaCoCo through Maven, unless the cache has it, and returns its directory. Throws EngineError.
std::filesystem::path install_coverage(const ProgressLine& progress);

/// The value of Instrumentation::java_agent that appends to this file. Throws EngineError if JaCoCo is not installed.
[[nodiscard]] std::string coverage_agent(const std::filesystem::path& data);

/// Exactly one of `diff` and `baseline` is set.
struct CoverageQuery {
  std::filesystem::path data{};
  std::filesystem::path kafka_home{};  // the changed build, which wrote the data
  std::filesystem::path diff{};        // a unified diff of its sources
  std::string baseline{};              // the build before the change: a Kafka directory or an installed release
};

/// Passes each line of the report to `on_line`, and returns whether any changed line was executed. Throws
/// std::invalid_argument for unusable input, and EngineError.
[[nodiscard]] bool report_coverage(const CoverageQuery& query, const std::function<void(std::string_view)>& on_line);

}  // namespace kraftsim::external
