// Scenario: one experiment as data, read from JSON, complete: every default written out. A run is a pure
// function of (scenario, coordination, seed).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/observe/check/liveness/core_choice.hpp"
#include "sim/observe/check/marker.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"
#include "sim/observe/measure/alerts.hpp"
#include "sim/scenario/diagnostic.hpp"
#include "sim/scenario/failure_rate.hpp"
#include "sim/scenario/timer_phase.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

using cluster::Coordination;
using kraft::Duration;
using kraft::Time;

/// A bound on a metric over the runs of one coordination, an alert that must not fire, or a demand on the verdict.
struct Expectation {
  std::string metric;                          // empty: it is one of the others
  std::optional<measure::AlertRule> no_alert{};
  std::optional<Coordination> coordination;    // none: of each
  std::uint32_t quantile_millionths = 500'000;
  std::optional<Duration> below;
  std::optional<Duration> above;
  std::optional<std::int64_t> most;             // of a metric that counts: so many in the whole run
  std::string verdict;                         // "live"
  Duration within{};                           // after the last fault has ended
  bool over_sweep = false;                     // evaluated on the samples of all seeds together, not on each run
  std::optional<std::int32_t> client{};        // of a metric of each clients entry: the index in Workload::data_clients
  std::string entry{};                         // its name, if the text has to tell it from others
};

/// What a file that was written for one run says of it: `replay` takes the seed from here and compares the outcome.
struct Replay {
  std::uint64_t seed = 1;
  bool shuffle_ties = false;
  std::string invariant;  // that was broken when the file was written; empty: none
  std::string digest;     // in which that run ended, 16 hex digits; empty: not stated
  std::string property{};  // the Python predicate that the run failed; empty: none
  std::vector<external::EngineBuild> builds{};  // on which it ran; empty: native, or not stated
};

/// From this time on, every random stream continues with another sequence. At time 0 that includes the warm-up.
struct Reseeding {
  Time at{};
  std::uint64_t seed = 0;
  friend bool operator==(const Reseeding&, const Reseeding&) = default;
};

/// After the faults: heal a core for good, and demand that it serves.
struct LivenessDemand {
  bool after_last_fault = false;  // not at the end of the duration
  check::CorePolicy core = check::CorePolicy::kAuto;
  std::optional<Duration> bound;  // none: computed from the time-outs
};

/// What a report says about the sizes and rates of the recovery model.
struct AssumedValues {
  std::vector<std::string> sentences{};
  std::string text{};  // one paragraph, which is short if the values are the defaults
};

/// The scenario's own file, followed by its profile and its checkpoint. Null if they are not known.
using Files = std::shared_ptr<const std::vector<Source>>;

struct Scenario {
  std::string name;
  std::string description;
  std::string path;                   // where it was read from; not part of the hash
  std::string arguments;              // what else the command line said of it, for the line that reproduces a run
  std::uint64_t hash = 0;             // of the text that was read, with its profile and what was set on top
  /// Of the values alone, with the profile and the checkpoint but without the list of metadata modes. It is the same
  /// however the scenario is formatted, and whether a value is in its file or an override.
  std::uint64_t value_hash = 0;
  std::map<std::string, std::string> stated;  // every single value that was read, by JSON pointer
  Files files;
  Duration duration{};
  std::vector<Coordination> coordination;
  std::vector<cluster::ClusterSpec> clusters;  // one per entry of `coordination`
  std::vector<cluster::Fault> faults;  // in order of time; counted from the moment the cluster is ready
  std::vector<Expectation> expect;
  std::optional<LivenessDemand> liveness;
  std::vector<check::Marker> sometimes;  // what a sweep must have met at least once
  engine::Quantiles warm_up{};         // the run's time 0 is this long after the cluster is ready
  bool cold_start = false;             // time 0 is instead when the processes start
  TimerPhase timer_phase = TimerPhase::kFixed;
  Duration jmx{};                      // how often Kafka's own metrics are noted; 0: never
  std::vector<Reseeding> reseed;       // in order of time
  Replay replay;
  bool stop_at_first_failover = false; // election studies: end the run once its last fault's failover is over
  std::vector<Diagnostic> warnings;    // of settings that contradict each other (warnings.hpp)
  std::vector<FailureRate> failure_rates;  // for a forecast
  bool skip_settled = false;
  Duration skip_after = std::chrono::seconds(6);  // runs with different faults are the same until then
  std::vector<std::string> doubts;  // about the real cluster that it was imported from (deployment_facts.hpp)
  std::optional<AssumedValues> saved_assumptions;  // from a results file, which is read without the side files

  [[nodiscard]] const cluster::ClusterSpec& spec(Coordination coordination) const;
};

/// A coordination by its name, "kraft"; none: the first that the scenario names. Throws std::invalid_argument for one
/// that it does not name.
[[nodiscard]] Coordination choose(const Scenario& scenario, const std::optional<std::string>& name);

}  // namespace kraftsim::scenario
