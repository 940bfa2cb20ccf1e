// An external Raft client as the cluster sees it. The news for the thread above come from the same code as a native
// client's, applied to the mirrored state.
#include <memory>
#include <utility>

#include "core/node/raft_client_impl.hpp"
#include "sim/model/kafka_engine/detail/raft_adapter.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {
namespace raft_client {

/// The part of kraft::raft::Replica's interface that BasicRaftClient uses.
class ReplicaFacade {
 public:
  ReplicaFacade(RaftAdapter& adapter, const ReplicaState& state) : adapter_(&adapter), state_(&state) {}

  void step(kraft::Time now, const kraft::raft::Input& input, kraft::raft::Effects& effects) {
    adapter_->step(now, input, effects);
  }
  [[nodiscard]] kraft::raft::Role role() const { return state_->role; }
  [[nodiscard]] kraft::Epoch epoch() const { return state_->epoch; }
  [[nodiscard]] std::optional<kraft::NodeId> leader_id() const { return state_->leader_id; }
  [[nodiscard]] std::optional<kraft::Offset> high_watermark() const { return state_->high_watermark; }
  [[nodiscard]] kraft::Offset next_append_offset() const { return state_->next_append_offset; }
  [[nodiscard]] const kraft::raft::Log& log() const { return state_->storage.log; }
  [[nodiscard]] const kraft::raft::VoterHistory& voter_history() const { return state_->voter_history; }
  [[nodiscard]] const std::vector<kraft::records::SnapshotRef>& snapshots() const { return state_->storage.snapshots; }
  [[nodiscard]] const kraft::records::Snapshot* latest_snapshot() const {
    return snapshots().empty() || snapshots().back()->is_bootstrap() ? nullptr : snapshots().back().get();
  }

 private:
  RaftAdapter* adapter_;
  const ReplicaState* state_;
};

class EngineRaftClient final : public RaftClient {
 public:
  EngineRaftClient(std::shared_ptr<Session> session, const NodeStart& start, const kraft::raft::Durable& disk,
                   kraft::Time now)
      : adapter_(std::move(session), mutable_state(), start, disk, now), client_(ReplicaFacade(adapter_, state())) {}

  void step(kraft::Time now, kraft::raft::Input&& input, kraft::node::RaftEffects& effects) override {
    // Records that are in the log already must not start the linger time of the next batch.
    const auto* append = get_if<kraft::raft::Append>(&input);
    if (append != nullptr && adapter_.is_written(*append)) return adapter_.step(now, input, effects.raft);
    client_.step(now, std::move(input), effects);
  }

  void reseed(kraft::Time now, std::uint64_t seed) override { adapter_.reseed(now, seed); }

  void lose_connection(kraft::Time now, Connection connection, kraft::node::RaftEffects& effects) override {
    adapter_.lose(connection);
    client_.step(now, kraft::raft::Tick{}, effects);
  }

 private:
  RaftAdapter adapter_;
  kraft::node::BasicRaftClient<ReplicaFacade> client_;
};

}  // namespace raft_client

std::shared_ptr<RaftClient> start_raft_client(const std::shared_ptr<Session>& session, const NodeStart& start,
                                              const kraft::raft::Durable& disk, kraft::Time now) {
  return std::make_shared<raft_client::EngineRaftClient>(session, start, disk, now);
}

}  // namespace kraftsim::external
