// Replaces the names of files, racks and topics, so that an import can be shown to strangers. The same name gets the
// same replacement, and a replacement reveals nothing of its name.
#pragma once

#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/quorum/problem.hpp"
#include "sim/ops/quorum/quorum.hpp"

namespace kraftsim::tools {

/// Covers the parts that a scenario or its report shows: origins, notes, racks and topics. Other values are unchanged
/// and must not be printed.
void anonymise(Quorum& quorum, Deployment& deployment);
/// Replaces each message by the description of its code and its node ids, and removes the advice.
void anonymise(std::vector<Problem>& problems);

}  // namespace kraftsim::tools
