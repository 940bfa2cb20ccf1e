// RecordsComeFromTheirLeader: a record of an epoch is in the log of that epoch's leader before it is in any other
// (camunda#5360: an ex-leader appended under the new epoch). What logs held when they were first seen is taken as
// given, and so is what a disk made up.
#pragma once

#include "sim/check/per_epoch.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class RecordsComeFromTheirLeader {
 public:
  static constexpr Card kCard{"RecordsComeFromTheirLeader",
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

}  // namespace kraftsim::check
