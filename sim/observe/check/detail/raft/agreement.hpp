// Invariants of the agreement between the nodes' logs and high watermarks.
// StateMachineSafety extends the committed history, so the invariants before it see that of the previous event.
#pragma once

#include <utility>
#include <vector>

#include "core/base/search.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/per_epoch.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// LogMatching: if two logs hold a record with the same offset and epoch, they are the same up to there (Raft §5.3).
//
// Checked batch by batch: the first log to hold a batch at (epoch, offset) fixes its content and the epoch before it;
// every other must agree. Agreement on each predecessor gives agreement on the whole prefix, by induction.
class LogMatching {
 public:
  static constexpr InvariantInfo kInfo{"LogMatching",
                                       "Logs that share an (offset, epoch) are identical up to that record.",
                                       "Raft §5.3; KIP-595", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding | about::kLog | about::kDisk;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& node = *step.after;
    if (!node.up) return {};
    // What a leader has not synced and nobody has fetched from it never was: if it crashes it may win the same epoch
    // again (its vote is all that is on its disk) and write another first record. Who fetches it is looked at as well.
    // (One that shuts down resigns in the step in which it is elected.)
    const bool leads = is_of_its_own(node.role) || is_of_its_own(step.before->role);
    const LogMark& seen = leads ? step.before->disk_mark : step.before->log_mark;
    if (same_process(step) && seen == (leads ? node.disk_mark : node.log_mark)) return {};
    return check_log(step, leads ? *node.disk_log : *node.log, seen);
  }

 private:
  struct Entry {
    kraft::records::BatchRef batch;
    Epoch epoch_before;
  };
  /// The end of a log may be its owner's alone.
  static bool is_of_its_own(kraft::raft::Role role) {
    return role == kraft::raft::Role::kLeader || role == kraft::raft::Role::kResigned;
  }
  /// A log that only grew is checked from where it grew; one that was cut, from the start.
  [[nodiscard]] Broken check_log(const Step& step, const kraft::raft::Log& log, const LogMark& seen) {
    const NodeView& node = *step.after;
    const bool grew = same_process(step) && seen.is_prefix_of(log);
    const auto& batches = log.batches();
    for (std::size_t i = grew ? log.index_of(seen.end) : 0; i < batches.size(); ++i) {
      const Offset expected = i == 0 ? log.start_offset() : batches[i - 1]->end_offset();
      if (batches[i]->base_offset != expected) {
        return failure("n", node.id, " has a gap: ", line(*batches[i], 1), " where offset ", expected, " was expected");
      }
      if (Broken broken = check_batch(node.id, batches[i], i == 0 ? log.start().epoch : batches[i - 1]->epoch)) {
        return broken;
      }
    }
    return {};
  }
  [[nodiscard]] Broken check_batch(NodeId node, const kraft::records::BatchRef& batch, Epoch epoch_before) {
    std::vector<Entry>& entries = known_[batch->epoch];
    const auto precedes = [&](const Entry& entry) { return entry.batch->base_offset < batch->base_offset; };
    const auto place =
        entries.begin() + static_cast<std::ptrdiff_t>(kraft::partition_point_from_end(entries, precedes));
    if (place == entries.end() || place->batch->base_offset != batch->base_offset) {
      entries.insert(place, Entry{batch, epoch_before});
      return {};
    }
    if (place->batch.get() != batch.get() && !place->batch->same_content(*batch)) {
      return failure("n", node, " has ", *batch, " where another log had ", *place->batch);
    }
    if (place->epoch_before != epoch_before) {
      return failure("n", node, " has ", line(*batch, 1), " after epoch ", epoch_before,
                     ", but another log has it after epoch ", place->epoch_before);
    }
    return {};
  }

  PerEpoch<std::vector<Entry>> known_;  // by base offset within each epoch
};

// HighWatermarkWithinLog: nobody calls committed what it does not have. A follower takes the smaller of its leader's
// high watermark and its own log's end (KIP-595).
class HighWatermarkWithinLog {
 public:
  static constexpr InvariantInfo kInfo{"HighWatermarkWithinLog",
                                       "A node's high watermark does not exceed its log end offset.",
                                       "KIP-595; Raft §5.3", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || !now.high_watermark || *now.high_watermark <= now.log->end_offset()) return {};
    return failure("n", now.id, " has a high watermark of ", *now.high_watermark, ", beyond its log end offset ",
                   now.log->end_offset());
  }
};

// HighWatermarkMonotonic: within one process, a known high watermark never falls. A new leader may forget it until it
// commits in its own epoch (KIP-595), but what it then knows is no less.
class HighWatermarkMonotonic {
 public:
  static constexpr InvariantInfo kInfo{"HighWatermarkMonotonic",
                                       "The high watermark never decreases during the lifetime of a process.",
                                       "KIP-595; Kafka's MonotonicHighWatermark", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& node = *step.after;
    if (!node.up || !node.high_watermark) return {};
    Known& known = known_[step.index];
    if (known.incarnation != node.incarnation) known = Known{node.incarnation, *node.high_watermark};
    if (*node.high_watermark < known.offset) {
      return failure("n", node.id, "'s high watermark decreased from ", known.offset, " to ", *node.high_watermark);
    }
    known.offset = *node.high_watermark;
    return {};
  }

 private:
  struct Known {
    std::uint64_t incarnation = 0;
    Offset offset{0};
  };
  PerNode<Known> known_;
};

