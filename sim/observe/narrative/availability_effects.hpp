// The clauses that the availability of every partition adds to the impact table.
// The functions return nothing for a saved result that lacks it.
#pragma once

#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// "up to 20 of 60 partitions could not acknowledge acks=all writes (longest outage 9.7 s: no leader)"
[[nodiscard]] std::vector<std::string> acks_all_effects(const Measures& measures);
/// A clause if the controller listed partitions as offline that the brokers still served.
[[nodiscard]] std::vector<std::string> controller_view_effects(const Measures& measures);
/// "24 of 30 partitions", if the producers or the consumers do not use all partitions.
[[nodiscard]] std::string partial_coverage(const Measures& measures, bool readers);
/// The number of partitions that the producers or the consumers use.
[[nodiscard]] std::int64_t covered_partitions(const Measures& measures, bool readers);
/// One clause for each cause of data loss.
[[nodiscard]] std::vector<std::string> partition_loss_effects(const Measures& measures);

}  // namespace kraftsim::measure
