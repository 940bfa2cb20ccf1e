// What reports state about runs on a Kafka engine: the engine, the release of its jars and the known Kafka bugs.
// Every function returns nothing for native runs, whose reports do not mention engines.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

/// The engine of all controllers, or "mixed" if they differ.
[[nodiscard]] std::string engine_name(const cluster::ClusterSpec& spec);
/// "Apache Kafka 3.9.2, 4.4.0", or "the program PATH, which reports Kafka 4.4.0".
[[nodiscard]] std::string builds_text(std::span<const external::EngineBuild> builds);
/// "kafka (Apache Kafka 4.4.0)". A mixed quorum also lists its controllers.
[[nodiscard]] std::string engine_text(const cluster::ClusterSpec& spec, std::span<const external::EngineBuild> builds);
/// The release that the side's runs report, or the scenario's if no run has finished.
[[nodiscard]] std::string engine_release(const Side& side);

/// The known bug that is the run's violation; null if there is none.
[[nodiscard]] const check::KnownBugHit* violating_bug(const scenario::RunResult& run);
/// The violated invariant, followed by that bug: "LeaderCompleteness; known Kafka bug stale_voter_set".
[[nodiscard]] std::string invariant_text(const scenario::RunResult& run);
/// The run's engine and each of its known bugs.
[[nodiscard]] doc::Items engine_items(const scenario::Scenario& scenario, const scenario::RunResult& run);

struct KnownBugRuns {
  std::string name{};
  std::string summary{};
  std::uint64_t runs = 0;
  std::uint64_t violations = 0;  // the runs that it ended
  std::uint64_t first_seed = 0;
};
/// In order of name.
[[nodiscard]] std::vector<KnownBugRuns> known_bug_runs(const Side& side);

/// The engines of a sweep or comparison, then the number of runs with each known bug.
[[nodiscard]] std::vector<std::string> engine_sentences(const std::vector<Summary>& sides);

}  // namespace kraftsim::report
