// Adds outages to Measures::missed, which is the one record of them.
// The totals in Measures::unavailable and Measures::data are updated here and nowhere else.
#pragma once

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// An outage that has not ended must have its length so far in `longest`.
void add_outage(Measures& measures, const Missed& outage);

/// Adds the periods in which any partition of Measures::availability could not acknowledge an acks=all write, and
/// sorts all outages by their start. The times of the others must already count from time 0.
void add_acks_all_outages(Measures& measures);

}  // namespace kraftsim::measure
