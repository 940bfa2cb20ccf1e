// The answer of a run in a few words: what happened, for how long, and why.
// The reports of single runs begin with it, and those of many runs quote it for their worst run.
#pragma once

#include <string>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/report/document/page.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// The losses and the longest outages, without a full stop: "producers stalled for 12.1 s; 4 partitions had ...".
[[nodiscard]] std::string impact_phrase(const measure::Measures& measures);
/// Why the run did not pass, without a full stop; empty if it did.
[[nodiscard]] std::string failure_phrase(const scenario::RunResult& run);

/// The worst kind of harm. The order is that of severity.
enum class Harm : std::uint8_t { kNone, kOutage, kDegraded, kPossibleLoss, kLoss };
[[nodiscard]] Harm harm_of(const measure::Measures& measures);
/// "OUTAGE", for doc::Page::finding; empty for kNone.
[[nodiscard]] std::string finding_of(Harm harm);

/// The event that accounts for the metric, or else for the worst harm of the run. Null if there is none.
[[nodiscard]] const measure::Entry* leading_event(const measure::Measures& measures,
                                                  const measure::Metric* metric = nullptr);
/// That of the first expectation that failed, if there is one.
[[nodiscard]] const measure::Entry* leading_event(const scenario::Scenario& scenario, const scenario::RunResult& run);
/// The faults behind an event and its mechanism, as sentences.
[[nodiscard]] std::string cause_of(const measure::Measures& measures, const measure::Entry& event);
/// The timeouts that determined its duration, as a sentence; empty if it names none.
[[nodiscard]] std::string timeouts_of(const measure::Entry& event);

}  // namespace kraftsim::report
