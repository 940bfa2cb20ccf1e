// An explanation is contradicted if a logged consequence occurs in none of its runs, or if all of them have one that
// the logs would show and do not. Times are not compared, because they depend on settings that logs may not state.
#include "sim/ops/incident/detail/replay/explanation_test.hpp"

#include <fmt/format.h>

#include <array>

#include "sim/ops/incident/detail/explanations.hpp"
#include "sim/ops/incident/detail/replay/consequences.hpp"
#include "sim/ops/incident/replay/incident_scenario.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::incident {
namespace {

constexpr std::array kTested{Quantity::kElected, Quantity::kEnsembleElected, Quantity::kFenced, Quantity::kLeftIsr,
                             Quantity::kPeerLeftIsr};
constexpr std::uint64_t kRuns = 12;
constexpr std::uint64_t kMostEvents = 1'200'000;
constexpr std::size_t kMostTested = 10;
constexpr std::array kLossPercents{60, 90, 40, 20};

class ExplanationTester {
 public:
  explicit ExplanationTester(const Incident& incident)
      : incident_(incident),
        logged_(logged_consequences(incident, kraft::Duration::max() / 2)),
        longest_timeout_(Timeouts(incident.logs).longest()) {}

  [[nodiscard]] bool is_exhausted() const { return events_ >= kMostEvents; }

  /// Leaves the explanation untested if the runs cannot decide.
  void test(std::size_t index, Explanation& explanation) {
    const InferredFault& fault = incident_.faults[index];
    std::map<Quantity, bool> unmatched;  // and whether it was logged
    for (const Quantity quantity : kTested) {
      const auto found = logged_.find({index, quantity});
      const kraft::Duration length = std::chrono::milliseconds(fault.until.value_or(incident_.logs.to) - fault.at);
      const bool is_logged =
          found != logged_.end() && kraft::Duration(found->second) <= length + std::chrono::seconds(15);
      if (is_logged || (found == logged_.end() && would_be_logged(incident_, fault, quantity)))
        unmatched.emplace(quantity, is_logged);
    }
    for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
      const std::optional<measure::Measures> run = simulate(fault, explanation, seed);
      if (!run) return;
      const Consequences simulated = simulated_consequences(*run, kraft::Duration::max() / 2);
      const kraft::Duration covered = std::chrono::milliseconds(incident_.logs.to - fault.latest);
      std::erase_if(unmatched, [&](const auto& each) {
        const auto found = simulated.find({0, each.first});
        return each.second ? found != simulated.end()
                           : found == simulated.end() || kraft::Duration(found->second) > covered;
      });
      if (seed == 1) explanation.write_stall = run->data.writing_longest / std::chrono::milliseconds(1);
      if (unmatched.empty()) break;
    }
    explanation.is_tested = true;
    if (!unmatched.empty()) explanation.contradiction = {unmatched.begin()->first, unmatched.begin()->second};
  }

 private:
  /// The estimated length of the fault for the first seed, then the longest and the shortest that fit the logs.
  [[nodiscard]] Millis length_for(const InferredFault& fault, std::uint64_t seed) const {
    const Millis end = fault.until.value_or(incident_.logs.to + longest_timeout_ / 2);
    const std::array lengths{end - fault.at, end - fault.earliest.value_or(fault.at - longest_timeout_),
                             std::min(end, fault.evidence.front().line.at) - fault.latest};
    return std::clamp(lengths.at((seed - 1) % lengths.size()), kSecond / 2, 2 * longest_timeout_);
  }

  /// None if the run did not finish, or if the fault hit a node in another role.
  std::optional<measure::Measures> simulate(InferredFault fault, const Explanation& explanation, std::uint64_t seed) {
    if (is_exhausted()) return std::nullopt;
    fault.until = fault.listening = fault.at + length_for(fault, seed);
    fault.explanations = {explanation};
    const int loss = kLossPercents.at((seed - 1) % kLossPercents.size());
    const scenario::Scenario subject = scenario::read_text(trial_scenario(incident_, fault, loss), "incident.json");
    scenario::RunOptions options;
    options.keep_going = [&](std::uint64_t events, kraft::Time) { return events_ + events < kMostEvents; };
    scenario::RunResult run = scenario::run(subject, incident_.nodes.mode(), seed, options);
    events_ += run.events;
    const measure::Measures& measures = run.measures;
    if (measures.cut_short || measures.faults.empty() || !has_same_role(incident_, fault, measures.faults.front()))
      return std::nullopt;
    return std::move(run.measures);
  }

  const Incident& incident_;
  Consequences logged_;
  Millis longest_timeout_;
  std::uint64_t events_ = 0;
};

/// The faults that have competing explanations, and whose consequences cannot be those of another. The latest is first.
std::vector<std::size_t> testable_faults(const std::vector<InferredFault>& faults) {
  constexpr Millis kAftermath = 10 * kSecond;
  std::vector<std::size_t> found;
  Millis disturbed_until = -kNever;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const InferredFault& fault = faults[i];
    const Millis end = fault.listening.value_or(fault.until.value_or(kNever));
    const bool is_alone = disturbed_until < fault.at && (i + 1 == faults.size() || end < faults[i + 1].at);
    if (is_alone && fault.explanations.size() > 1) found.push_back(i);
    disturbed_until = std::max(disturbed_until, end + kAftermath);
  }
  std::ranges::reverse(found);
  found.resize(std::min(found.size(), kMostTested));
  return found;
}

void note_default_timeouts(Incident& incident) {
  const auto has_dropped_one = [](const InferredFault& fault) {
    return std::ranges::any_of(fault.explanations,
                               [](const Explanation& each) { return each.contradiction.has_value(); });
  };
  const keys::Declaration& key = incident.logs.has_kraft ? keys::kBrokerSessionTimeout : keys::kZookeeperSessionTimeout;
  const auto states_it = [&](const auto& each) { return each.second.settings.contains(key.name); };
  if (std::ranges::any_of(incident.logs.nodes, states_it) || std::ranges::none_of(incident.faults, has_dropped_one))
    return;
  incident.logs.notes.push_back(
      fmt::format("Explanations are ruled out on the assumption that {} has its default of {}. If it does not, add the "
                  "nodes' properties files.",
                  key.name, key.default_value));
}

}  // namespace

bool test_explanations(Incident& incident) {
  const std::vector<std::size_t> testable = testable_faults(incident.faults);
  if (testable.empty() || incident.nodes.mode() == cluster::Coordination::kMigration) return false;
  ExplanationTester tester(incident);
  for (const std::size_t index : testable) {
    if (tester.is_exhausted()) break;
    InferredFault& fault = incident.faults[index];
    std::vector<Explanation> tested = fault.explanations;
    try {
      for (Explanation& explanation : tested) tester.test(index, explanation);
    } catch (const tools::FileError& error) {
      incident.logs.notes.push_back(
          fmt::format("The explanations of faults were not tested, because {}.", error.what()));
      break;
    }
    if (std::ranges::all_of(tested, [](const Explanation& each) { return each.contradiction.has_value(); })) {
      incident.logs.notes.push_back(fmt::format(
          "No simulated explanation of the {} matches the logs, so none was dropped. The cluster may have settings "
          "that the logs do not state.",
          fault_title(incident.logs, fault)));
      continue;
    }
    fault.explanations = std::move(tested);
    keep_remaining_types(fault);
  }
  note_default_timeouts(incident);
  return true;
}

}  // namespace kraftsim::incident
