// NoFatalFault: the code of an external engine throws no exception on which Kafka halts the process.
// Kafka uses such exceptions as assertions, so this is the counterpart of a failed ENSURE in a native node.
#pragma once

#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class NoFatalFault {
 public:
  static constexpr InvariantInfo kInfo{"NoFatalFault", "No exception halts a controller that runs on the Kafka engine.",
                                       "KafkaRaftClientDriver.doWork; ProcessTerminatingFaultHandler", kDelta,
                                       assumes::kIntactControllers};
  static constexpr Facets kLooksAt = about::kIncident;

  [[nodiscard]] Broken check(const Step& step) const {
    if (step.fatal_fault == nullptr) return {};
    return failure("n", step.after->id, " halted: ", *step.fatal_fault);
  }
};

}  // namespace kraftsim::check
