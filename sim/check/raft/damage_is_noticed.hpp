// DamageIsNoticed: who starts reads the checksum of each batch and heeds it (KAFKA-14104: Kafka once did not, where it
// read its snapshots). The disk has reckoned by itself what is right.
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class DamageIsNoticed {
 public:
  static constexpr Card kCard{"DamageIsNoticed", "No process starts on a batch whose checksum is wrong.",
                              "LogSegment.recover; KAFKA-14104", kBasic, kOfOneProcess};
  static constexpr Facets kLooksAt = about::kProcess;

  [[nodiscard]] Broken check(const Step& step) const {
    if (!step.after->up || !step.after->took_garbled) return {};
    return "n" + line(step.after->id) + " runs on a log or a snapshot in which a checksum is wrong";
  }
};

}  // namespace kraftsim::check
