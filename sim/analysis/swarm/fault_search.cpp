// Everything that could make the reader reject a generated scenario is tried once, in the constructor.
#include "sim/analysis/swarm/fault_search.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/analysis/swarm/mode_document.hpp"
#include "sim/analysis/swarm/reach.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/run/expect.hpp"
#include "sim/run/sweep_expect.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {
namespace fault_search {
namespace {

using std::chrono::seconds;

constexpr std::int64_t kMostOverlap = 10;
constexpr Duration kLongestSettle = std::chrono::hours(6);

/// With the aliases of its fault types resolved.
FaultSearchSettings checked(FaultSearchSettings settings) {
  if (settings.overlap < 1 || settings.overlap > kMostOverlap) {
    throw OptionError("overlap", fmt::format("expected a number from 1 to {}, got {}", kMostOverlap, settings.overlap));
  }
  if (settings.settle < seconds(1) || settings.settle > kLongestSettle) {
    throw OptionError("settle", "expected a duration from 1s to 6h, got " + duration_value(settings.settle));
  }
  const std::vector<std::string_view> known = searched_fault_types();
  for (const std::string& type : settings.types) {
    if (std::ranges::count(known, type) > 0) continue;
    throw OptionError("faults", fmt::format("expected some of {}, got '{}'", fmt::join(known, ", "), type));
  }
  return settings;
}

}  // namespace
}  // namespace fault_search

std::vector<std::string_view> searched_fault_types() {
  std::vector<std::string_view> names;
  for (const DomainFaultType& type : domain_fault_types()) names.push_back(type.name);
  names.push_back(kRollingRestartType);
  return names;
}

FaultSearch::FaultSearch(std::string_view text, std::string path, const ReadOptions& options,
                         FaultSearchSettings settings)
    : path_(std::move(path)),
      only_(options.only),
      settings_(std::move(settings)),
      scenario_(read_text(text, path_, options)) {
  settings_ = fault_search::checked(std::move(settings_));
  for (const Coordination coordination : scenario_.coordination) {
    modes_.push_back(prepare(mode_document(text, path_, options, coordination), coordination));
  }
  for (const std::string& type : settings_.types) {
    const auto has_it = [&](const Mode& mode) {
      return type == kRollingRestartType ? mode.choices.rolls
                                         : std::ranges::count(mode.choices.types, type, &DomainFaultType::name) > 0;
    };
    if (std::ranges::all_of(modes_, has_it)) continue;
    throw OptionError(
        "faults",
        fmt::format("'{}' is not available for this cluster, or its effect on brokers is not modelled", type));
  }
}

FaultSearch::Mode FaultSearch::prepare(const Document& document, Coordination coordination) const {
  const cluster::ClusterSpec& spec = scenario_.spec(coordination);
  Mode mode{.coordination = coordination, .base = document, .choices = {.domains = failure_domains(spec)}};
  if (!settings_.keep_faults || scenario_.faults.empty()) set_faults(mode.base, {});
  static_cast<void>(read_text(text_of(mode.base), path_));  // so that no seed fails to be read
  const auto is_wanted = [&](std::string_view type, bool by_default) {
    return settings_.types.empty() ? by_default : std::ranges::count(settings_.types, type) > 0;
  };
  Dice dice(0, "swarm file probe");
  for (const DomainFaultType& type : domain_fault_types(!settings_.types.empty())) {
    const auto domains = type.suitable(mode.choices.domains, spec);
    if (!is_wanted(type.name, type.use.level >= cluster::UseLevel::kSwarmDefault) || domains.empty()) continue;
    const Document fields = keys_of(type.generate(dice, *domains.back(), std::chrono::seconds(1)));
    if (accepts(mode, type.name, fields)) mode.choices.types.push_back(type);
  }
  // A migration has rolling restarts of its own.
  mode.choices.rolls = is_wanted(kRollingRestartType, /*by_default=*/true) &&
                       coordination != Coordination::kMigration && accepts(mode, kRollingRestartType, {{"node", "*"}});
  return mode;
}

