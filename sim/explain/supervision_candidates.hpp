// The supervision settings that `explain` tests as causes: probes that terminated a process, and a start limit that
// was reached.
#pragma once

#include <vector>

#include "sim/explain/explain.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<Tried> supervision_to_try(const Document& document, const RunResult& run);

}  // namespace kraftsim::scenario
