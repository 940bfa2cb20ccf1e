// The sentences come from the cluster specification, so they are the same before, during and after a run.
#include "sim/report/assumptions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/cluster/recovery_spec.hpp"

namespace kraftsim::report {

std::vector<std::string> assumptions(const scenario::Scenario& scenario) {
  if (scenario.clusters.empty()) return {};
  return cluster::describe_assumptions(scenario.clusters.front());
}

std::string assumptions_text(const scenario::Scenario& scenario) {
  const std::vector<std::string> sentences = assumptions(scenario);
  return sentences.empty() ? "" : fmt::format("Assumed: {}", fmt::join(sentences, " "));
}

}  // namespace kraftsim::report
