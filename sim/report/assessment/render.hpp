// The reports of an assessment: text, JSON, JUnit XML and a self-contained HTML page.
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
  Build build{};
  scenario::ScenarioInput input{};
  std::vector<assess::FailureKind> kinds{};  // as assess::Options::kinds
  std::string only{};                        // as assess::Options::only
  std::string request{};                     // the command that repeats it
  std::string command{};                     // "kraftsim assess" with the input, the overrides and the thresholds
  bool has_several_modes = false;            // `command` does not select one metadata mode
  assess::Assessment result{};
};

struct AssessmentTextOptions {
  bool colour = false;
  bool all = false;  // also list every failure, warning and note
};

[[nodiscard]] std::string assessment_text(const AssessmentReport& report, const AssessmentTextOptions& options);
[[nodiscard]] Layout assessment_layout();
[[nodiscard]] Result assessment_result(const AssessmentReport& report);
/// One test suite per metadata mode, and one test case per failure.
[[nodiscard]] std::string assessment_junit(const AssessmentReport& report);
[[nodiscard]] std::string assessment_page(const AssessmentReport& report);

}  // namespace kraftsim::report
