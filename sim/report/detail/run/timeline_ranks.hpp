// The order in which the brief form of a report keeps the entries of a long timeline.
// Faults and changes of the controller alternate with the effects, so that neither displaces the other.
#pragma once

#include <vector>

#include "sim/observe/measure/entry.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

/// One for each entry. No entry has a lower rank than its cause, unless both are faults.
[[nodiscard]] std::vector<doc::Rank> timeline_ranks(const std::vector<measure::Entry>& story);

}  // namespace kraftsim::report
