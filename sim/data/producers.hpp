// Producers: those of one load, which write to the same partitions at the same pace, in step, and so are one to
// simulate (Kafka's KafkaProducer with its RecordAccumulator and Sender).
//
// What they go through is told by partition: it stands from when the oldest record that nobody has acknowledged was
// sent, until it is. With acks=0 the same is measured at the leader: until it appends a record again.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/periodic.hpp"
#include "sim/data/client_metadata.hpp"
#include "sim/data/client_reasons.hpp"
#include "sim/data/message.hpp"

namespace kraftsim::data {

class Producers {
 public:
  Producers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers);

  /// The partition has its first leader.
  void created(Time now, PartitionIndex index);
  /// A leader has appended the records of an acks=0 request. For measurement only: a real producer is not told.
  void appended(Time now, std::int64_t request, PartitionIndex index, ClientEffects& fx);
  void receive(Time now, NodeId broker, const Message& answer, ClientEffects& fx);
  void connection_lost(Time now, NodeId broker, Disconnect why, ClientEffects& fx);
  void tick(Time now, ClientEffects& fx);
  [[nodiscard]] Time wake_at() const;

  void reschedule(Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(next_write_, "write", these_.every, now, next_run);
    metadata_.reschedule(now, next_run);
  }
 private:
  struct Written {
    Time at{};
    std::int64_t records = 0;
  };
  struct Partition {
    std::deque<Written> queue;
    bool in_flight = false;
    std::size_t sent = 0;  // so many of the queue are in the request under way
    Time retry_at{};
    LeaderEpoch tried{-1};  // with the leader of that epoch; a newer one is tried at once (KIP-951)
    int failures = 0;
    std::int64_t retries = 0;  // of the records that were sent last; a failure to connect is none
    // ---- measurement ----
    Time expected_at = kraft::kNever;     // from then on records are written even if no leader was ever known
    std::optional<Time> waiting_since{};  // the first write that no success has followed
    std::int64_t last_sent = 0;           // acks=0: request ids
    std::int64_t last_appended = 0;
    bool stands = false;
  };
  struct Request {
    NodeId broker;
    Time deadline{};
    std::vector<PartitionIndex> partitions{};
  };

  [[nodiscard]] Partition& at(PartitionIndex index) { return partitions_[static_cast<std::size_t>(index.value())]; }
  void write(Time now);
  void expire(Time now, PartitionIndex index, ClientEffects& fx);
  void detect_stall(Time now, PartitionIndex index, ClientEffects& fx);
  void send_to(Time now, NodeId leader, ProduceRequest request, ClientEffects& fx);
  void send(Time now, ClientEffects& fx);
  void produced(Time now, NodeId broker, const Produced& result, ClientEffects& fx);
  void retry(Time now, PartitionIndex index, bool was_sent, ClientEffects& fx);
  [[nodiscard]] Time sends_at(PartitionIndex index) const;
  [[nodiscard]] std::optional<NodeId> silent(Time now) const;
  void fail(Time now, NodeId broker, Disconnect why, ClientEffects& fx);
  [[nodiscard]] static std::int64_t sent_records(const Partition& partition);
  static void dequeue_sent(Partition& partition);
  void succeeded(Time now, PartitionIndex index, ClientEffects& fx);

  std::int32_t client_;
  cluster::DataClients these_;
  ClientConfig config_;
  ClientMetadata metadata_;
  ClientReasons reasons_;
  std::vector<Partition> partitions_;  // by index
  std::map<std::int64_t, Request> requests_;
  std::set<NodeId> disconnected_;  // acks=0: records for these brokers stay queued until a connection is ready
  std::int64_t last_id_ = 0;
  Time next_write_{};
  Time next_probe_{};
};

}  // namespace kraftsim::data
