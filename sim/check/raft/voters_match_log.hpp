// VotersMatchLog: the voters that a node goes by are those that its own snapshot and log say, committed or not
// (KIP-853); a truncation takes back what it cuts, and what comes after is read anew. Worked out afresh whenever a
// log was cut, a snapshot taken in, or a record of voters appended.
#pragma once

#include <algorithm>
#include <string>

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

/// True if an external engine has this voter set and kraft.version. Static voters consist of their IDs alone.
[[nodiscard]] inline bool acts_on(const NodeView& node, const kraft::raft::VoterHistory::Entry& quorum) {
  if (node.kraft_version != quorum.kraft_version) return false;
  if (quorum.kraft_version > 0) return *node.voter_set == quorum.voters;
  constexpr auto kId = &kraft::raft::ReplicaKey::id;
  return std::ranges::equal(node.voter_set->voters(), quorum.voters.voters(), {}, kId, kId);
}

class VotersMatchLog {
 public:
  static constexpr Card kCard{"VotersMatchLog",
                              "A node's voter set matches the one recorded in its own snapshot and log.", "KIP-853",
                              kBasic, assumes::kKnownVoters};
  static constexpr Facets kLooksAt = about::kProcess | about::kLog | about::kSnapshots;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    return step.after->is_external() || step.is_about(about::kLogStructure) ? compare(step) : Broken();
  }

 private:
  [[nodiscard]] static Broken compare(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || now.voter_history == nullptr || now.configured_voters == nullptr) return {};
    const auto& latest = now.voter_history->latest();
    if (now.is_external() && !acts_on(now, latest)) {
      return failure("n", now.id, " has the voters ", *now.voter_set, " under kraft.version ", now.kraft_version,
                     ", but its log records ", latest.voters, " under ", latest.kraft_version, " as of ",
                     latest.offset);
    }
    if (!may_have_changed(step)) return {};
    const kraft::raft::VoterHistory told(*now.configured_voters, now.snapshot, *now.log);
    if (told.latest().kraft_version == latest.kraft_version && told.latest().voters == latest.voters) return {};
    return failure("n", now.id, " has ", latest.voters.size(), " voters as of ", latest.offset,
                   ", but its log records ", told.latest().voters.size(), " as of ", told.latest().offset);
  }
  static bool may_have_changed(const Step& step) {
    const NodeView& now = *step.after;
    if (!same_process(step) || step.before->snapshot != now.snapshot) return true;
    if (step.is_about(about::kTruncation)) return true;
    if (!step.is_about(about::kControlBatch)) return false;
    const auto& batches = now.log->batches();
    for (std::size_t i = step.first_new_batch; i < batches.size(); ++i) {
      const auto* control = get_if<kraft::records::ControlRecords>(&batches[i]->records);
      if (control != nullptr && std::ranges::any_of(*control, is_of_quorum)) return true;
    }
    return false;
  }
  static bool is_of_quorum(const kraft::records::ControlRecord& record) {
    return holds_alternative<kraft::records::VotersRecord>(record) ||
           holds_alternative<kraft::records::KRaftVersionRecord>(record);
  }
};

}  // namespace kraftsim::check
