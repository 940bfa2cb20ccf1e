// Words a change in the terms of the files that define the cluster.
// It knows only the format of those files, never their content.
#pragma once

#include <string>

#include "sim/analysis/assess/assessment.hpp"
#include "sim/scenario/deployment/deployment_facts.hpp"

namespace kraftsim::assess {

[[nodiscard]] std::string change_text(const Change& change, const scenario::DeploymentFacts& deployment,
                                      bool uses_kraft);

}  // namespace kraftsim::assess
