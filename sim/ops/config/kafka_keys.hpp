// Kafka's own definitions of its integer and boolean server configuration keys, whether or not they are simulated.
// The limits of simulated keys are in scenario::known_keys(), and may be narrower.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace kraftsim::tools {

struct KafkaKey {
  enum class Type : std::uint8_t { kBoolean, kShort, kInt, kLong };
  std::string_view name;
  Type type;
  std::int64_t min = INT64_MIN;  // in addition to the limits of the type
  std::int64_t max = INT64_MAX;
};

/// A key whose definition differs between releases has one entry for each definition.
[[nodiscard]] std::span<const KafkaKey> kafka_keys();

}  // namespace kraftsim::tools
