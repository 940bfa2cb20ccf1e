// The election rounds of a KRaft failover as steps of a chain.
// The rounds of one epoch are one step, and so are rounds that fail again and again in the same way.
#pragma once

#include <vector>

#include "sim/analysis/explain/chain.hpp"

namespace kraftsim::scenario {

/// Of the rounds that began by `until`. A pre-vote that succeeds is implied by the election that follows it.
[[nodiscard]] std::vector<Step> election_steps(const measure::Failover& failover, Time until, cluster::Naming naming);

}  // namespace kraftsim::scenario
