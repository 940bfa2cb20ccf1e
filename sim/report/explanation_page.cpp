// The HTML report of an explanation. The plot has one series, so it needs no legend; the table below it has its values.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/observe/narrative/timeline.hpp"
#include "sim/report/detail/explanation_words.hpp"
#include "sim/report/detail/repair_report.hpp"
#include "sim/report/explanation.hpp"
#include "sim/report/html/static_page.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::report {
namespace explanation_html {
namespace {

using explaining::Rows;
using scenario::ProbabilityPoint;

constexpr std::string_view kStyle = R"(<style>
.curve { width: 100%; max-width: 56rem; height: auto; }
.curve text { font-size: 11px; fill: var(--faint); }
.curve line { stroke: var(--rule); }
.curve .interval { stroke: var(--series-1); stroke-width: 1.5; }
.curve .jump { stroke: var(--series-2); stroke-width: 2; }
.curve .link { stroke: var(--series-1); stroke-dasharray: 2 3; }
.curve circle { fill: var(--series-1); }
.rows { overflow-x: auto; }
.rows :is(th, td) { text-align: left; white-space: normal; }
.rows td:first-child { white-space: nowrap; }
</style>)";

// The area of the points, in the units of the view box.
constexpr double kLeft = 64;
constexpr double kWidth = 600;
constexpr double kTop = 12;
constexpr double kHeight = 200;

std::string table_html(const Rows& rows) {
  if (rows.size() < 2) return {};
  std::string html = "<div class=\"rows\"><table>\n";
  std::string_view cell = "th";
  for (const std::vector<std::string>& row : rows) {
    html += "<tr>";
    for (const std::string& text : row) html += fmt::format("<{0}>{1}</{0}>", cell, markup_text(text));
    html += "</tr>\n";
    cell = "td";
  }
  return html + "</table></div>\n";
}

std::string paragraph_html(const std::string& text) {
  return text.empty() ? "" : fmt::format("<p>{}</p>\n", markup_text(text));
}

/// The points are evenly spaced, because the events of an election are milliseconds apart. The scale of the
/// probability is logarithmic, and an estimate of 0 lies on the lower edge.
std::string plot(const std::vector<ProbabilityPoint>& points) {
  double least = 0.1;
  for (const ProbabilityPoint& point : points) {
    least = std::min(least, point.estimate.mean > 0 ? point.estimate.low : point.estimate.high / 3);
  }
  const int decades = static_cast<int>(std::ceil(-std::log10(least)));
  const auto x_of = [&](std::size_t i) {
    return kLeft + kWidth * (static_cast<double>(i) + 0.5) / static_cast<double>(points.size());
  };
  const auto y_of = [&](double value) {
    return kTop + kHeight * (value > 0 ? std::min(1.0, -std::log10(value) / decades) : 1);
  };
  std::string svg;
  for (int decade = 0; decade <= decades; ++decade) {
    const double value = std::pow(10, -decade);
    svg += fmt::format(R"(<line x1="{0}" x2="{1}" y1="{2:.1f}" y2="{2:.1f}"/>)"
                       R"(<text x="{3}" y="{2:.1f}" dy="4" text-anchor="end">{4}</text>)",
                       kLeft, kLeft + kWidth, y_of(value), kLeft - 6, explaining::percent_text(value));
  }
  const std::size_t points_per_label = 1 + points.size() / 11;
  for (std::size_t i = 0; i < points.size(); ++i) {
    const measure::Estimate& estimate = points[i].estimate;
    if (i + 1 < points.size()) {
      svg += fmt::format(R"(<line class="{}" x1="{:.1f}" y1="{:.1f}" x2="{:.1f}" y2="{:.1f}"><title>{}</title></line>)",
                         points[i].jumps ? "jump" : "link", x_of(i), y_of(estimate.mean), x_of(i + 1),
                         y_of(points[i + 1].estimate.mean), markup_text(points[i].next_events));
    }
    svg += fmt::format(R"(<line class="interval" x1="{0:.1f}" x2="{0:.1f}" y1="{1:.1f}" y2="{2:.1f}"/>)"
                       R"(<circle cx="{0:.1f}" cy="{3:.1f}" r="4"><title>{4}</title></circle>)",
                       x_of(i), y_of(estimate.low), y_of(estimate.high), y_of(estimate.mean),
                       explaining::probability_text(estimate));
    if (i % points_per_label != 0) continue;
    svg += fmt::format(R"(<text x="{:.1f}" y="{}" text-anchor="middle">{}</text>)", x_of(i), kTop + kHeight + 20,
                       explaining::instant_text(points[i].at));
  }
  return fmt::format(R"(<svg class="curve" viewBox="0 0 680 240" role="img" )"
                     R"(aria-label="Probability of the symptom by the time of the fork">{}</svg>)"
                     "\n",
                     svg);
}

std::string probability_html(const scenario::Explanation& explanation, const scenario::Effect& effect) {
  if (explanation.probability.points.empty()) return {};
  Rows rows{{"time", "probability (95 % interval)", "forks", "next event", ""}};
  for (const ProbabilityPoint& point : explanation.probability.points) {
    rows.push_back({explaining::instant_text(point.at), explaining::probability_text(point.estimate),
                    std::to_string(point.severe.trials), point.next_events, point.jumps ? "jump" : ""});
  }
  return paragraph_html(explaining::rarity_text(explanation, effect)) + plot(explanation.probability.points) +
         "<p class=\"faint\">Each point is just before an event of the chain; the points are not to scale in time. A "
         "solid line is a significant jump, and a point on the lower edge had no hit.</p>\n" +
         table_html(rows);
}

std::string body(const scenario::Scenario& scenario, const scenario::Explanation& explanation,
                 const scenario::Effect& effect) {
  Rows steps{{"time", "event"}};
  for (const scenario::Step& step : explanation.steps) steps.push_back({measure::moment(step.at), step.text});
  Rows fixes{{"change", "result"}};
  std::ranges::move(explaining::fix_rows(scenario, explanation, effect), std::back_inserter(fixes));
  std::vector<std::string> gaps;
  gaps.reserve(explanation.run.measures.not_modelled.size());
  for (const measure::NotModelled& gap : explanation.run.measures.not_modelled) gaps.push_back(gap.text);
  const std::string causes = explanation.causes.empty() ? paragraph_html(explaining::no_cause_text(explanation))
                                                        : static_page::list_html(explanation.causes);
  const std::string repairs = repairs_text(explanation, "add to this run");
  return static_page::card("Causes", causes) +
         static_page::card("Confirmed changes",
                           table_html(fixes) + paragraph_html(explaining::no_fix_text(explanation, effect))) +
         static_page::card("Not a fix",
                           static_page::list_html(explaining::search_notes(scenario, explanation, effect))) +
         static_page::card("Repairs", repairs.empty() ? ""
                                                      : fmt::format("<pre class=\"rows\" tabindex=\"0\">{}</pre>\n",
                                                                    markup_text(repairs))) +
         static_page::card("Not modelled", static_page::list_html(gaps)) +
         static_page::card("Probability over time", probability_html(explanation, effect)) +
         static_page::card("Causal chain", table_html(steps)) +
         static_page::card("Counterfactual reruns", paragraph_html(explaining::method_text(explanation, effect)) +
                                                        table_html(explaining::rerun_rows(explanation, effect)) +
                                                        static_page::list_html(explaining::rerun_notes(explanation)));
}

}  // namespace
}  // namespace explanation_html

std::string explanation_page(const Build& build, const scenario::Scenario& scenario,
                             const scenario::Explanation& explanation, const std::string& command) {
  const bool has_cause = !explanation.causes.empty();
  const char* const badge = explanation.interrupted ? "INTERRUPTED"
                            : !explanation.effect   ? "NO SYMPTOM"
                            : has_cause             ? "EXPLAINED"
                                                    : "UNEXPLAINED";
  return static_page::page(
      {.verb = "explain",
       .kind = "Root-cause analysis",
       .subject = scenario.name,
       .command = command,
       .tone = has_cause && !explanation.interrupted ? "neutral" : "warn",
       .badge = badge,
       .headline = explanation.effect ? explanation.effect->text : explaining::no_effect_text(explanation),
       .style = explanation_html::kStyle},
      explanation.effect ? explanation_html::body(scenario, explanation, *explanation.effect) : "", build);
}

}  // namespace kraftsim::report
