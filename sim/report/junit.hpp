// The JUnit XML format that CI servers display.
// The reports of `assess` and `sweep` choose the test cases.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace kraftsim::report::junit {

enum class Outcome : std::uint8_t { kPassed, kFailure, kError };

struct TestCase {
  std::string name{};
  Outcome outcome = Outcome::kPassed;
  std::string message{};
  std::string body{};
};

/// One <testsuite>. All texts are escaped here.
[[nodiscard]] std::string suite_xml(const std::string& name, const std::vector<TestCase>& tests,
                                    const std::string& output);
/// A complete file with these suites.
[[nodiscard]] std::string document(const std::string& suites);

}  // namespace kraftsim::report::junit
