// The part of Recorder that restricts the gaps of the model to a period.
// It finds them again without the faults that cannot affect the period, so each gap still has only one rule.
#include <algorithm>
#include <iterator>

#include "sim/observe/measure/detail/gaps/severe_delay.hpp"
#include "sim/observe/measure/gaps/model_gaps.hpp"
#include "sim/observe/measure/recorder.hpp"

namespace kraftsim::measure {

void Recorder::keep_gaps_during(Time from, Time to, Measures& measures) const {
  const Duration zero = began_.time_since_epoch();
  const Time end = measures.end + zero;
  for (const NotModelled& gap : model_gaps(inputs_, episodes(), command_.needed_slow_parts(), end)) {
    std::erase_if(measures.not_modelled, [&](const NotModelled& each) { return each.mechanism == gap.mechanism; });
  }
  const Period period{.from = from + zero, .to = to == kraft::kNever ? to : to + zero};
  RunInputs inputs = inputs_;
  std::erase_if(inputs.faults, [&](const FaultSeen& fault) { return !can_affect(fault, period); });
  const auto is_slow = [](const FaultSeen& fault) { return fault.action && delays_severely(*fault.action); };
  const bool has_slow_parts = presence_.has_slow_parts() || std::ranges::any_of(inputs.faults, is_slow);
  std::ranges::move(model_gaps(inputs, episodes(), command_.needed_slow_parts() && has_slow_parts, end, period),
                    std::back_inserter(measures.not_modelled));

  // The records on an erased disk are counted as soon as their partitions have a new leader.
  const auto lacks_leader = [&](const Missed& outage) {
    return outage.what == Missed::What::kPartitions && measures.end - outage.to.value_or(measures.end) < kMergeWindow;
  };
  if (std::ranges::none_of(measures.missed, lacks_leader)) {
    measures.unfinished.records_at_risk &= measures.unfinished.recent_fault || may_have_unreplicated_writes(end);
  }
}

}  // namespace kraftsim::measure
