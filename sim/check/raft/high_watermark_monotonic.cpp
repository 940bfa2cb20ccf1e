// One remembered offset per process.
#include "sim/check/raft/high_watermark_monotonic.hpp"

namespace kraftsim::check {

Broken HighWatermarkMonotonic::check(const Step& step) {
  const NodeView& node = *step.after;
  if (!node.up || !node.high_watermark) return {};
  Known& known = known_[step.index];
  if (known.incarnation != node.incarnation) known = Known{node.incarnation, *node.high_watermark};
  if (*node.high_watermark < known.offset) {
    return failure("n", node.id, "'s high watermark decreased from ", known.offset, " to ", *node.high_watermark);
  }
  known.offset = *node.high_watermark;
  return {};
}

}  // namespace kraftsim::check
