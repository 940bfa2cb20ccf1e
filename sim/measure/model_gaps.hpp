// Model gaps: behaviour of real Kafka that a run depends on and that the simulator lacks. A report names them, so that
// the absence of an outage is not taken for a finding.
#pragma once

#include <vector>

#include "sim/measure/chronicle.hpp"
#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

/// At most one note for each mechanism. `end` is the end of the run.
[[nodiscard]] std::vector<NotModelled> model_gaps(const Chronicle& seen, Time end);

}  // namespace kraftsim::measure
