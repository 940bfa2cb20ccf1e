// The weights are those of BuiltInPartitioner.updatePartitionLoadStats (KIP-794).
// If no partition of a topic has a leader, all are used.
#include "sim/model/data/partitioner.hpp"

#include <algorithm>
#include <map>
#include <numeric>

#include "core/base/check.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

Partitioner::Partitioner(const ClientPartitions& partitions, bool avoids_long_queues)
    : stands_for_(partitions.weights), avoids_long_queues_(avoids_long_queues) {
  std::map<std::int32_t, std::vector<std::size_t>> pools;
  for (const PartitionIndex used : partitions.used) {
    const auto index = static_cast<std::size_t>(used.value());
    pools[partitions.pools[index]].push_back(index);
  }
  for (auto& [pool, indexes] : pools) pools_.push_back(std::move(indexes));
}

std::vector<std::int64_t> Partitioner::weights(std::span<const Queue> of_topic) const {
  std::vector<std::int64_t> result(of_topic.size(), 1);
  const Queue longest = std::ranges::max(of_topic);
  if (!longest) return result;
  for (std::size_t i = 0; i < of_topic.size(); ++i) {
    const Queue& queue = of_topic[i];
    if (!queue) {
      result[i] = 0;
    } else if (avoids_long_queues_) {
      result[i] = *longest + 1 - *queue;
    }
  }
  return result;
}

std::vector<std::int64_t> Partitioner::spread(std::span<const std::int64_t> even, std::span<const Queue> queues) const {
  ENSURE_EQ(queues.size(), stands_for_.size());
  std::vector<std::int64_t> records(queues.size());
  for (const std::vector<std::size_t>& pool : pools_) {
    std::vector<Queue> of_pool;
    of_pool.reserve(pool.size());
    for (const std::size_t index : pool) of_pool.push_back(queues[index]);
    std::vector<std::int64_t> shares = weights(of_pool);
    std::int64_t all_records = 0;
    for (std::size_t i = 0; i < pool.size(); ++i) {
      shares[i] *= stands_for_[pool[i]];
      all_records += even[pool[i]];
    }
    const std::int64_t total = std::reduce(shares.begin(), shares.end());
    for (std::size_t i = 0; i < pool.size(); ++i) records[pool[i]] = cluster::scaled(all_records, shares[i], total);
  }
  return records;
}

}  // namespace kraftsim::data
