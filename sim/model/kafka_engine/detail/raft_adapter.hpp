// Steps an external Raft client as if it were a kraft::raft::Replica.
//
// It turns each input into protocol operations, and the engine's effects into those of core/raft/step.hpp.
// All writes of a step form one Persist. Messages that follow the first sync wait in it, and the others leave at once.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "sim/model/kafka_engine/detail/message_codec.hpp"
#include "sim/model/kafka_engine/detail/network_client.hpp"
#include "sim/model/kafka_engine/detail/replica_mirror.hpp"
#include "sim/model/kafka_engine/detail/transition_reasons.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {

class RaftAdapter {
 public:
  /// Starts the node. `state` must outlive the adapter.
  RaftAdapter(std::shared_ptr<Session> session, ReplicaState& state, const NodeStart& start,
              const kraft::raft::Durable& disk, kraft::Time now);

  void step(kraft::Time now, const kraft::raft::Input& input, kraft::raft::Effects& effects);
  /// Fails the requests on the connection. The next Tick tells the Raft client.
  void lose(Connection connection) { network_.lose(connection); }
  void reseed(kraft::Time now, std::uint64_t seed);
  /// True if the engine's own controller appended these records, and they have reached the log already.
  [[nodiscard]] bool is_written(const kraft::raft::Append& append) const;

 private:
  struct Turn {
    kraft::Time now;
    kraft::raft::Effects& effects;

    [[nodiscard]] bool syncs() const { return effects.persist && effects.persist->sync; }
  };

  // ---- inputs ----
  void handle(const Turn& turn, const kraft::raft::Receive& input);
  void handle(const Turn& turn, const kraft::raft::Tick& input);
  void handle(const Turn& turn, const kraft::raft::Persisted& input);
  void handle(const Turn& turn, const kraft::raft::Append& input);
  void handle(const Turn& turn, const kraft::raft::Disconnected& input);
  void handle(const Turn& turn, const kraft::raft::Shutdown& input);
  void handle(const Turn& turn, const kraft::raft::Resign& input);
  void handle(const Turn& turn, const kraft::raft::CreateSnapshot& input);
  void deliver_response(const Turn& turn, const WireRequest& request, const kraft::raft::Message& response);
  void poll(const Turn& turn);

  // ---- effects ----
  void call(const Turn& turn, Operation operation, FieldWriter& body);
  void apply(const Turn& turn, const Effect& effect);
  void send_request(const Turn& turn, FieldReader& in);
  void send_response(const Turn& turn, FieldReader& in);
  void read_role(const Turn& turn, FieldReader& in);
  void read_voters(const Turn& turn, FieldReader& in);
  void read_state(const Turn& turn, FieldReader& in);
  static void send(const Turn& turn, kraft::raft::Message&& message);
  static void sync(const Turn& turn);

  std::shared_ptr<Session> session_;
  ReplicaState* state_;
  ReplicaMirror mirror_;
  MessageCodec codec_;
  NetworkClient network_;
  TransitionReasons reasons_;
  bool runs_controller_;
  std::optional<kraft::raft::Effects> start_effects_;  // until the first Tick
  std::map<std::int64_t, WireRequest> unanswered_;     // by token
  std::int64_t last_token_ = 0;
  kraft::Time engine_wake_at_ = kraft::kNever;
  bool syncing_ = false;  // between a Persist with a sync and its Persisted
  bool stopped_ = false;
};

}  // namespace kraftsim::external
