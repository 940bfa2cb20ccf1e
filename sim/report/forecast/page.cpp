// A forecast as an HTML page without scripts. Each quantity has a bar for each configuration, with its interval.
#include <fmt/format.h>

#include "sim/report/detail/forecast/wording.hpp"
#include "sim/report/html/static_page.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::report::year {
namespace {

constexpr std::string_view kForecastStyle =
    "<style>.year td,.year th{text-align:left;white-space:normal}.year svg{width:100%;min-width:8em;height:16px}"
    ".year rect{fill:#4e79a7}.year line{stroke:currentColor;stroke-width:2}</style>";

std::string rows_html(const Rows& rows) {
  std::string html = R"(<table class="year">)";
  for (const std::vector<std::string>& row : rows) {
    html += "<tr>";
    for (const std::string& cell : row)
      html += fmt::format("<{0}>{1}</{0}>", &row == rows.data() ? "th" : "td", markup_text(cell));
    html += "</tr>";
  }
  return html + "</table>";
}

std::string bars_html(const Report& report) {
  const std::vector<forecast::Year>& years = report.result.years;
  std::string html = R"(<p>A shorter bar is better. The line is the interval.</p><table class="year">)";
  for (std::size_t quantity = 0; quantity < forecast::kQuantities.size(); ++quantity) {
    double largest = std::numeric_limits<double>::min();
    for (const forecast::Year& year : years) largest = std::max(largest, year.estimates[quantity].interval.high);
    const auto add_bar = [&](const std::string& title, const std::string& label,
                             const forecast::YearlyEstimate& estimate) {
      const auto [mean, low, high] = estimate.interval;
      html += fmt::format(R"(<tr><th>{}</th><td>{}</td><td><svg aria-hidden="true"><rect width="{:.1f}%" height="16"/>)"
                          R"(<line x1="{:.1f}%" x2="{:.1f}%" y1="8" y2="8"/></svg></td><td>{}</td></tr>)",
                          title, markup_text(label), 100 * mean / largest, 100 * low / largest, 100 * high / largest,
                          estimate_text(quantity, estimate));
    };
    for (std::size_t i = 0; i < years.size(); ++i) {
      const std::string label = report.plan->configurations[i].label();
      add_bar(i == 0 ? title_of(quantity, report.plan->settings) : "", label, years[i].estimates[quantity]);
      for (const Detail& detail : details_of(report, quantity)) {
        if (detail.estimates[i] != nullptr) add_bar("", label + ": " + detail.title, *detail.estimates[i]);
      }
    }
  }
  return html + "</table>";
}

}  // namespace

std::string page(const Build& build, const Report& report) {
  using static_page::card;
  using static_page::list_html;
  std::vector<std::string> limits = report.result.conclusion.sentences();
  for (const forecast::LimitResult& limit : report.result.limits) limits.push_back(limit_text(report, limit));
  std::string body = card("Per year", bars_html(report)) + card("Limits", list_html(limits));
  for (std::size_t i = 0; i < report.result.years.size(); ++i) {
    body += card("Causes", "<h3>" + markup_text(report.plan->configurations[i].label()) + "</h3>" +
                               rows_html(cause_rows(report, i)) + list_html(remarks(report, i)));
  }
  body += card("Assumed rates", rows_html(rate_rows(report)) + list_html(assumptions(report)));
  std::pair<std::string_view, std::string_view> badge{"neutral", "forecast"};
  if (!report.result.limits.empty()) badge = {"ok", "passed"};
  if (report.result.conclusion.verdict == scenario::Verdict::kViolated) badge = {"bad", "failed"};
  if (report.result.conclusion.verdict == scenario::Verdict::kInconclusive) badge = {"warn", "inconclusive"};
  return static_page::page({.verb = "forecast",
                            .kind = "Forecast",
                            .subject = report.plan->subject,
                            .command = report.command,
                            .tone = badge.first,
                            .badge = badge.second,
                            .headline = headline(report),
                            .style = kForecastStyle},
                           body, build);
}

}  // namespace kraftsim::report::year
