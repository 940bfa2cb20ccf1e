// What the logs of a cluster state, line by line, before any interpretation.
// The only texts from a log are names, and the parts of errors that are known not to be secret.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/incident/logs/harmless_values.hpp"
#include "sim/ops/incident/logs/layout.hpp"
#include "sim/ops/incident/logs/time_zone.hpp"

namespace kraftsim::incident {

inline constexpr std::int32_t kUnknownId = -1;

/// A process. Kafka's node ids and ZooKeeper's server ids are separate ranges.
struct Node {
  bool is_zookeeper = false;
  std::int32_t id = kUnknownId;
  [[nodiscard]] bool is_known() const { return id != kUnknownId; }
  friend auto operator<=>(const Node&, const Node&) = default;
};

struct Citation {
  std::uint32_t file = 0;  // index into Logs::files
  std::uint32_t line = 0;
  friend auto operator<=>(const Citation&, const Citation&) = default;
};

/// The comments name the fields of an Event that the type uses.
enum class EventType : std::uint8_t {
  // The process.
  kStarting,   // detail: the position of this line in a start-up
  kListening,  // it can serve its peers
  kReady,
  kSignalled,
  kShuttingDown,
  kShutDown,       // detail: 1 for a KRaft broker, whose process can still run a controller
  kFatalError,     // detail: 1 if only the shutdown hook runs after it
  kSecondProcess,  // fails to start beside the node; detail: 1 if no earlier line shows the node running
  kCleanStart,
  kUncleanStart,
  kEmptyStart,
  kHostsPartition,
  kLogDirectoryFailed,
  kMeasuredPause,  // value: its length
  // Connections to `peer`.
  kDisconnected,
  kConnectFailed,   // failure; detail: 1 if the attempt could not begin, as when a name does not resolve
  kConnectTimeout,  // value: the timeout
  kRequestTimeout,
  kRequestCancelled,  // value: the time since it was sent; epoch: its timeout; detail: 1 for a fetch
  // KRaft.
  kLeader,       // epoch
  kFollower,     // epoch, peer
  kLeaderKnown,  // epoch, peer: at this time or earlier
  kProspective,  // epoch
  kCandidate,    // epoch
  kResigned,     // epoch; detail: 1 during start-up
  kEmptyQuorumState,
  kNoLeader,  // epoch; detail: 1 if the line is also logged during a start-up
  kFetchTimeout,
  kMajorityLost,          // value: the timeout
  kVoteGranted,           // epoch, peer; detail: 1 for a pre-vote
  kVoteRefused,           // the same
  kFirstCommit,           // epoch
  kActive,                // epoch
  kFencing,               // peer
  kFenceReplayed,         // peer
  kUnfenceReplayed,       // peer
  kUnfencing,             // peer
  kShutdownRequested,     // peer; also in ZooKeeper mode
  kShutdownGranted,       // peer
  kRegistrationAccepted,  // peer, value: the broker epoch
  kRegistered,            // value: the broker epoch
  kUnregistered,          // peer, by an operator
  // Brokers in ZooKeeper mode.
  kControllerElected,   // epoch
  kControllerReady,     // epoch
  kControllerKnown,     // epoch, peer
  kBrokerLive,          // peer, according to a new controller
  kBrokerAdded,         // peer
  kBrokerDeleted,       // peer
  kSessionEstablished,  // value: the session
  kSessionTimeout,      // value: the session; epoch: the time without a response
  kSessionLost,         // value: the session, if the line has it
  kSessionInterrupted,  // the connection to ZooKeeper failed or was closed
  // Partitions.
  kIsrShrinkProposed,  // peer
  kIsrShrunk,          // peer
  kIsrExpanded,        // detail: 1 if the ISR is below its minimum, 2 if it no longer is
  kIsrBelowMinimum,    // detail: 1 if it may have been so before
  kMinIsrChanged,
  kUncleanElection,  // detail: 1 according to the new leader
  kTruncatedCommitted,
  kPartitionOffline,  // detail 1: the controller cannot elect a leader; 2: according to a replica
  kPartitionsOnline,  // every partition that the node had reported as offline has a leader
  kBelowMinIsr,
  // ZooKeeper servers.
  kLooking,
  kLeading,
  kFollowing,
  kEnsembleEstablished,  // value: the first zxid
  kWasLeading,           // peer, or the server itself
  kLeaderLost,           // failure
  kFollowerLost,         // peer
  kHeardFrom,            // peer
  kQuorumLost,
  kElectionTimeout,
  kSessionCreated,   // value: the session
  kSessionExpiring,  // value: the session; epoch: its timeout
  // These describe the cluster, and are not stored as events.
  kVoters,
  kClusterId,
  kBroker,
  kNewPartition,
  kRelease,
  kPartitionElected,
  kIsrStated,
  kSettings,
  kSetting,
  // These tell a broker's ZooKeeper sessions from those of other clients, and are not stored either.
  kSessionRequested,  // by a broker
  kSessionOpening,    // by any client
  kSessionClosed,     // value: the session
};

/// The exception that a record reports.
enum class Failure : std::uint8_t { kUnstated, kRefused, kTimeout, kClosed };

struct Event {
  Millis at = 0;
  std::int64_t value = 0;
  Node node{};
  Citation source{};
  std::int32_t peer_id = kUnknownId;
  std::int32_t epoch = 0;
  std::int32_t count = 1;  // of similar lines within a second
  EventType type{};
  Failure failure{};
  std::uint8_t detail = 0;
  bool is_of_fetcher = false;  // a replica fetcher logged it

