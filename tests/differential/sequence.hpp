// Runs one generated sequence on both controllers and compares their outcomes after every step.
// The sequence ends early if a known difference leaves the controllers in different states.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/model/spec/spec.hpp"
#include "tests/differential/coverage.hpp"

namespace kraft::differential {

struct SequenceOptions {
  std::string release{};
  int steps = 0;
  bool without_kafka = false;                       // a second native controller takes the place of Kafka's
  kraftsim::cluster::ConfigValues native_config{};  // settings of the native side alone
  bool verbose = false;                             // prints every step
};

/// Returns the report of the first unexplained difference, if there is one. Throws EngineError.
[[nodiscard]] std::optional<std::string> run_sequence(std::uint64_t seed, const SequenceOptions& options,
                                                      Coverage& coverage);

}  // namespace kraft::differential
