// The sweep of a work. It is the command's sweep, which the page runs a few seeds at a time.
// The work's own seed plays no part in it.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/analysis/search/sweep_search.hpp"
#include "sim/web/work.hpp"

namespace kraftsim::web {

/// It keeps the runs of the latest work and number of seeds.
class Sweeps {
 public:
  /// Completes the seeds from 1 to `done`, of a sweep that goes to `seeds`. Throws ScenarioError.
  void run(Work work, std::uint64_t seeds, std::uint64_t done);
  /// {"html", "charts"} of the runs so far: the report of `kraftsim sweep`, without the runs that it embeds.
  /// It is inconclusive while seeds are missing, unless a run has failed.
  [[nodiscard]] Document report() const;

 private:
  Work work_;
  std::unique_ptr<search::SweepSearch> search_;
};

}  // namespace kraftsim::web
