// The causes of what producers and consumers went through, including those beyond the partition that stalled.
// They are looked up in the recorded episodes and obstructions.
#pragma once

#include <cstdint>

#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {

[[nodiscard]] Causes causes_of_stalls(const Narrative& narrative, std::int32_t client,
                                      const std::vector<PartitionWait>& waits);
[[nodiscard]] Causes causes_of(const Narrative& narrative, const GroupOutage& outage);

}  // namespace kraftsim::measure
