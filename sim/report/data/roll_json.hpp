// The "rolling_restarts" key of a run's JSON result: the outcome and the steps of each rolling restart.
// It is present only if one began. schema.cpp describes it.
#pragma once

#include "sim/measure/measures.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

void add_rolling_restarts_key(const measure::Measures& measures, scenario::Document& json);

}  // namespace kraftsim::report
