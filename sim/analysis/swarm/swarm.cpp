// Each seed gives a result of its own, and the result of a swarm is their sum.
#include "sim/analysis/swarm/swarm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/analysis/swarm/detail/seed_runs.hpp"
#include "sim/analysis/swarm/draw.hpp"
#include "sim/analysis/swarm/fault_search.hpp"
#include "sim/analysis/swarm/swarm_parts.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/run/epoch_lockout.hpp"
#include "sim/run/timeline_check.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/engine_choice.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {
namespace {

std::set<std::string> kinds_of(const Document& document) {
  std::set<std::string> kinds;
  for (const Document& fault : document["faults"]) {
    for (const auto& [name, value] : fault.get_ref<const Document::object_t&>()) {
      if (value.is_object() && name != "when") kinds.insert(name);
    }
  }
  return kinds;
}

/// The engine and release of a given scenario's controllers.
void describe_engine(const Scenario& scenario, SwarmResult& result) {
  result.engine = SwarmEngine::kNative;
  for (const cluster::ClusterSpec& spec : scenario.clusters) {
    if (!cluster::uses_external_engine(spec)) continue;
    const auto all_run = [&](cluster::Engine engine) {
      return std::ranges::count(spec.coordinators, engine, &cluster::NodeSpec::engine) == std::ssize(spec.coordinators);
    };
    result.engine = all_run(cluster::Engine::kKafka)       ? SwarmEngine::kKafka
                    : all_run(cluster::Engine::kKafkaRaft) ? SwarmEngine::kKafkaRaft
                                                           : SwarmEngine::kMixed;
    if (spec.kafka_replication) result.engine = SwarmEngine::kKafkaFull;
    result.release = external::full_release(spec.release);
  }
}

/// Each finding counts once for the seed, whichever of its runs have it.
void add_findings(const SeedRun& one, SwarmResult& result) {
  const auto& [document, run] = one;
  for (const check::KnownBugHit& hit : run.known_bugs) {
    result.known_bugs[hit.name] = {hit.summary, hit.affects_safety, 1, run.seed};
  }
  if (result.of_file) {  // generated clusters are not measured
    if (const auto loss = data_loss(run.measures); loss && result.held > 0) {
      const bool is_observed = result.passed_with_loss.contains(measure::DataLoss::kObserved);
      if (!is_observed) result.passed_with_loss = {{*loss, 1}};
    }
    for (const measure::NotModelled& gap : run.measures.not_modelled) {
      result.not_modelled.emplace(line(gap.mechanism), SwarmResult::Gap{.runs = 1, .text = gap.text});
    }
  }
  result.events += run.events;
  result.simulated += run.simulated;
  for (const std::string& kind : kinds_of(document)) result.faults[kind] = 1;
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (run.markers[i] > 0) result.markers[i] = 1;
  }
}

/// The last of the runs has the verdict.
SwarmResult result_of(std::uint64_t seed, const std::vector<SeedRun>& runs, const SwarmOptions& options) {
  SwarmResult result = empty_swarm_result(options);
  const auto& [document, run] = runs.back();
  switch (run.verdict) {
    case Verdict::kHeld: result.held = 1; break;
    case Verdict::kInconclusive: result.inconclusive[run.reason] = {.runs = 1, .seed = seed}; break;
    case Verdict::kViolated:
      result.violated = 1;
      result.failures.push_back(failure_of(document, run));
      break;
  }
  kraft::Digest digest;
  digest.add(seed);
  for (const SeedRun& one : runs) {
    add_findings(one, result);
    digest.add(one.run.digest);
  }
  result.last = seed;
  result.digest = digest.value();
  return result;
}

/// Adds up the runs under each name. The other members remain those of the first run.
template <class Map> void add_runs(Map& total, const Map& later) {
  for (const auto& [name, counted] : later) {
    if (const auto [known, is_new] = total.emplace(name, counted); !is_new) known->second.runs += counted.runs;
  }
}

}  // namespace

