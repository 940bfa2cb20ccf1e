// What the runs of an assessment cannot show: weaknesses of the cluster, assumptions, and the limits of the scope.
// Only weaknesses withhold a pass; the rest is listed with the verdict.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

/// Empty if the runs are enough to judge the cluster's ephemeral storage.
[[nodiscard]] std::string storage_weakness(const Subject& subject);
/// Empty unless all nodes share a rack.
[[nodiscard]] std::string rack_weakness(const Subject& subject);
/// As ModeAssessment::weaknesses.
[[nodiscard]] std::vector<std::string> weaknesses_of(const Subject& subject);

/// Sets the assumptions, notes and caveats of the survey's assessment.
void describe_limits(const Subject& subject, const Scope& scope, Survey& surveyed);

/// The weaknesses that make the cluster fail for certain.
[[nodiscard]] std::vector<std::string> defects_of(const Subject& subject);

}  // namespace kraftsim::assess
