// What each run adds is kept by number until the end, a few words for each: with "stop at the first" only then is it
// known which of them count.
#include "sim/swarm/swarm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <set>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/external/releases.hpp"
#include "sim/run/epoch_lockout.hpp"
#include "sim/run/timeline_check.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/workers.hpp"
#include "sim/swarm/draw.hpp"
#include "sim/swarm/fault_search.hpp"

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

/// Without what differs from run to run: nodes, values, what was broken after the excuse for it.
std::string reason_of(const std::string& detail) {
  std::string reason;
  for (const char c : detail.substr(0, detail.find(';'))) {
    const bool digit = c >= '0' && c <= '9';
    if (!digit) reason += c;
    else if (!reason.ends_with('N')) reason += 'N';
  }
  return reason;
}

SwarmFailure failure_of(std::uint64_t seed, const RunResult& run) {
  SwarmFailure failure{seed, run.invariant.value_or(""), run.detail, run.violated_at, run.digest, known_bug_of(run)};
  failure.coordination = run.coordination;
  const auto failed = std::ranges::find(run.expect, std::optional(false), &ExpectationResult::held);
  if (failure.invariant == "Expectation" && failed != run.expect.end()) failure.expectation = failed->text;
  return failure;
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
    result.release = external::full_release(spec.release);
  }
}

void add(std::uint64_t seed, const std::set<std::string>& kinds, const RunResult& run,
         std::optional<measure::DataLoss> loss, SwarmResult& total) {
  switch (run.verdict) {
    case Verdict::kHeld:
      ++total.held;
      if (loss) ++total.passed_with_loss[*loss];
      break;
    case Verdict::kInconclusive: {
      SwarmResult::Alike& alike = total.inconclusive[reason_of(run.detail)];
      if (alike.runs++ == 0 || seed < alike.seed) alike.seed = seed;
      break;
    }
    case Verdict::kViolated:
      ++total.violated;
      total.failures.push_back(failure_of(seed, run));
      break;
  }
  for (const check::KnownBugHit& hit : run.known_bugs) {
    SwarmKnownBug& bug = total.known_bugs[hit.name];
    if (bug.runs++ == 0) bug.seed = seed;
    bug.summary = hit.summary;
    bug.affects_safety = bug.affects_safety || hit.affects_safety;
  }
  for (const measure::NotModelled& gap : run.measures.not_modelled) {
    SwarmResult::Gap& counted = total.not_modelled[gap.mechanism];
    if (counted.runs++ == 0) counted.text = gap.text;
  }
  total.last = std::max(total.last, seed);
  total.events += run.events;
  total.simulated += run.simulated;
  kraft::Digest digest;
  digest.add(seed);
  digest.add(run.digest);
  total.digest ^= digest.value();
  for (const std::string& kind : kinds) ++total.faults[kind];
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (run.markers[i] > 0) ++total.markers[i];
  }
}

}  // namespace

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

std::string known_bug_of(const RunResult& run) {
  if (run.verdict != Verdict::kViolated) return {};
  const auto hit = std::ranges::find(run.known_bugs, true, &check::KnownBugHit::affects_safety);
  return hit == run.known_bugs.end() ? std::string() : hit->name;
}

RunResult run_document(const Document& document, const std::string& path, const RunOptions& options) {
  std::optional<Scenario> read = read_tree(tree_of(document), path);
  if (!read) read = read_text(text_of(document), path);  // throws the errors, with their positions in the text
  const Scenario& scenario = *read;
  RunOptions its_own = options;
  its_own.shuffle_ties = scenario.replay.shuffle_ties;
  return run(scenario, scenario.coordination.front(), scenario.replay.seed, its_own);
}

Document swarm_scenario(std::uint64_t seed, const SwarmOptions& options) {
  return options.search != nullptr ? options.search->generate(seed)
                                   : draw_scenario(seed, options.coordination, options.engine, options.release);
}

