// HighWatermarkMonotonic: within one process, a known high watermark never falls. A new leader may forget it until it
// commits in its own epoch (KIP-595), but what it then knows is no less.
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class HighWatermarkMonotonic {
 public:
  static constexpr Card kCard{"HighWatermarkMonotonic",
                              "The high watermark never decreases during the lifetime of a process.",
                              "KIP-595; Kafka's MonotonicHighWatermark", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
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

 private:
  struct Known {
    std::uint64_t incarnation = 0;
    Offset offset{0};
  };
  PerNode<Known> known_;
};

}  // namespace kraftsim::check
