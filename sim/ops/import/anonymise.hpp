// Anonymising: names of hosts, racks, listeners, files and disks give way to others, so that a cluster can be shown to
// strangers. The same name gets the same replacement, and no replacement says anything of its name.
#pragma once

#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Everything in `quorum` that a scenario, or a sentence about a problem, may show. Other settings lose their values.
void anonymise(Quorum& quorum);

}  // namespace kraftsim::tools
