// The result of an assessment: its page, its JSON and its JUnit XML.
// The command and the Python function both use these, so they print the same.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/assess/assessment.hpp"
#include "sim/report/data/result.hpp"
#include "sim/scenario/scenario_input.hpp"
#include "sim/support/build.hpp"

namespace kraftsim::report {

/// An assessment and the request that produced it.
struct AssessmentReport {
  scenario::ScenarioInput input{};
  std::vector<assess::FailureKind> kinds{};  // as assess::Options::kinds
  std::string only{};                        // as assess::Options::only
  std::string request{};                     // the command that repeats it
  std::string command{};                     // "kraftsim assess" with the input, the overrides and the thresholds
  bool has_several_modes = false;            // `command` does not select one metadata mode
  assess::Assessment result{};
};

void add_assessment(const AssessmentReport& report, doc::Page& page);
[[nodiscard]] Layout assessment_layout();
[[nodiscard]] Result assessment_result(const AssessmentReport& report);
/// One test suite per metadata mode, and one test case per failure.
[[nodiscard]] std::string assessment_junit(const AssessmentReport& report);
/// The answer from some rows, which are ranked. There is at least one.
[[nodiscard]] std::string provisional_text(const std::vector<assess::Row>& rows);

}  // namespace kraftsim::report
