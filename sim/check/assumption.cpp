// The assumptions that allow data loss come first in the enumeration,
// so an unrelated fault cannot make an allowed loss inconclusive.
#include "sim/check/assumption.hpp"

namespace kraftsim::check {

std::optional<Exemption> exemption(Assumptions needed, std::span<const BrokenAssumption> broken) {
  constexpr Assumptions kAllowLoss{Assumption::kCleanElections, Assumption::kDurableReplicas};
  const BrokenAssumption* first = nullptr;
  for (const BrokenAssumption& each : broken) {
    if (needed.contains(each.assumption) && (first == nullptr || each.assumption < first->assumption)) first = &each;
  }
  if (first == nullptr) return std::nullopt;
  using Effect = Exemption::Effect;
  return Exemption{.effect = kAllowLoss.contains(first->assumption) ? Effect::kDataLoss : Effect::kInconclusive,
                   .message = first->message};
}

}  // namespace kraftsim::check
