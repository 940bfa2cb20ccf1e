// The election timeline of a run: one item per failover, and under it the phases and the rounds of its election.
// Each time under an item counts from the previous phase or round, or else from the start of the failover.
#pragma once

#include <functional>
#include <string>

#include "sim/observe/measure/measures.hpp"
#include "sim/observe/narrative/timeline.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

struct ElectionsOptions {
  std::function<std::string(kraft::Time)> time_text = measure::moment;
  bool from_logs = false;  // a leader may then have become active without a record of it
};

/// Empty if the run had no failover.
[[nodiscard]] doc::Items election_items(const measure::Measures& measures, const ElectionsOptions& options = {});

}  // namespace kraftsim::report
