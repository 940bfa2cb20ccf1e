// The line of a report that says which clients were simulated.
// Stalls depend on the library, so a report must name the one that it assumes.
#pragma once

#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/report/document/page.hpp"

namespace kraftsim::report {

/// "producers (Java client); consumers (librdkafka, no consumer group)". Empty if there are none.
[[nodiscard]] std::string clients_text(const std::vector<cluster::DataClients>& clients);

/// The latency of the records of each set of producers and consumers.
[[nodiscard]] doc::Items client_latency_items(const measure::Measures& measures);

}  // namespace kraftsim::report
