// The report of an exploration: its verdict, and the sentences that all formats share.
// It is made from the plan and the result alone, so `merge` can print it too.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/analysis/explore/plan.hpp"
#include "sim/report/data/result.hpp"

namespace kraftsim::report::exploration {

using explore::run_text;
using scenario::Ending;

struct Report {
  explore::Plan plan;
  explore::Result result;
  scenario::PassRule rule{};
  std::string command{};              // that repeats the exploration
  std::string kafka_home_argument{};  // " --kafka-home DIR", which a command for a saved scenario needs too
  std::int64_t wall_ns = 0;
  scenario::Files inputs{};
  std::map<std::string, std::string> files{};  // by the text of a scenario, the path at which it was saved

  /// Empty if the scenario was not saved.
  [[nodiscard]] std::string file_of(const std::string& scenario) const;
};

/// `result` is the sum of the parts.
[[nodiscard]] Report report_of(const explore::Plan& plan, explore::Result result, const scenario::PassRule& rule);

[[nodiscard]] scenario::Conclusion conclusion(const Report& report);
[[nodiscard]] inline scenario::Verdict verdict(const Report& report) { return conclusion(report).verdict; }
/// The reasons of the conclusion as sentences, with the first run of each, and the runs that were tolerated.
[[nodiscard]] std::vector<std::string> doubts(const Report& report);
/// The metric with the longest duration, or else the first that has a value. Null if there is none.
[[nodiscard]] std::pair<std::string, const explore::Worst*> longest_of(const Report& report);
/// The number of placements with each verdict, and the longest outage.
[[nodiscard]] std::string headline(const Report& report);
/// What was covered, and what was not.
[[nodiscard]] std::vector<std::string> coverage(const Report& report);
/// Data loss, known bugs and gaps of the model in runs that did not fail.
[[nodiscard]] std::vector<std::string> caveats(const Report& report);

/// Those that no known Kafka bug explains come first.
[[nodiscard]] std::vector<const explore::FailureGroup*> failures(const explore::Result& result);
/// A row for each failing fault, with the widest windows first.
[[nodiscard]] doc::Table window_table(const explore::FailureGroup& group);
/// Its name, if it is of another build.
[[nodiscard]] std::string metric_title(const std::string& metric);
/// ">= 3.1 s".
[[nodiscard]] std::string value_text(const std::string& metric, std::int64_t value, bool is_lower_bound);
/// The same, or "until the failure ends (>= 13.6 s)".
[[nodiscard]] std::string worst_value_text(const std::string& metric, const explore::Worst& worst);
/// In how many runs the value lasts until the failure ends; empty if in none.
[[nodiscard]] std::string lasting_text(const explore::Worst& worst);
/// Every scenario that the report refers to, with the name of a file for it. The name depends only on the content.
[[nodiscard]] std::vector<std::pair<std::string, const std::string*>> scenarios(const explore::Result& result);

[[nodiscard]] Layout layout();
[[nodiscard]] Result result_of(const Report& report);
void add_exploration(const Report& report, doc::Page& page);
[[nodiscard]] std::string junit_xml(const Report& report);

}  // namespace kraftsim::report::exploration
