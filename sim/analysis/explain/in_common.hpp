// In common: what the worst runs of a sweep share and the others do not.
//
// Of each run it is noted what its faults had left to chance, how its longest failover went, what its story has, and
// which rare things it met. What most of the worst have and few of the others is told, with counts. It shows what goes
// together; whether one is the other's cause, `explain` shows for one of these runs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::scenario {

struct Trait {
  std::string text;         // "the first fault lasts at least 8.2 s"
  std::uint64_t worst = 0;  // so many of the worst have it
  std::uint64_t rest = 0;   // and so many of the others
};

struct InCommon {
  std::string metric;
  bool is_time = false;
  std::uint64_t runs = 0;               // that have a value of it
  std::vector<std::uint64_t> worst{};   // their seeds, the worst first
  std::int64_t least = 0;               // of the worst
  std::int64_t most = 0;
  std::int64_t median = 0;              // of all runs
  std::uint64_t open = 0;               // runs whose value is a lower bound
  std::vector<Trait> traits{};          // the most telling first
};

/// `runs` are of one coordination. The worst are those with the greatest values of the metric, where a run's greatest
/// counts: so many of a thousand, but three at least.
[[nodiscard]] InCommon in_common(const std::vector<const RunResult*>& runs, const measure::Metric& metric,
                                 std::uint64_t per_mille);

}  // namespace kraftsim::scenario
