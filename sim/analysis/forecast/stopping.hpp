// When a forecast stops, and which episodes it simulates until then. They run in rounds, and each round depends only
// on the outcomes of those before it, so a resumed forecast stops at the same point.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/analysis/forecast/plan.hpp"

namespace kraftsim::forecast {

/// With limits, a forecast stops when they are decided. Otherwise it stops when the interval of every downtime is
/// within `precision` of its estimate, and no episode accounts for much of it. A precision of 0 runs all episodes.
struct StoppingRule {
  double precision = 0;
  std::vector<std::string> limits{};
};

/// Positions in Plan::episodes. Those of each stratum are its first ones.
using Episodes = std::set<std::uint64_t>;

/// The fewest that give estimates.
[[nodiscard]] Episodes first_round(const Plan& plan, const StoppingRule& rule);
/// Adds the next round, and returns false if there is none. `outcomes` has at least those of `chosen`.
bool add_round(const Plan& plan, const StoppingRule& rule, const Outcomes& outcomes, Episodes& chosen);

}  // namespace kraftsim::forecast
