// Invariants of what depends on committed records: voter changes, snapshots, new leaders and durability.
// They are checked after StateMachineSafety, so the committed history includes the event.
#pragma once

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

/// The change that a leader appended in this event; none if it did not. The voters that it was formatted with are no
/// change: they come in the first batch of its epoch.
[[nodiscard]] inline const kraft::records::RecordBatch* voter_change(const Step& step) {
  const NodeView& now = *step.after;
  if (!same_process(step) || now.role != kraft::raft::Role::kLeader) return nullptr;
  const auto& batches = now.log->batches();
  for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
    const auto* control = get_if<kraft::records::ControlRecords>(&batches[i]->records);
    if (control == nullptr || batches[i]->epoch != now.epoch) continue;
    if (holds_alternative<kraft::records::LeaderChangeMessage>(control->front())) continue;
    const bool is_change = std::ranges::any_of(*control, [](const kraft::records::ControlRecord& record) {
      return holds_alternative<kraft::records::VotersRecord>(record);
    });
    if (is_change) return batches[i].get();
  }
  return nullptr;
}

// What must be committed before a leader may append another change of the voters (KIP-853): the change before, and
// something of the leader's own epoch. Without either, two leaders can each build on a set that the other never saw,
// and majorities of the results need not meet (Raft thesis §4.1; Ongaro, raft-dev, 2015).
class OneVoterChangeInFlight {
 public:
  static constexpr InvariantInfo kInfo{"OneVoterChangeInFlight",
                                       "A leader changes the voter set only after the previous change is committed.",
                                       "KIP-853; Raft thesis §4.1", kDelta, assumes::kIntactFiles};
  static constexpr Facets kLooksAt = about::kTruncation | about::kControlBatch;

  [[nodiscard]] Broken check(const Step& step) const {
    const auto* change = voter_change(step);
    if (change == nullptr) return {};
    const NodeView& now = *step.after;
    const Offset before = now.voter_history->at(change->base_offset).offset;
    if (before < now.high_watermark.value_or(Offset(0))) return {};
    return failure("n", now.id, " changes the voter set with ", *change, " before the previous change at ", before,
                   " is committed");
  }
};

class NoVoterChangeBeforeOwnCommit {
 public:
  static constexpr InvariantInfo kInfo{
      "NoVoterChangeBeforeOwnCommit", "A leader changes the voter set only after committing a record in its own epoch.",
      "KIP-853; Ongaro, raft-dev, 2015", kDelta, assumes::kIntactFiles};
  static constexpr Facets kLooksAt = about::kTruncation | about::kControlBatch;

  [[nodiscard]] Broken check(const Step& step) const {
    const auto* change = voter_change(step);
    if (change == nullptr) return {};
    const NodeView& now = *step.after;
    if (now.high_watermark && now.log->epoch_before(*now.high_watermark) == now.epoch) return {};
    return failure("n", now.id, " changes the voter set with ", *change, " before any record of its epoch ", now.epoch,
                   " is committed");
  }
};

// RemovedLeaderResigns: a leader that its own voters leave out leads on until that is committed, and no longer
// (KIP-853; Raft thesis §4.2.2).
class RemovedLeaderResigns {
 public:
  static constexpr InvariantInfo kInfo{"RemovedLeaderResigns",
                                       "A leader resigns once its removal from the voter set is committed.",
                                       "KIP-853; Raft thesis §4.2.2", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kCommits | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader || now.writing || now.voter_history == nullptr) return {};
    // Kafka resigns at its next poll (LeaderState.requestResign), which is still due after a write in the same poll.
    if (now.is_external() && now.wake_at <= step.local) return {};
    const auto& latest = now.voter_history->latest();
    if (latest.voters.contains(now.id) || now.high_watermark <= std::optional(latest.offset)) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " although its removal at ", latest.offset,
                   " is committed");
  }
};

