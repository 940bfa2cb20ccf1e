// Warnings about valid scenarios whose results are easy to misread.
// They never reject a scenario, so that existing files keep running.
#pragma once

#include "sim/scenario/object_view.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

void warn_of_usage(const ObjectView& root, const Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
