// What the reports of a sweep or a comparison need beside the summaries of its runs.
// It has no runs, and is the same for every format.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/run/seed_list.hpp"

namespace kraftsim::report {

struct SweepFacts {
  scenario::SeedList seeds;
  scenario::PassRule rule{};
  bool samples = false;                           // with the raw lists, run by run
  std::string recorded_by{};                      // the build that made the runs, if its simulator is not this one
  std::optional<bool> is_precise{};               // whether it reached its target precision, if it had one
  std::vector<const measure::Metric*> metrics{};  // that were asked for; none: the default of each format
  std::string command{};
  std::string precision_outcome{};      // a sentence, once that is decided
  std::vector<std::string> run_code{};  // by side, Python's code that shows the run of "{seed}"; none: a shell command

  [[nodiscard]] bool shows(const measure::Metric& metric) const {
    return metrics.empty() || std::ranges::count(metrics, &metric) > 0;
  }
};

}  // namespace kraftsim::report
