// The line of a report that says which clients were simulated.
// Stalls depend on the library, so a report must name the one that it assumes.
#pragma once

#include <string>
#include <vector>

#include "sim/cluster/spec.hpp"

namespace kraftsim::report {

/// "clients: producers (Java client); consumers (librdkafka, no consumer group)". Empty if there are none.
[[nodiscard]] std::string clients_text(const std::vector<cluster::DataClients>& clients);

}  // namespace kraftsim::report
