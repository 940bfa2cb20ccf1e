// CommittedIsDurable: what is committed is, at that moment and ever after, on the synced part of a majority of the
// voters' disks: it survives any crash of all processes (Raft §5.3, §3.8 of the thesis; KAFKA-10533). A voter whose
// disk was taken away, or lost what it had called durable, kept its word: the others miss it by the key that is gone
// (KIP-853), or whoever judges the run knows of its disk.
#pragma once

#include "sim/check/committed_history.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class CommittedIsDurable {
 public:
  static constexpr Card kCard{"CommittedIsDurable", "Every committed record is synced on a majority of voters' disks.",
                              "Raft thesis §3.8; KIP-595; KAFKA-10533", kBasic, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits | about::kDisk;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, const CommittedHistory& committed) {
    const bool lost = step.after->voter && step.is_about(about::kDisk) &&
                      (step.after->synced_end < step.before->synced_end ||
                       !step.before->disk_mark.is_prefix_of(*step.after->disk_log));
    return committed.grew() || lost || violated_ ? count(step, committed) : Broken();
  }

 private:
  [[nodiscard]] Broken count(const Step& step, const CommittedHistory& committed);

  kraft::raft::VoterSet voters_;  // of whoever committed last; empty: all controllers
  bool violated_ = false;         // at the last count, after which a known bug has let the run continue
};

}  // namespace kraftsim::check
