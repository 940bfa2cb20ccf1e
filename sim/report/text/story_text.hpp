// The story of a run on a page: as many lines as a reader takes in at a glance, and a last one for the rest. JSON has
// the whole list; it was made in sim/measure.
#pragma once

#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::report {

/// "38.0 s", "-3.8 s": since the scenario's time 0.
[[nodiscard]] std::string moment(kraft::Time at);
/// At most fourteen entries, in the order of time: of each kind the longest, then what matters most to clients, and
/// what set it off. The rest is counted by kind in one more line. Empty for an empty story.
/// `complete` lists every entry.
[[nodiscard]] std::string story_text(const std::vector<measure::Entry>& entries, bool complete = false);

/// A paragraph for each mechanism that the run depends on and the model lacks.
[[nodiscard]] std::string not_modelled_text(const std::vector<measure::NotModelled>& gaps);

}  // namespace kraftsim::report
