// Follower fetching: the leader's choice of a replica (RackAwareReplicaSelector), a follower's response, and the
// measurement of a consumer that a follower starves.
#include "sim/model/data/replica_selector.hpp"

#include <algorithm>

#include "sim/model/data/data_plane.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::data {

ReplicaSelector replica_selector(const cluster::ClusterSpec& spec) {
  // KAFKA-14372
  ReplicaSelector selector{.selects_only_in_sync = !cluster::is_before(spec.release, "3.4") || spec.release == "3.3.2"};
  for (std::int32_t client = 0; const cluster::DataClients& clients : spec.workload.data_clients) {
    for (const cluster::NodeSpec& broker : spec.brokers) {
      if (broker.rack == clients.fetch_rack) selector.local_brokers[client].push_back(broker.id);
    }
    ++client;
  }
  return selector;
}

NodeId ReplicaManager::preferred_replica(const FetchFrom& fetch, const std::vector<NodeId>& local) const {
  if (!config_.selects_by_rack || std::ranges::count(local, self_) > 0) return kNobody;
  const Partition& partition = at(fetch.partition);
  std::pair best(fetch.offset, kNobody);
  for (const auto& [id, follower] : partition.followers) {
    const bool is_eligible = std::ranges::count(local, id) > 0 && std::ranges::count(partition.state.active, id) > 0 &&
                             (!selector_.selects_only_in_sync || std::ranges::count(partition.state.isr, id) > 0);
    if (is_eligible) best = std::max(best, std::pair(follower.end, id));
  }
  return best.second;
}

std::optional<Fetched> ReplicaManager::read_in_rack(const FetchFrom& fetch, const std::vector<NodeId>& local) const {
  const Partition& partition = at(fetch.partition);
  const PartitionLog& log = partition.log;
  Fetched result{.partition = fetch.partition, .high_watermark = log.high_watermark(), .now = partition.state.now};
  if (fetch.leader_epoch != result.now.epoch) return std::nullopt;
  if (leads(fetch.partition)) {
    result.preferred_replica = preferred_replica(fetch, local);
    return result.preferred_replica == kNobody ? std::nullopt : std::optional(result);
  }
  if (!follows(partition) || fetch.offset > log.end()) return std::nullopt;  // the error sends it back to the leader
  result.records = log.read(fetch.offset, limited(fetch.partition, fetch.offset, log.high_watermark()));
  return result;
}

/// A follower learns the high watermark up to one fetch later than the leader, which is not a stall.
void DataPlane::measure_follower_reads(const world::World& world, NodeId broker, FetchResponse& response) const {
  const Broker& follower = at(broker);
  for (Fetched& result : response.partitions) {
    if (is_class(result.partition)) continue;
    const NodeId leader = latest_[static_cast<std::size_t>(result.partition.value())].leader;
    if (result.error != Error::kNone || result.now.leader == broker || leader == kNobody) continue;
    const PartitionLog& source = at(leader).log(result.partition);
    const Duration silence = clock_of(world, broker) - follower.fetched_at(result.partition);
    result.holds_back = source.high_watermark() > result.high_watermark
                            ? silence > follower.replicas.config().fetch_wait_max + kStallThreshold
                            : source.end() > source.high_watermark();
  }
}

}  // namespace kraftsim::data
