// Detects a fault that no metadata request could observe, because the topic load had stopped (`until`).
// The outage of metadata operations is then only a lower bound.
#pragma once

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// Adds a note to `not_modelled` if every topic load has an end and a fault or failover began after the last request.
void note_stopped_load(const cluster::Workload& workload, Measures& measures);

}  // namespace kraftsim::measure
