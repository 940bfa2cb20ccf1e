// Steps the replication code of one broker through the engine protocol.
// The engine keeps the topic logs in a directory, which this class hands from each process to the next.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/data/replication_engine.hpp"
#include "sim/model/kafka_engine/engine_channel.hpp"
#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kraft/replication/replica_update.hpp"

namespace kraftsim::kraft_host {

/// The engine is stepped only on the data plane's thread. Inputs from other threads wait for `tick`.
class KafkaReplicas final : public data::ReplicationEngine {
 public:
  using Names = std::vector<std::pair<std::string, kraft::PartitionId>>;

  /// `in_use` has the partitions of the initial topics, by index.
  KafkaReplicas(std::shared_ptr<external::Session> session, kraft::NodeId self, Names in_use,
                const cluster::Workload& workload);

  /// To be called between the start of the Raft client and that of the lifecycle manager.
  void start(kraft::Time now, const cluster::NodeSpec& node);
  /// The broker has been unfenced, and accepts connections. False if it did so before.
  bool open();
  /// Flushes and closes the logs.
  void shut_down(kraft::Time now);

  // ---- inputs from other threads ----
  void receive(const kraft::node::Rpc& response) { post(response); }
  void disconnected(const kraft::node::Disconnected& connection) { post(connection); }
  /// The broker receives requests that the engine generates from this seed.
  void administer(std::uint64_t seed) { post(seed); }

  /// Whether it has been stepped since the last call.
  [[nodiscard]] bool take_stepped() { return std::exchange(was_stepped_, false); }
  /// The AlterPartition requests and closed connections since the last call.
  [[nodiscard]] kraft::node::Effects take_for_controller();
  [[nodiscard]] std::vector<ReplicaUpdate> take_updates() { return std::exchange(updates_, {}); }
  [[nodiscard]] bool is_open() const override { return process_ && process_->is_open; }

  void publish(kraft::Time now, Effects& fx) override;
  void receive(kraft::Time now, const data::Caller& from, const data::Message& message, Effects& fx) override;
  void connection_lost(kraft::Time now, kraft::NodeId leader, Effects& fx) override;
  void tick(kraft::Time now, Effects& fx) override;
  void end(kraft::Time now, const cluster::CrashFault& how, kraft::Time written_back) override;
  [[nodiscard]] bool runs() const override { return process_ != nullptr; }
  [[nodiscard]] kraft::Time wake_at() const override;
  [[nodiscard]] const Replica& replica(data::PartitionIndex partition) const override {
    return replicas_.at(static_cast<std::size_t>(partition.value()));
  }
  [[nodiscard]] std::vector<data::PartitionIndex> take_advanced() override { return std::exchange(advanced_, {}); }
  [[nodiscard]] std::vector<data::PartitionIndex> take_changed() override { return std::exchange(changed_, {}); }

 private:
  struct Opened {};
  using Input = kraft::Variant<Opened, kraft::node::Rpc, kraft::node::Disconnected, std::uint64_t>;

  /// A request that the engine has not answered.
  struct Request {
    data::Caller from;
    data::Message message;
  };

  /// What ends with the broker's process.
  struct Process {
    external::EngineChannel channel;
    kraft::CorrelationId next_correlation_id;
    data::ReplicaConfig config;
    std::vector<kraft::LeaderEpoch> led;  // by partition: the last epoch in which it has served as the leader
    std::deque<Input> inbox{};
    std::map<std::int64_t, Request> requests{};  // by token
    std::int64_t last_token = 0;
    kraft::Time wake_at = kraft::kNever;
    bool is_open = false;
  };

  /// The writes since `since` that were not synced are lost, or only some of them.
  struct PowerLoss {
    kraft::Time since = kraft::kNever;
    bool is_partial = false;
  };

  void post(Input input);
  void handle(kraft::Time now, const Input& input, Effects& fx);
  void stop(kraft::Time now, bool is_clean);
  void call(kraft::Time now, external::FieldWriter& event, Effects& fx);
  void apply(kraft::Time now, const external::Effect& effect, Effects& fx);
  void read_replica(kraft::Time now, external::FieldReader& in, Effects& fx);
  void read_response(external::FieldReader& in, Effects& fx);
  void read_fetch_problem(external::FieldReader& in, Effects& fx) const;
  void note_leadership(data::PartitionIndex partition, Effects& fx);

  std::shared_ptr<external::Session> session_;
  kraft::NodeId self_;
  Names in_use_;
  std::vector<std::string> client_racks_;
  std::vector<Replica> replicas_;  // by index
  std::string directory_;          // empty: the next process starts without logs
  kraft::Time unsynced_until_{};   // the end of the last process, unless that was clean
  PowerLoss power_loss_;           // that the next process finds
  std::unique_ptr<Process> process_;
  std::vector<data::PartitionIndex> advanced_;
  std::vector<data::PartitionIndex> changed_;
  std::vector<ReplicaUpdate> updates_;
  bool was_stepped_ = false;
};

}  // namespace kraftsim::kraft_host
