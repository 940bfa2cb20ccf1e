// The last section of a run's report: the state of the cluster, what is still degraded, and what each item waits for.
// It lists only the first degraded partitions; the table final_partitions has all.
#pragma once

#include <string>

#include "sim/observe/measure/measures.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {

/// Empty if the run has no final state. `verbose` lists more partitions, and the healthy ones too.
[[nodiscard]] std::string final_state_section(const measure::Measures& measures, bool verbose, const Paint& paint);

}  // namespace kraftsim::report
