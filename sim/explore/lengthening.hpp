// Gives a placement its verdict, by the rule that the length of a fault never decides a pass (sim/run/failure_end.hpp).
// Without a limit or a property, a placement is a single run.
#pragma once

#include <functional>
#include <vector>

#include "sim/explore/tally.hpp"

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
