// Partitioner: spreads records without keys over the partitions of their topic (Kafka's BuiltInPartitioner;
// librdkafka's consistent_random). It gives each partition its expected share, so it draws no random numbers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/model/data/client_sample.hpp"

namespace kraftsim::data {

/// It only moves records within a pool (ClientPartitions::pools).
class Partitioner {
 public:
  /// The batches that wait for a partition; none if the producer knows no leader of it.
  using Queue = std::optional<std::int64_t>;

  Partitioner(const ClientPartitions& partitions, bool avoids_long_queues);

  /// The share of each partition, if an even spread gives them `even`. All three are by index.
  [[nodiscard]] std::vector<std::int64_t> spread(std::span<const std::int64_t> even,
                                                 std::span<const Queue> queues) const;

 private:
  [[nodiscard]] std::vector<std::int64_t> weights(std::span<const Queue> of_topic) const;

  std::vector<std::vector<std::size_t>> pools_;  // the indexes in each
  std::vector<std::int64_t> stands_for_;         // ClientPartitions::weights
  bool avoids_long_queues_;
};

}  // namespace kraftsim::data
