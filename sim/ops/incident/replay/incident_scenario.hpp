// Writes the scenario that has an incident's cluster and faults, and lists what it assumes.
// It must not run it.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/incident/incident.hpp"

namespace kraftsim::incident {

struct IncidentScenario {
  std::string text;                      // its faults are parallel to Incident::faults
  std::vector<std::string> assumptions;  // where the logs did not determine it
};

/// Throws tools::FileError if the incident cannot be a scenario.
[[nodiscard]] IncidentScenario scenario_of(const Incident& incident);
/// The incident's cluster with as few brokers as it needs and only this fault, which must end. Degraded links
/// lose that share of their packets. Throws as `scenario_of` does.
[[nodiscard]] std::string trial_scenario(const Incident& incident, InferredFault fault, int loss_percent);

}  // namespace kraftsim::incident
