// The values are spaced geometrically, because settings range over many orders of magnitude.
#include "sim/analysis/explain/value_range.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace value_range {
namespace {

constexpr std::int64_t kLargestFactor = 100;
constexpr std::int64_t kLargestFactorBelowASecond = 20;
constexpr std::int64_t kKilo = 1000;
constexpr std::chrono::milliseconds kMillisecond(1);

/// Rounds down.
std::int64_t with_two_digits(std::int64_t value) {
  std::int64_t unit = 1;
  while (value / unit >= 100) unit *= 10;
  return value / unit * unit;
}

}  // namespace
}  // namespace value_range

bool ValueRange::admits(std::int64_t value) const {
  using namespace value_range;
  const std::int64_t factor = is_time() && value < kKilo ? kLargestFactorBelowASecond : kLargestFactor;
  return value != present && value >= std::max({min, present / factor, std::int64_t{1}}) && value <= max &&
         (value - 1) / kLargestFactor < present;
}

std::vector<std::int64_t> ValueRange::coarse_values(std::optional<kraft::Duration> time_limit) const {
  using namespace value_range;
  std::vector<std::int64_t> values;
  for (std::int64_t decade = 1; decade <= keys::kLongLimit; decade *= 10) {
    for (const std::int64_t tenths : {10, 15, 20, 30, 50, 70}) values.push_back(decade * tenths / 10);
  }
  if (time_limit && is_time()) {
    const std::int64_t limit = *time_limit / kMillisecond;
    values.insert(values.end(), {with_two_digits(limit - 1), with_two_digits(limit * 9 / 10)});
  }
  std::erase_if(values, [&](std::int64_t value) { return !admits(value); });
  return values;
}

double ValueRange::distance(std::int64_t value) const {
  return static_cast<double>(std::max(value, present)) / static_cast<double>(std::min(value, present));
}

Document ValueRange::written(std::int64_t value) const {
  using namespace value_range;
  if (unit == Unit::kDuration) return duration_value(value * kMillisecond);
  if (unit != Unit::kRate) return value;
  return value % kKilo == 0 ? fmt::format("{}MB/s", value / kKilo) : fmt::format("{}kB/s", value);
}

std::vector<std::int64_t> values_between(std::int64_t low, std::int64_t high) {
  constexpr std::int64_t kParts = 4;
  std::vector<std::int64_t> values;
  for (std::int64_t part = 1; part < kParts; ++part) {
    const std::int64_t value = value_range::with_two_digits(low + (high - low) * part / kParts);
    if (value > (values.empty() ? low : values.back())) values.push_back(value);
  }
  return values;
}

std::optional<ValueRange> range_of(const cluster::ConfigKey& key, const Document& present) {
  using enum keys::Type;
  const keys::Type type = key.declared->type;
  if (type == kBoolean || type == kChoice || type == kFeatureLevel || type == kText) return std::nullopt;
  // A properties file has numbers as text.
  const Document number = present.is_string() ? try_parse_document(present.get<std::string>()) : present;
  if (!number.is_number_integer() || number.get<std::int64_t>() <= 0) return std::nullopt;
  return ValueRange{.name = std::string(key.name),
                    .unit = type == kMilliseconds ? ValueRange::Unit::kMilliseconds : ValueRange::Unit::kPlain,
                    .present = number.get<std::int64_t>(),
                    .min = key.min,
                    .max = key.max};
}

std::optional<ValueRange> range_of(const std::string& name, Kind kind, const std::string& present) {
  using namespace value_range;
  ValueRange range{.name = name, .present = 0};
  if (kind == Kind::kDuration) {
    range.unit = ValueRange::Unit::kDuration;
    range.present = parse_duration(present).value.value_or(kraft::Duration{}) / kMillisecond;
  } else if (kind == Kind::kRate) {
    range.unit = ValueRange::Unit::kRate;
    range.present = parse_rate(present).value.value_or(0) / kKilo;
  }
  return range.present > 0 ? std::optional(range) : std::nullopt;
}

}  // namespace kraftsim::scenario
