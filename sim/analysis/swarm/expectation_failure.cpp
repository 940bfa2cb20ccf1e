// Two failures are compared by typed properties of their runs, never by the observed value.
#include "sim/analysis/swarm/expectation_failure.hpp"

#include <algorithm>

#include "sim/analysis/swarm/detail/symptom.hpp"
#include "sim/observe/measure/waves.hpp"
#include "sim/run/expect.hpp"

namespace kraftsim::scenario {
namespace {

std::optional<std::size_t> first_failed_expectation(const RunResult& run) {
  const auto failed = std::ranges::find(run.expect, std::optional(false), &ExpectationResult::held);
  if (run.invariant != "Expectation" || failed == run.expect.end()) return {};
  return static_cast<std::size_t>(failed - run.expect.begin());
}

/// The cause of the longest controller outage that clients could notice.
measure::Missed::Why controller_outage_cause(const measure::Measures& measures) {
  Duration longest = measure::kNoticed;
  auto cause = measure::Missed::Why::kNone;
  for (const measure::Missed& missed : measures.missed) {
    const Duration length = missed.to.value_or(measures.end) - missed.from;
    if (missed.what != measure::Missed::What::kController || length < longest) continue;
    longest = length;
    cause = missed.why;
  }
  return cause;
}

std::set<measure::Missed::What> open_outage_kinds(const measure::Measures& measures) {
  std::set<measure::Missed::What> open;
  for (const measure::Missed& missed : measures.missed) {
    if (!missed.to) open.insert(missed.what);
  }
  return open;
}

bool keeps_main_reason(const measure::Entry& before, const measure::Entry& after) {
  return before.reasons.empty() || std::ranges::any_of(after.reasons, [&](const cluster::Reason& reason) {
           return reason.kind == before.reasons.front().kind && reason.key == before.reasons.front().key;
         });
}

}  // namespace

ExpectationFailure::ExpectationFailure(const Expectation& expected, std::size_t index, const RunResult& run)
    : expected_(expected),
      index_(index),
      text_(run.expect[index].text),
      too_low_(expected.above && run.expect[index].observed_ns <= expected.above->count()),
      symptom_(symptom_of(expected.metric, run.measures)),
      open_(open_outage_kinds(run.measures)),
      controller_outage_(controller_outage_cause(run.measures)) {}

std::optional<ExpectationFailure> ExpectationFailure::of(const Scenario& scenario, const RunResult& run) {
  const auto failed = first_failed_expectation(run);
  std::size_t index = 0;
  for (const Expectation& expected : scenario.expect) {
    if (!is_judged_per_run(expected, run.coordination)) continue;
    if (index == failed) return ExpectationFailure(expected, index, run);
    ++index;
  }
  return {};
}

bool ExpectationFailure::recurs_in(const RunResult& run) const {
  const auto failed = first_failed_expectation(run);
  if (!failed) return false;
  const ExpectationFailure other(expected_, *failed, run);
  if (other.text_ != text_ || other.too_low_ != too_low_ || !std::ranges::includes(open_, other.open_)) return false;
  // If it also fails without a controller outage, that outage was not the cause.
  if (other.controller_outage_ != measure::Missed::Why::kNone && other.controller_outage_ != controller_outage_)
    return false;
  if (!symptom_) return true;
  return other.symptom_ && other.symptom_->open == symptom_->open && keeps_main_reason(*symptom_, *other.symptom_);
}

Document without_foreign_expectations(Document document) {
  const Document mode = document.value("coordination", Document());
  if (!mode.is_string() || !document.contains("expect") || !document["expect"].is_array()) return document;
  std::erase_if(document["expect"].get_ref<Document::array_t&>(), [&](const Document& expected) {
    return expected.contains("coordination") && expected["coordination"] != mode;
  });
  return document;
}

}  // namespace kraftsim::scenario
