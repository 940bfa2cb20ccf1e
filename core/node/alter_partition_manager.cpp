// Which replicas are missing is read from the image when a request is made, so that it is never asked for twice.
#include "core/node/alter_partition_manager.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace kraft::node {
namespace {

/// A leader looks at a replica's place in the ISR whenever that one fetches: replica.fetch.wait.max.ms.
constexpr Duration kNextFetch = std::chrono::milliseconds(500);

}  // namespace

void AlterPartitionManager::want(std::vector<Wanted>&& isrs) {
  for (auto& [id, isr] : isrs) wanted_[id] = std::move(isr);
}

std::optional<Body> AlterPartitionManager::next_request(Time now, const metadata::Image& image,
                                                        BrokerEpoch broker_epoch) {
  if (!asked_.empty() || wanted_.empty() || now < ask_at_) return std::nullopt;
  AlterPartitionRequest request{.broker_id = self_, .broker_epoch = broker_epoch};
  for (auto& [id, wanted] : std::exchange(wanted_, {})) {
    const metadata::Partition* partition = image.partition(id);
    if (partition == nullptr || partition->leader != self_) continue;
    const auto is_wanted = [&members = wanted](NodeId replica) { return metadata::contains(members, replica); };
    metadata::Replicas isr;
    std::ranges::copy_if(partition->isr, std::back_inserter(isr), is_wanted);
    bool changes = isr.size() < partition->isr.size();
    for (const NodeId replica : partition->replicas) {
      if (metadata::contains(partition->isr, replica) || !image.can_serve(*partition, replica)) continue;
      if (!is_wanted(replica)) continue;
      isr.push_back(replica);
      changes = true;
    }
    if (!changes) continue;
    asked_.emplace(id, std::move(wanted));
    if (request.topics.empty() || request.topics.back().topic_id != id.topic_id) {
      request.topics.push_back({.topic_id = id.topic_id});
    }
    auto& asked = request.topics.back().partitions.emplace_back();
    asked.partition_index = id.partition_id;
    asked.leader_epoch = partition->leader_epoch;
    asked.partition_epoch = partition->partition_epoch;
    for (const NodeId replica : isr) asked.new_isr_with_epochs.push_back({.broker_id = replica});
  }
  if (asked_.empty()) return std::nullopt;
  return request;
}

void AlterPartitionManager::responded(Time now, const Body& response) {
  for (const auto& topic : get<AlterPartitionResponse>(response).topics) {
    for (const auto& altered : topic.partitions) {
      if (altered.error_code == Error::kNone) asked_.erase({topic.topic_id, altered.partition_index});
    }
  }
  if (!asked_.empty()) ask_at_ = now + kNextFetch;
  wanted_.merge(asked_);  // unless something else is wanted by now
  asked_.clear();
}

}  // namespace kraft::node
