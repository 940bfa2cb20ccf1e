// Validates the settings and plans an exploration. search.cpp runs it.
#include "sim/analysis/explore/exploration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/analysis/explore/detail/search.hpp"
#include "sim/analysis/swarm/mode_document.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/run/sweep_expect.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::explore {
namespace {

using scenario::duration_value;
using scenario::OptionError;

constexpr std::uint64_t kMostSeeds = 10'000;

void expect_duration(const char* name, Duration value, Duration least) {
  if (value >= least && value <= std::chrono::hours(6)) return;
  throw OptionError(
      name, fmt::format("expected a duration from {} to 6h, got {}", duration_value(least), kraft::line(value)));
}

void check_settings(const Settings& settings, Duration duration) {
  if (settings.depth != 1 && settings.depth != 2) {
    throw OptionError("depth", fmt::format("expected 1 or 2, got {}", settings.depth));
  }
  expect_duration("settle", settings.settle, std::chrono::seconds(1));
  if (settings.length) expect_duration("length", *settings.length, std::chrono::milliseconds(1));
  if (settings.step) expect_duration("step", *settings.step, std::chrono::microseconds(10));
  const Duration to = settings.to.value_or(duration);
  if (to > duration) {
    throw OptionError("to", fmt::format("expected at most the scenario's duration ({}), got {}", kraft::line(duration),
                                        kraft::line(to)));
  }
  if (settings.from < Duration{} || settings.from >= to) {
    throw OptionError("from", fmt::format("expected a time from 0s to before the end of the window ({}), got {}",
                                          kraft::line(to), kraft::line(settings.from)));
  }
  for (const std::string& type : settings.types) {
    if (std::ranges::count(fault_types(), type) > 0) continue;
    throw OptionError("faults", fmt::format("expected some of {}, got '{}'", fmt::join(fault_types(), ", "), type));
  }
  for (const std::string& name : settings.metrics) {
    const measure::Metric* const metric = measure::find_metric(name);
    if (metric != nullptr && !metric->more_is_better) continue;
    throw OptionError(
        "metric",
        fmt::format("expected one of 'kraftsim list metrics' whose largest value is its worst, got '{}'", name));
  }
}

std::vector<std::string> metric_names(const Settings& settings) {
  std::vector<std::string> names;
  for (const std::string& name : settings.metrics) {
    const std::string current(measure::find_metric(name)->name);
    if (std::ranges::count(names, current) == 0) names.push_back(current);
  }
  if (!names.empty()) return names;
  for (const measure::Metric* harm : measure::harm_metrics()) names.emplace_back(harm->name);
  std::erase(names, measure::kDegradedMetric);  // every crash without a restart has it
  return names;
}

/// A disk fault is not placed where the model would not show its effect.
std::vector<std::string> omitted_faults(const Catalog& catalog, const Settings& settings) {
  std::vector<std::string> notes;
  for (const std::string_view type : default_fault_types()) {
    if (!settings.types.empty() || catalog.has(type)) continue;
    notes.push_back(fmt::format("{} is not placed, because its effect on these nodes is not modelled.", type));
  }
  for (const std::string_view type : fault_types()) {
    std::vector<NodeId> omitted;
    const auto is_on = [&](NodeId node) {
      return std::ranges::any_of(catalog.candidates(), [&](const Candidate& candidate) {
        return candidate.type == type && (candidate.nodes.empty() || std::ranges::count(candidate.nodes, node) > 0);
      });
    };
    for (const cluster::NodeSpec& broker : catalog.spec().brokers) {
      if (!is_on(broker.id)) omitted.push_back(broker.id);
    }
    if (omitted.empty() || !catalog.has(type)) continue;
    notes.push_back(fmt::format("{} is not placed on brokers, {}.", type,
                                settings.types.empty() ? "unless it is among the requested fault types"
                                                       : "because its effect there is not modelled"));
  }
  if (catalog.has("cut") && !catalog.spec().topics.empty() && catalog.spec().workload.data_clients.empty()) {
    notes.emplace_back("The links of producers and consumers are not cut, because the scenario has none.");
  }
  return notes;
}

std::vector<std::string> notes_on(const std::vector<std::unique_ptr<const Variant>>& variants, const Settings& settings,
                                  bool has_property) {
  std::vector<std::string> lengths;
  for (const auto& variant : variants) {
    const std::string mode = variants.size() > 1 ? " in " + line(variant->spec().coordination) + " mode" : "";
    lengths.push_back(kraft::line(variant->catalog().length()) + mode);
  }
  const Variant& first = *variants.front();
  std::vector<std::string> notes{
      fmt::format("Between events, any faults of nodes, links and disks were placed every {}.",
                  kraft::line(first.catalog().step())),
      fmt::format("Faults last {}, except for quick restarts and lost messages.", fmt::join(lengths, " and "))};
  if (has_property ||
      std::ranges::any_of(variants, [](const auto& variant) { return !variant->rule().limits().empty(); })) {
    notes.back() += " Where a limit could depend on the end of a fault, that placement is repeated with longer faults.";
  }
  if (!first.scenario().faults.empty()) notes.back() += " The scenario's own faults are injected as well.";
  for (std::string& note : omitted_faults(first.catalog(), settings)) notes.push_back(std::move(note));
  const auto has_expectations = [](const auto& variant) { return variant->own_expectations() > 0; };
  if (!has_property && std::ranges::none_of(variants, has_expectations)) {
    notes.emplace_back(
        "Only invariants and liveness are checked: the scenario has no expectation that applies to a "
        "single run, so an outage that ends does not fail a placement.");
  }
  if (auto note = scenario::unchecked_limits_note(first.scenario())) notes.push_back(std::move(*note));
  notes.push_back("Assumed: " + scenario::assumptions_of(first.scenario()).text);
  return notes;
}

/// A property does not say what it concerns. It needs a fault on a broker if it cannot pass on a run that lacks the
/// effects of one.
bool concerns_brokers(const scenario::UserProperty& property, const Variant& variant, const Branch& whole) {
  scenario::RunResult hidden = whole.run;
  hidden.measures.not_modelled.push_back({.mechanism = measure::GapId::kDataDisk, .text = "faults of brokers"});
  return property.evaluate(variant.document_of(whole), hidden).verdict == scenario::Verdict::kInconclusive;
}

/// What the run of one seed without a placed fault shows about the limits.
struct Scouted {
  scenario::Reach reach;
  bool property_lacks_brokers = false;  // it concerns brokers, and a requested fault type reaches none
};

/// `scouted` has an entry for each run of the plan.
std::vector<std::string> untested_limits(const std::vector<std::unique_ptr<const Variant>>& variants, const Plan& plan,
                                         const std::vector<Scouted>& scouted, const Settings& settings,
                                         const scenario::UserProperty* property) {
  std::vector<std::string> untested;
  for (std::size_t mode = 0; mode < variants.size(); ++mode) {
    Scouted all;
    for (std::size_t i = 0; i < plan.runs.size(); ++i) {
      if (plan.runs[i].mode != mode) continue;
      all.reach.add(scouted[i].reach);
      all.property_lacks_brokers = all.property_lacks_brokers || scouted[i].property_lacks_brokers;
    }
    const cluster::Coordination coordination = variants[mode]->spec().coordination;
    std::ranges::move(all.reach.untested(settings.types, variants[mode]->scenario(), coordination),
                      std::back_inserter(untested));
    for (const std::string& type : settings.types) {
      if (!all.property_lacks_brokers || all.reach.has_broker(type)) continue;
      untested.push_back(scenario::untested_text(type, property->name, coordination));
    }
  }
  return untested;
}

}  // namespace

