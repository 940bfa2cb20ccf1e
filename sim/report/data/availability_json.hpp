// The "availability" key of a run's JSON result: the outages and data loss of every partition.
// Topics are named only if the scenario sets "availability". schema.cpp describes it.
#pragma once

#include "sim/measure/measures.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

void add_availability_key(const measure::Measures& measures, scenario::Document& json);

}  // namespace kraftsim::report
