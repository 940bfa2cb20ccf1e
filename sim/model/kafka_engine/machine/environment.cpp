// Reads the engine's environment variables and holds the front end's check for Ctrl-C.
#include "sim/model/kafka_engine/machine/environment.hpp"

#include <algorithm>
#include <atomic>
#include <charconv>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/model/kafka_engine/error.hpp"

extern "C" char** environ;

namespace kraftsim::external {
namespace {

// tidy: allow(static) because Ctrl-C concerns the whole process
std::atomic<bool (*)()> registered_interrupt_check = nullptr;

}  // namespace

std::optional<std::string> environment_variable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr || *value == '\0') return std::nullopt;
  return value;
}

std::vector<std::string> environment_without(const std::vector<std::string>& names) {
  std::vector<std::string> kept;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (std::ranges::find(names, text.substr(0, text.find('='))) == names.end()) kept.emplace_back(text);
  }
  return kept;
}

std::chrono::seconds response_timeout() {
  const std::optional<std::string> text = environment_variable(kTimeoutVariable);
  if (!text) return std::chrono::seconds(60);
  int seconds = 0;
  const char* end = text->data() + text->size();
  const auto [parsed_to, error] = std::from_chars(text->data(), end, seconds);
  if (error != std::errc{} || parsed_to != end || seconds <= 0) {
    throw EngineError(
        EngineError::Kind::kUnavailable,
        fmt::format("{}: expected a positive whole number of seconds, got '{}'", kTimeoutVariable, *text));
  }
  return std::chrono::seconds(seconds);
}

void set_interrupt_check(bool (*is_interrupted)()) { registered_interrupt_check = is_interrupted; }

void throw_if_interrupted() {
  const auto is_interrupted = registered_interrupt_check.load();
  if (is_interrupted != nullptr && is_interrupted()) {
    throw EngineError(EngineError::Kind::kInterrupted, "interrupted while waiting for the engine");
  }
}

bool WaitingTime::exceeds(std::chrono::seconds limit) {
  const auto now = std::chrono::steady_clock::now();
  waited_ += std::min<decltype(waited_)>(now - std::exchange(last_step_, now), 2 * kInterruptCheckInterval);
  if (waited_ >= kInterruptCheckInterval) throw_if_interrupted();
  return waited_ >= limit;
}

}  // namespace kraftsim::external
