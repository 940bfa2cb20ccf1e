// Broker: the half of a broker that speaks to the controller. It keeps the broker registered and unfenced, carries its
// clients' requests there, and asks for ISRs, each kind on a connection of its own.
//
// What the broker's other threads know, it is shown at each step (`Surroundings`): who leads the quorum, and how far
// the metadata is applied. It must not decide anything about metadata: it asks.
#pragma once

#include <memory>
#include <optional>

#include "core/node/alter_partition_manager.hpp"
#include "core/node/assignments_manager.hpp"
#include "core/node/broker_lifecycle.hpp"
#include "core/node/config.hpp"
#include "core/node/controller_channel.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

class Broker {
 public:
  /// What other threads of the process know at the moment (in Kafka, volatile fields of theirs).
  struct Surroundings {
    std::optional<NodeId> leader_id;  // as its own Raft replica knows it
    const metadata::Image& image;     // what it has applied
    bool loading_logs = false;        // its log manager has not finished starting
  };

  /// Starts a new process of a broker at `now`; step `Tick` right after. `incarnation_id` is new at every start;
  /// `previous` is the epoch of the last process, if that ended cleanly and the host kept it (.kafka_cleanshutdown).
  /// `lifecycle` replaces the built-in one. Copies of the broker share it.
  Broker(const BrokerConfig& config, NodeId self, Uuid incarnation_id, Time now,
         std::optional<BrokerEpoch> previous = {}, std::shared_ptr<Lifecycle> lifecycle = {});

  /// Consumes one input; `effects` must be clear. See step.hpp for what the host then owes. A request received is a
  /// client's: it is forwarded, and the controller's answer given back.
  void step(Time now, Input&& input, const Surroundings& known, Effects& effects);
  /// See BrokerLifecycle::align_heartbeats; it changes `wake_at`. A lifecycle of the host's keeps its own schedule.
  void align_heartbeats(Time at) {
    if (replacement_) return;
    lifecycle_.align_heartbeats(at);
    wake_at_ = next_deadline();
  }

  // ---- views ----
  [[nodiscard]] Time heartbeat_at() const { return lifecycle_.heartbeat_at(); }
  /// Once it is SHUTTING_DOWN, the process ends as soon as its Raft thread has.
  [[nodiscard]] BrokerState state() const { return lifecycle().state(); }
  /// None before the registration was accepted.
  [[nodiscard]] std::optional<BrokerEpoch> broker_epoch() const { return lifecycle().broker_epoch(); }
  /// As the controller last said.
  [[nodiscard]] bool is_fenced() const { return lifecycle().is_fenced(); }
  /// In which log directory its replica of the partition lies; `image`: what it has applied.
  [[nodiscard]] DirectoryId directory_of(const metadata::TopicPartition& id, const metadata::Image& image) const {
    return directories_.directory_of(id, image);
  }
  [[nodiscard]] Time wake_at() const { return wake_at_; }

 private:
  [[nodiscard]] Lifecycle& lifecycle() { return replacement_ ? *replacement_ : lifecycle_; }
  [[nodiscard]] const Lifecycle& lifecycle() const {
    if (replacement_) return *replacement_;
    return lifecycle_;
  }
  [[nodiscard]] Time next_deadline() const;
  void receive(Time now, Rpc&& rpc, Effects& effects);
  void sign(Body& body) const;
  void answer(ControllerChannel::Result&& result, Effects& effects) const;
  void converse(Time now, const Surroundings& known, Effects& effects);
  void tell_directories(Time now, const Surroundings& known, Effects& effects);

  NodeId self_;
  BrokerLifecycle lifecycle_;
  std::shared_ptr<Lifecycle> replacement_;
  ControllerChannel heartbeats_;  // and the registration
  ControllerChannel forwarding_;  // clients' requests
  ControllerChannel altering_;
  ControllerChannel assigning_;
  AlterPartitionManager isrs_;
  AssignmentsManager directories_;
  CorrelationId next_correlation_id_;
  Time wake_at_ = next_deadline();  // updated at the end of `step`, the only function that changes the members above
};

/// "RUNNING e57".
[[nodiscard]] std::string line(const Broker& broker);

}  // namespace kraft::node
