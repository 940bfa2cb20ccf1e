// A fault with several remaining explanations is replayed as the first of them.
#include "sim/ops/incident/replay/replay.hpp"

#include <atomic>

#include "sim/ops/incident/detail/replay/consequences.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::incident {
namespace {

constexpr std::int64_t kNanosPerMilli = 1'000'000;

struct Outcome {
  Consequences consequences;
  kraft::Duration write_stall;
  kraft::Duration read_stall;
};

bool has_same_roles(const Incident& incident, const measure::Measures& run) {
  return std::ranges::all_of(run.faults, [&](const measure::Struck& struck) {
    return !struck.planned || has_same_role(incident, incident.faults[*struck.planned], struck);
  });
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
    case Quantity::kLeftIsr: return "left_isr";
    case Quantity::kPeerLeftIsr: return "peer_left_isr";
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
  std::vector<std::optional<Outcome>> runs(options.seeds.count());
  std::atomic<std::uint64_t> done = 0;
  scenario::Workers workers(runs.size(), options.keep_going);
  workers.work(options.jobs, [&](std::uint64_t i) {
    scenario::RunOptions how;
    how.keep_going = [&](std::uint64_t, kraft::Time) { return workers.keep_going(); };
    const scenario::RunResult run = scenario::run(subject, incident.nodes.mode(), options.seeds.at(i), how);
    const measure::Measures& measures = run.measures;
    if (!measures.cut_short && has_same_roles(incident, measures))
      runs[i] = {simulated_consequences(measures, horizon), measures.data.writing_longest,
                 measures.data.reading_longest};
    if (options.on_run) options.on_run(++done);
  });
  if (workers.interrupted()) return std::nullopt;

  const Consequences observed = logged_consequences(incident, horizon);
  std::map<Consequences::key_type, std::vector<std::int64_t>> samples;
  for (const auto& [key, value] : observed) samples[key];
  std::vector<std::int64_t> write_stalls;
  std::vector<std::int64_t> read_stalls;
  for (const std::optional<Outcome>& run : runs) {
    if (!run) continue;
    ++result.runs;
    for (const auto& [key, value] : run->consequences) samples[key].push_back(value);
    write_stalls.push_back(run->write_stall.count());
    read_stalls.push_back(run->read_stall.count());
  }
  result.write_stall_ns = measure::Sorted(std::move(write_stalls));
  result.read_stall_ns = measure::Sorted(std::move(read_stalls));
  for (auto& [key, values] : samples) {
    Compared compared{.fault = key.first, .quantity = key.second, .simulated_ns = measure::Sorted(std::move(values))};
    if (const auto seen = observed.find(key); seen != observed.end()) compared.observed_ns = seen->second;
    if (result.runs == 0 ||
        (!compared.observed_ns && !would_be_logged(incident, incident.faults[key.first], key.second)))
      continue;
    compared.agrees = agrees(compared, incident.faults[key.first], result.runs, incident.logs.resolution);
    result.compared.push_back(std::move(compared));
  }
  if (!result.compared.empty())
    result.verdict = std::ranges::all_of(result.compared, &Compared::agrees) ? Replay::Verdict::kReproduced
                                                                             : Replay::Verdict::kNotReproduced;
  return result;
}

}  // namespace kraftsim::incident
