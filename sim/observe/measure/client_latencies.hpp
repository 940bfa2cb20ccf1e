// The latencies of producers and consumers: their reduction to quantiles at the end of a run, and the queries on them.
// A result has the same size however many records were written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// `statistics` has one element for each of `data.clients`, whose `impacts` exist.
void add_write_statistics(const std::vector<cluster::WriteStatistics>& statistics, Time end, Data& data);

[[nodiscard]] std::size_t quantile_rows(const std::vector<LatencyQuantiles>& all);
[[nodiscard]] const LatencyQuantiles& quantile_at(const std::vector<LatencyQuantiles>& all, std::size_t row);
/// The produce latency of producers, or the end-to-end latency of consumers. Null if they have no records.
[[nodiscard]] const LatencyQuantiles* latency_of(const Data& data, std::int32_t client, std::uint32_t millionths);
/// "p50 5.6 ms, p99 at least 3.1 s, max failed"; empty if they have no records.
[[nodiscard]] std::string latency_text(const Data& data, std::int32_t client);
/// The records that producers failed, per million that they wrote, rounded up.
[[nodiscard]] std::optional<std::int64_t> failed_per_million(const Data& data, std::size_t client);
/// The records that missed their objective, per million that the application wrote or tried to write, rounded up.
[[nodiscard]] std::optional<std::int64_t> late_per_million(const Data& data, std::size_t client);

}  // namespace kraftsim::measure
