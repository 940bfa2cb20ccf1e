// A release of Apache Kafka, as a deployment names it.
// It does not know which releases kraftsim can simulate.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/config/origin.hpp"

namespace kraftsim::tools {

struct Release {
  int major = 0;
  int minor = 0;
  std::optional<int> patch{};  // of Apache Kafka; none for a distribution with its own patch numbers
  Origin origin{};

  /// "3.9".
  [[nodiscard]] std::string series() const { return std::to_string(major) + "." + std::to_string(minor); }
  /// "3.9.1", or "3.9" if the patch release is unknown.
  [[nodiscard]] std::string text() const { return patch ? series() + "." + std::to_string(*patch) : series(); }
};

/// From "3.9", "3.9.1" or "3.9-IV0". Nothing if the text does not begin with a version.
[[nodiscard]] std::optional<Release> parse_release(std::string_view version, Origin origin);
/// The Kafka release in a version of Confluent Platform: "7.6.1" has 3.6, and "5.4.0" has 2.4.
[[nodiscard]] std::optional<Release> release_of_confluent(std::string_view version, Origin origin);

}  // namespace kraftsim::tools
