// WriteLoad: the simulated writes that stand for the records of one entry's producers.
// It follows from the scenario and the sample alone, so producers and links agree on it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/model/data/client_sample.hpp"
#include "sim/model/data/config.hpp"

namespace kraftsim::data {

/// Shares count millionths of a record, because a low rate gives a partition less than one in an interval.
inline constexpr std::int64_t kWholeRecord = 1'000'000;

/// The most records that one producer puts into a batch.
[[nodiscard]] std::int64_t batch_capacity(const ClientConfig& config, std::int64_t value_bytes);

/// How long the records of one real batch wait until it is full or linger.ms has passed. No wait is negative.
struct BatchWaits {
  kraft::Duration longest{};  // of the first record
  kraft::Duration spacing{};  // between two records
  std::int64_t records = 1;

  /// Of the record at this position in the batch, which is less than kWholeRecord.
  [[nodiscard]] kraft::Duration at(std::int64_t position) const {
    return longest - spacing * (records * position / kWholeRecord);
  }
  [[nodiscard]] kraft::Duration mean() const { return longest - spacing * (records - 1) / 2; }
};

/// The time between two simulated writes. Those of a stream are batches, and so are no more frequent than real ones.
[[nodiscard]] kraft::Duration write_interval(const cluster::DataClients& producers);

/// The shares add up to `total`, which is positive. Unless the records are a stream, each share is whole.
struct WriteLoad {
  kraft::Duration interval{};
  std::int64_t record_bytes = 0;
  std::vector<std::int64_t> shares{};  // of one interval, by index
  std::int64_t total = 0;
  /// Only of a stream (cluster::is_stream), whose write stands for batches that are ready. Other writes are single
  /// records, and linger in the simulation.
  std::optional<BatchWaits> waits{};
};
[[nodiscard]] WriteLoad write_load(const cluster::DataClients& producers, const ClientPartitions& partitions);

}  // namespace kraftsim::data
