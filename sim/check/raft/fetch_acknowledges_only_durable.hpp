// FetchAcknowledgesOnlyDurable: a voter's Fetch at an offset tells its leader that all below is there for good, so it
// must be synced on the disk by the time the Fetch leaves (KIP-595; KAFKA-10533, KAFKA-17332).
#pragma once

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class FetchAcknowledgesOnlyDurable {
 public:
  static constexpr Card kCard{"FetchAcknowledgesOnlyDurable",
                              "A voter's fetch offset never exceeds the offset that it has synced to disk.",
                              "KIP-595; KAFKA-10533; KAFKA-17332", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kRequestSent;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    if (!step.after->voter) return {};
    for (const Message* message : step.sent) {
      const auto* fetch = get_if<kraft::raft::FetchRequest>(&message->body);
      if (fetch == nullptr || fetch->fetch_offset <= step.after->synced_end) continue;
      return failure("n", message->from, " fetches from ", fetch->fetch_offset, ", but its disk is synced only to ",
                     step.after->synced_end);
    }
    return {};
  }
};

}  // namespace kraftsim::check
