// ClientMetadata: what a producer or a consumer knows of who leads the partitions, and when it asks anew (Kafka's
// client class Metadata, with NetworkClient.leastLoadedNode).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/periodic.hpp"
#include "core/base/time.hpp"
#include "sim/cluster/known_brokers.hpp"
#include "sim/data/client_effects.hpp"
#include "sim/data/config.hpp"
#include "sim/data/message.hpp"

namespace kraftsim::data {

using kraft::Duration;
using kraft::Time;

class ClientMetadata {
 public:
  ClientMetadata(std::int32_t client, const ClientConfig& config, const std::vector<NodeId>& bootstrap,
                 std::size_t partitions)
      : client_(client), config_(config), brokers_(bootstrap, config.rebootstraps), partitions_(partitions) {}

  [[nodiscard]] const Leadership& leadership(PartitionIndex partition) const {
    return partitions_.at(static_cast<std::size_t>(partition.value()));
  }
  /// Takes the current leader from an error response that can carry one (KIP-951). True if it is news.
  bool take_hint(PartitionIndex partition, Error error, const Leadership& leadership);

  /// Something is wrong with what it knows: it asks as soon as it may.
  void want() { wanted_ = true; }
  /// A Metadata request may be sent now.
  [[nodiscard]] bool is_due(Time now) const { return !asked_ && now >= wake_at() && !brokers_.all().empty(); }
  /// Whom to ask now, if anybody: of the brokers that it is connected to, the one with the fewest requests under way
  /// (`busy`).
  [[nodiscard]] std::optional<NodeId> ask(Time now, const std::map<NodeId, int>& busy);
  void answered(Time now, const MetadataResponse& response, ClientEffects& fx);
  /// The broker that was asked and has not answered in time (request.timeout.ms): its connection is to be closed.
  [[nodiscard]] std::optional<NodeId> silent(Time now) const { return now < due_ ? std::nullopt : asked_; }
  /// The connection to that broker is gone, and with it whatever was asked there. Any disconnect triggers a refresh.
  void failed(Time now, NodeId broker, Disconnect why, ClientEffects& fx);
  void heard_from(NodeId broker) {
    gone_.erase(broker);
    brokers_.heard_from(broker);
  }
  [[nodiscard]] Time wake_at() const;
  void reschedule(Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(expires_at_, "metadata refresh", config_.metadata_max_age, now, next_run);
  }

 private:
  bool hear(PartitionIndex partition, const Leadership& leadership);

  std::int32_t client_;
  ClientConfig config_;
  cluster::KnownBrokers brokers_;
  std::set<NodeId> gone_;               // whose connection was lost, and who has said nothing since
  std::vector<Leadership> partitions_;  // by index
  bool wanted_ = true;
  std::optional<NodeId> asked_;
  Time due_{};            // not asked before; of a request under way: until then an answer is waited for
  Time expires_at_{};     // by metadata.max.age.ms
  int fruitless_ = 0;     // answers in a row that said nothing new, and requests that failed
  std::size_t turn_ = 0;  // of the brokers, to go round among those that are alike
};

}  // namespace kraftsim::data
