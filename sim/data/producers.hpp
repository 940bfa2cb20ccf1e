// Producers: those of one load, which write to the same partitions at the same pace, in step, and so are one to
// simulate (Kafka's KafkaProducer with its RecordAccumulator and Sender, or librdkafka's producer).
//
// What they go through is told by partition: it stands from when the oldest record that nobody has acknowledged was
// sent, until it is. With acks=0 the same is measured at the leader: until it appends a record again.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/periodic.hpp"
#include "sim/data/client_metadata.hpp"
#include "sim/data/client_reasons.hpp"
#include "sim/data/message.hpp"
#include "sim/data/producer_buffer.hpp"
#include "sim/engine/reseed.hpp"

namespace kraftsim::data {

class Producers {
 public:
  Producers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers,
            std::uint64_t seed);

  /// The partition has its first leader.
  void created(Time now, PartitionIndex index);
  /// A leader has appended the records of an acks=0 request. For measurement only: a real producer is not told.
  void appended(ClientStep& step, std::int64_t request, PartitionIndex index);
  void receive(ClientStep& step, Endpoint from, const Message& answer);
  void connection_lost(ClientStep& step, Endpoint endpoint, Disconnect why);
  void tick(ClientStep& step);
  /// Their host has lost power, and with it the records in their buffers. The next tick is that of a new process.
  void crashed(ClientStep& step);
  [[nodiscard]] Time wake_at() const;

  void reschedule(Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(next_write_, "write", these_.every, now, next_run);
    metadata_.reschedule(now, next_run);
  }
  void reseed(const engine::Reseed& reseed) { connections_.reseed(reseed); }

 private:
  struct Written {
    Time at{};
    std::int64_t records = 0;
  };
  struct Partition {
    std::deque<Written> queue;
    bool in_flight = false;
    std::size_t sent = 0;  // so many of the queue are in the request under way
    NodeId sent_to = kNobody;
    /// librdkafka sends later records behind a request that waits, so its oldest request on the connection is this old.
    std::optional<Time> pipelined_since{};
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
    std::vector<PartitionIndex> partitions{};
  };

  [[nodiscard]] Partition& at(PartitionIndex index) { return partitions_[static_cast<std::size_t>(index.value())]; }
  bool write(ClientStep& step);
  void block(ClientStep& step);
  bool expire(ClientStep& step, PartitionIndex index);
  void detect_stall(ClientStep& step, PartitionIndex index);
  void check_timeouts(ClientStep& step);
  [[nodiscard]] Time timeouts_checked_at() const;
  void send_to(ClientStep& step, NodeId leader, ProduceRequest request);
  void send(ClientStep& step);
  void follow_leaders();
  void produced(ClientStep& step, NodeId broker, const Produced& result);
  void retry(ClientStep& step, PartitionIndex index);
  [[nodiscard]] Time sends_at(PartitionIndex index) const;
  void fail(ClientStep& step, NodeId broker, Disconnect why);
  void fail_records(ClientStep& step, std::int64_t records) const;
  [[nodiscard]] static std::int64_t sent_records(const Partition& partition);
  /// Removes the oldest write, and returns its number of records.
  std::int64_t dequeue(Partition& partition);
  void dequeue_sent(Partition& partition);
  /// As `dequeue_sent`, for records that have not failed.
  void release_sent(ClientStep& step, Partition& partition);
  void succeeded(ClientStep& step, PartitionIndex index);

  std::int32_t client_;
  cluster::DataClients these_;
  ClientConfig config_;
  ClientConnections connections_;
  ClientMetadata metadata_;
  ClientReasons reasons_;
  ProducerBuffer buffer_;
  std::vector<Partition> partitions_;  // by index
  std::map<std::int64_t, Request> requests_;
  std::optional<Time> blocked_since_;  // the application waits for space for its present record
  Time last_woken_{};                  // the Java client's sender thread
  Time next_write_{};
  Time next_probe_{};
};

}  // namespace kraftsim::data
