// LogMatching's registry. A log that only grew is checked from where it grew; one that was cut, from the start.
#include "sim/check/raft/log_matching.hpp"

#include "core/base/search.hpp"

namespace kraftsim::check {

Broken LogMatching::check_log(const Step& step, const kraft::raft::Log& log, const LogMark& seen) {
  const NodeView& node = *step.after;
  const bool grew = same_process(step) && seen.is_prefix_of(log);
  const auto& batches = log.batches();
  for (std::size_t i = grew ? log.index_of(seen.end) : 0; i < batches.size(); ++i) {
    const Offset expected = i == 0 ? log.start_offset() : batches[i - 1]->end_offset();
    if (batches[i]->base_offset != expected) {
      return failure("n", node.id, " has a gap: ", line(*batches[i], 1), " where offset ", expected, " was expected");
    }
    if (Broken broken = check_batch(node.id, batches[i], i == 0 ? log.start().epoch : batches[i - 1]->epoch)) {
      return broken;
    }
  }
  return {};
}

Broken LogMatching::check_batch(NodeId node, const kraft::records::BatchRef& batch, Epoch epoch_before) {
  std::vector<Entry>& entries = known_[batch->epoch];
  const auto precedes = [&](const Entry& entry) { return entry.batch->base_offset < batch->base_offset; };
  const auto place = entries.begin() + static_cast<std::ptrdiff_t>(kraft::partition_point_from_end(entries, precedes));
  if (place == entries.end() || place->batch->base_offset != batch->base_offset) {
    entries.insert(place, Entry{batch, epoch_before});
    return {};
  }
  if (place->batch.get() != batch.get() && !place->batch->same_content(*batch)) {
    return failure("n", node, " has ", *batch, " where another log had ", *place->batch);
  }
  if (place->epoch_before != epoch_before) {
    return failure("n", node, " has ", line(*batch, 1), " after epoch ", epoch_before,
                   ", but another log has it after epoch ", place->epoch_before);
  }
  return {};
}

}  // namespace kraftsim::check
