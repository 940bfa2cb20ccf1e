// The log and the snapshots change through kraft::raft::perform, as the simulated disk's do.
#include "sim/model/kafka_engine/detail/replica_mirror.hpp"

#include <utility>

#include "core/base/overloaded.hpp"

namespace kraftsim::external {

ReplicaMirror::ReplicaMirror(ReplicaState& state, const NodeStart& start, const kraft::raft::Durable& disk)
    : state_(&state) {
  state.config = start.config.raft;
  state.self = start.self;
  state.configured_voters = start.configured_voters;
  state.storage = disk;
  state.epoch = disk.quorum_state.leader_epoch;
  read_voter_history();
  state.voters = state.voter_history.latest().voters;
  state.kraft_version = state.voter_history.latest().kraft_version;
  state.is_voter = state.voters.contains(state.self);
}

void ReplicaMirror::read_voter_history() {
  const kraft::raft::Durable& storage = state_->storage;
  const kraft::records::Snapshot* latest = storage.snapshots.empty() ? nullptr : storage.snapshots.back().get();
  state_->voter_history = kraft::raft::VoterHistory(state_->configured_voters, latest, storage.log);
}

void ReplicaMirror::update_offsets() { state_->next_append_offset = state_->storage.log.end_offset() + lingering_; }

void ReplicaMirror::write(kraft::raft::Write&& write, kraft::raft::Effects& effects) {
  namespace raft = kraft::raft;
  raft::perform(state_->storage, write);
  const raft::Log& log = state_->storage.log;
  visit(kraft::overloaded{
            [&](const raft::AppendBatches& append) {
              for (const kraft::records::BatchRef& batch : append.batches) {
                state_->voter_history.append(*batch);
                if (state_->role == raft::Role::kLeader && !batch->is_control()) lingering_ -= batch->count;
                effects.notices.emplace_back(raft::Appended{batch->base_offset, batch->end_offset()});
              }
            },
            [&](const raft::TruncateLog&) {
              state_->voter_history.truncate_to(log.end_offset());
              effects.notices.emplace_back(raft::Truncated{log.end_offset()});
            },
            [&](const raft::WriteSnapshot& kept) {
              const raft::OffsetAndEpoch id = raft::id_of(*kept.snapshot);
              effects.notices.emplace_back(raft::SnapshotKept{.id = id, .fetched = !log.holds(id)});
            },
            [&](const raft::TrimLog&) { effects.notices.emplace_back(raft::LogTrimmed{log.start_offset()}); },
            [&](const raft::ResetLog&) { read_voter_history(); }, [](const raft::WriteQuorumState&) {}},
        write);
  update_offsets();
  if (!effects.persist) effects.persist.emplace();
  effects.persist->writes.push_back(std::move(write));
}

void ReplicaMirror::set_role(kraft::raft::Role role, const kraft::raft::LeaderAndEpoch& leader,
                             kraft::raft::Reason reason, kraft::raft::Effects& effects) {
  if (std::exchange(has_role_, true) || role == kraft::raft::Role::kLeader) {
    effects.notices.emplace_back(kraft::raft::Transitioned{
        .from = state_->role, .to = role, .epoch = leader.epoch, .leader_id = leader.leader_id, .reason = reason});
  }
  state_->role = role;
  state_->epoch = leader.epoch;
  state_->leader_id = leader.leader_id;
  lingering_ = 0;
  update_offsets();
  if (role != kraft::raft::Role::kLeader) return;
  state_->epoch_start_offset = state_->storage.log.end_offset_for_epoch(leader.epoch - 1).offset;
}

void ReplicaMirror::set_voters(kraft::raft::KRaftVersion version, kraft::raft::VoterSet voters,
                               kraft::raft::Effects& effects) {
  if (version == state_->kraft_version && voters == state_->voters) return;
  effects.notices.emplace_back(kraft::raft::VotersChanged{.kraft_version = version, .voters = voters});
  state_->kraft_version = version;
  state_->voters = std::move(voters);
  state_->is_voter = state_->voters.contains(state_->self);
}

void ReplicaMirror::set_high_watermark(std::optional<kraft::Offset> offset, kraft::raft::Effects& effects) {
  state_->high_watermark = offset;
  if (!offset || *offset <= committed_) return;
  committed_ = *offset;
  effects.notices.emplace_back(kraft::raft::Committed{committed_});
}

void ReplicaMirror::accept(const kraft::raft::Append& append) {
  if (state_->role != kraft::raft::Role::kLeader || state_->epoch != append.epoch) return;
  lingering_ += std::ssize(append.records);
  update_offsets();
}

}  // namespace kraftsim::external
