// What an invariant sees: the state of each node and of its disk as plain data, before and after one event.
//
// Invariants judge states, not what the code says of itself: they read roles, logs, high watermarks, voters, snapshots,
// images and disks of the nodes, and the Raft messages that came and left. Because they see only this, each can be
// shown a made-up history in a test. Views own nothing, so that one is made and compared at every event at the price of
// a few loads.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/container/vector.hpp>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/metadata/image.hpp"
#include "core/raft/config.hpp"
#include "core/raft/log.hpp"
#include "core/raft/message.hpp"
#include "core/raft/types.hpp"
#include "core/raft/voter_history.hpp"
#include "core/records/snapshot.hpp"
#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/failure.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"

namespace kraftsim::check {

using kraft::Epoch;
using kraft::NodeId;
using kraft::Offset;
using kraft::Time;
using kraft::raft::Message;
using kraft_host::VoteCast;

/// How a log stands: enough to tell in the time of what was appended whether it was only appended to. Whoever keeps a
/// mark holds its last batch too, so that no other comes to have its address.
struct LogMark {
  Offset start{0};
  Offset end{0};
  const kraft::records::RecordBatch* last = nullptr;

  [[nodiscard]] static LogMark of(const kraft::raft::Log& log) {
    return {log.start_offset(), log.end_offset(), log.batches().empty() ? nullptr : log.batches().back().get()};
  }
  /// True if everything that was there at the mark still is, in `log` or in the snapshot before its start.
  [[nodiscard]] bool is_prefix_of(const kraft::raft::Log& log) const {
    if (end <= log.start_offset()) return true;
    if (last == nullptr) return false;  // it started where this log has not come to, or not again
    for (auto batch = log.batches().rbegin(); batch != log.batches().rend(); ++batch) {
      if ((*batch)->base_offset <= last->base_offset) return batch->get() == last;
    }
    return false;
  }
  friend bool operator==(const LogMark&, const LogMark&) = default;
};

/// The part of a view that remains valid after the event. It is copied at every event, so it is laid out without gaps.
struct NodeState {
  NodeId id;
  bool voter = false;  // a controller, whether or not it is in the voter set
  bool up = false;
  cluster::Engine engine = cluster::Engine::kNative;
  std::uint64_t incarnation = 0;
  // of the process; meaningless while it is down
  kraft::raft::Role role{};
  bool writing = false;  // blocked on its disk: what it has decided is neither durable nor said
  bool active = false;   // acts as controller
  bool settled = false;  // no thread has work queued for another; false for a native node that is not `active`
  Epoch epoch;
  std::optional<NodeId> leader_id;
  std::optional<Offset> high_watermark;
  LogMark log_mark;
  const kraft::records::Snapshot* snapshot = nullptr;  // the latest; nullptr if there is none
  Time wake_at = kraft::kNever;    // when a timer of its own is due
  Offset image_end{0};             // of the metadata that it has applied
  std::uint64_t image_history = 0; // fingerprint of the batches that made it
  // of an active controller
  Offset epoch_start{0};           // where its epoch starts in the log
  Offset ahead_end{0};             // the state that it decides on
  Offset next_append{0};           // the offset of the next record that it will append
  bool awaits_added_only = false;  // it completes reassignments as Kafka 4.3 does
  bool ignores_remaining_replicas = false;  // or as Kafka did before KAFKA-15665
  // of the disk
  bool disk_forgot = false;       // it lost what it had called durable
  bool disk_misled = false;       // a process took something on it for whole that was not what had been written
  bool took_garbled = false;      // although it fails its checksum
  std::uint32_t deleted_quorum_states = 0;  // by an operator
  std::uint64_t disk_number = 0;  // of those that this node has had: a wiped one is a new one
  kraft::DirectoryId directory{}; // of that disk: whom a voter set with directories means
  kraft::raft::QuorumStateData disk_state;
  LogMark disk_mark;
  Offset synced_end{0};
  const kraft::records::Snapshot* disk_snapshot = nullptr;

  [[nodiscard]] bool is_external() const { return engine != cluster::Engine::kNative; }
  friend bool operator==(const NodeState&, const NodeState&) = default;
};

struct NodeView : NodeState {
  const kraft::raft::Log* disk_log = nullptr;
  // What follows is valid only in `Step::after`. The pointers are null while the process is down.
  const kraft::raft::Log* log = nullptr;
  const kraft::raft::VoterSet* voter_set = nullptr;  // in force at the node
  const kraft::raft::VoterHistory* voter_history = nullptr;
  const kraft::raft::VoterSet* configured_voters = nullptr;  // what it would go by without a log
  const kraft::raft::Config* config = nullptr;
  const kraft::metadata::Image* image = nullptr;
  /// Set for an external engine only. Like `voter_set`, it is the engine's own, while `voter_history` follows the log.
  kraft::raft::KRaftVersion kraft_version = 0;

