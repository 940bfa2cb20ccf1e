// The story of a run on a page: as many lines as a reader takes in at a glance, and a last one for the rest. JSON has
// the whole list; it was made in sim/observe/narrative.
#pragma once

#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"
#include "sim/observe/narrative/timeline.hpp"

namespace kraftsim::report {

using measure::moment;

/// The entries of `select_entries`, in order of time. Each of the others is counted at an entry that it repeats, or
/// else in a last line. Empty for an empty timeline. `complete` lists every entry.
[[nodiscard]] std::string story_text(const std::vector<measure::Entry>& entries, bool complete = false);

/// A paragraph for each mechanism that the run depends on and the model lacks.
[[nodiscard]] std::string not_modelled_text(const std::vector<measure::NotModelled>& gaps);

}  // namespace kraftsim::report
