// EpochIndexMatchesLog: the index of epochs, which finds where two logs part, says what the log says: its last epoch
// and where that ends after every change; after a cut, every epoch (KAFKA-10706: entries that outlived a truncation
// make logs diverge for ever).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class EpochIndexMatchesLog {
 public:
  static constexpr Card kCard{"EpochIndexMatchesLog",
                              "The leader epoch index matches the epochs of the records in the log.",
                              "KIP-595; KAFKA-10706", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!now.up) return {};
    const bool grew = !step.is_about(about::kProcess | about::kTruncation);
    const auto& batches = now.log->batches();
    if (batches.empty()) return {};
    for (std::size_t i = grew ? batches.size() - 1 : 0; i < batches.size(); ++i) {
      const bool last_of_epoch = i + 1 == batches.size() || batches[i + 1]->epoch != batches[i]->epoch;
      if (!last_of_epoch) continue;
      const auto end = now.log->end_offset_for_epoch(batches[i]->epoch);
      if (end.epoch == batches[i]->epoch && end.offset == batches[i]->end_offset()) continue;
      return failure("n", now.id, "'s index ends epoch ", end.epoch, " at ", end.offset, ", but its log contains ",
                     line(*batches[i], 0));
    }
    if (now.log->last_epoch() == batches.back()->epoch) return {};
    return failure("n", now.id, "'s index ends with epoch ", now.log->last_epoch(), ", but its log ends with ",
                   line(*batches.back(), 0));
  }
};

}  // namespace kraftsim::check
