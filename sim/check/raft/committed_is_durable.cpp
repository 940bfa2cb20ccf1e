// Counted when the history grows, and again whenever a disk may have lost something.
#include "sim/check/raft/committed_is_durable.hpp"

namespace kraftsim::check {

Broken CommittedIsDurable::count(const Step& step, const CommittedHistory& committed) {
  if (const auto* history = step.after->voter_history; committed.grew() && history != nullptr) {
    voters_ = history->latest().voters;
  }
  std::size_t voters = 0;
  std::size_t holders = 0;
  for (const NodeView& node : step.nodes) {
    const kraft::raft::ReplicaKey* key = voters_.find(node.id);
    if (voters_.size() > 0 ? key == nullptr : !node.voter) continue;
    ++voters;
    const bool is_another = key != nullptr && !matches(*key, {node.id, node.directory});
    const bool kept_its_word = is_another || node.disk_forgot;
    if (kept_its_word || committed.is_held_by(*node.disk_log, node.synced_end)) ++holders;
  }
  violated_ = holders < voters / 2 + 1;
  if (!violated_) return {};
  return failure("records up to ", committed.end(), " are committed but synced on only ", holders, " of ", voters,
                 " voters' disks");
}

}  // namespace kraftsim::check
