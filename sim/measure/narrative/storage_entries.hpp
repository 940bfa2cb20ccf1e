// Entries of the event narrative about disks: a page cache that absorbs or blocks the appends to an overloaded disk,
// and a metadata disk that fills.
#pragma once

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

void add_overloaded_disks(Narrative& narrative);
void add_full_disks(Narrative& narrative);

}  // namespace kraftsim::measure
