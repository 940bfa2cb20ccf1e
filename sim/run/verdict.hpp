// The verdict of a run or a search, and the typed reasons why one can be inconclusive.
// The names of both appear in JSON and in saved results, and must not change.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace kraftsim::scenario {

enum class Verdict : std::uint8_t { kHeld, kViolated, kInconclusive };
[[nodiscard]] std::string line(Verdict verdict);  // "passed"
/// Violated before inconclusive before held.
[[nodiscard]] Verdict worse_of(Verdict a, Verdict b);

enum class ReasonCode : std::uint8_t {
  kUnrecorded,  // an earlier release saved the run
  // ---- of a run ----
  kNotReady,
  kInterrupted,
  kExemption,
  kUnrecoverable,
  kEpochLockout,
  kNotSettled,
  // ---- of an expectation ----
  kNoSample,
  kMissingInput,
  kLowerBound,
  kNotModelled,
  kIncompleteRun,
  kUntilFailureEnds,
  kFaultInEffect,
  kActionNotDone,
  // ---- of a user's property ----
  kPropertyOnLowerBound,
  // ---- of a search as a whole ----
  kRunsMissing,
  kNoRunPassed,
  kNeverMeasured,
  kMarkerNotHit,
  kTooFewSeeds,
  kWindowNotCovered,
  kFaultNotPlaced,
  kNeedsSweep,
  kRejectedSetting,
  kLimitWithinInterval,
};
/// "lower_bound"; empty for a value that is not an enumerator.
[[nodiscard]] std::string line(ReasonCode code);
/// The inverse. A name that this build does not know gives kUnrecorded.
[[nodiscard]] ReasonCode reason_code_named(std::string_view name);

/// Equal for runs that are inconclusive in the same way, so `subject` never contains a measured value.
struct InconclusiveReason {
  ReasonCode code = ReasonCode::kUnrecorded;
  std::string subject{};  // the expectation, assumption, property or marker that it concerns; may be empty

  /// "records_lost at most 0: the value is only a lower bound".
  [[nodiscard]] std::string text() const;
  friend auto operator<=>(const InconclusiveReason&, const InconclusiveReason&) = default;
};

}  // namespace kraftsim::scenario
