// The rule for unknown values: a value that is unknown or not modelled is only a lower bound. A lower bound can exceed
// a limit or lose a comparison. It cannot pass an expectation, win a comparison, support a recommendation, or be
// reported as "no impact".
//
// Metric::sample marks the values that are shown as lower bounds. Code that decides on a metric also asks
// `is_lower_bound`, which covers the samples that a run may lack, and `missing_input`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/measure/measures.hpp"

namespace kraftsim::measure {

struct Metric;

/// The part of a cluster's behaviour that a metric measures, and that a gap in the model can hide.
enum class Subject : std::uint8_t {
  kOther,       // no gap hides it
  kController,  // its failovers and its recovery
  kCommits,     // the time without a controller that can commit
  kOperations,  // the availability of metadata operations
  kLeaders,     // fencing, and the leaders of partitions
  kAcksAll,     // the ability of partitions to acknowledge acks=all writes
  kClients,     // the outages of producers and consumers
  kRecords,     // the loss of records
};

/// What a run must contain for a metric's value to be evidence. Without it the value is 0, whatever happened.
enum class Input : std::uint8_t { kNone, kTopics, kOperations };

/// The behaviour that keeps this run from measuring the subject, as in a "Not modelled" line; none if there is none.
[[nodiscard]] std::optional<std::string> hidden_by(const Measures& measures, Subject subject);

/// Why the run has nothing for the metric to measure; none if it has. Such a value decides nothing.
[[nodiscard]] std::optional<std::string> missing_input(const Metric& metric, const Measures& measures);

/// Whether the metric's true value may be higher than the run's samples of it show, even if none of them is open.
[[nodiscard]] bool is_lower_bound(const Metric& metric, const Measures& measures);

}  // namespace kraftsim::measure
