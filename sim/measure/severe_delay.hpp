// Availability is derived from which processes run and which links are cut, so it does not see a link or a disk that
// is merely slow. This decides when a fault slows one so much that the difference can amount to an outage.
#pragma once

#include "sim/cluster/faults/fault.hpp"

namespace kraftsim::measure {

/// Whether the fault delays at least 1 % of the messages on its links, or of the writes to its disks, by over a second.
[[nodiscard]] bool delays_severely(const cluster::FaultAction& action);

}  // namespace kraftsim::measure
