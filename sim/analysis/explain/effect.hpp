// The effect that `explain` examines, defined as a quantity that any run of the scenario or of a variant has.
// Events of different runs are never matched with each other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::scenario {

/// The smallest difference that matters, as a fraction of the effect. It is the default effect size of `compare`.
inline constexpr double kEffectSize = 0.1;
/// With less than this fraction of it, a run does not have the effect.
inline constexpr double kRemainder = 0.25;

/// The events of a run that count toward an effect. Its bounds are times that do not depend on the seed.
struct Scope {
  Time from{};                        // an event that began earlier counts from here
  Time to = kraft::kNever;            // an event that begins later does not count
  Time later_faults = kraft::kNever;  // nor does one with a recorded cause that begins at this time or later
  /// Faults whose times depend on the seed and that had no part in the effect. Events that they start do not count.
  std::vector<cluster::Fault> unrelated{};

  [[nodiscard]] bool has_no_end() const { return to == kraft::kNever && later_faults == kraft::kNever; }
  /// Whether an event with these recorded causes is excluded by neither the end of the scope nor its faults.
  [[nodiscard]] bool admits(const Scenario& scenario, const measure::Measures& measures, Time start,
                            const std::vector<std::size_t>& causes) const;
};

/// The first expectation that failed in the run.
struct Limit {
  /// The result of a run, the best first.
  enum class Outcome : std::uint8_t {
    kPasses,      // as do the expectations in `passed`
    kUndecided,   // it, or one of those, or the run as a whole
    kFailsOther,  // one of those fails, or an invariant is violated
    kFails,
  };

  Expectation expected;
  std::string text;                   // "records_lost at most 0"
  std::size_t index = 0;              // into RunResult::expect
  std::vector<std::size_t> passed{};  // the other expectations that passed in the run
  bool is_too_low = false;            // the run missed a lower limit, so a larger value is better

  /// The limit that the run missed, in the metric's unit; 0 without a metric.
  [[nodiscard]] std::int64_t bound() const {
    return expected.most.value_or((is_too_low ? expected.above : expected.below).value_or(Duration{}).count());
  }
  /// By how much a value of the quantity misses that limit; negative within it.
  [[nodiscard]] double excess(std::int64_t value) const {
    return static_cast<double>(is_too_low ? bound() - value : value - bound());
  }
};

/// What is to be explained.
struct Effect {
  enum class Quantity : std::uint8_t {
    kLongest,       // the longest duration among the events of the entry's kind
    kTotal,         // the sum of their counts
    kNodes,         // the number of nodes that have such an event, or 1 if it has no node
    kMetric,        // the largest sample of a metric
    kLimit,         // the quantile or the sum of a metric that a failed expectation bounds
    kViolation,     // this and the following ones are 0 or 1
    kExpectation,   // whether an expectation without a metric fails
    kInconclusive,  //
    kRollGivesUp,   //
    kEndsDegraded,  //
  } quantity{};
  std::string text;                         // "no controller can act for 8.2 s"
  std::optional<measure::Entry> entry{};    // of the story, or as one would stand there; none: it has no time
  std::string invariant{};                  // of kViolation
  std::optional<Limit> limit{};             // of kLimit and kExpectation
  const measure::Metric* metric = nullptr;  // that equals the quantity if the scope is the whole run; null if none does
  std::optional<measure::Subject> subject{};  // of that metric or of the entry; it determines the relevant gaps
  Scope scope{};
  Time onset{};           // a gap of the model that ended before this time does not affect it
  Time until{};           // when it was complete in the run
  std::int64_t size = 0;  // nanoseconds, or a count; how much there was of it in the run
  bool is_time = false;   // `size` is nanoseconds
  bool open = false;      // `size` is a lower bound

  Duration horizon{};          // a run is extended until the quantity is decided, at most to this duration
  std::int64_t full_size = 0;  // the quantity in the run, after such an extension
  bool is_permanent = false;   // an outage that outlasts the horizon

  [[nodiscard]] bool is_binary() const { return quantity >= Quantity::kViolation; }
  /// The verdict of a run determines it, and not its events.
  [[nodiscard]] bool is_verdict() const { return is_binary() && quantity < Quantity::kRollGivesUp; }
  /// Its recorded causes are all that can matter, which is not so for anything that the whole run determines.
  [[nodiscard]] bool is_event() const { return entry && !is_verdict() && !limit; }
  [[nodiscard]] bool is_too_low() const { return limit && limit->is_too_low; }
  [[nodiscard]] bool recurs_with(std::int64_t value) const { return reaches(value, kRemainder); }
  [[nodiscard]] bool is_as_severe(std::int64_t value) const { return reaches(value, 1 - kEffectSize); }

 private:
  [[nodiscard]] bool reaches(std::int64_t value, double fraction) const {
    return value > 0 && static_cast<double>(value) >= fraction * static_cast<double>(full_size);
  }
};

/// Which of all that happened. Nothing stated: the most severe symptom.
struct Question {
  std::optional<measure::Kind> kind{};
  std::optional<Time> at{};  // what was going on then, or began next to it
  std::optional<std::string> metric{};
};

/// None: nothing happened. Throws std::invalid_argument if nothing in the run fits the question. It leaves `full_size`
/// and `is_permanent` to the caller, because they need an extended run.
[[nodiscard]] std::optional<Effect> choose_effect(const Scenario& scenario, const RunResult& run,
                                                  const Question& question);

/// The effect's quantity in one run.
struct Measurement {
  std::int64_t value = 0;
  bool is_growing = false;       // a lower bound that a longer run may decide
  bool is_cut_short = false;     // a lower bound that no extension decides
  bool may_follow = false;       // exact so far, but a fault or an outage is pending that could still add to it
  std::int64_t split_votes = 0;  // of the failovers in the effect's scope
  std::string model_gap{};       // behaviour that is not modelled and may add to the quantity; empty if there is none
  Time until{};                  // the end of the last event or failover that counts
  Limit::Outcome outcome{};      // of Effect::limit
  std::string objection{};       // what else fails or is undecided in the run, unless the limit fails
};
[[nodiscard]] Measurement measure_effect(const Effect& effect, const Scenario& scenario, const RunResult& run);

}  // namespace kraftsim::scenario
