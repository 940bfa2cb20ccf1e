// A line that an external engine logged, with the simulated time at which it did.
// Logging never changes a run.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraftsim::external {

/// Each level includes those before it. The values are part of the engine protocol.
enum class LogLevel : std::uint8_t { kOff, kError, kWarn, kInfo, kDebug, kTrace };
inline constexpr std::array<std::string_view, 6> kLogLevelNames{"OFF", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"};

struct LogLine {
  kraft::Time at{};
  kraft::NodeId node{};
  LogLevel level = LogLevel::kInfo;
  std::string logger{};
  std::string text{};
};

}  // namespace kraftsim::external
