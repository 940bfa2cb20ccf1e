// Reports of a swarm: counts, and each failing seed with the line that reproduces it; for people, programs and CI. It
// must not know how a scenario is drawn or shrunk, only what came of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/data/result.hpp"
#include "sim/analysis/swarm/shrink.hpp"
#include "sim/analysis/swarm/swarm.hpp"

namespace kraftsim::report {

/// A failing seed's scenario on disk.
struct Kept {
  std::uint64_t seed = 0;
  std::string path;      // as drawn
  std::string shrunk;    // the smaller one; empty: it was not shrunk
  std::optional<scenario::ShrinkResult> result;
  std::string page{};    // how the smaller one fails, for a browser; empty: there is none
};

struct SwarmFacts {
  scenario::SeedList seeds;
  std::string command{};  // that repeats the swarm, without its seeds
  std::int64_t wall_ns = 0;
  std::uint64_t saved_runs = 0;  // that were read from a file, and took none of that time
  bool is_merged = false;        // all runs were
  scenario::PassRule rule{};
  std::vector<Kept> kept;
  std::string engine_release{};       // of the Kafka jars that ran; empty for the native engine
  std::string kafka_home_argument{};  // " --kafka-home DIR", which every command for a failure then needs
  std::string engine_program{};       // that replaced the JVM
  std::vector<std::string> upgrade_from{};
  // ---- of `swarm FILE` ----
  std::string path{};
  scenario::Files files{};
  std::string file_arguments{};  // " cluster.json --overlap 2": all that decides a seed's scenario
  std::vector<std::string> notes{};
};

/// The failures that match no known Kafka bug, then the others unless they are allowed, each by seed.
[[nodiscard]] std::vector<const scenario::SwarmFailure*> unexplained_first(const scenario::SwarmResult& result);

/// Runs that passed but lost data, then behaviour that is not modelled. Only `swarm FILE` measures these.
[[nodiscard]] std::vector<std::string> swarm_caveats(const scenario::SwarmResult& result);

[[nodiscard]] Layout swarm_layout();
[[nodiscard]] Result swarm_result(const SwarmFacts& facts, const scenario::SwarmResult& result);
/// JUnit's XML: one test case for all seeds that held, one for each that did not.
[[nodiscard]] std::string swarm_junit(const SwarmFacts& facts, const scenario::SwarmResult& result);
/// GitHub's workflow commands, one a failing seed.
[[nodiscard]] std::string swarm_annotations(const SwarmFacts& facts, const scenario::SwarmResult& result);

/// "7 faults, 8 nodes -> 1 fault, 3 nodes".
[[nodiscard]] std::string shrunk_text(const scenario::ShrinkResult& result);

}  // namespace kraftsim::report