/// An external engine does not support every fault.
bool FaultSearch::accepts(const Mode& mode, std::string_view type, const Document& fields) const {
  Document probe = mode.base;
  probe["faults"].push_back({{"at", "0s"}, {std::string(type), fields}});
  try {
    static_cast<void>(read_text(text_of(probe), path_));
    return true;
  } catch (const ScenarioError&) {
    return false;
  }
}

Coordination FaultSearch::mode_of(std::uint64_t seed) const {
  return modes_[(seed % modes_.size() + modes_.size() - 1) % modes_.size()].coordination;
}

ScenarioWithFaults FaultSearch::generate(std::uint64_t seed, std::optional<Extension> extension) const {
  const Mode& mode = *std::ranges::find(modes_, mode_of(seed), &Mode::coordination);
  GeneratedFaults generated = generate_episodes(seed, scenario_.spec(mode.coordination), mode.choices, settings_,
                                                scenario_.duration, extension);
  Document document = mode.base;
  edit(document, [&](Scenario& stated) {
    stated.description = fmt::format("{} with the random faults of swarm seed {}.", scenario_.name, seed);
    stated.duration = std::max(stated.duration, generated.duration);
  });
  for (const GeneratedFault& fault : generated.faults) document["faults"].push_back(fault.item);
  start_replay_section(document, seed);
  return {std::move(document), std::move(generated.faults)};
}

OptionTable options_of(FaultSearchSettings& settings) {
  std::vector<std::string_view> on_request;
  for (const DomainFaultType& type : domain_fault_types()) {
    if (type.use.level == cluster::UseLevel::kOnRequest) on_request.push_back(type.name);
  }
  return {{"overlap", &settings.overlap, "N", "with FILE: how many nodes, machines or racks may fail at the same time"},
          {"faults", &settings.types, "TYPE,...",
           fmt::format("with FILE: generate only these of {} (default: all but {})",
                       fmt::join(searched_fault_types(), ", "), fmt::join(on_request, ", "))},
          {"settle", &settings.settle, "DURATION", "with FILE: simulated time to recover after each episode of faults"},
          {"keep-faults", &settings.keep_faults, "", "with FILE: inject its own faults as well"}};
}

std::string FaultSearch::options_text() const {
  return (only_ ? " --coordination " + line(*only_) : "") + scenario::options_text(settings_);
}

std::vector<std::string> FaultSearch::notes() const {
  std::vector<std::string> notes{fmt::format("Faults: {} at a time, with {} to recover after each episode.",
                                             settings_.overlap == 1
                                                 ? "one node, machine or rack"
                                                 : fmt::format("up to {} nodes, machines or racks", settings_.overlap),
                                             cluster::about(settings_.settle))};
  if (!scenario_.faults.empty()) {
    notes.back() += settings_.keep_faults ? " The scenario's own faults are injected as well."
                                          : " They replace the scenario's own faults.";
  }
  if (std::ranges::any_of(scenario_.expect, is_limit)) {
    notes.back() += " Where a limit could depend on the end of a fault, its episode is repeated with longer faults.";
  }
  const auto is_judged = [](const Expectation& each) { return !each.over_sweep || final_bound(each); };
  if (std::ranges::none_of(scenario_.expect, is_judged)) {
    notes.emplace_back(
        "Only invariants are checked: the scenario has no expectation that applies to a single run, so "
        "an outage does not fail a seed.");
  }
  if (auto note = unchecked_limits_note(scenario_)) notes.push_back(std::move(*note));
  notes.push_back("Assumed: " + assumptions_of(scenario_).text);
  return notes;
}

std::vector<std::string> FaultSearch::untested_limits() const {
  std::vector<std::string> untested;
  for (const Mode& mode : modes_) {
    Reach reach;
    for (const bool is_broker : {false, true}) reach.add(kRollingRestartType, is_broker);
    for (const DomainFaultType& type : mode.choices.types) {
      for (const FailureDomain* domain : type.suitable(mode.choices.domains, scenario_.spec(mode.coordination))) {
        if (domain->has_brokers) reach.add(type.name, /*is_broker=*/true);
        if (domain->kind != FailureDomain::Kind::kBroker) reach.add(type.name, /*is_broker=*/false);
      }
    }
    std::ranges::move(reach.untested(settings_.types, scenario_, mode.coordination), std::back_inserter(untested));
  }
  return untested;
}

}  // namespace kraftsim::scenario
