// The timestamps that precede a message in a GC log.
// Dates are converted to UTC, so a change of daylight saving time has no effect.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/time.hpp"

namespace kraftsim::tools::measurements {

struct GcStamp {
  std::optional<kraft::Duration> wall{};    // since the Unix epoch
  std::optional<kraft::Duration> uptime{};  // a monotonic clock
};

/// From the decorators of unified logging: "[2026-01-02T03:04:05.678+0100][0,208s][info][gc] ".
[[nodiscard]] GcStamp unified_stamp(std::string_view prefix);

/// From the stamps of JDK 8: "2026-01-02T03:04:05.678+0100: 0,208: #7: ".
[[nodiscard]] GcStamp legacy_stamp(std::string_view prefix);

/// The container that wrote a line, from the prefix of `docker compose logs` or `kubectl logs --prefix`; or empty.
[[nodiscard]] std::string_view container_of(std::string_view prefix);

}  // namespace kraftsim::tools::measurements
