// The story of a run: what happened to the cluster, in the order of time and in words that an operator knows. One list
// of typed entries, made once; text, JSON and Python print the same.
//
// An entry says what it was about, when, what set it off and how long it lasted. What lasted is told when it began,
// with the exceptions that start_of() knows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/cluster/fault_words.hpp"
#include "sim/cluster/reason.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

enum class Kind : std::uint8_t {
  kFault,           // something went wrong, by the scenario's will
  kFaultOver,       // and is over
  kProcessEnded,    // by itself: its disk refused it
  kDamageFound,     // on its disk, by who starts
  kGaveUp,          // a controller resigned, though it was well
  kStopped,         // cleanly, as it was told; lasted from SIGTERM to its end
  kControllerLost,  // nobody could commit
  kController,      // somebody became the active controller
  kEnsembleLeader,  // a ZooKeeper server began to lead
  kSessionsExpired,
  kSessionsBack,    // as many new ones as had expired
  kBrokersFenced,   // thrown out, without having asked for it
  kBrokersBack,     // and may lead again
  kPartitionsUnserved,
  kWritingStood,    // producers could not write to some partitions
  kReadingStood,    // consumers could not read some
  kRecordsLost,     // though a producer had been told that they are written
  kChangesStood,    // clients asked for changes of the metadata and none got done
  kChangesHung,     // some did not, while others did
  kVotersChange,    // an administrator asked for one; `count` is 1 if it did not succeed
  kVoterBehind,     // at the end of the run
  kMove,            // the cluster moves from ZooKeeper to KRaft: what the operator did
  kMoveState,       // how far a controller's migration driver was
  kMoveStood,       // the move did not go on for a while, and why
  kMoveStuck,       // a controller could do nothing more in ZooKeeper
  kMoveEnded,       // by a controller, while brokers still needed ZooKeeper; lasted until all were restarted
  kTopicsDeleted,   // from ZooKeeper by a controller of KRaft, though nobody had asked for it
  kNeverStruck,     // a fault that waited for what never came
  kMetadataLost,    // a coordinator became the leader without committed metadata
  kIsrShrunk,       // brokers left the in-sync replicas of partitions
  kIsrExpanded,     // brokers rejoined them
  kPreferredElection,
  kUncleanElection,
  kRegistrationFailed,  // a running broker or controller could not register
  kCrashLoop,           // a supervised process exited repeatedly; `count` is the number of exits
  kProbeFailed,         // the supervisor terminated a process
  kSupervisorRestart,
  kStartLimitReached,   // the supervisor gave up
  kNameFailure,  // nodes could not connect to others because of DNS
  kWritesCached,        // the page cache absorbed the appends to a stalled or slow disk
  kAppendsBlocked,      // it was full
  kDiskFull,            // a metadata disk had no space left
  kCondition,           // a fault's wait for its condition ended, and released it
  kRoll,                // a rolling restart began, or passed its gate
  kRollCompleted,
  kRollIncomplete,      // it gave up, or was unfinished at the end; `count` of `total` nodes are done
  kAdminChange,         // of metadata.version or a registration; `count` is 1 if it did not succeed
  kIncompatibleNode,    // its release or its voter list does not fit the cluster
  kLogLoading,          // a broker loaded or recovered its logs
  kCatchUp,             // a broker copied the records that it lacked
  kLeftDuringRecovery,  // partitions lost an in-sync replica that they needed while another was recovering
};
inline constexpr int kKinds = 51;
[[nodiscard]] std::string line(Kind kind);  // "controller_lost": the JSON name
/// For a table of how often each happened: "no active controller".
[[nodiscard]] std::string title(Kind kind);

struct Entry {
  Time at{};
  Kind kind{};
  std::vector<NodeId> nodes;         // that it is about; ascending
  std::string text;                  // "controller 3 is the active controller"
  std::optional<std::size_t> cause;  // the entry that set it off, by its place in the list; none: nobody knows
  std::optional<Duration> duration;  // where it has one
  std::vector<cluster::Reason> reasons{};  // the timeouts and errors behind it, most significant first
  bool open = false;                       // it had not ended when the run did: `duration` is a lower bound
  std::optional<std::int32_t> client{};    // of a producer or consumer outage: index into Data::clients
  std::optional<std::int64_t> count{};     // affected partitions, sessions, records or changes
  std::optional<std::int64_t> total{};     // how many there were; never less than `count`
};

/// When it began. A stop, a new ensemble leader and returning brokers are reported at the end of their duration.
[[nodiscard]] Time start_of(const Entry& entry);

/// Somebody was the active controller.
struct Term {
  NodeId controller;
  Time from{};
  std::optional<Time> to;  // none: it was until the end
};

using cluster::about;
using cluster::grouped;

}  // namespace kraftsim::measure