std::string seeds_text(const scenario::SeedList& seeds) {
  return seeds.count() == 1 ? std::to_string(seeds.first) : line(seeds);
}

Exploration::Exploration(std::string_view text, std::string path, const scenario::ReadOptions& options,
                         Settings settings)
    : path_(std::move(path)),
      only_(options.only),
      settings_(std::move(settings)),
      scenario_(scenario::read_text(text, path_, options)) {
  check_settings(settings_, scenario_.duration);
  for (const cluster::Coordination mode : scenario_.coordination) {
    variants_.push_back(
        std::make_unique<Variant>(scenario::mode_document(text, path_, options, mode), path_, settings_));
  }
  for (const std::string& type : settings_.types) {
    if (std::ranges::all_of(variants_, [&](const auto& variant) { return variant->catalog().has(type); })) continue;
    throw OptionError("faults", fmt::format("the effect of '{}' is not modelled on any node of this cluster", type));
  }
}

Exploration::~Exploration() = default;

std::string Exploration::options_text() const {
  return (only_ ? " --coordination " + line(*only_) : "") + scenario::options_text(settings_);
}

Plan Exploration::empty_plan(const scenario::SeedList& seeds, const SearchOptions& options) const {
  Plan plan;
  plan.name = scenario_.name;
  plan.seeds = seeds_text(seeds);
  plan.identity =
      fmt::format("{} {}{} {}", kraft::hex(scenario_.value_hash), plan.seeds, scenario::options_text(settings_),
                  options.property != nullptr ? options.property->name : "");
  for (const auto& variant : variants_) {
    plan.modes.push_back(line(variant->spec().coordination));
  }
  for (const std::string_view type : fault_types()) {
    if (variants_.front()->catalog().has(type)) plan.types.emplace_back(type);
  }
  plan.metrics = metric_names(settings_);
  plan.has_default_metrics = settings_.metrics.empty();
  plan.from_ns = settings_.from.count();
  plan.to_ns = settings_.to.value_or(scenario_.duration).count();
  plan.depth = settings_.depth;
  plan.allow_known_bugs = settings_.allow_known_bugs;
  plan.stop_at_first = settings_.stop_at_first;
  if (options.property == nullptr) plan.limits_left_to_sweep = scenario::limits_left_to_sweep(scenario_);
  plan.notes = notes_on(variants_, settings_, options.property != nullptr);
  for (std::uint64_t i = 0; i < seeds.count(); ++i) {
    for (std::size_t mode = 0; mode < variants_.size(); ++mode)
      plan.runs.push_back({.seed = seeds.at(i), .mode = mode});
  }
  return plan;
}

