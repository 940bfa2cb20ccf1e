// Schedule: a case as the faults of a scenario, with the times at which its outcome is judged.
// It depends only on the case, its length and its seed's layout, so a case can be repeated by itself.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/assess/cases.hpp"
#include "sim/analysis/assess/timing.hpp"

namespace kraftsim::assess {

struct Schedule {
  Overrides overrides{};  // the faults, and any setting that they need
  Duration first_end{};   // since time 0: the first failure ends. Zero for a rolling restart
  Duration last_end{};    // the last one ends, or a rolling restart has exhausted all its timeouts
  std::vector<std::string> notes{};
};

/// `length` is that of a failure: Timing::failure, unless that has left a threshold undecided.
[[nodiscard]] Schedule schedule_case(const Subject& subject, const Timing& timing, const Layout& layout, const Case& of,
                                     Duration length);

}  // namespace kraftsim::assess
