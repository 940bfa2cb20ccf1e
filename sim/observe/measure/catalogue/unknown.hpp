// The rule for unknown values: a value that is unknown or not modelled is only a lower bound. A lower bound can exceed
// a limit or lose a comparison. It cannot pass an expectation, win a comparison, support a recommendation, or be
// reported as "no impact".
//
// Metric::sample marks the values that are shown as lower bounds. Code that decides on a metric also asks
// `is_lower_bound`, which covers the samples that a run may lack, and `missing_input`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::measure {

/// The behaviour that keeps this run from measuring the subject, as in a "Not modelled" line; none if there is none.
[[nodiscard]] std::optional<std::string> hidden_by(const Measures& measures, Subject subject);

/// Why the run has nothing for the metric to measure; none if it has. Such a value decides nothing.
[[nodiscard]] std::optional<std::string> missing_input(const Metric& metric, const Measures& measures);

/// Whether the metric's true value may be higher than the run's samples of it show, even if none of them is open.
[[nodiscard]] bool is_lower_bound(const Metric& metric, const Measures& measures);

/// The only open samples of this entry, or of all if it is empty, are the highest latencies of a run that skipped time.
/// Those do not make the mean a lower bound.
[[nodiscard]] bool lacks_only_tail(const Metric& metric, const Measures& measures, std::string_view entry = {});

}  // namespace kraftsim::measure