// SnapshotInLog: a process's latest snapshot ends at a batch boundary of its own log, in the epoch that the log has
// there. A crash may leave a fetched snapshot beside a log that does not reach it; who starts then makes them meet
// (KIP-630; KafkaRaftLog.truncateToLatestSnapshot), or it would vote and fetch by a log that misses what it has.
class SnapshotInLog {
 public:
  static constexpr InvariantInfo kInfo{
      "SnapshotInLog", "A node's log extends at least to its latest snapshot and is consistent with it.",
      "KIP-630; KAFKA-14619", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kLogStructure;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || now.snapshot == nullptr || now.snapshot->is_bootstrap()) return {};
    if (now.log->holds({.offset = now.snapshot->header.end_offset, .epoch = now.snapshot->header.epoch})) return {};
    return failure("n", now.id, " has ", *now.snapshot, ", but its log ends at ", now.log->end_offset(), " in epoch ",
                   now.log->last_epoch());
  }
};

// SnapshotOfCommitted: a snapshot holds what is committed and nothing else: it ends where a committed batch does, in
// that batch's epoch (KIP-630; KAFKA-14618, KAFKA-14619).
class SnapshotOfCommitted {
 public:
  static constexpr InvariantInfo kInfo{"SnapshotOfCommitted", "A snapshot ends at the end of a committed batch.",
                                       "KIP-630; KAFKA-14618; KAFKA-14619", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step, const CommittedHistory& committed) const {
    const NodeView& now = *step.after;
    if (!now.up || now.snapshot == nullptr || now.snapshot->is_bootstrap()) return {};
    if (same_process(step) && step.before->snapshot == now.snapshot) return {};
    const auto& header = now.snapshot->header;
    if (committed.ends_batch(header.end_offset, header.epoch)) return {};
    return failure("n", now.id, " has ", *now.snapshot, "; the committed log ends at ", committed.end());
  }
};

// VotersChangeOneByOne: from one committed set of voters to the next, one voter comes or one goes, so that majorities
// of the two overlap (Raft thesis §4.1; KIP-853). A voter with another directory is another voter. The upgrade to
// kraft.version 1 changes none.
class VotersChangeOneByOne {
 public:
  static constexpr InvariantInfo kInfo{"VotersChangeOneByOne", "Successive voter sets differ by at most one voter.",
                                       "Raft thesis §4.1; KIP-853", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, std::span<const kraft::records::BatchRef> fresh) {
    for (const auto& batch : fresh) {
      if (!batch->is_control()) continue;
      if (Broken broken = check_control_batch(step, *batch)) return broken;
    }
    return {};
  }

 private:
  using Keys = std::vector<kraft::raft::ReplicaKey>;
  [[nodiscard]] Broken check_control_batch(const Step& step, const kraft::records::RecordBatch& batch) {
    for (const auto& record : get<kraft::records::ControlRecords>(batch.records)) {
      const auto* voters = get_if<kraft::records::VotersRecord>(&record);
      if (voters == nullptr) continue;
      const Keys next = keys_of(*voters);
      Keys changed;
      std::ranges::set_symmetric_difference(last_, next, std::back_inserter(changed));
      if (!last_.empty() && changed.size() > 1) {
        return failure(changed.size(), " voters were added or removed by ", batch);
      }
      if (last_.empty() && !upgrades(step.after->configured_voters, next)) {
        return failure("an upgrade changed the voter set with ", batch);
      }
      last_ = next;
    }
    return {};
  }
  /// The first set in the log holds the configured voters, if there are any, now with their directories.
  static bool upgrades(const kraft::raft::VoterSet* configured, const Keys& first) {
    return configured == nullptr || configured->size() == 0 ||
           std::ranges::equal(configured->ids(), first, {}, {}, &kraft::raft::ReplicaKey::id);
  }
  static Keys keys_of(const kraft::records::VotersRecord& record) {
    Keys keys;
    for (const auto& voter : record.voters) keys.push_back({voter.voter_id, voter.voter_directory_id});
    std::ranges::sort(keys);
    return keys;
  }
  Keys last_;
};

