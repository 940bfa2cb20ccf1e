// The classes and colours are those of page.css.
// A series is named in the legend, and each of its points in a tooltip.
#include "sim/report/detail/html/charts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/report/markup.hpp"

namespace kraftsim::report::doc {
namespace html_charts {
namespace {

constexpr std::size_t kColours = 4;

std::string percent(double fraction) { return fmt::format("{:.2f}%", 100 * std::clamp(fraction, 0.0, 1.0)); }

std::string line_between(double x1, double y1, double x2, double y2) {
  return fmt::format(R"(<line x1="{}" y1="{}" x2="{}" y2="{}"/>)", percent(x1), percent(1 - y1), percent(x2),
                     percent(1 - y2));
}

std::string marks_of(const Plot::Series& series) {
  std::string svg;
  const Plot::Point* previous = nullptr;
  for (const Plot::Point& point : series.points) {
    if (series.is_line && previous != nullptr) svg += line_between(previous->x, previous->y, point.x, point.y);
    if (point.interval) svg += line_between(point.x, point.interval->first, point.x, point.interval->second);
    svg += fmt::format(R"(<circle cx="{}" cy="{}" r="3"{}><title>{}</title></circle>)", percent(point.x),
                       percent(1 - point.y), point.is_hollow ? R"( class="hollow")" : "", markup_text(point.text));
    previous = &point;
  }
  return svg;
}

}  // namespace
}  // namespace html_charts

std::string bars_html(const Bars& chart) {
  using html_charts::percent;
  double longest = 0;
  for (const Bars::Bar& bar : chart.bars)
    longest = std::max({longest, bar.value, bar.interval ? bar.interval->second : 0});
  if (longest == 0) longest = 1;
  std::string html = "<figure class=\"bars\"><figcaption>" + markup_text(chart.title) + "</figcaption>\n";
  for (const Bars::Bar& bar : chart.bars) {
    std::string marks = fmt::format(R"(<i style="width: {}"></i>)", percent(bar.value / longest));
    if (const auto& interval = bar.interval) {
      marks += fmt::format(R"(<u style="left: {}; width: {}"></u>)", percent(interval->first / longest),
                           percent((interval->second - interval->first) / longest));
    }
    html += fmt::format("<span>{}</span><span class=\"bar\">{}</span><span>{}</span>\n", markup_text(bar.label), marks,
                        markup_text(bar.text));
  }
  return html + "</figure>\n";
}

std::string plot_html(const Plot& chart) {
  using namespace html_charts;
  std::string svg;
  for (const Plot::Tick& tick : chart.y_ticks) {
    svg +=
        line_between(0, tick.at, 1, tick.at) + fmt::format(R"(<text x="-6" y="{}" dy="4" text-anchor="end">{}</text>)",
                                                           percent(1 - tick.at), markup_text(tick.label));
  }
  for (const Plot::Tick& tick : chart.x_ticks) {
    svg += fmt::format(R"(<text x="{}" y="100%" dy="18" text-anchor="{}">{}</text>)", percent(tick.at),
                       tick.at < 1 ? "middle" : "end", markup_text(tick.label));
  }
  std::string legend;
  std::string values;
  for (std::size_t number = 0; const Plot::Series& series : chart.series) {
    const std::string colour = fmt::format("style=\"color: var(--series-{})\"", 1 + number++ % kColours);
    svg += fmt::format("<g {}>{}</g>\n", colour, marks_of(series));
    if (chart.series.size() > 1)
      legend += fmt::format(" <span {}>&#9679; {}</span>", colour, markup_text(series.label));
    for (const Plot::Point& point : series.points) values += "<li>" + markup_text(point.text) + "</li>";
  }
  return fmt::format(
      "<figure class=\"plot\"><figcaption>{0}{1}</figcaption>\n<svg role=\"img\" aria-label=\"{0}\">{2}</svg>\n"
      "<p>{3}</p><details><summary>Values</summary><ul tabindex=\"0\">{4}</ul></details></figure>\n",
      markup_text(chart.title), legend, svg, markup_text(chart.x_title), values);
}

}  // namespace kraftsim::report::doc
