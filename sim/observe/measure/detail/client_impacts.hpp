// Sums up the stalls and group outages of a run for each clients entry.
// Unlike the timeline, the result keeps every stall of every partition.
#pragma once

#include <vector>

#include "sim/observe/measure/causes/cause_tracker.hpp"
#include "sim/observe/measure/data_flow.hpp"
#include "sim/observe/measure/group_log.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// Completes `data.impacts` and fills `data.stalls`, whose times count from `began`.
void measure_client_impacts(const std::vector<DataStandstill>& standstills, const std::vector<GroupOutage>& groups,
                            const CauseTracker& causes, Time began, Time end, Data& data);

}  // namespace kraftsim::measure
