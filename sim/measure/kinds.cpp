// One row for each kind of episode. The names appear in JSON and in saved results, and must not change.
#include "sim/measure/kinds.hpp"

#include <array>

namespace kraftsim::measure {
namespace {

using enum Affects;
using enum Folding;

constexpr std::array<KindDescriptor, kKinds> kKindTable{{
    {Kind::kFault, "fault", "fault", 1, kNothing},
    {Kind::kFaultOver, "fault_over", "end of a fault", 0, kNothing},
    {Kind::kProcessEnded, "process_ended", "process exit", 1, kAnything, kAlways},
    {Kind::kDamageFound, "damage_found", "disk corruption detected", 2, kAnything, kLaterStarts},
    {Kind::kGaveUp, "gave_up", "leader resignation", 2, kAnything, kRepeats},
    {Kind::kStopped, "stopped", "controlled shutdown", 2, kNothing, kAlways},
    {Kind::kControllerLost, "controller_lost", "no active controller", 2, kAnything},
    {Kind::kController, "controller", "new active controller", 1, kAnything},
    {Kind::kEnsembleLeader, "ensemble_leader", "new ZooKeeper leader", 1, kAnything},
    {Kind::kSessionsExpired, "sessions_expired", "ZooKeeper sessions expired", 2, kAnything},
    {Kind::kSessionsBack, "sessions_back", "ZooKeeper sessions re-established", 0, kNothing},
    {Kind::kBrokersFenced, "brokers_fenced", "brokers fenced or deregistered", 2, kPartitions, kRepeats},
    {Kind::kBrokersBack, "brokers_back", "brokers unfenced or re-registered", 0, kNothing, kRepeats},
    {Kind::kPartitionsUnserved, "partitions_unserved", "partitions without an available leader", 2, kNothing},
    {Kind::kWritingStood, "writing_stood", "producers could not write", 2, kNothing},
    {Kind::kReadingStood, "reading_stood", "consumers could not read", 2, kNothing},
    {Kind::kRecordsLost, "records_lost", "acknowledged records lost", 4, kNothing},
    {Kind::kChangesStood, "changes_stood", "metadata writes unavailable", 2, kNothing},
    {Kind::kChangesHung, "changes_hung", "stalled metadata operations", 2, kNothing},
    {Kind::kVotersChange, "voters_change", "voter set change", 2, kAnything},
    {Kind::kVoterBehind, "voter_behind", "lagging voter", 2, kNothing},
    {Kind::kMove, "move", "migration step", 2, kAnything},
    {Kind::kMoveState, "move_state", "migration driver state", 2, kAnything},
    {Kind::kMoveStood, "move_stood", "migration stalled", 2, kNothing},
    {Kind::kMoveStuck, "move_stuck", "controller unable to write to ZooKeeper", 2, kAnything},
    {Kind::kMoveEnded, "move_ended", "migration finalised prematurely", 2, kAnything},
    {Kind::kTopicsDeleted, "topics_deleted", "unrequested topic deletion", 2, kAnything},
    {Kind::kNeverStruck, "never_struck", "fault never injected", 4, kNothing},
    {Kind::kMetadataLost, "metadata_lost", "committed metadata lost", 4, kAnything},
    {Kind::kIsrShrunk, "isr_shrunk", "ISR shrink", 1, kPartitions, kRepeats},
    {Kind::kIsrExpanded, "isr_expanded", "ISR expansion", 0, kNothing, kRepeats},
    {Kind::kPreferredElection, "preferred_election", "preferred leader election", 1, kPartitions},
    {Kind::kUncleanElection, "unclean_election", "unclean leader election", 2, kPartitions},
    {Kind::kRegistrationFailed, "registration_failed", "failed registration", 2, kAnything, kLaterStarts},
    {Kind::kCrashLoop, "crash_loop", "crash loop", 4, kAnything},
    {Kind::kProbeFailed, "probe_failed", "termination by a probe", 2, kAnything},
    {Kind::kSupervisorRestart, "supervisor_restart", "restart by the supervisor", 1, kAnything},
    {Kind::kStartLimitReached, "start_limit_reached", "start limit reached", 2, kAnything},
    {Kind::kNameFailure, "name_failure", "connection failure caused by DNS", 2, kAnything},
    {Kind::kWritesCached, "writes_cached", "appends absorbed by the page cache", 2, kNothing},
    {Kind::kAppendsBlocked, "appends_blocked", "appends blocked by a full page cache", 4, kAnything},
    {Kind::kDiskFull, "disk_full", "metadata disk full", 4, kAnything, kRepeats},
    {Kind::kCondition, "condition", "condition of a fault", 2, kNothing},
    {Kind::kRoll, "rolling_restart", "rolling restart step", 0, kNothing},
    {Kind::kRollCompleted, "rolling_restart_completed", "rolling restart completed", 2, kNothing},
    {Kind::kRollIncomplete, "rolling_restart_incomplete", "rolling restart incomplete", 4, kNothing},
    {Kind::kAdminChange, "admin_change", "feature upgrade or unregistration", 2, kAnything},
    {Kind::kIncompatibleNode, "incompatible_node", "incompatible release or voter list", 2, kAnything, kLaterStarts},
    {Kind::kLogLoading, "log_loading", "log loading or recovery", 2, kPartitions, kLaterStarts},
    {Kind::kCatchUp, "catch_up", "replica catch-up", 2, kPartitions, kRepeats},
    {Kind::kLeftDuringRecovery, "left_during_recovery", "in-sync replica lost during a recovery", 4, kPartitions},
}};

constexpr bool is_in_order_of_kinds() {
  for (std::size_t i = 0; i < kKindTable.size(); ++i) {
    if (static_cast<std::size_t>(kKindTable[i].kind) != i) return false;
  }
  return true;
}
static_assert(is_in_order_of_kinds());

}  // namespace

const KindDescriptor& descriptor(Kind kind) { return kKindTable.at(static_cast<std::size_t>(kind)); }

std::string line(Kind kind) { return static_cast<int>(kind) < kKinds ? descriptor(kind).name : ""; }

std::string title(Kind kind) { return descriptor(kind).title; }

}  // namespace kraftsim::measure
