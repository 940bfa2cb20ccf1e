// The header of a sweep's results file. It has the scenario's text and the grid, so a report needs no other file.
// Its "plan" has only hashes of the scenarios' values, which are equal however a front end has described them.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/experiment/sweep_plan.hpp"
#include "sim/analysis/search/results_file.hpp"

namespace kraftsim::search {

/// `until`: the goals of a target precision, as Goal::text writes them.
[[nodiscard]] Document sweep_keys(const report::Plan& plan, const std::vector<report::Point>& points,
                                  const std::vector<std::string>& until);

/// These throw ResultsError.
[[nodiscard]] report::Plan saved_sweep_plan(const Header& header);
[[nodiscard]] std::vector<std::string> saved_goals(const Header& header);
/// The metrics and columns of this build that the results under this header lack.
[[nodiscard]] std::vector<std::string> not_recorded(const Header& header);
/// The points of that plan, as far as a report needs them. Throws ScenarioError too.
[[nodiscard]] std::vector<report::Point> saved_points(const Header& header, const report::Plan& plan);

}  // namespace kraftsim::search