  [[nodiscard]] Node peer() const { return {node.is_zookeeper, peer_id}; }
};

template <class... Types> [[nodiscard]] bool is(const Event& event, Types... types) {
  return ((event.type == types) || ...);
}

/// A period in which a node logged at least twice a second.
struct Activity {
  Millis from = 0;
  Millis to = 0;
  Citation first{};
  Citation last{};
};

/// What is known about an error from its text.
enum class ErrorKind : std::uint8_t {
  kHarmless,
  kSymptom,  // of a peer that is down or starting, or of a change of leader
  kUnknown,
  kSerious,  // it impairs the process, or keeps it from starting
  kPortInUse,
  kDirectoryInUse,
  kOtherCluster,  // the log directory has another cluster id
};

/// The first of the warnings, errors or exceptions that differ only in numbers and identifiers.
struct ErrorTemplate {
  Level level{};
  ErrorKind kind = ErrorKind::kUnknown;
  std::string message{};
  std::string root_cause{};    // "IOException: No space left on device"; empty without an exception
  std::string_view meaning{};  // of a known error

  /// A WARN line, or an INFO line that reports a failure, without an exception. It never explains an exit, and is
  /// reported only if it is unexplained.
  [[nodiscard]] bool is_warning() const { return level <= Level::kWarn && root_cause.empty(); }
};

/// Errors of one template that one process logged within a minute, at most a few seconds apart.
struct ErrorRun {
  Millis from = 0;  // 0: the file has no times
  Millis to = 0;
  Node node{};  // unknown if the lines do not show it
  Citation source{};
  std::uint32_t template_index = 0;
  std::int32_t count = 1;
  bool is_of_other_process = false;  // a tool or a client
  bool is_of_failed_start = false;   // of an unknown node, before a successful start
};
inline constexpr Millis kLongestErrorRun = kMinute;
/// Reports about a node's partitions belong to one disruption if they are no further apart.
inline constexpr Millis kLongestPartitionGap = 30 * kSecond;

struct NodeLog {
  bool is_broker = false;
  bool is_voter = false;                        // of the KRaft quorum
  std::optional<Millis> server_log_from{};      // the first line of the log that reports timeouts and shutdowns
  std::optional<Millis> controller_log_from{};  // the first line of the log that reports fencings
  bool is_quiet = false;                        // its server log was read, and has no line
  bool has_server_info = false;     // lines below WARN, other than those of the controller and the log cleaner
  std::deque<Activity> activity{};  // in order; empty if the node's log is missing
  keys::Values settings{};          // only keys that the simulator has
};

struct TopicShape {
  std::int32_t partitions = 0;
  std::int32_t replication = 0;  // 0: unknown
};

/// The last that a partition's leaders have logged about its ISR.
struct IsrRecord {
  Millis at = 0;
  Node leader{};
  std::size_t size = 0;
  std::size_t largest_below_minimum = 0;
  bool has_state_changes = false;       // only state-change.log has every change in KRaft mode
  std::size_t size_before_shrinks = 0;  // the largest; 0 if none is logged
  Millis shrunk_at = 0;                 // the last time
  Citation shrink{};
};

struct Logs {
  std::vector<std::string> files;
  std::set<std::uint32_t> reversed_files;  // whose newest line comes first
  std::deque<Event> events;                // in order of time
  std::vector<ErrorTemplate> error_templates;
  std::deque<ErrorRun> errors;    // in order of their start
  std::deque<ErrorRun> warnings;  // of servers, in the same order
  std::map<Node, NodeLog> nodes;
  keys::Values ensemble_settings;
  KnownNames names;
  std::map<std::string, TopicShape, std::less<>> topics;
  std::map<std::string, IsrRecord, std::less<>> isrs;  // by partition
  bool has_kraft = false;
  bool has_zookeeper = false;
  std::optional<std::string> release;  // if a node states it
  std::int32_t oldest_release = 0;     // that has all the recognised messages: 309 for 3.9
  std::int32_t newest_release = 0;
  Millis from = 0;
  Millis to = 0;
  Millis resolution = 1;  // of the least precise timestamps
  std::uint64_t lines = 0;
  std::uint64_t lines_of_other_processes = 0;
  std::vector<Event> skipped_lines;  // recognised lines of unknown nodes, in order of time; a gap reports them
  std::optional<std::pair<Millis, Millis>> shared_period;  // of the files that several nodes write
  std::int32_t min_isr = 0;                                // a lower bound of the largest min.insync.replicas
  std::vector<std::string> notes;
  std::vector<std::string> gaps;  // what is missing or was not read; any of them rules out an all-clear
  std::optional<std::pair<Citation, Citation>> different_cluster_ids;
  bool is_newest_cluster = false;  // the lines of other cluster ids were not selected

  /// "FILE:LINE".
  [[nodiscard]] std::string cite(Citation source) const {
    return files[source.file] + ":" + std::to_string(source.line);
  }
};

/// Orders the events, the errors and the activity, and sets the period of the logs.
void put_in_order(Logs& logs);
/// Adds to all times of these nodes, and restores the order.
void shift_times(Logs& logs, const std::map<Node, Millis>& shifts);
/// How long a process can go on logging after this line of its exit.
[[nodiscard]] Millis longest_exit(const Event& exit);
/// The error that best explains why a node exited at that line; null if it logged none shortly before.
[[nodiscard]] const ErrorRun* cause_of_exit(const Logs& logs, Node node, Millis at, Citation source);

}  // namespace kraftsim::incident
