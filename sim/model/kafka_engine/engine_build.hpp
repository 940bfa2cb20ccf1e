// Identifies the code that an engine's process runs.
// Reports name it, and a saved failure records it, so that a replay on other code is recognised.
#pragma once

#include <string>

namespace kraftsim::external {

/// The environment variable that replaces the JVM by another program.
inline constexpr const char* kCommandVariable = "KRAFTSIM_ENGINE_COMMAND";

/// Exactly one of `jars` and `program` is set.
struct EngineBuild {
  std::string release{};  // as the engine reports it
  std::string jars{};     // the digest of the jars' names and contents
  std::string program{};  // the path in KRAFTSIM_ENGINE_COMMAND
  bool is_local = false;  // the jars are those of a Kafka directory

  /// Whether a scenario alone does not select this code.
  [[nodiscard]] bool is_custom() const { return is_local || !program.empty(); }
  friend bool operator==(const EngineBuild&, const EngineBuild&) = default;
};

}  // namespace kraftsim::external
