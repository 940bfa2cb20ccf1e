// ClientReasons: reports why a group of producers or consumers cannot use a partition. Clients retry several times a
// second, so a reason that repeats is reported once a second.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/model/data/client_effects.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/host/reason.hpp"

namespace kraftsim::data {

class ClientReasons {
 public:
  ClientReasons(std::int32_t client, const cluster::DataClients& clients, std::size_t partitions);

  /// How a connection ended.
  struct Loss {
    Disconnect why{};
    std::optional<kraft::Duration> attempt{};  // its duration, if the connection never became ready
    bool records_expired = false;              // their delivery timeout was the deadline of a request
  };

  /// A request for these partitions failed with its connection.
  void disconnected(const std::vector<PartitionIndex>& partitions, NodeId broker, const Loss& loss, ClientStep& step);
  /// The sender thread has slept through the deadline of a request. `key` is that of the buffer, if it is full.
  void overslept(NodeId broker, kraft::Duration late, const char* key, ClientStep& step) const;
  void rejected(PartitionIndex partition, NodeId broker, Error error, ClientStep& step);
  void leaderless(PartitionIndex partition, ClientStep& step);
  /// The broker's high watermark has stopped, and the consumer waits for it because of this setting.
  void held_back(PartitionIndex partition, NodeId broker, const char* key, ClientStep& step);
  void buffer_full(PartitionIndex partition, const char* key, ClientStep& step);
  void delivery_timed_out(PartitionIndex partition, ClientStep& step);
  void retries_exhausted(PartitionIndex partition, ClientStep& step);
  void recovered(PartitionIndex partition) { reported(partition).clear(); }

 private:
  struct Cause {
    cluster::Reason::Kind kind{};
    Error error = Error::kNone;
    NodeId broker = kNobody;
    friend bool operator==(const Cause&, const Cause&) = default;
  };
  using Reported = std::vector<std::pair<Cause, kraft::Time>>;

  [[nodiscard]] Reported& reported(PartitionIndex partition) {
    return reported_[static_cast<std::size_t>(partition.value())];
  }
  /// Remembers the cause, and returns whether it has yet to be reported.
  [[nodiscard]] bool is_new(kraft::Time now, PartitionIndex partition, const Cause& cause);
  /// Adds the reason to the step's facts and returns it for the caller to complete.
  cluster::Reason& report(PartitionIndex partition, const Cause& cause, ClientStep& step) const;

  std::int32_t client_;
  const char* request_;
  ClientConfig config_;
  std::vector<Reported> reported_;  // by partition
};

}  // namespace kraftsim::data
