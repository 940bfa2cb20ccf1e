// Invariants of the structure of a node's log: its epochs, its voter sets and the snapshot at its start.
// They are checked only after an event that changed the state of the node.
#pragma once

#include <algorithm>
#include <set>
#include <string>

#include "core/base/variant.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/per_epoch.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// EpochIndexMatchesLog: the index of epochs, which finds where two logs part, says what the log says: its last epoch
// and where that ends after every change; after a cut, every epoch (KAFKA-10706: entries that outlived a truncation
// make logs diverge for ever).
class EpochIndexMatchesLog {
 public:
  static constexpr InvariantInfo kInfo{"EpochIndexMatchesLog",
                                       "The leader epoch index matches the epochs of the records in the log.",
                                       "KIP-595; KAFKA-10706", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up) return {};
    const bool grew = !step.is_about(about::kProcess | about::kTruncation);
    const auto& batches = now.log->batches();
    if (batches.empty()) return {};
    for (std::size_t i = grew ? batches.size() - 1 : 0; i < batches.size(); ++i) {
      const bool last_of_epoch = i + 1 == batches.size() || batches[i + 1]->epoch != batches[i]->epoch;
      if (!last_of_epoch) continue;
      const auto end = now.log->end_offset_for_epoch(batches[i]->epoch);
      if (end.epoch == batches[i]->epoch && end.offset == batches[i]->end_offset()) continue;
      return failure("n", now.id, "'s index ends epoch ", end.epoch, " at ", end.offset, ", but its log contains ",
                     line(*batches[i], 0));
    }
    if (now.log->last_epoch() == batches.back()->epoch) return {};
    return failure("n", now.id, "'s index ends with epoch ", now.log->last_epoch(), ", but its log ends with ",
                   line(*batches.back(), 0));
  }
};

[[nodiscard]] inline bool lists(const kraft::records::Snapshot& snapshot,
                                const kraft::raft::VoterHistory::Entry& quorum) {
  return snapshot.header.kraft_version == quorum.kraft_version &&
         (quorum.kraft_version == 0 || snapshot.header.voters == to_record(quorum.voters));
}

// SnapshotHasVoterSet: a snapshot says who votes where it ends, as the log of its maker has it, for the log before it
// may go (KIP-853).
class SnapshotHasVoterSet {
 public:
  static constexpr InvariantInfo kInfo{"SnapshotHasVoterSet", "A snapshot records the voter set as of its end offset.",
                                       "KIP-853", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!same_process(step) || now.snapshot == nullptr || step.before->snapshot == now.snapshot) return {};
    const auto& header = now.snapshot->header;
    const auto& quorum = now.voter_history->at(header.end_offset);
    if (lists(*now.snapshot, quorum)) return {};
    return failure("n", now.id, "'s ", *now.snapshot, " lists ", header.voters.voters.size(),
                   " voters under kraft.version ", header.kraft_version, ", but its log has ", quorum.voters.size(),
                   " under ", quorum.kraft_version);
  }
};

/// True if an external engine has this voter set and kraft.version. Static voters consist of their IDs alone.
[[nodiscard]] inline bool acts_on(const NodeView& node, const kraft::raft::VoterHistory::Entry& quorum) {
  if (node.kraft_version != quorum.kraft_version) return false;
  if (quorum.kraft_version > 0) return *node.voter_set == quorum.voters;
  constexpr auto kId = &kraft::raft::ReplicaKey::id;
  return std::ranges::equal(node.voter_set->voters(), quorum.voters.voters(), {}, kId, kId);
}

// VotersMatchLog: the voters that a node goes by are those that its own snapshot and log say, committed or not
// (KIP-853); a truncation takes back what it cuts, and what comes after is read anew. Worked out afresh whenever a
// log was cut, a snapshot taken in, or a record of voters appended.
class VotersMatchLog {
 public:
  static constexpr InvariantInfo kInfo{"VotersMatchLog",
                                       "A node's voter set matches the one recorded in its own snapshot and log.",
                                       "KIP-853", kBasic, assumes::kKnownVoters};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog | about::kSnapshots;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    return step.after->is_external() || step.is_about(about::kLogStructure) ? compare(step) : Broken();
  }

 private:
  [[nodiscard]] static Broken compare(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || now.voter_history == nullptr || now.configured_voters == nullptr) return {};
    const auto& latest = now.voter_history->latest();
    if (now.is_external() && !acts_on(now, latest)) {
      return failure("n", now.id, " has the voters ", *now.voter_set, " under kraft.version ", now.kraft_version,
                     ", but its log records ", latest.voters, " under ", latest.kraft_version, " as of ",
                     latest.offset);
    }
    if (!may_have_changed(step)) return {};
    const kraft::raft::VoterHistory told(*now.configured_voters, now.snapshot, *now.log);
    if (told.latest().kraft_version == latest.kraft_version && told.latest().voters == latest.voters) return {};
    return failure("n", now.id, " has ", latest.voters.size(), " voters as of ", latest.offset,
                   ", but its log records ", told.latest().voters.size(), " as of ", told.latest().offset);
  }
  static bool may_have_changed(const Step& step) {
    const NodeView& now = *step.after;
    if (!same_process(step) || step.before->snapshot != now.snapshot) return true;
    if (step.is_about(about::kTruncation)) return true;
    if (!step.is_about(about::kControlBatch)) return false;
    const auto& batches = now.log->batches();
    for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
      const auto* control = get_if<kraft::records::ControlRecords>(&batches[i]->records);
      if (control != nullptr && std::ranges::any_of(*control, is_of_quorum)) return true;
    }
    return false;
  }
  static bool is_of_quorum(const kraft::records::ControlRecord& record) {
    return holds_alternative<kraft::records::VotersRecord>(record) ||
           holds_alternative<kraft::records::KRaftVersionRecord>(record);
  }
};

