// The narrative entries of the recovery model: log loading, replica catch-up, and partitions that lost an in-sync
// replica while another one was still recovering.
#pragma once

#include <string>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

void add_recovery_entries(Narrative& narrative);

/// Why acks=all writes and reads stall from this time, if a broker that is catching up has just become eligible for the
/// ISR. Begins with "; ", or is empty.
[[nodiscard]] std::string catch_up_stall_text(const Narrative& narrative, Time from);

/// "the link from broker 2 (1.25 MB/s)", or the reason why nothing is copied.
[[nodiscard]] std::string bottleneck_text(const cluster::Bottleneck& bottleneck, cluster::Coordination coordination);

}  // namespace kraftsim::measure
