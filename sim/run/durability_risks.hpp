// Compares two versions of a cluster for what protects acknowledged records.
// Advice that has one of these risks must say so.
#pragma once

#include <vector>

#include "sim/model/spec/remedy.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<cluster::Risk> durability_risks(const cluster::ClusterSpec& before,
                                                          const cluster::ClusterSpec& after);

}  // namespace kraftsim::scenario
