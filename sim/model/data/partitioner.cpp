// The weights are those of BuiltInPartitioner.updatePartitionLoadStats (KIP-794).
// If no partition of a topic has a leader, all are used.
#include "sim/model/data/partitioner.hpp"

#include <algorithm>
#include <numeric>

#include "core/base/check.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

Partitioner::Partitioner(std::span<const cluster::PartitionPlace> places, bool avoids_long_queues)
    : carried_(places.size()), avoids_long_queues_(avoids_long_queues) {
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (i == 0 || places[i].topic != places[i - 1].topic) topic_sizes_.push_back(0);
    ++topic_sizes_.back();
  }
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

std::vector<std::int64_t> Partitioner::spread(std::int64_t mean, std::span<const Queue> queues) {
  constexpr std::int64_t kPerRecord = 1000;
  ENSURE_EQ(queues.size(), carried_.size());
  std::vector<std::int64_t> records;
  for (const std::size_t size : topic_sizes_) {
    const std::vector<std::int64_t> shares = weights(queues.subspan(records.size(), size));
    const std::int64_t total = std::reduce(shares.begin(), shares.end());
    for (const std::int64_t share : shares) {
      std::int64_t& carried = carried_[records.size()];
      carried += cluster::scaled(mean * std::ssize(shares), share * kPerRecord, total);
      records.push_back(carried / kPerRecord);
      carried %= kPerRecord;
    }
  }
  return records;
}

}  // namespace kraftsim::data
