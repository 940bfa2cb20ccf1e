// The part of DataPlane that watches writes from outside: where they are appended, and whether a new leader has them.
#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/model/data/data_plane.hpp"

namespace kraftsim::data {

std::vector<cluster::WriteStatistics> DataPlane::write_statistics(Time now) const {
  WriteTracker tracker = tracker_;
  if (is_suspended()) tracker.add_skipped(client_time(now), now - suspended_at_, skipped_writes(now));
  now = client_time(now);
  for (const Client& client : clients_) {
    if (const auto* const producers = get_if<Producers>(&client)) producers->add_pending(tracker, now);
  }
  return std::move(tracker).finish(now);
}

bool DataPlane::is_latest_leader(NodeId broker, PartitionIndex partition) const {
  const Leadership& latest = latest_[static_cast<std::size_t>(partition.value())];
  return latest.leader == broker && latest == at(broker).state(partition).now;
}

void DataPlane::track_appends(NodeId broker, const Message& request, const ReplicaManager::Effects& fx) {
  auto& producers = get<Producers>(clients_.at(static_cast<std::size_t>(request.client)));
  for (const auto& [partition, from] : fx.appended) {
    if (!tracker_.has_readers(partition) || !is_latest_leader(broker, partition)) continue;
    producers.track(tracker_, request.id, partition, at(broker).log(partition), from);
  }
}

void DataPlane::track_replication(world::World& world, NodeId broker, const std::vector<PartitionIndex>& advanced) {
  for (const PartitionIndex partition : advanced) {
    acknowledge(world, broker, partition);
    if (!tracker_.has_readers(partition) || !is_latest_leader(broker, partition)) continue;
    tracker_.replicated(client_time(world.now()), partition, at(broker).log(partition).high_watermark());
  }
}

void DataPlane::count_losses(const world::World& world, NodeId broker, PartitionIndex partition,
                             const Leadership& previous) {
  if (clients_.empty()) return;
  const Broker& leader = at(broker);
  const Leadership& begun = leader.state(partition).now;
  const PartitionLog& log = leader.log(partition);
  Ledger::Lost acknowledged = acknowledged_.begins(partition, begun.epoch, log);
  if (previous.leader != kNobody && previous.leader != broker) {
    constexpr Duration kFollowerTime = std::chrono::microseconds(200);  // to append, and to form its next request
    const Duration fetch_cycle = world.link_condition(previous.leader, broker).latency +
                                 world.link_condition(broker, previous.leader).latency + kFollowerTime;
    const Time fetched = client_time(world.now()) - (clock_of(world, broker) - leader.fetched_at(partition));
    for (Client& client : clients_) {
      auto* const producers = get_if<Producers>(&client);
      if (producers == nullptr) continue;
      const std::int64_t records = producers->draw_unreplicated(partition, previous.leader, fetched, fetch_cycle);
      if (records > 0) acknowledged[Acks::kLeader] += records;
    }
  }
  lost(acknowledged, partition, /*read=*/false, previous == begun ? std::optional(broker) : std::nullopt);
  lost(read_.begins(partition, begun.epoch, log), partition, /*read=*/true);
  tracker_.elected(client_time(world.now()), partition, log);
}

}  // namespace kraftsim::data
