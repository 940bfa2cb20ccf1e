// CorruptionDetected: who starts reads the checksum of each batch and heeds it (KAFKA-14104: Kafka once did not, where
// it read its snapshots). The disk has reckoned by itself what is right.
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class CorruptionDetected {
 public:
  static constexpr Card kCard{"CorruptionDetected", "No process starts with a batch that has an invalid checksum.",
                              "LogSegment.recover; KAFKA-14104", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess;

  [[nodiscard]] Broken check(const Step& step) const {
    if (!step.after->up || !step.after->took_garbled) return {};
    return failure("n", step.after->id, " is running with a log or snapshot that has an invalid checksum");
  }
};

}  // namespace kraftsim::check
