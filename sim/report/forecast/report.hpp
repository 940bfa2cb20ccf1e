// The report of a forecast, as text, JSON, JUnit XML and HTML.
// wording.hpp has what these forms share.
#pragma once

#include "sim/analysis/forecast/estimates.hpp"
#include "sim/report/data/result.hpp"
#include "sim/support/build.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report::year {

/// A saved episode.
struct Example {
  std::string file;  // a name, or its path once it is written
  scenario::Document scenario;
};

/// The plan and the outcomes must outlive it.
struct Report {
  const forecast::Plan* plan = nullptr;
  const forecast::Outcomes* outcomes = nullptr;
  forecast::Forecast result{};
  scenario::PassRule rule{};
  std::string command{};
  std::map<std::pair<std::size_t, std::uint64_t>, Example> examples{};  // by configuration and episode
  std::string folder{};  // of the examples; empty unless they are written
};

/// With an example of each main cause.
[[nodiscard]] Report report_of(const forecast::Plan& plan, const forecast::Outcomes& outcomes,
                               forecast::Forecast result);

[[nodiscard]] std::string text(const Report& report, const Paint& paint);
[[nodiscard]] Layout layout();
[[nodiscard]] Result result_of(const Report& report);
[[nodiscard]] std::string junit_xml(const Report& report);
[[nodiscard]] std::string page(const Build& build, const Report& report);

}  // namespace kraftsim::report::year
