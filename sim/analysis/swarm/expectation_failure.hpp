// How an expectation failed, so that the same failure can be told from a different one that breaks the same bound.
// Almost any bound fails if a broker stays down for good, which says nothing about the original run.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/run/run.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

class ExpectationFailure {
 public:
  /// The first expectation that failed. None if the run's verdict has another reason.
  [[nodiscard]] static std::optional<ExpectationFailure> of(const Scenario& scenario, const RunResult& run);

  /// The same expectation fails first, on the same side of its bounds. Every kind of outage that ended still ends. The
  /// outage that the metric measures has the same reason, and a controller outage has the same cause.
  [[nodiscard]] bool recurs_in(const RunResult& run) const;
  /// A shorter run could fail merely because it is short, or make a transient outage look like this permanent one.
  [[nodiscard]] bool needs_whole_run() const { return too_low_ || (symptom_ && symptom_->open); }

  [[nodiscard]] std::size_t index() const { return index_; }  // in RunResult::expect
  [[nodiscard]] const std::optional<measure::Entry>& symptom() const { return symptom_; }

 private:
  ExpectationFailure(const Expectation& expected, std::size_t index, const RunResult& run);

  Expectation expected_;
  std::size_t index_;
  std::string text_;  // identifies the expectation when others have been removed
  bool too_low_;
  std::optional<measure::Entry> symptom_;
  std::set<measure::Missed::What> open_;
  measure::Missed::Why controller_outage_;
};

/// A scenario that was narrowed to one metadata mode is invalid while it has expectations for the others.
[[nodiscard]] Document without_foreign_expectations(Document document);

}  // namespace kraftsim::scenario
