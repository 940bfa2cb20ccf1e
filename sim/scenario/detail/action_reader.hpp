// An operator's requests in the workload: their keys, their reading, and their checks against the cluster.
// All requests take one path, so each gets the same checks of its metadata mode and its time.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "sim/scenario/detail/fault_builder.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<ObjectType> quorum_change_objects();
[[nodiscard]] std::vector<ObjectType> action_objects();
/// The keys of a workload entry that are requests.
void for_each_request(const std::function<void(std::string_view name, std::string_view summary)>& visit);

void read_actions(const ObjectView& root, const FaultSurroundings& surroundings, Scenario& scenario,
                  Problems& problems);
/// Reports the requests after the end of the run that `read_actions` tolerates.
void warn_of_late_requests(const ObjectView& root, const Scenario& scenario, Problems& problems);
/// To be called once all topics are known. Clients do not use a topic that an action deletes.
void check_action_topics(const ObjectView& root, Scenario& scenario, Problems& problems);

}  // namespace kraftsim::scenario
