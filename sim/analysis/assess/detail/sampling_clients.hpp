// The clients that an assessment adds to a scenario that has no acks=all producers of its own.
// They are scenario entries, so that `kraftsim run` can repeat every run of the assessment.
#pragma once

#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {

[[nodiscard]] bool has_acks_all_producers(const cluster::ClusterSpec& spec);

/// The `clients` entries: a producer and a consumer group of each library, in each rack of the brokers.
[[nodiscard]] std::vector<scenario::Document> sampling_clients(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::assess
