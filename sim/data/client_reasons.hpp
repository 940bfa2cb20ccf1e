// ClientReasons: reports why a group of producers or consumers cannot use a partition. Clients retry several times a
// second, so a reason that repeats is reported once until the partition recovers.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/reason.hpp"
#include "sim/data/client_effects.hpp"
#include "sim/data/config.hpp"

namespace kraftsim::data {

class ClientReasons {
 public:
  ClientReasons(std::int32_t client, const cluster::DataClients& clients);

  /// A request for these partitions failed with its connection.
  void disconnected(const std::vector<PartitionIndex>& partitions, NodeId broker, Disconnect why, ClientEffects& fx);
  void rejected(PartitionIndex partition, NodeId broker, Error error, ClientEffects& fx);
  void leaderless(PartitionIndex partition, ClientEffects& fx);
  /// The high watermark has stopped because the ISR is too small.
  void under_min_isr(PartitionIndex partition, NodeId broker, ClientEffects& fx);
  void buffer_full(PartitionIndex partition, const char* key, ClientEffects& fx);
  void delivery_timed_out(PartitionIndex partition, ClientEffects& fx);
  void retries_exhausted(PartitionIndex partition, ClientEffects& fx);
  void recovered(PartitionIndex partition) { reported(partition).clear(); }

 private:
  struct Cause {
    cluster::Reason::Kind kind{};
    Error error = Error::kNone;
    NodeId broker = kNobody;
    friend bool operator==(const Cause&, const Cause&) = default;
  };

  [[nodiscard]] std::vector<Cause>& reported(PartitionIndex partition) {
    return reported_[static_cast<std::size_t>(partition.value())];
  }
  /// Remembers the cause, and returns whether it has yet to be reported.
  [[nodiscard]] bool is_new(PartitionIndex partition, const Cause& cause);
  /// Adds the reason to `fx` and returns it for the caller to complete.
  cluster::Reason& report(PartitionIndex partition, const Cause& cause, ClientEffects& fx) const;

  std::int32_t client_;
  const char* request_;
  ClientConfig config_;
  std::vector<std::vector<Cause>> reported_;  // by partition
};

}  // namespace kraftsim::data
