// What the kinds of entries are called.
#include "sim/measure/narrative/story.hpp"

namespace kraftsim::measure {

std::string line(Kind kind) {
  switch (kind) {
    case Kind::kFault: return "fault";
    case Kind::kFaultOver: return "fault_over";
    case Kind::kProcessEnded: return "process_ended";
    case Kind::kDamageFound: return "damage_found";
    case Kind::kGaveUp: return "gave_up";
    case Kind::kStopped: return "stopped";
    case Kind::kControllerLost: return "controller_lost";
    case Kind::kController: return "controller";
    case Kind::kEnsembleLeader: return "ensemble_leader";
    case Kind::kSessionsExpired: return "sessions_expired";
    case Kind::kSessionsBack: return "sessions_back";
    case Kind::kBrokersFenced: return "brokers_fenced";
    case Kind::kBrokersBack: return "brokers_back";
    case Kind::kPartitionsUnserved: return "partitions_unserved";
    case Kind::kWritingStood: return "writing_stood";
    case Kind::kReadingStood: return "reading_stood";
    case Kind::kRecordsLost: return "records_lost";
    case Kind::kChangesStood: return "changes_stood";
    case Kind::kChangesHung: return "changes_hung";
    case Kind::kVotersChange: return "voters_change";
    case Kind::kVoterBehind: return "voter_behind";
    case Kind::kMove: return "move";
    case Kind::kMoveState: return "move_state";
    case Kind::kMoveStood: return "move_stood";
    case Kind::kMoveStuck: return "move_stuck";
    case Kind::kMoveEnded: return "move_ended";
    case Kind::kTopicsDeleted: return "topics_deleted";
    case Kind::kNeverStruck: return "never_struck";
    case Kind::kMetadataLost: return "metadata_lost";
    case Kind::kLogLoading: return "log_loading";
    case Kind::kCatchUp: return "catch_up";
    case Kind::kLeftDuringRecovery: return "left_during_recovery";
    case Kind::kIsrShrunk: return "isr_shrunk";
    case Kind::kIsrExpanded: return "isr_expanded";
    case Kind::kPreferredElection: return "preferred_election";
    case Kind::kUncleanElection: return "unclean_election";
    case Kind::kRegistrationFailed: return "registration_failed";
    case Kind::kAdminChange: return "admin_change";
    case Kind::kIncompatibleNode: return "incompatible_node";
    case Kind::kCondition: return "condition";
    case Kind::kRoll: return "rolling_restart";
    case Kind::kRollCompleted: return "rolling_restart_completed";
    case Kind::kRollIncomplete: return "rolling_restart_incomplete";
    case Kind::kWritesCached: return "writes_cached";
    case Kind::kAppendsBlocked: return "appends_blocked";
    case Kind::kDiskFull: return "disk_full";
    case Kind::kCrashLoop: return "crash_loop";
    case Kind::kProbeFailed: return "probe_failed";
    case Kind::kSupervisorRestart: return "supervisor_restart";
    case Kind::kStartLimitReached: return "start_limit_reached";
    case Kind::kNameFailure: return "name_failure";
  }
  return {};
}

Time start_of(const Entry& entry) {
  const bool at_its_end =
      entry.kind == Kind::kStopped || entry.kind == Kind::kEnsembleLeader || entry.kind == Kind::kBrokersBack;
  return at_its_end ? entry.at - entry.duration.value_or(Duration{}) : entry.at;
}

std::string title(Kind kind) {
  switch (kind) {
    case Kind::kFault: return "fault";
    case Kind::kFaultOver: return "end of a fault";
    case Kind::kProcessEnded: return "process exit";
    case Kind::kDamageFound: return "disk corruption detected";
    case Kind::kGaveUp: return "leader resignation";
    case Kind::kStopped: return "controlled shutdown";
    case Kind::kControllerLost: return "no active controller";
    case Kind::kController: return "new active controller";
    case Kind::kEnsembleLeader: return "new ZooKeeper leader";
    case Kind::kSessionsExpired: return "ZooKeeper sessions expired";
    case Kind::kSessionsBack: return "ZooKeeper sessions re-established";
    case Kind::kBrokersFenced: return "brokers fenced or deregistered";
    case Kind::kBrokersBack: return "brokers unfenced or re-registered";
    case Kind::kPartitionsUnserved: return "partitions without an available leader";
    case Kind::kWritingStood: return "producers could not write";
    case Kind::kReadingStood: return "consumers could not read";
    case Kind::kRecordsLost: return "acknowledged records lost";
    case Kind::kLogLoading: return "log loading or recovery";
    case Kind::kCatchUp: return "replica catch-up";
    case Kind::kLeftDuringRecovery: return "in-sync replica lost during a recovery";
    case Kind::kChangesStood: return "metadata writes unavailable";
    case Kind::kChangesHung: return "stalled metadata operations";
    case Kind::kVotersChange: return "voter set change";
    case Kind::kVoterBehind: return "lagging voter";
    case Kind::kMove: return "migration step";
    case Kind::kMoveState: return "migration driver state";
    case Kind::kMoveStood: return "migration stalled";
    case Kind::kMoveStuck: return "controller unable to write to ZooKeeper";
    case Kind::kMoveEnded: return "migration finalised prematurely";
    case Kind::kTopicsDeleted: return "unrequested topic deletion";
    case Kind::kNeverStruck: return "fault never injected";
    case Kind::kMetadataLost: return "committed metadata lost";
    case Kind::kIsrShrunk: return "ISR shrink";
    case Kind::kIsrExpanded: return "ISR expansion";
    case Kind::kPreferredElection: return "preferred leader election";
    case Kind::kUncleanElection: return "unclean leader election";
    case Kind::kRegistrationFailed: return "failed registration";
    case Kind::kAdminChange: return "feature upgrade or unregistration";
    case Kind::kIncompatibleNode: return "incompatible release or voter list";
    case Kind::kCondition: return "condition of a fault";
    case Kind::kRoll: return "rolling restart step";
    case Kind::kRollCompleted: return "rolling restart completed";
    case Kind::kRollIncomplete: return "rolling restart incomplete";
    case Kind::kWritesCached: return "appends absorbed by the page cache";
    case Kind::kAppendsBlocked: return "appends blocked by a full page cache";
    case Kind::kDiskFull: return "metadata disk full";
    case Kind::kCrashLoop: return "crash loop";
    case Kind::kProbeFailed: return "termination by a probe";
    case Kind::kSupervisorRestart: return "restart by the supervisor";
    case Kind::kStartLimitReached: return "start limit reached";
    case Kind::kNameFailure: return "connection failure caused by DNS";
  }
  return {};
}

}  // namespace kraftsim::measure
