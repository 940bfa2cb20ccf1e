// CSV results (RFC 4180, with a header line and \n): for spreadsheets and data frames. Numbers are as in the JSON; an
// empty field is what JSON calls null.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/analysis/experiment/frame.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/support/build.hpp"
#include "sim/report/sweep_facts.hpp"

namespace kraftsim::report {

/// A field as it stands in a line: quoted when it must be. Text that a spreadsheet would evaluate as a formula gets a
/// leading apostrophe.
[[nodiscard]] std::string csv_field(std::string_view text);
/// One line per sample: configuration,coordination,seed,metric,unit,sample. What `run` and `sweep --samples` print.
[[nodiscard]] std::string samples_csv(const std::vector<Side>& sides, const SweepFacts& facts = {});
/// RFC 4180, with a header line; a missing number is an empty field.
[[nodiscard]] std::string csv(const Frame& frame);

}  // namespace kraftsim::report
