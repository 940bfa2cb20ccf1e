// The timeline of a run: the events that people read.
// It depends on the events alone, so saved results derive it too.
#pragma once

#include <vector>

#include "sim/measure/entry.hpp"

namespace kraftsim::measure {

/// The visible events, with their causes renumbered. A folded cause is replaced by the event that represents it, and a
/// hidden one by its own cause.
[[nodiscard]] std::vector<Entry> timeline(const std::vector<Entry>& events);

}  // namespace kraftsim::measure
