// Kafka's ExponentialBackoff, which paces reconnections and retries and lengthens the connection setup timeout.
// It has no state: the caller counts the failures.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace kraftsim::world {

struct Backoff {
  kraft::Duration initial{};
  kraft::Duration max{};

  /// Doubles with each earlier failure.
  [[nodiscard]] constexpr kraft::Duration nominal(std::uint32_t failures) const {
    kraft::Duration length = initial;
    for (; failures > 0 && length > kraft::Duration::zero() && length < max; --failures) length *= 2;
    return std::min(length, max);
  }
  /// With a jitter of 20 %. As in Kafka, a backoff that cannot grow has none.
  [[nodiscard]] kraft::Duration draw(std::uint32_t failures, kraft::Rng& rng) const {
    const kraft::Duration length = nominal(failures);
    return initial >= max ? length : std::min(rng.between(length * 4 / 5, length * 6 / 5), max);
  }
  friend bool operator==(const Backoff&, const Backoff&) = default;
};

}  // namespace kraftsim::world
