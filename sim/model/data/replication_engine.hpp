// The seam between the data plane and a broker that replicates with Kafka's code.
// The clients, the network and the measures are the same as with the native ReplicaManager.
#pragma once

#include <vector>

#include "sim/model/data/replica_manager.hpp"
#include "sim/model/faults/fault_process.hpp"

namespace kraftsim::data {

/// Stands for one broker and its topic logs, across restarts. It is stepped only while it `runs`.
class ReplicationEngine {
 public:
  /// The fetchers' requests and closed connections are those of the channel kKafkaFetcher. `isrs` stays empty.
  using Effects = ReplicaManager::Effects;

  /// What the measures read of a partition of the initial topics.
  struct Replica {
    PartitionLog log{};
    PartitionState state{};  // only `now` and `replicas`
    Time fetched_at{};
  };

  ReplicationEngine() = default;
  ReplicationEngine(const ReplicationEngine&) = delete;
  ReplicationEngine& operator=(const ReplicationEngine&) = delete;
  ReplicationEngine(ReplicationEngine&&) = delete;
  ReplicationEngine& operator=(ReplicationEngine&&) = delete;
  virtual ~ReplicationEngine() = default;

  /// Applies the metadata that the broker's Raft client has committed.
  virtual void publish(Time now, Effects& fx) = 0;
  virtual void receive(Time now, const Caller& from, const Message& message, Effects& fx) = 0;
  virtual void connection_lost(Time now, NodeId leader, Effects& fx) = 0;
  virtual void tick(Time now, Effects& fx) = 0;
  /// The process is gone, if it ran, and the disk is as `how` leaves it. Later writes than `written_back` are still in
  /// the page cache, unless they were synced.
  virtual void end(Time now, const cluster::CrashFault& how, Time written_back) = 0;

  [[nodiscard]] virtual bool runs() const = 0;
  /// It accepts connections.
  [[nodiscard]] virtual bool is_open() const = 0;
  [[nodiscard]] virtual Time wake_at() const = 0;
  [[nodiscard]] virtual const Replica& replica(PartitionIndex partition) const = 0;
  /// The partitions whose high watermark it has advanced as their leader since the last call.
  [[nodiscard]] virtual std::vector<PartitionIndex> take_advanced() = 0;
  /// The partitions whose leadership it has learnt or taken up since the last call.
  [[nodiscard]] virtual std::vector<PartitionIndex> take_changed() = 0;
};

}  // namespace kraftsim::data
