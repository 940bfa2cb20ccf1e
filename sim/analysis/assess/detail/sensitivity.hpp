// Sensitivity: whether the verdict of a survey depends on something that the input does not state.
// A pass is not questioned for its load, because every cluster fails at some load.
#pragma once

#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

/// Reruns with other values of each assumption, and with the deployment's alternatives. If one changes the verdict,
/// that becomes inconclusive, and ModeAssessment::deciding_assumption names it. A pass gets its conditions.
void weigh_assumptions(const Subject& subject, const Scope& scope, Survey& surveyed, Batches& batches);

}  // namespace kraftsim::assess
