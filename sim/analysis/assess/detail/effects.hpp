// Effects: the rows that a change to the cluster improves or worsens.
// A change can alter nodes and placement, so the rows of two surveys do not correspond one to one.
#pragma once

#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

/// Sets `improved` and `worsened`, in the order of the rows, those that count towards the verdict first. Rows are
/// compared without their roles if `by_role` is false, for changes that replace roles.
void list_effects(const Survey& before, const Survey& after, bool by_role, Suggestion& suggestion);

}  // namespace kraftsim::assess
