// The page and the JUnit XML of an exploration. Failures come first, then the worst instants.
// Each fault type has a plot of its own, on common axes.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/digest.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/report/junit.hpp"
#include "sim/report/run/page.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report::exploration {
namespace {

/// Adds nothing if the scenario was not saved.
void add_command(const Report& report, const char* verb, const std::string& scenario, doc::Items& items) {
  const std::string file = report.file_of(scenario);
  if (file.empty()) return;
  const auto& builds = report.plan.engine_builds;
  items.push_back(
      doc::command(verb, fmt::format("{} {} {}{}", command_name(builds.empty() ? "" : builds.front().program), verb,
                                     scenario::shell_word(file), report.kafka_home_argument)));
}

doc::Items failure_items(const Report& report, const explore::FailureGroup& group) {
  const scenario::SwarmFailure& failure = group.first;
  doc::Items items{{"first", run_text(failure.seed, group.first_faults)}};
  if (!failure.detail.empty()) items.push_back({"detail", failure.detail});
  add_command(report, "replay", failure.scenario, items);
  add_command(report, "explain", failure.scenario, items);
  return items;
}

doc::Plot plot_of(const explore::Plan& plan, const std::string& metric, std::int64_t highest, const std::string& type,
                  const std::map<std::int64_t, explore::Point>& points) {
  const auto share = [](std::int64_t part, std::int64_t whole) {
    return static_cast<double>(part) / static_cast<double>(std::max<std::int64_t>(whole, 1));
  };
  doc::Plot plot{.title = metric_title(metric) + " after " + type, .x_title = "Time of the fault", .series = {{}}};
  for (const std::int64_t halves : {0, 1, 2}) {
    plot.y_ticks.push_back({share(highest * halves / 2, highest), value_text(metric, highest * halves / 2, false)});
    plot.x_ticks.push_back({share(halves, 2), duration_text(plan.from_ns + (plan.to_ns - plan.from_ns) * halves / 2)});
  }
  for (const auto& [interval, point] : points) {
    plot.series.front().points.push_back(
        {.x = share(point.at_ns - plan.from_ns, plan.to_ns - plan.from_ns),
         .y = share(point.value, highest),
         .text = fmt::format("{} at {}: {}{}", point.fault, kraft::line(kraft::Duration(point.at_ns)),
                             value_text(metric, point.value, point.is_lower_bound),
                             point.lasts ? ", until the failure ends" : ""),
         .is_hollow = point.is_lower_bound || point.lasts});
  }
  return plot;
}

void add_plots(const explore::Plan& plan, const std::string& metric, const explore::Worst& worst,
               doc::Section& section) {
  std::int64_t highest = 1;
  for (const auto& [type, points] : worst.series) {
    for (const auto& [interval, point] : points) highest = std::max(highest, point.is_lower_bound ? 0 : point.value);
  }
  for (const auto& [type, points] : worst.series) {
    if (std::ranges::any_of(points, [](const auto& each) { return each.second.value > 0; }))
      section.add(plot_of(plan, metric, highest, type, points));
  }
  if (section.blocks.empty()) return;
  section.add(
      doc::Paragraph{fmt::format("Each point is the largest value after a single fault in 1/{} of the window. Until "
                                 "the next point, the worst fault "
                                 "would find the same state. Types without an effect are omitted. A hollow point is a "
                                 "lower bound or lasts until the failure ends, and may lie above the axis.",
                                 explore::Worst::kIntervals),
                     doc::kVerbose});
}

doc::Items worst_items(const Report& report, const explore::Worst& worst) {
  doc::Items items{{"first", run_text(worst.example.seed, worst.example.faults)}};
  if (worst.lasting > 0) items.push_back({"lasting", lasting_text(worst)});
  if (worst.lower_bounds > 0) {
    items.push_back({"bound", fmt::format("in {} of {}, it had not ended when the run did, or was not measured in full",
                                          count_text(worst.lower_bounds), count_text(worst.runs, "run", "runs"))});
  }
  add_command(report, "replay", worst.example.scenario, items);
  return items;
}

void add_worst(const Report& report, doc::Page& page) {
  doc::Items all;
  std::vector<doc::Section> plots;
  for (const std::string& metric : report.plan.metrics) {
    for (const std::string& mode : report.plan.modes) {
      const std::string title =
          fmt::format("{} ({}{})", metric_title(metric), metric, report.plan.modes.size() > 1 ? ", " + mode : "");
      const auto of_mode = report.result.worst.find(mode);
      if (of_mode == report.result.worst.end() || !of_mode->second.contains(metric)) {
        if (!report.plan.has_default_metrics) all.push_back({.text = title + ": no run has a value"});
        continue;
      }
      const explore::Worst& worst = of_mode->second.at(metric);
      all.push_back({.text = title + ": " + worst_value_text(metric, worst),
                     .rank = worst.value == 0                      ? 20
                             : &worst == longest_of(report).second ? 0
                                                                   : 1,
                     .details = worst.value == 0 ? doc::Items() : worst_items(report, worst)});
      // The brief form has every value, but only the details of the longest outage and the command of the first value.
      for (doc::Item& detail : all.back().details) {
        const bool is_command = &detail == &all.back().details.back();
        if (all.back().rank > 0 && (all.size() > 1 || !is_command)) detail.rank = doc::kVerbose;
      }
      if (worst.value > 0)
        add_plots(report.plan, metric, worst,
                  plots.emplace_back(doc::Section{.title = "By the time of the fault: " + title}));
    }
  }
  page.section("Worst instants", 2).add(std::move(all));
  page.sections.append_range(plots);
}

}  // namespace

