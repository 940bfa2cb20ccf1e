// The command that starts the engine for a release.
// It is the program that KRAFTSIM_ENGINE_COMMAND names, or a JVM with the jars of the Kafka directory or the cache.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/model/kafka_engine/detail/machine/child_process.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"

namespace kraftsim::external {

struct Launch {
  ProcessCommand command{};
  std::string name{};              // in error messages
  bool has_server_classes = true;  // see kFirstWithServerClasses
  EngineBuild build{};             // without the release
  std::optional<int> debugger_port{};
};

/// Builds the host if necessary, and is cheap when it is called again. Thread-safe. Throws EngineError.
/// The arguments are those of `connect`.
[[nodiscard]] Launch launch_for(std::string_view release, bool installed_only, const ProgressLine& progress);

/// As `declare_build_changes` has set them.
[[nodiscard]] BuildChanges declared_build_changes();

}  // namespace kraftsim::external
