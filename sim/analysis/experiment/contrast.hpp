// Contrast: in what two designs differ, for who thinks that they differ in one thing. Of two scenarios it is what their
// files state; of two coordinations, the time-outs and sizes that are not the same thing but do the same work.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The value of a setting that a scenario does not specify.
inline constexpr std::string_view kNotSet = "nothing";

struct Contrast {
  std::string what;  // "/cluster/brokers/count", "broker session timeout"
  std::string a;     // "nothing" where a file has nothing
  std::string b;
  std::string key_a{};  // the configuration keys that determine `a` and `b`; empty if `what` is a path or a count
  std::string key_b{};
  friend bool operator==(const Contrast&, const Contrast&) = default;
};

struct Design {
  const Scenario* scenario = nullptr;
  Coordination coordination{};
};

/// `named`: pointers to what is meant to differ, with everything below them. What is only text does not count.
[[nodiscard]] std::vector<Contrast> contrast(const Design& a, const Design& b, const std::vector<std::string>& named);

}  // namespace kraftsim::scenario
