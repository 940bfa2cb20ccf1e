// Looking a coordination up in a scenario. Nothing else: a scenario is data.
#include "sim/scenario/scenario.hpp"

#include <stdexcept>

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace kraftsim::scenario {

const cluster::ClusterSpec& Scenario::spec(Coordination wanted) const {
  for (const cluster::ClusterSpec& cluster : clusters) {
    if (cluster.coordination == wanted) return cluster;
  }
  ENSURE(false, "the scenario does not have this coordination");
  return clusters.front();
}

Coordination choose(const Scenario& scenario, const std::optional<std::string>& name) {
  if (!name) return scenario.coordination.front();
  std::string names;
  for (const Coordination coordination : scenario.coordination) {
    if (line(coordination) == *name) return coordination;
    names += (names.empty() ? "" : ", ") + line(coordination);
  }
  throw std::invalid_argument(fmt::format("this scenario does not run with coordination '{}'; it supports {}", *name,
                                          names));
}

}  // namespace kraftsim::scenario
