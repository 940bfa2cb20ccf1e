// One row for each reason, in the order of the enumerators.
// A description continues "inconclusive, because".
#include "sim/run/verdict.hpp"

#include <algorithm>
#include <array>

namespace kraftsim::scenario {
namespace {

struct ReasonRow {
  ReasonCode code;
  std::string_view name;
  std::string_view description;  // empty if the subject says it all
};

constexpr std::array kReasonRows{
    ReasonRow{ReasonCode::kUnrecorded, "unrecorded", ""},
    ReasonRow{ReasonCode::kNotReady, "not_ready", "the cluster did not become ready"},
    ReasonRow{ReasonCode::kInterrupted, "interrupted", "the run was interrupted"},
    ReasonRow{ReasonCode::kExemption, "exemption", "an invariant was violated after a fault broke this assumption"},
    ReasonRow{ReasonCode::kUnrecoverable, "unrecoverable", "the faults left no quorum that could recover"},
    ReasonRow{ReasonCode::kEpochLockout, "epoch_lockout",
              "a ZooKeeper server accepted a later epoch than the leader's, and cannot rejoin"},
    ReasonRow{ReasonCode::kNotSettled, "not_settled", "the cluster did not settle after the faults"},
    ReasonRow{ReasonCode::kNoSample, "no_sample", "there is no sample"},
    ReasonRow{ReasonCode::kMissingInput, "missing_input", "the scenario has nothing for this metric to measure"},
    ReasonRow{ReasonCode::kLowerBound, "lower_bound", "the value is only a lower bound"},
    ReasonRow{ReasonCode::kNotModelled, "not_modelled", "the result depends on behaviour that is not modelled"},
    ReasonRow{ReasonCode::kIncompleteRun, "incomplete_run", "the run ended early, or before all of its faults"},
    ReasonRow{ReasonCode::kUntilFailureEnds, "until_failure_ends", "the outage lasts until the failure ends"},
    ReasonRow{ReasonCode::kFaultInEffect, "fault_in_effect", "a fault had not ended when the run did"},
    ReasonRow{ReasonCode::kActionNotDone, "action_not_done", "an operator's action failed or did not take place"},
    ReasonRow{ReasonCode::kPropertyOnLowerBound, "property_on_lower_bound",
              "the property read a value that is only a lower bound"},
    ReasonRow{ReasonCode::kRunsMissing, "runs_missing", ""},
    ReasonRow{ReasonCode::kNoRunPassed, "no_run_passed", "no run passed"},
    ReasonRow{ReasonCode::kNeverMeasured, "never_measured", "no run had a value for this expectation"},
    ReasonRow{ReasonCode::kMarkerNotHit, "marker_not_hit", "no run hit this coverage marker"},
    ReasonRow{ReasonCode::kTooFewSeeds, "too_few_seeds", "more seeds are needed"},
    ReasonRow{ReasonCode::kWindowNotCovered, "window_not_covered",
              "without a placed fault, its run ends before the window does"},
    ReasonRow{ReasonCode::kFaultNotPlaced, "fault_not_placed", "this fault type reached no node that a limit concerns"},
    ReasonRow{ReasonCode::kNeedsSweep, "needs_sweep", "only a sweep can check this limit, and there is no other"},
    ReasonRow{ReasonCode::kRejectedSetting, "rejected_setting", "a real broker or client rejects a setting"},
    ReasonRow{ReasonCode::kLimitWithinInterval, "limit_within_interval", "the forecast's interval includes the limit"},
};
static_assert(std::ranges::adjacent_find(kReasonRows, std::greater_equal(), &ReasonRow::code) == kReasonRows.end());
static_assert(kReasonRows.size() == static_cast<std::size_t>(kReasonRows.back().code) + 1);

}  // namespace

std::string line(Verdict verdict) {
  switch (verdict) {
    case Verdict::kHeld: return "passed";
    case Verdict::kViolated: return "failed";
    case Verdict::kInconclusive: return "inconclusive";
  }
  return {};
}

Verdict worse_of(Verdict a, Verdict b) { return a == Verdict::kViolated || b == Verdict::kHeld ? a : b; }

std::string line(ReasonCode code) {
  const auto index = static_cast<std::size_t>(code);
  return index < kReasonRows.size() ? std::string(kReasonRows.at(index).name) : "";
}

ReasonCode reason_code_named(std::string_view name) {
  for (const ReasonRow& row : kReasonRows) {
    if (row.name == name) return row.code;
  }
  return ReasonCode::kUnrecorded;
}

std::string InconclusiveReason::text() const {
  const std::string description(kReasonRows.at(static_cast<std::size_t>(code)).description);
  return subject + (subject.empty() || description.empty() ? "" : ": ") + description;
}

}  // namespace kraftsim::scenario
