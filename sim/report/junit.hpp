// The JUnit XML format that CI servers display.
// Each report chooses the test cases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/pass_rule.hpp"

namespace kraftsim::report::junit {

enum class Outcome : std::uint8_t { kPassed, kFailure, kError };

struct TestCase {
  std::string name{};
  Outcome outcome = Outcome::kPassed;
  std::string message{};
  std::string body{};
};

/// What only some suites state.
struct SuiteDetails {
  std::optional<double> seconds{};
  std::vector<std::pair<std::string, std::string>> properties{};
};

/// An error with the reasons of an inconclusive search; none for another verdict.
[[nodiscard]] std::optional<TestCase> completion_case(const scenario::Conclusion& conclusion);

/// One <testsuite>. All texts are escaped here.
[[nodiscard]] std::string suite_xml(const std::string& name, const std::vector<TestCase>& tests,
                                    const std::string& output, const SuiteDetails& details = {});
/// A complete file with these suites.
[[nodiscard]] std::string document(const std::string& suites);

}  // namespace kraftsim::report::junit