SwarmResult swarm(const SeedList& seeds, int jobs, const SwarmOptions& options,
                  const std::function<void(std::uint64_t, const SwarmFailure*)>& on_run) {
  struct Ended {
    std::set<std::string> kinds;
    RunResult run;
    std::optional<measure::DataLoss> loss;
  };
  SwarmResult total;
  total.coordination = options.coordination;
  total.engine = options.engine;
  // The native engine reproduces the one known bug of the protocol on purpose, so finding it again is not a failure.
  total.allow_known_bugs =
      options.allow_known_bugs || (options.engine == SwarmEngine::kNative && options.search == nullptr);
  if (options.engine != SwarmEngine::kNative) total.release = external::full_release(options.release);
  total.of_file = options.search != nullptr;
  if (total.of_file) describe_engine(options.search->scenario(), total);
  total.planned = seeds.count();
  std::map<std::uint64_t, Ended> waiting;  // ended, while an earlier one has not
  std::uint64_t next = 0;                  // all before it are in `total`
  std::uint64_t ended = 0;
  Mutex mutex;
  std::atomic<bool> engine_stopped = false;
  Workers workers(total.planned, [&] { return !engine_stopped && (!options.keep_going || options.keep_going()); });
  workers.work(jobs, [&](std::uint64_t number) {
    const std::uint64_t seed = seeds.at(number);
    const Document document = swarm_scenario(seed, options);
    bool stopped = false;
    RunOptions run_options;
    constexpr std::uint64_t kSeedsPerTimeline = 10;
    run_options.verdict_only = !total.of_file && options.property == nullptr && seed % kSeedsPerTimeline != 0;
    run_options.keep_going = [&](std::uint64_t, Time) {
      stopped = stopped || !workers.keep_going();
      return !stopped;
    };
    RunResult run;
    try {
      const std::string path = total.of_file ? options.search->path() : fmt::format("swarm seed {}", seed);
      run = run_document(document, path, run_options);
    } catch (const external::EngineError& error) {
      engine_stopped = true;
      const std::lock_guard lock(mutex);
      if (error.kind() != external::EngineError::Kind::kInterrupted && !total.engine_error) {
        total.engine_error.emplace(error.kind(), fmt::format("seed {}: {}", seed, error.what()));
      }
      return;
    }
    if (stopped) return;
    if (!total.of_file) check_timeline(run);
    if (!total.of_file) exempt_epoch_lockout(run);
    if (options.property != nullptr && run.verdict == Verdict::kHeld) options.property->mark_failure(document, run);
    const auto loss = total.of_file ? data_loss(run.measures) : std::nullopt;
    std::vector<measure::NotModelled> gaps = std::move(run.measures.not_modelled);
    run.measures = {};
    if (total.of_file) run.measures.not_modelled = std::move(gaps);
    run.faults = {};
    const std::lock_guard lock(mutex);
    ++ended;
    std::optional<SwarmFailure> failure;
    if (run.verdict == Verdict::kViolated) {
      failure = failure_of(seed, run);
      if (options.stop_at_first && failure->is_fatal(total.allow_known_bugs)) workers.end_after(number);
    }
    waiting.emplace(number, Ended{kinds_of(document), std::move(run), loss});
    for (auto first = waiting.begin(); first != waiting.end() && first->first == next; first = waiting.begin()) {
      const Ended& one = first->second;
      if (workers.wanted(next)) add(seeds.at(next), one.kinds, one.run, one.loss, total);
      waiting.erase(first);
      ++next;
    }
    if (on_run) on_run(ended, failure ? &*failure : nullptr);
  });
  // Of an interrupted swarm, what ended after a run that was cut off counts too.
  for (const auto& [number, one] : waiting) {
    if (workers.wanted(number)) add(seeds.at(number), one.kinds, one.run, one.loss, total);
  }
  total.interrupted = (engine_stopped || workers.interrupted()) && !total.engine_error;
  return total;
}

}  // namespace kraftsim::scenario
