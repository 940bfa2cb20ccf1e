// Upgrades scenarios, profiles and replay files of earlier releases. The rest of the reader knows only today's names.
// sim/analysis/search/detail/upgrade.hpp does the same for saved results.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// Gives a parsed document today's names, and keeps its positions. It appends a warning for each value that it drops.
void upgrade(Value& document, std::vector<JsonProblem>& warnings);

/// Today's name of an invariant or a metric. Saved results have these names too.
[[nodiscard]] std::string current_name(std::string_view stored);

}  // namespace kraftsim::scenario
