// Tally: gives each finished branch its verdict, and counts it in a Result.
// It does not change, so threads share it.
#pragma once

#include <vector>

#include "sim/explore/branches.hpp"
#include "sim/explore/plan.hpp"
#include "sim/measure/catalogue/metrics.hpp"
#include "sim/swarm/user_property.hpp"

namespace kraftsim::explore {

struct Tally {
  const Plan* plan = nullptr;
  const Variant* variant = nullptr;
  std::vector<const measure::Metric*> metrics{};
  const scenario::UserProperty* property = nullptr;
  /// The run without a placed fault settles. Only then is it a finding that a branch does not.
  bool expects_settling = false;

  /// Applies the property and the settling rule to the verdict of the branch.
  void evaluate(Branch& branch) const;
  /// The branch has been evaluated.
  void count(const Branch& branch, Result& result) const;
  /// Of a branch that has passed, and whose placement is counted with a longer fault. Only its final values count.
  void count_findings(const Branch& branch, Result& result) const;
};

}  // namespace kraftsim::explore
