// The Java installation that builds and runs the Kafka engine's host.
// It is the one that JAVA_HOME names, or else the first in PATH.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/detail/machine/child_process.hpp"

namespace kraftsim::external {

struct Jdk {
  std::filesystem::path java{};
  std::string description{};  // "Java 17.0.15 at /usr/bin/java (from PATH)"
  bool has_compiler = false;

  /// The command ignores the variables through which other tools inject JVM options, such as JAVA_TOOL_OPTIONS.
  [[nodiscard]] ProcessCommand command(std::vector<std::string> arguments) const;
  /// Throws EngineError for a runtime without a compiler.
  void require_compiler() const;
};

/// Throws EngineError if Java cannot have this path on its class path.
void require_class_path_entry(const std::filesystem::path& path);

/// Throws EngineError if there is no Java, or if it is too old.
[[nodiscard]] Jdk find_jdk();

}  // namespace kraftsim::external
