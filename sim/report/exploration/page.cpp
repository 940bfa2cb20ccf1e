// The HTML report of an exploration. Each fault type has a plot of its own on common axes, so no legend is needed.
#include <fmt/format.h>

#include <algorithm>

#include "sim/report/exploration/report.hpp"
#include "sim/report/html/static_page.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report::exploration {
namespace {

constexpr std::string_view kPlotStyle = R"(<style>
.plots { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(22rem, 100%), 1fr)); gap: var(--space-3); }
.plots figure { margin: 0; }
.plots figcaption { font-size: .85rem; font-weight: 600; }
.plots svg { width: 100%; height: auto; }
.plots text { font-size: 10px; fill: var(--faint); }
.plots line { stroke: var(--rule); }
.plots circle { fill: var(--series-1); stroke: var(--series-1); }
.plots circle.open { fill: none; stroke: var(--series-2); }
.windows { overflow-x: auto; }
.windows :is(th, td) { text-align: left; }
</style>)";

// The area of the points, in the units of the view box.
constexpr double kPlotLeft = 62;
constexpr double kPlotWidth = 288;
constexpr double kPlotTop = 10;
constexpr double kPlotHeight = 120;

std::string plot(const explore::Plan& plan, const std::string& metric, std::int64_t highest,
                 const std::map<std::int64_t, explore::Point>& points) {
  const auto x_of = [&](std::int64_t at) {
    return kPlotLeft +
           kPlotWidth * static_cast<double>(at - plan.from_ns) / static_cast<double>(plan.to_ns - plan.from_ns);
  };
  const auto y_of = [&](std::int64_t value) {
    return kPlotTop + kPlotHeight * (1 - static_cast<double>(std::min(value, highest)) / static_cast<double>(highest));
  };
  std::string svg;
  for (const std::int64_t value : {std::int64_t{0}, highest / 2, highest}) {
    svg += fmt::format(R"(<line x1="{0}" x2="{1}" y1="{2:.1f}" y2="{2:.1f}"/>)"
                       R"(<text x="{3}" y="{2:.1f}" dy="3" text-anchor="end">{4}</text>)",
                       kPlotLeft, kPlotLeft + kPlotWidth, y_of(value), kPlotLeft - 6,
                       value == 0 ? "0" : markup_text(value_text(metric, value, false)));
  }
  for (const auto& [at, anchor] :
       {std::pair(plan.from_ns, "start"), std::pair((plan.from_ns + plan.to_ns) / 2, "middle"),
        std::pair(plan.to_ns, "end")}) {
    svg += fmt::format(R"(<text x="{:.1f}" y="{}" text-anchor="{}">{}</text>)", x_of(at), kPlotTop + kPlotHeight + 16,
                       anchor, at == 0 ? "0 s" : duration_text(at));
  }
  for (const auto& [interval, point] : points) {
    svg += fmt::format(
        R"(<circle cx="{:.1f}" cy="{:.1f}" r="1.6"{}><title>{} at {}: {}{}</title></circle>)", x_of(point.at_ns),
        y_of(point.value), point.is_lower_bound || point.lasts ? R"( class="open")" : "", markup_text(point.fault),
        kraft::line(kraft::Duration(point.at_ns)), markup_text(value_text(metric, point.value, point.is_lower_bound)),
        point.lasts ? ", until the failure ends" : "");
  }
  return fmt::format(R"(<svg viewBox="0 0 360 152" role="img" aria-label="{} by the time of the fault">{}</svg>)",
                     markup_text(metric), svg);
}

std::string replay_html(const Report& report, const std::string& scenario) {
  const std::string file = report.file_of(scenario);
  if (file.empty()) return {};
  return fmt::format("<p><code>kraftsim replay {}</code></p>\n",
                     markup_text(scenario::shell_word(file) + report.kafka_home_argument));
}

std::string worst_html(const Report& report, const std::string& metric, const explore::Worst& worst) {
  std::int64_t highest = 1;
  for (const auto& [type, points] : worst.series) {
    for (const auto& [interval, point] : points) highest = std::max(highest, point.is_lower_bound ? 0 : point.value);
  }
  std::string html = fmt::format(
      "<p>The maximum is <b>{}</b>: {}{}.</p>\n{}<div class=\"plots\">\n", markup_text(worst_value_text(metric, worst)),
      markup_text(run_text(worst.example.seed, worst.example.faults)),
      worst.lasting > 0 ? "; " + markup_text(lasting_text(worst)) : "", replay_html(report, worst.example.scenario));
  for (const auto& [type, points] : worst.series) {
    html += fmt::format("<figure><figcaption>{}</figcaption>{}</figure>\n", markup_text(type),
                        plot(report.plan, metric, highest, points));
  }
  return html + fmt::format(
                    "</div>\n<p class=\"faint\">The value by the time of a single fault. Each point is the "
                    "largest in 1/{} of the window. Until the next point, the worst fault would find the same state. A "
                    "hollow point is a lower bound or lasts until the failure ends, and may lie above the axis.</p>\n",
                    explore::Worst::kIntervals);
}

std::string failure_html(const Report& report, const explore::FailureGroup& group) {
  std::string html = fmt::format("<p>{}</p>\n<p>First: {}.</p>\n{}", markup_text(group.first.detail),
                                 markup_text(run_text(group.first.seed, group.first_faults)),
                                 replay_html(report, group.first.scenario));
  if (group.faults.empty()) return html;
  html += "<div class=\"windows\"><table>\n";
  std::string_view cell = "th";
  for (const std::vector<std::string>& row : window_rows(group)) {
    html += "<tr>";
    for (const std::string& text : row) html += fmt::format("<{0}>{1}</{0}>", cell, markup_text(text));
    html += "</tr>\n";
    cell = "td";
  }
  return html + "</table></div>\n";
}

}  // namespace

std::string page(const Build& build, const Report& report) {
  std::string body;
  for (const explore::FailureGroup* group : failures(report.result)) {
    body += static_page::card("Failure: " + cause_text(report.plan, *group), failure_html(report, *group));
  }
  body += static_page::card("Not decided", static_page::list_html(doubts(report)));
  for (const auto& [mode, metrics] : report.result.worst) {
    for (const auto& [metric, worst] : metrics) {
      body += static_page::card(fmt::format("Worst instant: {} ({})", metric, mode), worst_html(report, metric, worst));
    }
  }
  body += static_page::card("Coverage", static_page::list_html(coverage(report)));
  body += static_page::card("Caveats", static_page::list_html(caveats(report)));
  const bool has_failed = verdict(report) == scenario::Verdict::kViolated;
  const bool has_passed = verdict(report) == scenario::Verdict::kHeld;
  return static_page::page({.verb = "explore",
                            .kind = "Exploration",
                            .subject = report.plan.name,
                            .command = report.command,
                            .tone = has_failed   ? "bad"
                                    : has_passed ? "ok"
                                                 : "warn",
                            .badge = has_failed   ? "FAIL"
                                     : has_passed ? "PASS"
                                                  : "INCONCLUSIVE",
                            .headline = headline(report),
                            .style = kPlotStyle},
                           body, build);
}

}  // namespace kraftsim::report::exploration
