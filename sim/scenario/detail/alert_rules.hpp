// Reads the rule of a "no_alert" expectation, and finds rules that cannot fire, which would pass whatever happens.
// A rule that no cluster can trigger is an error. One that only this scenario cannot trigger gets a warning, because
// the same rules are used for clusters and runs of any size.
#pragma once

#include <string>

#include "sim/observe/measure/alerts.hpp"
#include "sim/scenario/detail/keys.hpp"
#include "sim/scenario/problems.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

void alert_keys(Keys& keys, measure::AlertRule& rule);
[[nodiscard]] measure::AlertRule read_alert_rule(const ObjectView& alert, Problems& problems);
/// The warning for a valid rule that cannot fire in this cluster of the scenario; empty if it can.
[[nodiscard]] std::string alert_warning(const ObjectView& alert, const Scenario& scenario,
                                        const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
