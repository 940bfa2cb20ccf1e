// One run: a scenario, a coordination, a seed; and what came of it. `run` is all of it at once; runner.hpp has the
// run in progress, which can be stepped, stopped, copied and taken up again.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>
#include <map>

#include "sim/observe/check/known_bug_hit.hpp"
#include "sim/observe/check/marker.hpp"
#include "sim/model/host/file.hpp"
#include "sim/model/world/trace.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"
#include "sim/model/kafka_engine/log_line.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/run/verdict.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

class WarmUpCache;

struct RunOptions {
  bool shuffle_ties = false;
  bool trace = false;
  bool log_dirs = false;  // keep what the disks hold at the end
  /// Asked every 65,536 events with the simulated time; false ends the run (Ctrl-C), which is then inconclusive.
  std::function<bool(std::uint64_t events, Time now)> keep_going;
  external::LogLevel engine_log = external::LogLevel::kOff;  // keep Kafka's own log lines up to this level
  /// RunResult::measures will not be read, so only what the scenario's expectations need has to be computed.
  bool verdict_only = false;
  /// If set, `run` shares the warm-up with variants of the scenario. That changes only RunResult::wall.
  WarmUpCache* warm_ups = nullptr;
  /// Receives the inputs of Kafka's schemas, and whether the run has varied each.
  std::map<std::string, bool>* schema_inputs = nullptr;
};

struct ExpectationResult {
  std::string text;
  std::optional<std::int64_t> observed_ns;
  std::optional<bool> held;  // none: there was no sample, or the samples do not decide it
  std::string observed{};    // in words, where it is no duration
  bool lower_bound = false;  // the observed value was still growing when the run ended
  ReasonCode why_undecided = ReasonCode::kNoSample;  // only if `held` is none
};

/// How the liveness phase went, if the scenario asks for one and the run got that far.
struct LivenessResult {
  Time began{};
  Duration bound{};
  std::vector<cluster::NodeId> core;  // empty: the oracle found none
  std::optional<Duration> took;       // until everything demanded held
};

/// A node's disk at the end of a run.
struct LogDir {
  std::string name;  // "controller-1"
  std::vector<cluster::File> files;
};

struct RunResult {
  Coordination coordination{};
  std::uint64_t seed = 0;
  Verdict verdict = Verdict::kHeld;
  std::optional<std::string> invariant;  // the one that broke, by name
  std::string detail;                    // its message, or why the run is inconclusive
  Time violated_at{};                    // like all times here: since the scenario's time 0
  std::optional<Time> began;             // that time 0, as the trace has it; none: the cluster never got ready
  std::vector<cluster::Fault> faults;    // as they were carried out: nothing about them is left to chance
  /// The same faults, but each conditional one with its condition and the start of its wait. Empty if there is none.
  std::vector<cluster::Fault> armed_faults;
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  Duration simulated{};
  Duration wall{};
  measure::Measures measures;
  std::vector<ExpectationResult> expect;
  InconclusiveReason reason;  // only of an inconclusive run; kNoSample only if there is no other reason
  std::optional<LivenessResult> liveness;
  check::MarkerCounts markers{};
  engine::Trace trace;
  std::vector<LogDir> log_dirs;
  std::string engine_release;                  // of the first of `engine_builds`; empty if every node was native
  std::vector<check::KnownBugHit> known_bugs;  // in order of first occurrence
  std::vector<external::LogLine> engine_log;
  std::uint64_t engine_steps = 0;  // requests to the engine
  std::optional<std::string> epoch_lockout;  // if that made the recovery expectation fail (epoch_lockout.hpp)
  std::vector<external::EngineBuild> engine_builds;  // that ran, in the order of their first use

  // Only these change the verdict of a finished run, so that `invariant`, `detail` and `reason` always agree with it.
  void set_passed();
  void set_violated(std::string_view name, std::string message);
  void set_inconclusive(InconclusiveReason why, std::string message);

  /// It is inconclusive only because expectations had nothing to measure.
  [[nodiscard]] bool only_lacks_samples() const {
    return verdict == Verdict::kInconclusive && reason.code == ReasonCode::kNoSample;
  }
};

/// A broken invariant or a failed ENSURE within the run is a verdict. Throws only external::EngineError.
[[nodiscard]] RunResult run(const Scenario& scenario, Coordination coordination, std::uint64_t seed,
                            const RunOptions& options);

}  // namespace kraftsim::scenario
