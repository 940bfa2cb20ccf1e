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
    case Kind::kIsrShrunk: return "isr_shrunk";
    case Kind::kIsrExpanded: return "isr_expanded";
    case Kind::kPreferredElection: return "preferred_election";
    case Kind::kUncleanElection: return "unclean_election";
    case Kind::kRegistrationFailed: return "registration_failed";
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
    case Kind::kProcessEnded: return "process ended by itself";
    case Kind::kDamageFound: return "damage found on a disk";
    case Kind::kGaveUp: return "controller that gave up its leadership";
    case Kind::kStopped: return "clean stop";
    case Kind::kControllerLost: return "no controller could act";
    case Kind::kController: return "new active controller";
    case Kind::kEnsembleLeader: return "new leader of the ensemble";
    case Kind::kSessionsExpired: return "sessions expired";
    case Kind::kSessionsBack: return "sessions open again";
    case Kind::kBrokersFenced: return "brokers fenced or taken for dead";
    case Kind::kBrokersBack: return "brokers back";
    case Kind::kPartitionsUnserved: return "partitions without a working leader";
    case Kind::kWritingStood: return "producers could not write";
    case Kind::kReadingStood: return "consumers could not read";
    case Kind::kRecordsLost: return "acknowledged records lost";
    case Kind::kChangesStood: return "no metadata change succeeded";
    case Kind::kChangesHung: return "metadata changes that hung";
    case Kind::kVotersChange: return "change of the voters";
    case Kind::kVoterBehind: return "voter that never caught up";
    case Kind::kMove: return "step of the move to KRaft";
    case Kind::kMoveState: return "state of the migration driver";
    case Kind::kMoveStood: return "the move to KRaft stood still";
    case Kind::kMoveStuck: return "controller that could write nothing more to ZooKeeper";
    case Kind::kMoveEnded: return "the move to KRaft ended too early";
    case Kind::kTopicsDeleted: return "topics deleted that nobody had asked to delete";
    case Kind::kNeverStruck: return "fault that never struck";
    case Kind::kMetadataLost: return "committed metadata lost";
    case Kind::kIsrShrunk: return "ISR shrink";
    case Kind::kIsrExpanded: return "ISR expansion";
    case Kind::kPreferredElection: return "preferred leader election";
    case Kind::kUncleanElection: return "unclean leader election";
    case Kind::kRegistrationFailed: return "failed registration";
  }
  return {};
}

}  // namespace kraftsim::measure
