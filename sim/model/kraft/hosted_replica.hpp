// A node's Raft client, native or external.
// The cluster and the invariants read either through the accessors here, which match those of kraft::raft::Replica.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/node/raft_client.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::kraft_host {

class HostedReplica {
 public:
  explicit HostedReplica(kraft::node::RaftClient&& client) : native_(std::move(client)) {}
  explicit HostedReplica(std::shared_ptr<external::RaftClient> client) : external_(std::move(client)) {}

  void step(kraft::Time now, kraft::raft::Input&& input, kraft::node::RaftEffects& effects) {
    native_ ? native_->step(now, std::move(input), effects) : external_->step(now, std::move(input), effects);
  }
  void step(kraft::Time now, const kraft::raft::Message& message, kraft::node::RaftEffects& effects) {
    native_ ? native_->step(now, message, effects) : step_external(now, message, effects);
  }
  /// An external client keeps its schedule.
  void reschedule(kraft::Time now, const kraft::NextRun& next_run) {
    if (native_) native_->reschedule(now, next_run);
  }
  void reseed(kraft::Time now, std::uint64_t seed) {
    native_ ? native_->set_rng(kraft::Rng(seed)) : external_->reseed(now, seed);
  }
  /// nullptr for an external client.
  [[nodiscard]] const kraft::raft::Replica* native_replica() const { return native_ ? &own() : nullptr; }
  /// nullptr for a native client.
  [[nodiscard]] external::RaftClient* external_client() const { return external_.shared().get(); }

  [[nodiscard]] const kraft::raft::Config& config() const { return native_ ? own().config() : other().config; }
  [[nodiscard]] const kraft::raft::ReplicaKey& self() const { return native_ ? own().self() : other().self; }
  [[nodiscard]] const kraft::raft::VoterSet& voters() const { return native_ ? own().voters() : other().voters; }
  [[nodiscard]] const kraft::raft::VoterHistory& voter_history() const {
    return native_ ? own().voter_history() : other().voter_history;
  }
  [[nodiscard]] const kraft::raft::VoterSet& configured_voters() const {
    return native_ ? own().configured_voters() : other().configured_voters;
  }
  [[nodiscard]] bool is_voter() const { return native_ ? own().is_voter() : other().is_voter; }
  [[nodiscard]] kraft::raft::Role role() const { return native_ ? own().role() : other().role; }
  [[nodiscard]] kraft::Epoch epoch() const { return native_ ? own().epoch() : other().epoch; }
  [[nodiscard]] std::optional<kraft::NodeId> leader_id() const {
    return native_ ? own().leader_id() : other().leader_id;
  }
  [[nodiscard]] const kraft::raft::Log& log() const { return native_ ? own().log() : other().storage.log; }
  [[nodiscard]] const std::vector<kraft::records::SnapshotRef>& snapshots() const {
    return native_ ? own().snapshots() : other().storage.snapshots;
  }
  [[nodiscard]] std::optional<kraft::Offset> high_watermark() const {
    return native_ ? own().high_watermark() : other().high_watermark;
  }
  [[nodiscard]] kraft::Offset next_append_offset() const {
    return native_ ? own().next_append_offset() : other().next_append_offset;
  }
  [[nodiscard]] kraft::Offset epoch_start_offset() const {
    return native_ ? own().epoch_start_offset() : other().epoch_start_offset;
  }
  [[nodiscard]] kraft::Time wake_at() const { return native_ ? own().wake_at() : other().wake_at; }

 private:
  /// Out of line, so that native steps do not set up a stack frame for the copy of the message.
  [[gnu::noinline]] void step_external(kraft::Time now, const kraft::raft::Message& message,
                                       kraft::node::RaftEffects& effects) {
    external_->step(now, kraft::raft::Receive{message}, effects);
  }
  // NOLINTNEXTLINE(bugprone-unchecked-optional-access): every caller checks.
  [[nodiscard]] const kraft::raft::Replica& own() const { return native_->replica(); }
  [[nodiscard]] const external::ReplicaState& other() const { return external_->state(); }

  std::optional<kraft::node::RaftClient> native_;
  external::Unforkable<external::RaftClient> external_;
};

[[nodiscard]] inline std::string line(const HostedReplica& replica) { return kraft::raft::status_line(replica); }

}  // namespace kraftsim::kraft_host
