// The values of a numeric setting that `explain` can try.
// They have at most two significant digits, so that a fix is a number that an operator would write.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// A setting that is a number. `present` is positive, and no value below 1 is tried.
struct ValueRange {
  enum class Unit : std::uint8_t {
    kPlain,
    kMilliseconds,  // written as a number
    kDuration,      // in milliseconds, written with a unit
    kRate,          // in kB/s, written with a unit
  };

  std::string name;
  Unit unit = Unit::kPlain;
  std::int64_t present = 1;
  std::int64_t min = 1;
  std::int64_t max = keys::kLongLimit;

  /// Whether the value is another one that is worth trying: valid, and within a factor of 100 from `present`. Below a
  /// second, a duration shrinks by at most a factor of 20: tiny timeouts cause storms of elections and slow runs.
  [[nodiscard]] bool admits(std::int64_t value) const;
  [[nodiscard]] bool is_time() const { return unit == Unit::kMilliseconds || unit == Unit::kDuration; }
  /// Six for each factor of 10, in no particular order. A timeout often
  /// determines an outage directly, so for a duration they include the values just below `time_limit`.
  [[nodiscard]] std::vector<std::int64_t> coarse_values(std::optional<kraft::Duration> time_limit) const;
  /// The factor by which the value differs from `present`; at least 1.
  [[nodiscard]] double distance(std::int64_t value) const;
  /// As a scenario states it.
  [[nodiscard]] Document written(std::int64_t value) const;
};

/// Up to three that divide the interval about evenly, without its ends.
[[nodiscard]] std::vector<std::int64_t> values_between(std::int64_t low, std::int64_t high);

/// None unless the key is a number and `present` is positive.
[[nodiscard]] std::optional<ValueRange> range_of(const cluster::ConfigKey& key, const Document& present);
/// The same for a field of the scenario that is a duration or a rate.
[[nodiscard]] std::optional<ValueRange> range_of(const std::string& name, Kind kind, const std::string& present);

}  // namespace kraftsim::scenario