void add_exploration(const Report& report, doc::Page& page) {
  for (const auto& [scenario, file] : report.files) embed(page, file, scenario);
  const bool has_outage = longest_of(report).second != nullptr;
  qualify_pass(page, has_outage ? Harm::kOutage : Harm::kNone, /*has_limits=*/!report.result.decided.empty());
  if (!report.result.passed_with.empty()) {
    page.checked = report.result.decided.empty() ? "invariants only" : "limits";
    page.finding = "WARNING";
  }
  for (doc::Rank rank = 1; const explore::FailureGroup* group : failures(report.result)) {
    const bool is_fatal = group->first.is_fatal(report.plan.allow_known_bugs);
    const std::string cause = cause_text(report.plan, *group);
    page.lead.push_back({.label = is_fatal ? "Cause" : "Known", .text = cause, .rank = rank - 1});
    doc::Table windows = window_table(*group);
    for (doc::Rank position = 3; doc::Row & row : windows.rows) row.rank = position++;
    page.section("Failure: " + cause, rank).add(failure_items(report, *group)).add(std::move(windows));
    rank += 4;
  }
  add_worst(report, page);
  page.section("Not decided", 2).add(doc::items_of(doubts(report)));
  doc::Items covered = doc::items_of(coverage(report), {}, 8);
  covered.front().rank = 0;
  page.section("Coverage", 1).add(std::move(covered));
  page.tail.push_back({.label = "Run",
                       .text = fmt::format("{}, {}digest {}", count_text(report.result.events, "event", "events"),
                                           report.wall_ns > 0 ? duration_text(report.wall_ns) + ", " : "",
                                           kraft::hex(report.result.digest)),
                       .rank = 0});
}

std::string junit_xml(const Report& report) {
  std::vector<junit::TestCase> tests{{.name = count_text(report.result.passed, "placement", "placements") + " passed"}};
  for (const explore::FailureGroup* group : failures(report.result)) {
    if (!group->first.is_fatal(report.plan.allow_known_bugs)) continue;
    tests.push_back({.name = cause_text(report.plan, *group),
                     .outcome = junit::Outcome::kFailure,
                     .message = group->first.detail,
                     .body = as_text(failure_items(report, *group)) + "reproduce: " + report.command});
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