  friend bool operator==(const NodeView&, const NodeView&) = default;
};

/// What an event was about, as flags. An invariant names in `kLooksAt` those without which it has nothing to judge or
/// to note, and is asked only after events that had one of them: most events have two or three.
using Facets = std::uint32_t;
namespace about {
inline constexpr Facets kTimer = 1U << 0U;
inline constexpr Facets kDisconnected = 1U << 1U;
inline constexpr Facets kElections = 1U << 2U;  // a Vote, BeginQuorumEpoch or EndQuorumEpoch was heard or said
inline constexpr Facets kFetches = 1U << 3U;    // a Fetch or FetchSnapshot
inline constexpr Facets kOtherTalk = 1U << 4U;
inline constexpr Facets kTalk = kElections | kFetches | kOtherTalk;
inline constexpr Facets kProcess = 1U << 5U;   // it started, ended, or is another
inline constexpr Facets kStanding = 1U << 6U;  // its role, epoch or leader changed
inline constexpr Facets kCommits = 1U << 7U;   // its high watermark did
inline constexpr Facets kLog = 1U << 8U;
inline constexpr Facets kQuorumState = 1U << 9U;  // on disk
inline constexpr Facets kDisk = 1U << 10U;        // the log on disk, how far it is synced, or the disk is a new one
inline constexpr Facets kSnapshots = 1U << 11U;
inline constexpr Facets kImage = 1U << 12U;
inline constexpr Facets kActive = 1U << 13U;   // what it does as the active controller
inline constexpr Facets kWriting = 1U << 14U;  // it began or ended to wait for its disk
inline constexpr Facets kIncident = 1U << 15U;  // an external engine reported a busy loop or a fatal fault
inline constexpr Facets kState = kProcess | kStanding | kCommits | kLog | kQuorumState | kDisk | kSnapshots | kImage |
                                 kActive | kWriting;

// Special cases of kTalk.
inline constexpr Facets kRequestSent = 1U << 16U;
inline constexpr Facets kResponseSent = 1U << 17U;
inline constexpr Facets kResponseReceived = 1U << 18U;
inline constexpr Facets kSnapshotTransfer = 1U << 19U;  // a FetchSnapshot request or response
inline constexpr Facets kLeaderTalk = 1U << 20U;        // the node is the leader after the event

// Special cases of kLog and kDisk.
inline constexpr Facets kLogStart = 1U << 21U;    // the start offset changed, in memory or on disk
inline constexpr Facets kTruncation = 1U << 22U;  // a running process lost the end of its log
/// A running process appended a control batch, or the first batch of an epoch or of the log.
inline constexpr Facets kControlBatch = 1U << 23U;
/// Any change to a process's log and snapshots other than more metadata records in the log's last epoch.
inline constexpr Facets kLogStructure = kProcess | kSnapshots | kLogStart | kTruncation | kControlBatch;
}  // namespace about

struct Step {
  Time now{};
  Time local{};                      // the same by the node's own clock
  kraft::Duration skipped{};         // for which that clock has been suspended
  bool timer = false;                // the event was the timer of the node's Raft thread
  bool other_timer = false;          // or of another of its threads
  const NodeState* before = nullptr; // of the node that the event concerned
  const NodeView* after = nullptr;
  std::span<const NodeView> nodes;   // all, after the event
  std::span<const VoteCast> votes;   // cast in this event
  std::size_t index = 0;             // of the node among all
  bool disconnected = false;         // it lost or dropped a connection: a request may have failed
  const std::string* busy_loop = nullptr;    // its external Raft client polled without waiting, for these timers
  const std::string* fatal_fault = nullptr;  // the exception that halted its external process
  const std::string* ignored_setting = nullptr;  // as its external engine reported it
  const Message* received = nullptr;         // the Raft message that the event brought to the node
  std::span<const Message* const> sent{};    // the Raft messages that left it in this event
  Facets facets = 0;                         // all that applies, by `note_facets`
  /// Index of the first batch of the node's log that was not in it before the event; 0 after a start or a truncation.
  /// `note_facets` sets it for steps about kProcess or kLog.
  std::size_t first_new_batch = 0;

