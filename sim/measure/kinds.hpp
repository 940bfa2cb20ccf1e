// The kinds of episodes, each with its names and its treatment in reports.
// A new kind needs an enumerator here and a row in kinds.cpp.
#pragma once

#include <cstdint>
#include <string>

namespace kraftsim::measure {

enum class Kind : std::uint8_t {
  kFault,
  kFaultOver,
  kProcessEnded,
  kDamageFound,
  kGaveUp,
  kStopped,  // lasts from SIGTERM to the exit
  kControllerLost,
  kController,
  kEnsembleLeader,
  kSessionsExpired,
  kSessionsBack,
  kBrokersFenced,
  kBrokersBack,
  kPartitionsUnserved,
  kWritingStood,
  kReadingStood,
  kRecordsLost,
  kChangesStood,
  kChangesHung,
  kVotersChange,  // Entry::count is 1 if it did not succeed
  kVoterBehind,
  kMove,
  kMoveState,
  kMoveStood,
  kMoveStuck,
  kMoveEnded,  // lasts until the remaining brokers have restarted
  kTopicsDeleted,
  kNeverStruck,
  kMetadataLost,
  kIsrShrunk,
  kIsrExpanded,
  kPreferredElection,
  kUncleanElection,
  kRegistrationFailed,
  kCrashLoop,  // Entry::count is the number of exits
  kProbeFailed,
  kSupervisorRestart,
  kStartLimitReached,
  kNameFailure,
  kWritesCached,
  kAppendsBlocked,
  kDiskFull,
  kCondition,
  kRoll,
  kRollCompleted,
  kRollIncomplete,  // Entry::count of Entry::total nodes are done
  kAdminChange,     // Entry::count is 1 if it did not succeed
  kIncompatibleNode,
  kLogLoading,
  kCatchUp,
  kLeftDuringRecovery,
};
inline constexpr int kKinds = 51;

/// The symptoms in whose causal chain a kind can be a step.
enum class Affects : std::uint8_t { kNothing, kPartitions, kAnything };

/// Which entries of a kind a crash loop replaces.
enum class Folding : std::uint8_t {
  kUnfolded,
  kLaterStarts,  // all but the first of the loop, which includes the start before its first exit
  kRepeats,      // all but the first from its first exit on
  kAlways,
};

struct KindDescriptor {
  Kind kind{};
  const char* name = nullptr;
  const char* title = nullptr;
  int importance = 0;  // a shortened timeline keeps the highest
  Affects affects{};
  Folding folding{};
};

[[nodiscard]] const KindDescriptor& descriptor(Kind kind);
[[nodiscard]] std::string line(Kind kind);   // "controller_lost": the JSON name
[[nodiscard]] std::string title(Kind kind);  // "no active controller"

}  // namespace kraftsim::measure
