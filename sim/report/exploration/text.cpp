// The text and the JUnit XML of an exploration. Failures come first, and the verdict last.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/digest.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/report/junit.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report::exploration {
namespace {

/// A label, and text that is wrapped beside it.
std::string labelled(std::string_view label, const std::string& text) {
  constexpr std::size_t kIndent = 11;
  return fmt::format("  {:<9}", label) + paragraph(text, kIndent).substr(kIndent);
}

std::string command_line(const Report& report, std::string_view verb, const std::string& scenario) {
  const std::string file = report.file_of(scenario);
  if (file.empty()) return {};
  const auto& builds = report.plan.engine_builds;
  return fmt::format("  {0:<9}{3} {0} {1}{2}\n", verb, scenario::shell_word(file), report.kafka_home_argument,
                     command_name(builds.empty() ? "" : builds.front().program));
}

std::string failure_body(const Report& report, const explore::FailureGroup& group) {
  constexpr std::size_t kMostRows = 9;
  const scenario::SwarmFailure& failure = group.first;
  std::string text = labelled("first", run_text(failure.seed, group.first_faults));
  if (!failure.detail.empty()) text += labelled("detail", failure.detail);
  text += command_line(report, "replay", failure.scenario) + command_line(report, "explain", failure.scenario);
  if (group.faults.empty()) return text;
  const std::vector<std::vector<std::string>> rows = window_rows(group);
  text += fmt::format("  windows  {} of {}\n", count_text(group.placements, "placement", "placements"),
                      count_text(group.faults.size(), "fault", "faults"));
  for (std::size_t i = 1; i < std::min(rows.size(), kMostRows); ++i) {
    const std::string width = rows[i][2] == "-" ? "" : ", " + rows[i][2] + " in total";
    text +=
        fmt::format("    {}\n      placements: {}{}; first window: {}\n", rows[i][0], rows[i][1], width, rows[i][3]);
  }
  if (rows.size() > kMostRows)
    text += fmt::format("    and {} more; see --html or --format json\n", rows.size() - kMostRows);
  return text;
}

std::string worst_text(const Report& report) {
  std::string text;
  for (const std::string& mode : report.plan.modes) {
    const auto of_mode = report.result.worst.find(mode);
    for (const std::string& metric : report.plan.metrics) {
      const std::string title = "Worst " + metric + (report.plan.modes.size() > 1 ? " in " + mode + " mode" : "");
      if (of_mode == report.result.worst.end() || !of_mode->second.contains(metric)) {
        if (!report.plan.has_default_metrics) text += title + ": no run has a value\n\n";
        continue;
      }
      const explore::Worst& worst = of_mode->second.at(metric);
      text += fmt::format("{}: {}\n", title, worst_value_text(metric, worst));
      if (worst.lasting > 0) text += labelled("lasting", lasting_text(worst));
      if (worst.lower_bounds > 0) {
        text +=
            labelled("bound", fmt::format("in {} of {}, it had not ended when the run did, or was not measured in full",
                                          count_text(worst.lower_bounds), count_text(worst.runs, "run", "runs")));
      }
      text += labelled("first", run_text(worst.example.seed, worst.example.faults));
      text += command_line(report, "replay", worst.example.scenario) + "\n";
    }
  }
  return text;
}

std::string verdict_word(const Report& report, const Paint& paint) {
  switch (verdict(report)) {
    case scenario::Verdict::kHeld: return paint.good("PASS");
    case scenario::Verdict::kViolated: return paint.bad("FAIL");
    case scenario::Verdict::kInconclusive: return paint.doubtful("INCONCLUSIVE");
  }
  return {};
}

}  // namespace

std::string text(const Build& build, const Report& report, const Paint& paint) {
  std::string all;
  for (const explore::FailureGroup* group : failures(report.result)) {
    const bool is_fatal = group->first.is_fatal(report.plan.allow_known_bugs);
    all += fmt::format("{}  {}\n{}\n", is_fatal ? paint.bad("FAIL") : paint.doubtful("KNOWN"),
                       printable_text(cause_text(report.plan, *group)), printable_text(failure_body(report, *group)));
  }
  all += printable_text(worst_text(report));
  for (const std::vector<std::string>& sentences : {coverage(report), caveats(report), doubts(report)}) {
    for (const std::string& sentence : sentences) all += paragraph(printable_text(sentence));
    if (!sentences.empty()) all += "\n";
  }
  all += fmt::format("{}  {}\n", verdict_word(report, paint), headline(report));
  const std::string time = report.wall_ns > 0 ? duration_text(report.wall_ns) + ", " : "";
  return all + fmt::format("{}, {}digest {}\nkraftsim {} ({}, {})\n",
                           count_text(report.result.events, "event", "events"), time, kraft::hex(report.result.digest),
                           build.version, build.commit, build.compiler);
}

std::string junit_xml(const Report& report) {
  std::vector<junit::TestCase> tests{{.name = count_text(report.result.passed, "placement", "placements") + " passed"}};
  for (const explore::FailureGroup* group : failures(report.result)) {
    if (!group->first.is_fatal(report.plan.allow_known_bugs)) continue;
    tests.push_back({.name = cause_text(report.plan, *group),
                     .outcome = junit::Outcome::kFailure,
                     .message = group->first.detail,
                     .body = failure_body(report, *group) + "reproduce: " + report.command});
  }
  if (const std::vector<std::string> open = doubts(report); verdict(report) == scenario::Verdict::kInconclusive) {
    tests.push_back({.name = "completion",
                     .outcome = junit::Outcome::kError,
                     .message = open.front(),
                     .body = fmt::format("{}", fmt::join(open, "\n"))});
  }
  const std::string output = fmt::format("{}\n{}", fmt::join(coverage(report), "\n"), fmt::join(caveats(report), "\n"));
  return junit::document(junit::suite_xml("explore " + report.plan.name, tests, output));
}

}  // namespace kraftsim::report::exploration
