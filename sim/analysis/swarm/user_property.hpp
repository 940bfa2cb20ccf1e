// A user's own property of a run. Swarms and shrinking treat a run that lacks it like one with a violation.
// The caller supplies the predicate, because a scenario file cannot contain one.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/run/run.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// Takes the place of an invariant's name in results.
inline constexpr std::string_view kPropertyFailure = "Property";

/// What a property says of one run. It is inconclusive if it passed on a value that is only a lower bound.
struct PropertyResult {
  Verdict verdict = Verdict::kHeld;
  std::string detail{};  // empty if it passed
};

struct UserProperty {
  std::string name;
  /// Evaluates the property on a document's run. A swarm calls it from several threads.
  std::function<PropertyResult(const Document&, const RunResult&)> evaluate;

  /// Gives the run the verdict of the property, unless that is a pass. Returns that verdict.
  Verdict apply(const Document& document, RunResult& run) const {
    PropertyResult result = evaluate(document, run);
    if (result.verdict == Verdict::kViolated) run.set_violated(kPropertyFailure, std::move(result.detail));
    if (result.verdict == Verdict::kInconclusive) {
      run.set_inconclusive({ReasonCode::kPropertyOnLowerBound, name}, std::move(result.detail));
    }
    return result.verdict;
  }
};

}  // namespace kraftsim::scenario
