// SnapshotHasVoterSet: a snapshot says who votes where it ends, as the log of its maker has it, for the log before it
// may go (KIP-853).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

[[nodiscard]] inline bool lists(const kraft::records::Snapshot& snapshot,
                                const kraft::raft::VoterHistory::Entry& quorum) {
  return snapshot.header.kraft_version == quorum.kraft_version &&
         (quorum.kraft_version == 0 || snapshot.header.voters == to_record(quorum.voters));
}

class SnapshotHasVoterSet {
 public:
  static constexpr Card kCard{"SnapshotHasVoterSet", "A snapshot records the voter set as of its end offset.",
                              "KIP-853", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kSnapshots;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!same_process(step) || now.snapshot == nullptr || step.before->snapshot == now.snapshot) return {};
    const auto& header = now.snapshot->header;
    const auto& quorum = now.voter_history->at(header.end_offset);
    if (lists(*now.snapshot, quorum)) return {};
    return failure("n", now.id, "'s ", *now.snapshot, " lists ", header.voters.voters.size(),
                   " voters under kraft.version ", header.kraft_version, ", but its log has ", quorum.voters.size(),
                   " under ", quorum.kraft_version);
  }
};

}  // namespace kraftsim::check
