// Consumers: those of one load, each of which reads all the partitions that are its own; what one of them goes through
// where a partition is led, all do, and so they are one to simulate (Kafka's KafkaConsumer with its Fetcher). There are
// no groups and no rebalances.
//
// A partition stands from when its next records were due.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/base/periodic.hpp"
#include "sim/data/client_metadata.hpp"
#include "sim/data/client_reasons.hpp"

namespace kraftsim::data {

class Consumers {
 public:
  Consumers(std::int32_t client, const cluster::DataClients& these, const std::vector<NodeId>& brokers);

  /// The partition has its first leader.
  void created(Time now, PartitionIndex index);
  void receive(Time now, NodeId broker, const Message& answer, ClientEffects& fx);
  void connection_lost(Time now, NodeId broker, Disconnect why, ClientEffects& fx);
  void tick(Time now, ClientEffects& fx);
  [[nodiscard]] Time wake_at() const;

  void reschedule(Time now, const kraft::NextRun& next_run) { metadata_.reschedule(now, next_run); }
 private:
  struct Partition {
    Offset position{0};
    Time fine_at{};  // nothing was in the way of its records then
    Duration pace{};  // from one such time to the next, as of late
    bool known = false;  // it has been read before
    Time expected_at = kraft::kNever;  // by then it should have been
    bool stands = false;
    Time retry_at{};
  };
  struct Request {  // one at a time to each broker
    std::int64_t id = 0;
    Time deadline{};
    std::vector<PartitionIndex> partitions{};
    std::vector<Offset> offsets{};  // the position of each when the request was sent
  };

  void detect_stalls(Time now, ClientEffects& fx);
  void fetch(Time now, ClientEffects& fx);
  void fetched(Time now, NodeId broker, const Fetched& result, ClientEffects& fx);
  [[nodiscard]] std::optional<NodeId> silent(Time now) const;
  void fail(Time now, NodeId broker, Disconnect why, ClientEffects& fx);

  std::int32_t client_;
  ClientConfig config_;
  ClientMetadata metadata_;
  ClientReasons reasons_;
  std::vector<Partition> partitions_;  // by index
  std::map<NodeId, Request> requests_;
  std::int64_t last_id_ = 0;
  Time next_look_{};
};

}  // namespace kraftsim::data
