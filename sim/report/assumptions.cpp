// The sentences come from the cluster specification, so they are the same before, during and after a run.
#include "sim/report/assumptions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/model/spec/write_size.hpp"

namespace kraftsim::report {
namespace {

bool slows_a_cpu(const scenario::Scenario& scenario) {
  const auto is_slow_cpu = [](const cluster::Fault& fault) {
    return traits(fault.action).mechanism == cluster::Mechanism::kSlowCpu;
  };
  return std::ranges::any_of(scenario.faults, is_slow_cpu) ||
         std::ranges::any_of(scenario.clusters.front().machines,
                             [](const cluster::MachineSpec& machine) { return machine.percent > 100; });
}

}  // namespace

std::vector<std::string> assumptions(const scenario::Scenario& scenario) {
  if (scenario.clusters.empty()) return {};
  const cluster::ClusterSpec& spec = scenario.clusters.front();
  std::vector<std::string> sentences = cluster::describe_assumptions(spec);
  if (!spec.workload.data_clients.empty() && slows_a_cpu(scenario)) {
    sentences.push_back(fmt::format(
        "At full speed, a broker needs {} of CPU time for each request and for each {} of records, on {} threads. It "
        "has no load besides the scenario's clients.",
        cluster::about(cluster::kRequestCpu), cluster::about_bytes(cluster::kBytesPerRequestCpu),
        cluster::kRequestThreads));
  }
  return sentences;
}

std::string assumptions_text(const scenario::Scenario& scenario) {
  const std::vector<std::string> sentences = assumptions(scenario);
  return sentences.empty() ? "" : fmt::format("Assumed: {}", fmt::join(sentences, " "));
}

}  // namespace kraftsim::report
