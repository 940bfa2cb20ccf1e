// A user's own property of a run. Swarms and shrinking treat a run that lacks it like one with a violation.
// The caller supplies the predicate, because a scenario file cannot contain one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/run/run.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// Takes the place of an invariant's name in results.
inline constexpr std::string_view kPropertyFailure = "Property";

struct UserProperty {
  std::string name;
  /// Describes the failure of a document's run, or returns none. A swarm calls it from several threads.
  std::function<std::optional<std::string>(const Document&, const RunResult&)> failure;

  /// If the run lacks the property, makes that its violation and returns true.
  bool mark_failure(const Document& document, RunResult& run) const {
    std::optional<std::string> detail = failure(document, run);
    if (!detail) return false;
    run.verdict = Verdict::kViolated;
    run.invariant = kPropertyFailure;
    run.detail = *std::move(detail);
    return true;
  }
};

}  // namespace kraftsim::scenario