std::optional<Plan> Exploration::plan(const scenario::SeedList& seeds, const SearchOptions& options) const {
  if (seeds.count() == 0 || seeds.count() > kMostSeeds) {
    throw OptionError("seeds", fmt::format("expected at most {} seeds, got {}", kMostSeeds, line(seeds)));
  }
  Plan plan = empty_plan(seeds, options);
  std::vector<Scouted> scouted(plan.runs.size());
  try {
    scenario::Workers workers(plan.runs.size(), options.keep_going);
    workers.work(options.jobs, [&](std::uint64_t number) {
      PlannedRun& run = plan.runs[number];
      Stepper stepper(options.keep_going);
      const Trunk trunk(*variants_[run.mode], run.seed, {}, /*is_checked_whole=*/true, stepper);
      const Instants instants = trunk.instants({Duration(plan.from_ns), Duration(plan.to_ns)});
      run.placements = instants.count;
      run.equivalent = instants.equivalent;
      run.ended_early = instants.ended_early;
      const Branch whole = trunk.finish();
      run.settles = whole.settled.pending.empty();
      const auto has_broker = [&](const std::string& type) { return instants.reach.has_broker(type); };
      scouted[number] = {.reach = instants.reach,
                         .property_lacks_brokers = options.property != nullptr &&
                                                   !std::ranges::all_of(settings_.types, has_broker) &&
                                                   concerns_brokers(*options.property, *variants_[run.mode], whole)};
      if (cluster::uses_external_engine(variants_[run.mode]->spec()) && run.seed == seeds.first) {
        plan.engine_builds = whole.run.engine_builds;
        plan.engine_release = whole.run.engine_release;
      }
    });
    if (workers.interrupted()) return std::nullopt;
  } catch (const Stopped&) {
    return std::nullopt;
  }
  plan.untested_limits = untested_limits(variants_, plan, scouted, settings_, options.property);
  return plan;
}

SearchOutcome Exploration::run_missing(const Plan& plan, Parts& parts, scenario::Positions wanted,
                                       const SearchOptions& options) const {
  return search(variants_, plan, parts, wanted, options);
}

}  // namespace kraftsim::explore