  [[nodiscard]] bool is_about(Facets any) const { return (facets & any) != 0; }
};

/// True if the event found the node's process running and left that same one running.
[[nodiscard]] inline bool same_process(const Step& step) { return step.after->up && !step.is_about(about::kProcess); }
/// What differs between two views of a node.
[[nodiscard]] inline Facets differences(const NodeState& before, const NodeState& after) {
  Facets facets = 0;
  if (before.up != after.up || before.incarnation != after.incarnation) facets |= about::kProcess;
  if (before.role != after.role || before.epoch != after.epoch || before.leader_id != after.leader_id) {
    facets |= about::kStanding;
  }
  if (before.high_watermark != after.high_watermark) facets |= about::kCommits;
  if (before.log_mark != after.log_mark) facets |= about::kLog;
  if (before.disk_state != after.disk_state) facets |= about::kQuorumState;
  if (before.disk_mark != after.disk_mark || before.synced_end != after.synced_end ||
      before.disk_number != after.disk_number) {
    facets |= about::kDisk;
  }
  if (before.log_mark.start != after.log_mark.start || before.disk_mark.start != after.disk_mark.start) {
    facets |= about::kLogStart;
  }
  if (before.snapshot != after.snapshot || before.disk_snapshot != after.disk_snapshot) facets |= about::kSnapshots;
  if (before.image_end != after.image_end || before.image_history != after.image_history) facets |= about::kImage;
  if (before.active != after.active || before.epoch_start != after.epoch_start ||
      before.ahead_end != after.ahead_end || before.next_append != after.next_append ||
      before.settled != after.settled) {
    facets |= about::kActive;
  }
  if (before.writing != after.writing) facets |= about::kWriting;
  return facets;
}

/// What an RPC of Raft is about.
template <class Request>
inline constexpr Facets kTopic = about::kOtherTalk;
template <>
inline constexpr Facets kTopic<kraft::raft::FetchRequest> = about::kFetches;
template <>
inline constexpr Facets kTopic<kraft::raft::FetchSnapshotRequest> = about::kFetches | about::kSnapshotTransfer;
template <>
inline constexpr Facets kTopic<kraft::raft::VoteRequest> = about::kElections;
template <>
inline constexpr Facets kTopic<kraft::raft::BeginQuorumEpochRequest> = about::kElections;
template <>
inline constexpr Facets kTopic<kraft::raft::EndQuorumEpochRequest> = about::kElections;

[[nodiscard]] inline Facets facets_of(const Message& message) {
  return kraft::by_request(message.body, []<class Request>() { return kTopic<Request>; });
}

/// Classifies a change to the log of a running process, and sets `step.first_new_batch`.
[[nodiscard]] inline Facets note_log_change(Step& step) {
  const kraft::raft::Log& log = *step.after->log;
  if (!step.before->log_mark.is_prefix_of(log)) return about::kTruncation;
  step.first_new_batch = log.index_of(step.before->log_mark.end);
  const auto& batches = log.batches();
  for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
    if (i == 0 || batches[i]->is_control() || batches[i]->epoch != batches[i - 1]->epoch) return about::kControlBatch;
  }
  return 0;
}

/// Completes a step whose other fields are set. `changes` are the `differences` between its views.
[[gnu::always_inline]] inline void note_facets(Step& step, Facets changes) {
  const NodeView& node = *step.after;
  Facets facets = changes;
  if ((facets & (about::kLog | about::kProcess)) == about::kLog && node.up) facets |= note_log_change(step);
  if (step.timer || step.other_timer) facets |= about::kTimer;
  if (step.disconnected) facets |= about::kDisconnected;
  if (step.busy_loop != nullptr || step.fatal_fault != nullptr) facets |= about::kIncident;
  if (!step.votes.empty()) facets |= about::kElections;
  if (step.received != nullptr) {
    facets |= facets_of(*step.received) | (is_request(*step.received) ? 0 : about::kResponseReceived);
  }
  for (const Message* message : step.sent) {
    facets |= facets_of(*message) | (is_request(*message) ? about::kRequestSent : about::kResponseSent);
  }
  if ((facets & about::kTalk) != 0 && node.up && node.role == kraft::raft::Role::kLeader) facets |= about::kLeaderTalk;
  step.facets = facets;
}

/// How much earlier than its duration a timer of this node may expire. Kafka's clock counts whole milliseconds.
[[nodiscard]] inline kraft::Duration clock_resolution(const NodeView& node) {
  return std::chrono::milliseconds(node.is_external() ? 1 : 0);
}

/// Counted here: what judges an election must not ask the code that held it.
[[nodiscard]] inline std::size_t majority_size(const kraft::raft::VoterSet& voters) { return voters.size() / 2 + 1; }

/// The candidate's log ends before `log` does (Raft §5.4.1).
[[nodiscard]] inline bool is_behind(const kraft::raft::VoteRequest& asked, const kraft::raft::Log& log) {
  const auto own = log.end();
  return asked.last_epoch < own.epoch || (asked.last_epoch == own.epoch && asked.last_offset < own.offset);
}

/// The candidate has records of the epoch of its candidacy, so that epoch has had a leader and voters reject the
/// request as invalid. Kafka resumes a lost candidacy after a restart (QuorumState.initialize), and then sends this.
[[nodiscard]] inline bool is_for_decided_epoch(const kraft::raft::VoteRequest& request) {
  return !request.pre_vote && request.last_epoch == request.epoch;
}

/// One value per node, by the step's index; made at first use.
template <class T>
class PerNode {
 public:
  PerNode() = default;
  explicit PerNode(T initial) : initial_(std::move(initial)) {}
  [[nodiscard, gnu::always_inline]] T& operator[](std::size_t index) {
    if (values_.size() <= index) grow(index + 1);
    return values_[index];
  }

 private:
  [[gnu::cold, gnu::noinline]] void grow(std::size_t size) { values_.resize(size, initial_); }

  T initial_{};
  boost::container::vector<T> values_;  // of bools too
};

}  // namespace kraftsim::check