// HighWatermarkNeedsOwnEpoch: a leader commits records of earlier epochs only together with one of its own, never by
// counting replicas (Raft §5.4.2, Figure 8). So the last record below a leader's high watermark is of its epoch.
class HighWatermarkNeedsOwnEpoch {
 public:
  static constexpr InvariantInfo kInfo{"HighWatermarkNeedsOwnEpoch",
                                       "The last record that a leader has committed belongs to its own epoch.",
                                       "Raft §5.4.2; KAFKA-12619", kDelta, assumes::kIntactFiles};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader || !now.high_watermark) return {};
    if (step.before->high_watermark == now.high_watermark && step.before->epoch == now.epoch && same_process(step)) {
      return {};
    }
    const Epoch last = now.log->epoch_before(*now.high_watermark);
    if (last == now.epoch) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " and committed up to ", *now.high_watermark,
                   ", but the last committed record is from epoch ", last);
  }
};

// CommittedNeverTruncated: no log is cut below what its node knows to be committed, nor loses another batch that is
// (KIP-595: truncation below the high watermark is fatal; KAFKA-14704 for what comes of it).
//
// Beyond its high watermark a log holds a few batches, whose fate the node does not know but the history may: these are
// kept beside, since after the event the log no longer tells what it lost.
class CommittedNeverTruncated {
 public:
  static constexpr InvariantInfo kInfo{"CommittedNeverTruncated", "No node truncates committed records from its log.",
                                       "KIP-595; Raft §5.4.3", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, const CommittedHistory& committed) {
    std::vector<kraft::records::BatchRef>& unsure = unsure_[step.index];
    if (step.is_about(about::kTruncation)) return check_truncation(step, committed, unsure);
    if (step.is_about(about::kProcess)) unsure.clear();
    if (step.after->up) note(step, unsure);
    return {};
  }

 private:
  [[nodiscard]] static Broken check_truncation(const Step& step, const CommittedHistory& committed,
                                               std::vector<kraft::records::BatchRef>& unsure) {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    const std::vector<kraft::records::BatchRef> had = std::exchange(unsure, {});
    note(step, unsure);
    const Offset end = now.log->end_offset();
    if (before.high_watermark && end < *before.high_watermark) {
      return failure("n", now.id, " truncated its log to ", end, " below its high watermark ", *before.high_watermark);
    }
    // Who follows an older leader may cut what a newer one has committed since: it was not counted for that.
    const bool may_know = !committed.batches().empty() && committed.batches().back()->epoch <= now.epoch;
    for (const auto& batch : had) {
      if (may_know && !holds(*now.log, *batch) && committed.holds(*batch)) {
        return failure("n", now.id, " truncated the committed ", line(*batch, 1));
      }
    }
    return {};
  }
  static bool holds(const kraft::raft::Log& log, const kraft::records::RecordBatch& batch) {
    if (batch.end_offset() <= log.start_offset()) return true;  // its snapshot does
    const kraft::records::RecordBatch* found = log.find(batch.base_offset);
    return found != nullptr && (found == &batch || found->same_content(batch));
  }
  static void note(const Step& step, std::vector<kraft::records::BatchRef>& unsure) {
    const kraft::raft::Log& log = *step.after->log;
    const Offset known = step.after->high_watermark.value_or(Offset(0));
    std::erase_if(unsure, [&](const auto& batch) { return batch->end_offset() <= known; });
    const std::size_t first = unsure.empty() ? log.index_of(known) : step.first_new_batch;
    for (std::size_t i = first; i < log.batches().size(); ++i) unsure.push_back(log.batches()[i]);
  }

  PerNode<std::vector<kraft::records::BatchRef>> unsure_;
};

// CommitsComeFromLeaders: only leaders decide what is committed; nobody else knows of a higher watermark than some
// leader has had (KIP-595: it is learnt from Fetch responses).
class CommitsComeFromLeaders {
 public:
  static constexpr InvariantInfo kInfo{
      "CommitsComeFromLeaders", "No node's high watermark exceeds the highest offset that a leader has committed.",
      "KIP-595", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || !now.high_watermark || *now.high_watermark <= made_) return {};
    // One that removed itself resigns in the step that commits it (KIP-853).
    const NodeState& was = *step.before;
    // A single Kafka voter commits what it appends, and may learn of a newer epoch in the same call of poll.
    const bool led = same_process(step) && was.role == kraft::raft::Role::kLeader &&
                     (was.epoch == now.epoch || (now.is_external() && now.voter_set->size() == 1));
    if (now.role == kraft::raft::Role::kLeader || led) {
      made_ = *now.high_watermark;
      return {};
    }
    return failure("n", now.id, ", ", now.role, " of epoch ", now.epoch, ", has a high watermark of ",
                   *now.high_watermark, "; no leader committed past ", made_);
  }

 private:
  Offset made_{0};
};

// StateMachineSafety: no two nodes ever apply different records at an offset (Raft §5.4.3). What a node may apply is
// what lies below its high watermark, so that is what is compared.
class StateMachineSafety {
 public:
  static constexpr InvariantInfo kInfo{"StateMachineSafety",
                                       "No two nodes commit different records at the same offset.",
                                       "Raft §5.4.3; Kafka's ConsistentCommittedData", kBasic, assumes::kConsensus};
  /// Includes the facets of every invariant that reads `grew` or `fresh` of the history, which `check` resets.
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits | about::kLog | about::kDisk;
  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) { return history_.extend(step); }
  [[nodiscard]] const CommittedHistory& history() const { return history_; }

 private:
  CommittedHistory history_;
};

using AgreementInvariants =
    InvariantList<LogMatching, HighWatermarkWithinLog, HighWatermarkMonotonic, HighWatermarkNeedsOwnEpoch,
                  CommittedNeverTruncated, CommitsComeFromLeaders, StateMachineSafety>;

}  // namespace kraftsim::check
