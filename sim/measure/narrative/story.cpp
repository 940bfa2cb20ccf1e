// Most entries are reported at their start.
#include "sim/measure/narrative/story.hpp"

namespace kraftsim::measure {

Time start_of(const Entry& entry) {
  const bool at_its_end =
      entry.kind == Kind::kStopped || entry.kind == Kind::kEnsembleLeader || entry.kind == Kind::kBrokersBack;
  return at_its_end ? entry.at - entry.duration.value_or(Duration{}) : entry.at;
}

}  // namespace kraftsim::measure