// SnapshotAtLogStart: what a log no longer has is in a snapshot: a log that does not start at 0 has one that reaches
// its start, in memory and on disk (KIP-630; KAFKA-14238, KAFKA-14240).
class SnapshotAtLogStart {
 public:
  static constexpr InvariantInfo kInfo{"SnapshotAtLogStart",
                                       "A node has a snapshot that covers all records before its log start offset.",
                                       "KIP-630; KAFKA-14238; KAFKA-14240", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kLogStart | about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (now.up && !covers(now.snapshot, *now.log)) {
      return failure("n", now.id, "'s log starts at ", now.log->start_offset(),
                     ", but no snapshot covers the earlier records");
    }
    if (covers(now.disk_snapshot, *now.disk_log)) return {};
    return failure("n", now.id, "'s log on disk starts at ", now.disk_log->start_offset(),
                   ", but no snapshot covers the earlier records");
  }

 private:
  static bool covers(const kraft::records::Snapshot* snapshot, const kraft::raft::Log& log) {
    return log.start_offset() == Offset(0) ||
           (snapshot != nullptr && snapshot->header.end_offset >= log.start_offset());
  }
};

// RecordsComeFromTheirLeader: a record of an epoch is in the log of that epoch's leader before it is in any other
// (camunda#5360: an ex-leader appended under the new epoch). What logs held when they were first seen is taken as
// given, and so is what a disk made up.
class RecordsComeFromTheirLeader {
 public:
  static constexpr InvariantInfo kInfo{"RecordsComeFromTheirLeader",
                                       "Every record in a log was appended by the leader of the record's epoch.",
                                       "Raft §5.3; camunda#5360", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up) return {};
    const bool given = step.before->incarnation == 0 || now.disk_misled;
    const auto& batches = now.log->batches();
    for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
      const auto& batch = *batches[i];
      Offset& end = ends_[batch.epoch];
      if (batch.end_offset() <= end) continue;
      // A leader may append and resign in one event: elected while it shuts down, or asked to change the voters, which
      // it does at once, when its time to hear of a majority is over.
      const bool leads =
          now.epoch == batch.epoch &&
          (now.role == kraft::raft::Role::kLeader ||
           (now.role == kraft::raft::Role::kResigned && (step.before->role == kraft::raft::Role::kCandidate ||
                                                         step.before->role == kraft::raft::Role::kLeader)));
      // One call of KafkaRaftClient.poll appends and then handles a message, which may be of a newer epoch.
      const bool was_deposed = now.is_external() && same_process(step) &&
                               step.before->role == kraft::raft::Role::kLeader && step.before->epoch == batch.epoch;
      if (!leads && !was_deposed && !given) {
        return failure("n", now.id, ", ", now.role, " of epoch ", now.epoch, ", has ", batch,
                       ", which no leader of epoch ", batch.epoch, " appended");
      }
      end = batch.end_offset();
    }
    return {};
  }

 private:
  PerEpoch<Offset> ends_;  // of what each epoch's leader appended
};

// EpochStartsWithLeaderChange: the first record of an epoch is the LeaderChange that names its leader (KIP-595): only
// once it is committed is the epoch's history settled. What logs held when they were first seen is taken as given,
// and so is what a disk made up.
class EpochStartsWithLeaderChange {
 public:
  static constexpr InvariantInfo kInfo{
      "EpochStartsWithLeaderChange",
      "The first record of an epoch is a LeaderChange record that identifies its leader.", "KIP-595; KAFKA-12331",
      kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kTruncation | about::kControlBatch;

  [[nodiscard]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up) return {};
    const auto& batches = now.log->batches();
    for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
      const auto& batch = *batches[i];
      if (i == 0 ? now.log->start_offset() > Offset(0) : batches[i - 1]->epoch == batch.epoch) continue;
      if (step.before->incarnation == 0 || now.disk_misled) given_.insert(batch.epoch);
      if (given_.contains(batch.epoch)) continue;
      const auto* control = get_if<kraft::records::ControlRecords>(&batch.records);
      const auto* change =
          control == nullptr ? nullptr : get_if<kraft::records::LeaderChangeMessage>(&control->front());
      if (change == nullptr) return failure("n", now.id, " has an epoch that begins with ", batch);
      const bool own = now.role == kraft::raft::Role::kLeader && now.epoch == batch.epoch;
      if (own && change->leader_id != now.id) return failure("n", now.id, " began its epoch with ", batch);
    }
    return {};
  }

 private:
  std::set<Epoch> given_;
};

using LogInvariants = InvariantList<EpochIndexMatchesLog, SnapshotHasVoterSet, VotersMatchLog, SnapshotAtLogStart,
                                    RecordsComeFromTheirLeader, EpochStartsWithLeaderChange>;

}  // namespace kraftsim::check
