// Swarm: many seeds, a scenario drawn for each and run once with that seed, under KRaft or ZooKeeper.
//
// Only counts are kept of runs that held. Results do not depend on the number of jobs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "sim/analysis/swarm/swarm_engine.hpp"
#include "sim/analysis/swarm/user_property.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/observe/check/marker.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/run/run.hpp"
#include "sim/run/sweep.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

class FaultSearch;

/// In so many runs every marker must have been met.
inline constexpr std::uint64_t kRunsThatMeetAll = 10'000;

struct SwarmFailure {
  std::uint64_t seed = 0;
  std::string invariant;
  std::string detail;
  Time violated_at{};
  std::uint64_t digest = 0;
  std::string known_bug{};    // the known Kafka bug that ended the run; empty if the violation is unexplained
  std::string expectation{};  // the first that failed, if that is the violation
  Coordination coordination{};
  std::string scenario{};  // the JSON that replays it

  /// Equal for failures of the same invariant, known bug and expectation.
  [[nodiscard]] auto kind() const { return std::tuple(invariant, known_bug, expectation); }
  /// Whether it fails a swarm with this value of SwarmOptions::allow_known_bugs.
  [[nodiscard]] bool is_fatal(bool allow_known_bugs) const { return known_bug.empty() || !allow_known_bugs; }
};

/// The runs of a swarm that triggered one known Kafka bug.
struct SwarmKnownBug {
  std::string summary{};
  bool affects_safety = false;  // it was the violation of at least one run
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;  // of the first of them
};

struct SwarmResult {
  Coordination coordination = Coordination::kKraft;
  SwarmEngine engine = SwarmEngine::kNative;
  std::string release{};  // in full; empty for the native engine
  std::uint64_t planned = 0;
  std::uint64_t last = 0;  // the greatest seed that counts; of an interrupted swarm one or another before it may not
  std::uint64_t held = 0;
  std::map<measure::DataLoss, std::uint64_t> passed_with_loss;  // of a file only; generated clusters are not measured
  std::uint64_t violated = 0;
  std::uint64_t events = 0;
  Duration simulated{};
  std::uint64_t digest = 0;  // of all runs' digests, whatever their order
  struct Alike {
    std::uint64_t runs = 0;
    std::uint64_t seed = 0;  // of the first of them
  };
  std::map<InconclusiveReason, Alike> inconclusive;
  std::map<std::string, std::uint64_t> faults;    // runs by kind of fault they had
  check::MarkerCounts markers{};                  // runs that met each
  std::map<std::string, std::uint64_t> inputs{};  // runs that varied each input of Kafka's schemas, also if none did
  std::vector<SwarmFailure> failures;             // by seed
  std::map<std::string, SwarmKnownBug> known_bugs{};  // by name
  bool of_file = false;                               // the cluster was given, and only its faults were generated
  std::vector<std::string> untested_limits{};         // those of FaultSearch
  std::vector<std::string> limits_left_to_sweep{};    // see sweep_expect.hpp
  struct Gap {
    std::uint64_t runs = 0;
    std::string text{};  // in the first of them
  };
  std::map<std::string, Gap> not_modelled{};  // by mechanism; only with `of_file`
  bool allow_known_bugs = false;              // as in the options, or implied by a native swarm
  bool interrupted = false;
  /// The first failure of the engine, which ended the swarm. The result covers the runs that finished.
  std::optional<external::EngineError> engine_error{};

  /// Adds the runs of later seeds of the same swarm.
  void append(const SwarmResult& later);

  [[nodiscard]] std::uint64_t runs() const;
  /// The number of violations that match no known Kafka bug.
  [[nodiscard]] std::uint64_t unexplained() const;
  /// The number of violations that fail the swarm.
  [[nodiscard]] std::uint64_t fatal() const { return allow_known_bugs ? unexplained() : violated; }
  /// Markers that no run met, of a swarm that is large enough for each: what it draws has lost something.
  [[nodiscard]] std::vector<check::Marker> unmet() const;
  [[nodiscard]] Conclusion conclusion(const PassRule& rule) const;
};

struct SwarmOptions {
  Coordination coordination = Coordination::kKraft;
  bool stop_at_first = false;  // the lowest seed that is violated: it and all before it count
  std::function<bool()> keep_going;
  SwarmEngine engine = SwarmEngine::kNative;
  std::string release{};                // empty for the newest; see swarm_usage_error
  const FaultSearch* search = nullptr;  // if set, it decides the scenarios, metadata modes and engine
  bool allow_known_bugs = false;        // a violation that a known Kafka bug explains neither fails nor stops it
  const UserProperty* property = nullptr;
  std::vector<std::string> upgrade_from{};  // releases that the generated clusters start with; empty: no upgrades
};

/// The scenario that a swarm runs first for this seed.
[[nodiscard]] Document swarm_scenario(std::uint64_t seed, const SwarmOptions& options);

/// The releases that its runs need, such as "4.4.0"; none if they are all native.
[[nodiscard]] std::vector<std::string> swarm_releases(const SwarmOptions& options);

/// The result of a swarm with these options before its first run.
[[nodiscard]] SwarmResult empty_swarm_result(const SwarmOptions& options);
/// The result of this seed alone. None if `keep_going` ended its run. Throws ScenarioError or EngineError.
[[nodiscard]] std::optional<SwarmResult> run_swarm_seed(std::uint64_t seed, const SwarmOptions& options,
                                                        const std::function<bool()>& keep_going);

/// Runs all seeds. To divide or resume a swarm, see swarm_parts.hpp. `on_run` is called after each run, by one thread
/// at a time, with the number of ended runs and this one's violation or nullptr.
[[nodiscard]] SwarmResult swarm(const SeedList& seeds, int jobs, const SwarmOptions& options,
                                const std::function<void(std::uint64_t, const SwarmFailure*)>& on_run = {});

/// The violation of `run`, which `document` gave. The document needs a "replay" section with the seed.
[[nodiscard]] SwarmFailure failure_of(Document document, const RunResult& run);

/// The name of the known safety bug that is the run's violation, or an empty string.
[[nodiscard]] std::string known_bug_of(const RunResult& run);

/// `path` is its name. Throws ScenarioError.
[[nodiscard]] Scenario read_document(const Document& document, const std::string& path);
/// A document with its own "replay", run as that says; `path` is its name. Throws ScenarioError or EngineError.
[[nodiscard]] RunResult run_document(const Document& document, const std::string& path, const RunOptions& options);

}  // namespace kraftsim::scenario
