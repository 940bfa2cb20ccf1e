// WatchedFaults: the state of a run's rolling restarts and conditional faults at its end, and the descriptions of it
// in the measures, the impact table and the summary. sim/observe/narrative/roll_entries.cpp has its events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/roll_result.hpp"

namespace kraftsim::measure {

struct Measures;

/// One wait of a fault for its condition.
struct ConditionResult {
  enum class Outcome : std::uint8_t { kWaiting, kMet, kTimedOut, kSkipped };  // kTimedOut: it is injected anyway

  std::string fault{};      // "crash broker:2"
  std::string condition{};  // "UnderReplicatedPartitions below 1"
  kraft::Time from{};
  kraft::Time to{};  // the last evaluation
  Outcome outcome = Outcome::kWaiting;
  std::string reading{};  // "the sum is 12"
  bool injected = false;
};

struct WatchedFaults {
  std::vector<RollResult> rolls{};
  std::vector<ConditionResult> conditions{};
};

/// Stores the rolls, with times that count from `began`, and marks the run as incomplete if a fault was not injected.
void add_to_measures(const WatchedFaults& watched, kraft::Time began, Measures& measures);

/// "completed", "gave_up", "unfinished": the JSON name.
[[nodiscard]] std::string line(RollResult::Outcome outcome);
/// "gave up before restarting broker 2 (1 of 6 done), after waiting 1 min for an active controller".
[[nodiscard]] std::string outcome_text(const RollResult& roll, cluster::Naming naming);

/// The longest rolling restart in nanoseconds; one that did not complete counts until the end of the run.
[[nodiscard]] std::optional<std::int64_t> roll_duration(const Measures& measures, std::size_t run);
/// 0 if that is only a lower bound.
[[nodiscard]] std::optional<std::int64_t> roll_duration_so_far(const Measures& measures, std::size_t run);
/// The number of rolling restarts that gave up or are unfinished; none for a run without a rolling restart.
[[nodiscard]] std::optional<std::int64_t> rolls_incomplete(const Measures& measures, std::size_t run);

}  // namespace kraftsim::measure
