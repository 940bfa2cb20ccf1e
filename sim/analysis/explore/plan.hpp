// Plan: all that an exploration is going to cover, and the position of each of its runs. Reports and saved results
// need nothing else, so they work without the scenario.
//
// For each seed and mode in turn, there is one position for the run without a placed fault, and one for each placement.
// At depth 2, one more position for each placement follows, which stands for all second faults after it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explore/result.hpp"
#include "sim/analysis/swarm/parts.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::explore {

/// The run of one seed in one metadata mode.
struct PlannedRun {
  std::uint64_t seed = 0;
  std::size_t mode = 0;  // index into Plan::modes
  std::uint64_t placements = 0;
  std::uint64_t equivalent = 0;
  bool ended_early = false;  // within the window
  bool settles = false;
};

struct Plan {
  std::string name;      // of the scenario
  std::string identity;  // equal for explorations whose runs are equal; it has no paths
  std::string seeds;     // "1-5"
  std::vector<std::string> modes;
  std::vector<std::string> types;
  std::vector<std::string> metrics;
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  std::int64_t depth = 1;
  bool allow_known_bugs = false;
  bool stop_at_first = false;
  std::string engine_release;      // empty: native
  std::vector<std::string> notes;  // sentences on the faults and the checks
  std::vector<PlannedRun> runs;
  std::vector<external::EngineBuild> engine_builds{};  // of the first run
  bool has_default_metrics = false;
  /// Each requested fault type that has reached no node that a limit concerns, with that limit.
  std::vector<std::string> untested_limits{};
  std::vector<std::string> limits_left_to_sweep{};  // see sweep_expect.hpp

  /// Whether a report has a maximum of 0 for this metric. By default, it has that only for the outages.
  [[nodiscard]] bool reports_zero(const measure::Metric& metric) const {
    return !has_default_metrics || metric.is_outage_duration();
  }
  /// Of a first fault.
  [[nodiscard]] std::uint64_t placements() const;
  [[nodiscard]] std::uint64_t equivalent() const;
  /// The first position of depth 2.
  [[nodiscard]] std::uint64_t first_recovery() const { return runs.size() + placements(); }
  [[nodiscard]] std::uint64_t positions() const { return first_recovery() + (depth > 1 ? placements() : 0); }

  struct Location {
    const PlannedRun* run = nullptr;
    std::optional<std::uint64_t> placement{};  // its number in that run; none: no fault
  };
  /// Depth 2 visits the first placements in a scattered order, so that a part of it samples all seeds and times.
  [[nodiscard]] Location locate(std::uint64_t position) const;
};

using Part = scenario::Part<Result>;

/// With Plan::stop_at_first, no part follows a failure.
class Parts : public scenario::PartList<Result> {
 public:
  explicit Parts(const Plan& plan);

  /// Ignores a part that it has already. Throws std::invalid_argument if it has only some of its positions, or if the
  /// plan lacks them.
  void add(Part part);

 private:
  std::uint64_t positions_;
  bool stop_at_first_;
  bool allow_known_bugs_;
};

/// The invariant or expectation, and the known bug.
[[nodiscard]] std::string cause_text(const Plan& plan, const FailureGroup& group);
/// "seed 1, at 1.5s: pause controller:1 for 5s".
[[nodiscard]] std::string run_text(std::uint64_t seed, const std::vector<std::string>& faults);

}  // namespace kraftsim::explore
