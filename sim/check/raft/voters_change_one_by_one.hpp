// VotersChangeOneByOne: from one committed set of voters to the next, one voter comes or one goes, so that majorities
// of the two overlap (Raft thesis §4.1; KIP-853). A voter with another directory is another voter. The upgrade to
// kraft.version 1 changes none.
#pragma once

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class VotersChangeOneByOne {
 public:
  static constexpr Card kCard{"VotersChangeOneByOne", "Successive voter sets differ by at most one voter.",
                              "Raft thesis §4.1; KIP-853", kDelta, assumes::kConsensus};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step, std::span<const kraft::records::BatchRef> fresh) {
    for (const auto& batch : fresh) {
      if (!batch->is_control()) continue;
      if (Broken broken = check_control_batch(step, *batch)) return broken;
    }
    return {};
  }

 private:
  using Keys = std::vector<kraft::raft::ReplicaKey>;
  [[nodiscard]] Broken check_control_batch(const Step& step, const kraft::records::RecordBatch& batch) {
    for (const auto& record : get<kraft::records::ControlRecords>(batch.records)) {
      const auto* voters = get_if<kraft::records::VotersRecord>(&record);
      if (voters == nullptr) continue;
      const Keys next = keys_of(*voters);
      Keys changed;
      std::ranges::set_symmetric_difference(last_, next, std::back_inserter(changed));
      if (!last_.empty() && changed.size() > 1) {
        return failure(changed.size(), " voters were added or removed by ", batch);
      }
      if (last_.empty() && !upgrades(step.after->configured_voters, next)) {
        return failure("an upgrade changed the voter set with ", batch);
      }
      last_ = next;
    }
    return {};
  }
  /// The first set in the log holds the configured voters, if there are any, now with their directories.
  static bool upgrades(const kraft::raft::VoterSet* configured, const Keys& first) {
    return configured == nullptr || configured->size() == 0 ||
           std::ranges::equal(configured->ids(), first, {}, {}, &kraft::raft::ReplicaKey::id);
  }
  static Keys keys_of(const kraft::records::VotersRecord& record) {
    Keys keys;
    for (const auto& voter : record.voters) keys.push_back({voter.voter_id, voter.voter_directory_id});
    std::ranges::sort(keys);
    return keys;
  }
  Keys last_;
};

}  // namespace kraftsim::check
