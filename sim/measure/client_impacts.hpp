// Sums up the stalls and group outages of a run for each clients entry.
// Unlike the timeline, the result keeps every stall of every partition.
#pragma once

#include <vector>

#include "sim/measure/causes/cause_tracker.hpp"
#include "sim/measure/data_flow.hpp"
#include "sim/measure/group_log.hpp"
#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

/// Completes `data.impacts` and fills `data.stalls`, whose times count from `began`.
void measure_client_impacts(const std::vector<DataStandstill>& standstills, const std::vector<GroupOutage>& groups,
                            const CauseTracker& causes, Time began, Time end, Data& data);

}  // namespace kraftsim::measure