// LeaderCompleteness: whoever leads holds every record that was committed before (Raft §5.4). By log matching it is
// enough that the leader's log holds the last of them.
class LeaderCompleteness {
 public:
  static constexpr InvariantInfo kInfo{"LeaderCompleteness",
                                       "A new leader's log contains every previously committed record.", "Raft §5.4",
                                       kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;
  /// Looked at once per leadership, when it begins. A leader of an epoch older than a committed one is not judged: it
  /// may not know yet, and can commit nothing.
  [[nodiscard]] Broken check(const Step& step, const CommittedHistory& committed) {
    const NodeView& now = *step.after;
    const NodeState& before = *step.before;
    if (!now.up || now.role != kraft::raft::Role::kLeader) return {};
    const bool began = !before.up || before.incarnation != now.incarnation ||
                       before.role != kraft::raft::Role::kLeader || before.epoch != now.epoch;
    if (!began || committed.batches().empty() || committed.batches().back()->epoch > now.epoch) return {};
    if (committed.is_held_by(*now.log, now.log->end_offset())) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " without the committed ",
                   line(*committed.batches().back(), 1), "; its log ends at ", now.log->end_offset(), "@",
                   now.log->last_epoch());
  }
};

// CommittedIsDurable: what is committed is, at that moment and ever after, on the synced part of a majority of the
// voters' disks: it survives any crash of all processes (Raft §5.3, §3.8 of the thesis; KAFKA-10533). A voter whose
// disk was taken away, or lost what it had called durable, kept its word: the others miss it by the key that is gone
// (KIP-853), or whoever judges the run knows of its disk.
class CommittedIsDurable {
 public:
  static constexpr InvariantInfo kInfo{"CommittedIsDurable",
                                       "Every committed record is synced on a majority of voters' disks.",
                                       "Raft thesis §3.8; KIP-595; KAFKA-10533", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits | about::kDisk;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, const CommittedHistory& committed) {
    const bool lost = step.after->voter && step.is_about(about::kDisk) &&
                      (step.after->synced_end < step.before->synced_end ||
                       !step.before->disk_mark.is_prefix_of(*step.after->disk_log));
    return committed.grew() || lost || violated_ ? count(step, committed) : Broken();
  }

 private:
  /// Counted when the history grows, and again whenever a disk may have lost something.
  [[nodiscard]] Broken count(const Step& step, const CommittedHistory& committed) {
    if (const auto* history = step.after->voter_history; committed.grew() && history != nullptr) {
      voters_ = history->latest().voters;
    }
    std::size_t voters = 0;
    std::size_t holders = 0;
    for (const NodeView& node : step.nodes) {
      const kraft::raft::ReplicaKey* key = voters_.find(node.id);
      if (voters_.size() > 0 ? key == nullptr : !node.voter) continue;
      ++voters;
      const bool is_another = key != nullptr && !matches(*key, {node.id, node.directory});
      const bool kept_its_word = is_another || node.disk_forgot;
      if (kept_its_word || committed.is_held_by(*node.disk_log, node.synced_end)) ++holders;
    }
    violated_ = holders < voters / 2 + 1;
    if (!violated_) return {};
    return failure("records up to ", committed.end(), " are committed but synced on only ", holders, " of ", voters,
                   " voters' disks");
  }

  kraft::raft::VoterSet voters_;  // of whoever committed last; empty: all controllers
  bool violated_ = false;         // at the last count, after which a known bug has let the run continue
};

using CommitInvariants = InvariantList<InvariantList<NoVoterChangeBeforeOwnCommit, OneVoterChangeInFlight>,
                                       RemovedLeaderResigns, InvariantList<SnapshotInLog, SnapshotOfCommitted>,
                                       InvariantList<VotersChangeOneByOne, LeaderCompleteness, CommittedIsDurable>>;

}  // namespace kraftsim::check