void SwarmResult::append(const SwarmResult& later) {
  ENSURE(runs() == 0 || last < later.last, "runs are appended in the order of their seeds");
  last = later.last;
  held += later.held;
  violated += later.violated;
  events += later.events;
  simulated += later.simulated;
  digest ^= later.digest;
  failures.insert(failures.end(), later.failures.begin(), later.failures.end());
  add_runs(inconclusive, later.inconclusive);
  add_runs(not_modelled, later.not_modelled);
  add_runs(known_bugs, later.known_bugs);
  for (const auto& [name, bug] : later.known_bugs) known_bugs[name].affects_safety |= bug.affects_safety;
  for (const auto& [loss, count] : later.passed_with_loss) passed_with_loss[loss] += count;
  for (const auto& [kind, count] : later.faults) faults[kind] += count;
  for (const auto& [input, count] : later.inputs) inputs[input] += count;
  for (std::size_t i = 0; i < check::kMarkers; ++i) markers[i] += later.markers[i];
}

std::uint64_t SwarmResult::runs() const {
  std::uint64_t count = held + violated;
  for (const auto& [reason, alike] : inconclusive) count += alike.runs;
  return count;
}

std::uint64_t SwarmResult::unexplained() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(failures, [](const SwarmFailure& failure) { return failure.known_bug.empty(); }));
}

std::vector<check::Marker> SwarmResult::unmet() const {
  std::vector<check::Marker> never;
  if (of_file) return never;                               // one cluster cannot hit them all
  if (coordination != Coordination::kKraft) return never;  // they are Raft's
  if (engine != SwarmEngine::kNative) return never;        // some need faults or events that only the native engine has
  for (std::size_t i = 0; i < check::kMarkers && runs() >= kRunsThatMeetAll; ++i) {
    if (markers[i] == 0) never.push_back(static_cast<check::Marker>(i));
  }
  return never;
}

Conclusion SwarmResult::conclusion(const PassRule& rule) const {
  Evidence evidence{.passed = held, .failed = fatal(), .has_generated_scenarios = !of_file};
  for (const auto& [reason, alike] : inconclusive) evidence.doubts[reason] = alike.runs;
  for (const check::Marker marker : unmet()) evidence.doubts[{ReasonCode::kMarkerNotHit, line(marker)}];
  for (const std::string& limit : untested_limits) evidence.doubts[{ReasonCode::kFaultNotPlaced, limit}];
  for (const std::string& limit : limits_left_to_sweep) evidence.doubts[{ReasonCode::kNeedsSweep, limit}];
  // Otherwise a swarm in which every run ends with an allowed bug, or with an exemption, would pass.
  const bool needs_a_pass = of_file || (allow_known_bugs && engine != SwarmEngine::kNative);
  if (needs_a_pass && held == 0 && fatal() == 0) evidence.doubts[{ReasonCode::kNoRunPassed}];
  return conclude(evidence, rule);
}

SwarmFailure failure_of(Document document, const RunResult& run) {
  SwarmFailure failure{run.seed,   run.invariant.value_or(""), run.detail, run.violated_at,
                       run.digest, known_bug_of(run)};
  failure.coordination = run.coordination;
  const auto failed = std::ranges::find(run.expect, std::optional(false), &ExpectationResult::held);
  if (failure.invariant == "Expectation" && failed != run.expect.end()) failure.expectation = failed->text;
  if (failure.invariant != kPropertyFailure)
    edit_replay(document, [&](Replay& replay) { replay.invariant = failure.invariant; });
  set_replay_outcome(document, run.digest, run.engine_builds);
  failure.scenario = document.dump(-1, ' ', false, Document::error_handler_t::replace);
  return failure;
}

std::string known_bug_of(const RunResult& run) {
  if (run.verdict != Verdict::kViolated) return {};
  const auto hit = std::ranges::find(run.known_bugs, true, &check::KnownBugHit::affects_safety);
  return hit == run.known_bugs.end() ? std::string() : hit->name;
}

