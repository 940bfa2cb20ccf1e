// The line of a report that says which clients were simulated.
// Stalls depend on the library, so a report must name the one that it assumes.
#pragma once

#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::report {

/// "clients: producers (Java client); consumers (librdkafka, no consumer group)". Empty if there are none.
[[nodiscard]] std::string clients_text(const std::vector<cluster::DataClients>& clients);

/// An indented line with the latency of the records of each set of producers and consumers.
[[nodiscard]] std::string client_latencies_text(const measure::Measures& measures);

}  // namespace kraftsim::report
