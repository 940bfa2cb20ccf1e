// Suggestions: the candidate changes that a rerun on the same seeds shows to help.
// A change can alter nodes, racks and placement, so the rerun enumerates its own cases.
#pragma once

#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

/// Sets the suggestions of the survey's assessment, and the number that were tried. `scope` is the survey's.
void suggest_changes(const Subject& subject, const Scope& scope, Survey& before, Batches& batches);

}  // namespace kraftsim::assess
