// Sensitivity: whether the rows of a survey fail only because of a value that the input does not state.
// A pass is not questioned, because every cluster fails at some load.
#pragma once

#include "sim/assess/survey.hpp"

namespace kraftsim::assess {

/// Reruns the failing rows with other values of each assumption. If they pass, the verdict becomes inconclusive, and
/// ModeAssessment::deciding_assumption names the value.
void weigh_assumptions(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches);

/// Sets ModeAssessment::conditions. One is that a wait takes place, if the rolling restart fails without it.
void find_conditions(const Subject& subject, Survey& surveyed, Batches& batches);

}  // namespace kraftsim::assess
