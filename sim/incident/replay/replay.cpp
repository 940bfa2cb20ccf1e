// One function measures both the logs and the runs, so that a difference cannot come from two definitions.
#include "sim/incident/replay/replay.hpp"

#include <atomic>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::incident {
namespace {

using cluster::Phase;
using Consequences = std::map<std::pair<std::size_t, Quantity>, std::int64_t>;

constexpr kraft::Duration kSimultaneous = std::chrono::seconds(1);
constexpr std::int64_t kNanosPerMilli = 1'000'000;

/// A failover belongs to the first of the simultaneous faults that last preceded its start. Events after `horizon`,
/// which counts from the first fault, are ignored.
Consequences consequences_in(const measure::Measures& measures, kraft::Duration horizon) {
  Consequences found;
  const std::vector<measure::Struck>& faults = measures.faults;
  const auto note = [&](const measure::Struck& fault, Quantity quantity, kraft::Time at) {
    if (fault.planned && at <= faults.front().at + horizon)
      found.try_emplace({*fault.planned, quantity}, (at - fault.at).count());
  };
  for (const auto* const failovers : {&measures.failovers, &measures.ensemble}) {
    for (const measure::Failover& failover : *failovers) {
      const measure::Struck* cause = nullptr;
      for (const measure::Struck& fault : faults) {
        if (fault.at <= failover.fault_at + kSimultaneous && (cause == nullptr || fault.at > cause->at + kSimultaneous))
          cause = &fault;
      }
      const auto& detected = failover.at(Phase::kDetected);
      const auto& elected = failover.at(Phase::kElected);
      const bool is_ensemble = failovers == &measures.ensemble;
      if (cause == nullptr) continue;
      if (detected && measures.coordination == cluster::Coordination::kKraft)
        note(*cause, Quantity::kDetected, failover.fault_at + *detected);
      if (elected)
        note(*cause, is_ensemble ? Quantity::kEnsembleElected : Quantity::kElected, failover.fault_at + *elected);
    }
  }
  for (const measure::Fenced& fenced : measures.fencings) {
    const measure::Struck* cause = nullptr;
    for (const measure::Struck& fault : faults) {
      const auto is_same_process = [&](cluster::NodeId node) { return node == fenced.broker; };
      if (fault.at <= fenced.from && std::ranges::any_of(fault.nodes, is_same_process)) cause = &fault;
    }
    if (cause != nullptr) note(*cause, Quantity::kFenced, fenced.from);
  }
  return found;
}

/// After an earlier fault, another node than in the incident may have been elected.
bool has_same_roles(const Incident& incident, const measure::Measures& run) {
  return std::ranges::all_of(run.faults, [&](const measure::Struck& struck) {
    if (!struck.planned || !struck.controller) return true;
    const InferredFault& fault = incident.faults[*struck.planned];
    const bool was_controller = incident.history.controller_at(fault.at) == fault.node;
    return was_controller == (std::ranges::count(struck.nodes, *struck.controller) > 0);
  });
}

/// The absence of a line is evidence only if the logs that would have it are there.
bool would_be_logged(const Incident& incident, Quantity quantity) {
  const bool is_kraft = incident.nodes.mode() == cluster::Coordination::kKraft;
  bool has_witness = false;
  for (const auto& [node, log] : incident.logs.nodes) {
    if (quantity == Quantity::kEnsembleElected ? !node.is_zookeeper : is_kraft ? !log.is_voter : !log.is_broker)
      continue;
    if (log.activity.empty() && incident.history.controller_at(incident.logs.to) == node) return false;
    has_witness |= quantity == Quantity::kFenced && is_kraft ? log.has_controller_log : !log.activity.empty();
  }
  return has_witness;
}

/// The interval is widened by a tenth, and by the uncertainty of the fault's time.
bool agrees(const Compared& compared, const InferredFault& fault, std::uint64_t runs, Millis resolution) {
  const measure::Sorted& simulated = compared.simulated_ns;
  if (!compared.observed_ns) return simulated.count() < runs;
  if (simulated.count() == 0) return false;
  const std::int64_t least = *compared.observed_ns - (fault.latest - fault.at + resolution) * kNanosPerMilli;
  const std::int64_t most =
      *compared.observed_ns + (fault.at - fault.earliest.value_or(fault.at) + resolution) * kNanosPerMilli;
  return most >= simulated.quantile(kLowQuantile).value_or(0) / 10 * 9 &&
         least <= simulated.quantile(kHighQuantile).value_or(0) / 10 * 11;
}

}  // namespace

std::string line(Quantity quantity) {
  switch (quantity) {
    case Quantity::kDetected: return "detected";
    case Quantity::kElected: return "elected";
    case Quantity::kEnsembleElected: return "ensemble_elected";
    case Quantity::kFenced: return "fenced";
  }
  return {};
}

std::string line(Replay::Verdict verdict) {
  switch (verdict) {
    case Replay::Verdict::kReproduced: return "reproduced";
    case Replay::Verdict::kNotReproduced: return "not_reproduced";
    case Replay::Verdict::kNothingToCompare: return "nothing_to_compare";
  }
  return {};
}

std::optional<Replay> replay(const Incident& incident, IncidentScenario scenario, const ReplayOptions& options) {
  const scenario::Scenario subject = scenario::read_text(scenario.text, "incident.json");
  Replay result{.scenario = std::move(scenario)};
  if (incident.faults.empty()) return result;
  const Millis first = incident.faults.front().at;
  const kraft::Duration horizon = std::min<kraft::Duration>(std::chrono::milliseconds(incident.logs.to - first),
                                                            kraft::Time(subject.duration) - subject.faults.front().at);
  std::vector<std::optional<Consequences>> runs(options.seeds.count());
  std::atomic<std::uint64_t> done = 0;
  scenario::Workers workers(runs.size(), options.keep_going);
  workers.work(options.jobs, [&](std::uint64_t i) {
    scenario::RunOptions how;
    how.keep_going = [&](std::uint64_t, kraft::Time) { return workers.keep_going(); };
    const scenario::RunResult run = scenario::run(subject, incident.nodes.mode(), options.seeds.at(i), how);
    if (!run.measures.cut_short && has_same_roles(incident, run.measures))
      runs[i] = consequences_in(run.measures, horizon);
    if (options.on_run) options.on_run(++done);
  });
  if (workers.interrupted()) return std::nullopt;

  const Consequences observed = consequences_in(incident.observed.measures, horizon);
  std::map<Consequences::key_type, std::vector<std::int64_t>> samples;
  for (const auto& [key, value] : observed) samples[key];
  for (const std::optional<Consequences>& run : runs) {
    if (!run) continue;
    ++result.runs;
    for (const auto& [key, value] : *run) samples[key].push_back(value);
  }
  for (auto& [key, values] : samples) {
    Compared compared{.fault = key.first, .quantity = key.second, .simulated_ns = measure::Sorted(std::move(values))};
    if (const auto seen = observed.find(key); seen != observed.end()) compared.observed_ns = seen->second;
    if (result.runs == 0 || (!compared.observed_ns && !would_be_logged(incident, key.second))) continue;
    compared.agrees = agrees(compared, incident.faults[key.first], result.runs, incident.logs.resolution);
    result.compared.push_back(std::move(compared));
  }
  if (!result.compared.empty())
    result.verdict = std::ranges::all_of(result.compared, &Compared::agrees) ? Replay::Verdict::kReproduced
                                                                             : Replay::Verdict::kNotReproduced;
  return result;
}

}  // namespace kraftsim::incident
