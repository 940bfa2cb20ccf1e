// The settings that the engine takes from the process that it runs in: environment variables and Ctrl-C.
// They select and supervise the engine's process, and never affect the result of a run.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/engine_build.hpp"

namespace kraftsim::external {

inline constexpr const char* kCacheVariable = "KRAFTSIM_ENGINE_DIR";
inline constexpr const char* kJavaOptionsVariable = "KRAFTSIM_ENGINE_JAVA_OPTIONS";
inline constexpr const char* kTimeoutVariable = "KRAFTSIM_ENGINE_TIMEOUT";

/// None if the variable is unset or empty.
[[nodiscard]] std::optional<std::string> environment_variable(const char* name);
/// The environment of this process as NAME=VALUE, without the named variables.
[[nodiscard]] std::vector<std::string> environment_without(const std::vector<std::string>& names);

/// The wall-clock limit for one response. Throws EngineError if the variable is malformed.
[[nodiscard]] std::chrono::seconds response_timeout();

/// Registers the function that reports Ctrl-C. A thread that waits for a process or a lock calls it ten times a second,
/// and gives up with EngineError::Kind::kInterrupted if it returns true. Prompt responses do not call it.
void set_interrupt_check(bool (*is_interrupted)());
void throw_if_interrupted();
inline constexpr std::chrono::milliseconds kInterruptCheckInterval{100};

/// Measures a wait that is made of steps of at most kInterruptCheckInterval. Time for which this process is suspended
/// (Ctrl-Z) does not count.
class WaitingTime {
 public:
  /// Call it after each step. It also throws on Ctrl-C.
  [[nodiscard]] bool exceeds(std::chrono::seconds limit);

 private:
  std::chrono::steady_clock::time_point last_step_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::duration waited_{};
};

}  // namespace kraftsim::external
