// The election timeline of a run as text: one row per failover, and under it the rounds of its election.
// Times under a row count from the start of that failover.
#pragma once

#include <functional>
#include <string>

#include "sim/observe/measure/measures.hpp"
#include "sim/report/text/story_text.hpp"

namespace kraftsim::report {

struct ElectionsOptions {
  bool complete = false;  // otherwise long lists keep only their first and last items
  std::function<std::string(kraft::Time)> time_text = moment;
  bool from_logs = false;  // a leader may then have become active without a record of it
};

/// Empty if the run had no failover.
[[nodiscard]] std::string elections_text(const measure::Measures& measures, const ElectionsOptions& options);

}  // namespace kraftsim::report
