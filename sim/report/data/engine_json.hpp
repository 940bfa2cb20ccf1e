// The JSON keys of runs and sweep sides on a Kafka engine: "engine", "engine_release", "controller_engines" and
// "known_bugs". Native results have none of them.
#pragma once

#include "sim/experiment/summary.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

void add_engine_keys(const scenario::Scenario& scenario, const scenario::RunResult& run, scenario::Document& json);
void add_engine_keys(const Side& side, scenario::Document& json);

}  // namespace kraftsim::report
