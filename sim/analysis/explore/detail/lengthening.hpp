// Gives a placement its verdict, by repeating it for as long as sim/analysis/swarm/length_rule.hpp asks for longer
// faults.
// Without a limit or a property, a placement is a single run.
#pragma once

#include <functional>
#include <vector>

#include "sim/analysis/explore/detail/tally.hpp"

namespace kraftsim::explore {

/// The runs of one placement.
struct Decision {
  Branch branch;                  // it has the verdict
  std::vector<Branch> shorter{};  // the same faults with smaller lengths; all of these passed
};

/// `first` is the latest branch of `trunk`, or the trunk itself. `evaluate` calls Tally::evaluate.
/// If the user chose the length, a failure that needs a longer fault makes the placement inconclusive.
[[nodiscard]] Decision decide(const Tally& tally, const Trunk& trunk, Branch first,
                              const std::function<void(Branch&)>& evaluate);

}  // namespace kraftsim::explore
