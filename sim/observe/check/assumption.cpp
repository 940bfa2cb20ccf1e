// The assumptions that allow data loss come first in the enumeration,
// so an unrelated fault cannot make an allowed loss inconclusive.
#include "sim/observe/check/assumption.hpp"

namespace kraftsim::check {

std::string assumption_names(Assumptions assumptions) {
  constexpr const char* kNames[] = {"clean leader elections",  "durable replicas",          "an electable majority",
                                    "identical static voters", "a fresh /migration znode",  "detectable corruption",
                                    "a durable quorum",        "intact quorum-state files", "durable controllers",
                                    "current leader epochs",   "a durable ensemble"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(Assumption::kDurableEnsemble) + 1);
  std::string text;
  for (std::size_t i = 0; i < std::size(kNames); ++i) {
    if (assumptions.contains(static_cast<Assumption>(i))) text.append(text.empty() ? "" : ", ").append(kNames[i]);
  }
  return text;
}

std::optional<Exemption> exemption(Assumptions needed, std::span<const BrokenAssumption> broken) {
  constexpr Assumptions kAllowLoss{Assumption::kCleanElections, Assumption::kDurableReplicas};
  const BrokenAssumption* first = nullptr;
  for (const BrokenAssumption& each : broken) {
    if (needed.contains(each.assumption) && (first == nullptr || each.assumption < first->assumption)) first = &each;
  }
  if (first == nullptr) return std::nullopt;
  using Effect = Exemption::Effect;
  return Exemption{.effect = kAllowLoss.contains(first->assumption) ? Effect::kDataLoss : Effect::kInconclusive,
                   .assumption = first->assumption,
                   .message = first->message};
}

}  // namespace kraftsim::check
