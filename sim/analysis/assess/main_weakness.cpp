// A certain defect comes first, and then the decisive cause of the most severe failure.
#include "sim/analysis/assess/main_weakness.hpp"

#include <cstddef>

#include "sim/analysis/assess/evidence_gaps.hpp"
#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

std::string main_weakness(const Subject& subject, int jobs, const std::function<bool()>& keep_going) {
  constexpr std::size_t kMostRuns = 3;
  if (const std::vector<std::string> defects = defects_of(subject); !defects.empty()) return defects.front();
  const Options options{.seeds = {1}, .jobs = jobs, .keep_going = keep_going};
  Batches batches(options, subject.mode());
  const Scope scope{.kinds = {FailureKind::kPowerLoss, FailureKind::kRackLoss}, .most_classes = kMostRuns};
  for (const Row& row : survey(subject, scope, batches).assessment.rows) {
    for (const Cause& cause : row.causes) {
      if (!row.breaches.empty() && cause.is_decisive && !cause.is_assumed) return cause.text;
    }
  }
  return {};
}

}  // namespace kraftsim::assess
