// The tolerated fraction is rounded to millionths, so that 10 % of 20 runs is exactly 2 runs.
// No fraction tolerates a search in which no run passed.
#include "sim/run/pass_rule.hpp"

#include <algorithm>
#include <cmath>

#include "core/base/check.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::scenario {
namespace {

bool is_tolerated(std::uint64_t inconclusive, std::uint64_t runs, double fraction) {
  constexpr std::uint64_t kMillion = 1'000'000;
  return inconclusive * kMillion <= runs * static_cast<std::uint64_t>(std::llround(fraction * kMillion));
}

std::string why_runs_are_missing(Ending ending) {
  switch (ending) {
    case Ending::kBudget: return "the time budget ended";
    case Ending::kInterrupted: return "the search was interrupted";
    case Ending::kEngineError: return "the engine failed";
    default: return "seeds are missing";
  }
}

}  // namespace

void Conclusion::add(const Conclusion& other) {
  verdict = worse_of(verdict, other.verdict);
  for (const auto& [reason, runs] : other.reasons) reasons[reason] += runs;
  tolerated += other.tolerated;
}

std::vector<std::string> Conclusion::sentences() const {
  std::vector<std::string> all;
  for (const auto& [reason, runs] : reasons) {
    all.push_back("Inconclusive" + (runs == 0 ? "" : " in " + report::count_text(runs, "run", "runs")) + ": " +
                  reason.text() + ".");
  }
  if (tolerated > 0) {
    all.push_back(report::count_text(tolerated, "inconclusive run is", "inconclusive runs are") +
                  " within the tolerated fraction.");
  }
  return all;
}

Conclusion conclude(const Evidence& evidence, const PassRule& rule) {
  ENSURE(rule.max_inconclusive >= 0 && rule.max_inconclusive <= 1);
  Conclusion conclusion;
  std::uint64_t runs = evidence.passed + evidence.failed;
  std::uint64_t undecided = 0;
  for (const auto& [reason, count] : evidence.doubts) {
    runs += count;
    if (count > 0 && evidence.has_generated_scenarios && reason.code != ReasonCode::kPropertyOnLowerBound) continue;
    undecided += count;
    conclusion.reasons.emplace(reason, count);
  }
  if (evidence.passed > 0 && is_tolerated(undecided, runs, rule.max_inconclusive)) {
    conclusion.tolerated = undecided;
    std::erase_if(conclusion.reasons, [](const auto& each) { return each.second > 0; });
  }
  if (lacks_runs(rule.ending)) conclusion.reasons[{ReasonCode::kRunsMissing, why_runs_are_missing(rule.ending)}];
  if (!conclusion.reasons.empty()) conclusion.verdict = Verdict::kInconclusive;
  if (evidence.failed > 0) conclusion.verdict = Verdict::kViolated;
  return conclusion;
}

}  // namespace kraftsim::scenario