Scenario read_document(const Document& document, const std::string& path) {
  std::optional<Scenario> read = read_tree(tree_of(document), path);
  return read ? std::move(*read) : read_text(text_of(document), path);  // throws the errors, with their positions
}

RunResult run_document(const Document& document, const std::string& path, const RunOptions& options) {
  const Scenario scenario = read_document(document, path);
  RunOptions its_own = options;
  its_own.shuffle_ties = scenario.replay.shuffle_ties;
  return run(scenario, scenario.coordination.front(), scenario.replay.seed, its_own);
}

Document swarm_scenario(std::uint64_t seed, const SwarmOptions& options) {
  if (options.search != nullptr) return options.search->generate(seed).document;
  return draw_scenario(seed, options.coordination, options.engine, options.release, options.upgrade_from);
}

std::vector<std::string> swarm_releases(const SwarmOptions& options) {
  if (options.search != nullptr) return engine_releases(options.search->scenario());
  std::vector<std::string> releases;
  if (options.engine == SwarmEngine::kNative) return releases;
  for (const std::string& from : options.upgrade_from) releases.push_back(external::full_name(from));
  releases.push_back(external::full_name(options.release));
  return releases;
}

SwarmResult empty_swarm_result(const SwarmOptions& options) {
  SwarmResult result;
  result.coordination = options.coordination;
  result.engine = options.engine;
  // The native engine reproduces the one known bug of the protocol on purpose, so finding it again is not a failure.
  result.allow_known_bugs =
      options.allow_known_bugs || (options.engine == SwarmEngine::kNative && options.search == nullptr);
  if (options.engine != SwarmEngine::kNative) result.release = external::full_release(options.release);
  result.of_file = options.search != nullptr;
  if (result.of_file) describe_engine(options.search->scenario(), result);
  return result;
}

std::optional<SwarmResult> run_swarm_seed(std::uint64_t seed, const SwarmOptions& options,
                                          const std::function<bool()>& keep_going) {
  const bool of_file = options.search != nullptr;
  bool stopped = false;
  RunOptions run_options;
  std::map<std::string, bool> inputs;
  run_options.schema_inputs = &inputs;
  constexpr std::uint64_t kSeedsPerTimeline = 10;
  run_options.verdict_only = !of_file && options.property == nullptr && seed % kSeedsPerTimeline != 0;
  run_options.keep_going = [&](std::uint64_t, Time) {
    stopped = stopped || !keep_going();
    return !stopped;
  };
  std::vector<SeedRun> runs;
  if (of_file) {
    runs = run_seed_of_file(*options.search, seed, options.property, run_options);
  } else {
    auto& [document, run] = runs.emplace_back(SeedRun{swarm_scenario(seed, options), {}});
    run = run_document(document, fmt::format("swarm seed {}", seed), run_options);
    if (stopped) return std::nullopt;
    check_timeline(run);
    exempt_epoch_lockout(run);
    if (options.property != nullptr && run.verdict == Verdict::kHeld) options.property->apply(document, run);
  }
  if (stopped) return std::nullopt;
  SwarmResult result = result_of(seed, runs, options);
  result.inputs.insert(inputs.begin(), inputs.end());
  return result;
}

SwarmResult swarm(const SeedList& seeds, int jobs, const SwarmOptions& options,
                  const std::function<void(std::uint64_t, const SwarmFailure*)>& on_run) {
  SwarmParts parts(seeds, empty_swarm_result(options), options.stop_at_first);
  std::uint64_t ended = 0;
  return run_missing(parts, {0, seeds.count()}, jobs, options, [&](const SwarmPart& one) {
    if (on_run) on_run(++ended, one.result.failures.empty() ? nullptr : &one.result.failures.front());
  });
}

}  // namespace kraftsim::scenario
