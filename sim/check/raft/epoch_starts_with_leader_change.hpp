// EpochStartsWithLeaderChange: the first record of an epoch is the LeaderChange that names its leader (KIP-595): only
// once it is committed is the epoch's history settled. What logs held when they were first seen is taken as given,
// and so is what a disk made up.
#pragma once

#include <set>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class EpochStartsWithLeaderChange {
 public:
  static constexpr Card kCard{"EpochStartsWithLeaderChange",
                              "The first record of an epoch is a LeaderChange record that identifies its leader.",
                              "KIP-595; KAFKA-12331", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kTruncation | about::kControlBatch;

  [[nodiscard]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up) return {};
    const auto& batches = now.log->batches();
    for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
      const auto& batch = *batches[i];
      if (i == 0 ? now.log->start_offset() > Offset(0) : batches[i - 1]->epoch == batch.epoch) continue;
      if (step.before->incarnation == 0 || now.disk_misled) given_.insert(batch.epoch);
      if (given_.contains(batch.epoch)) continue;
      const auto* control = get_if<kraft::records::ControlRecords>(&batch.records);
      const auto* change =
          control == nullptr ? nullptr : get_if<kraft::records::LeaderChangeMessage>(&control->front());
      if (change == nullptr) return failure("n", now.id, " has an epoch that begins with ", batch);
      const bool own = now.role == kraft::raft::Role::kLeader && now.epoch == batch.epoch;
      if (own && change->leader_id != now.id) return failure("n", now.id, " began its epoch with ", batch);
    }
    return {};
  }

 private:
  std::set<Epoch> given_;
};

}  // namespace kraftsim::check
