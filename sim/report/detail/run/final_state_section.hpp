// The state of the cluster at the end of a run, what is still degraded, and what each item waits for.
// It lists only the first partitions; the table final_partitions has all.
#pragma once

#include "sim/observe/measure/measures.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

/// Adds nothing if the run has no final state.
void add_final_state(const measure::Measures& measures, doc::Section& section);

}  // namespace kraftsim::report
