// The charts of a page that need no script.
// Positions are percentages and labels are ordinary text, so a chart fits any width and its labels keep their size.
#pragma once

#include <string>

#include "sim/report/document/page.hpp"

namespace kraftsim::report::doc {

[[nodiscard]] std::string bars_html(const Bars& chart);
/// The values of its points follow in a list that can be opened.
[[nodiscard]] std::string plot_html(const Plot& chart);

}  // namespace kraftsim::report::doc
