// Without idle writes to measure, a controller's availability follows from which processes run and which links are cut,
// not from a link or a disk that is merely slow. This decides when the difference can amount to an outage.
#pragma once

#include "sim/model/faults/fault.hpp"

namespace kraftsim::measure {

/// Whether the fault delays at least 1 % of the messages on its links, or of the writes to its disks, by over a second.
[[nodiscard]] bool delays_severely(const cluster::FaultAction& action);
/// The same for the properties of one link or disk.
[[nodiscard]] bool delays_severely(const world::LinkDamage& damage);
[[nodiscard]] bool delays_severely(const world::LinkProfile& link);
[[nodiscard]] bool delays_severely(const world::DiskProfile& disk);
[[nodiscard]] bool limits_severely(std::int64_t bytes_per_second);
/// Whether a broker's appends take so long that the delay of replication matters.
[[nodiscard]] bool delays_appends(const world::DiskProfile& disk);

}  // namespace kraftsim::measure
