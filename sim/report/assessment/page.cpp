// An assessment as one HTML file without scripts. It uses the stylesheet of the other reports.
#include <fmt/format.h>

#include "core/base/check.hpp"
#include "sim/report/assessment/wording.hpp"
#include "sim/report/markup.hpp"
#include "sim/scenario/built_in.hpp"

namespace kraftsim::report {
namespace assessment_as_page {
namespace {

using namespace assessment_wording;

constexpr std::string_view kOwnStyle = R"(<style>
body { max-width: 1100px; }
.card { margin: var(--space-3) 0; }
h1 .badge { font-size: 1rem; vertical-align: middle; }
.ranking td { vertical-align: top; }
.ranking .failure { text-align: left; white-space: normal; width: 100%; }
.ranking details { margin: 0; }
.facts { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: .15rem 1rem; margin: .5rem 0;
         font-size: .85rem; }
.facts dt { color: var(--faint); white-space: pre; }
.facts dd { margin: 0; }
.facts code { display: block; padding: .3rem .5rem; background: var(--inset); white-space: pre-wrap; user-select: all; }
li { white-space: pre-line; }
</style>)";

/// The first style element of the run report, which is page.css.
std::string_view shared_style() {
  constexpr std::string_view kEnd = "</style>";
  const std::string_view page = scenario::report_page();
  const std::size_t begin = page.find("<style>");
  const std::size_t end = page.find(kEnd);
  ENSURE(begin < end && end != std::string_view::npos, "page.html has an inlined stylesheet");
  return page.substr(begin, end + kEnd.size() - begin);
}

std::string badge(std::string_view tone, std::string_view text) {
  return fmt::format(R"(<span class="badge" data-tone="{}">{}</span>)", tone, text);
}

std::string verdict_badge(assess::Verdict verdict) {
  const bool is_open = verdict == assess::Verdict::kInconclusive;
  return badge(verdict == assess::Verdict::kPass ? "ok" : is_open ? "warn" : "bad", verdict_word(verdict));
}

std::string_view tone_of(RowStatus status) {
  switch (status) {
    case RowStatus::kPassed: return "ok";
    case RowStatus::kFailed: return "bad";
    case RowStatus::kInconclusive: return "warn";
    case RowStatus::kNotCounted: return "neutral";
  }
  return {};
}

std::string list_html(const std::vector<std::string>& items) {
  std::string html;
  for (const std::string& item : items) html += fmt::format("<li>{}</li>\n", markup_text(item));
  return html.empty() ? html : "<ul>\n" + html + "</ul>\n";
}

std::string details_html(const std::vector<Detail>& details) {
  std::string html = "<dl class=\"facts\">\n";
  for (const Detail& detail : details) {
    const std::string text = markup_text(detail.text);
    html += fmt::format("<dt>{}</dt><dd>{}</dd>\n", detail.label,
                        detail.is_command ? fmt::format("<code>{}</code>", text) : text);
  }
  return html + "</dl>\n";
}

std::string ranking_html(const AssessmentReport& report, const assess::ModeAssessment& mode) {
  const std::vector<assess::Row>& rows = mode.rows;
  std::string html = R"(<div class="wide"><table class="ranking"><thead><tr><th>#</th><th>verdict</th>)"
                     R"(<th class="failure">failure</th>)";
  for (const std::string_view column : kFigureColumns) html += fmt::format("<th>{}</th>", column);
  html += "</tr></thead><tbody>\n";
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const RowStatus status = status_of(rows[i]);
    html += fmt::format(
        R"(<tr><td>{}</td><td>{}</td><td class="failure"><details{}><summary>{}</summary>{}</details></td>)", i + 1,
        badge(tone_of(status), status_mark(status)), i == 0 ? " open" : "", markup_text(rows[i].title),
        details_html(row_details(report, mode, rows[i])));
    for (const std::string& cell : figure_cells(rows[i])) html += fmt::format("<td>{}</td>", markup_text(cell));
    html += "</tr>\n";
  }
  return html + fmt::format("</tbody></table></div>\n<p class=\"faint\">{}</p>\n", markup_text(kTableLegend));
}

std::string mode_html(const AssessmentReport& report, const assess::ModeAssessment& mode) {
  std::string html = fmt::format("<section class=\"card\">\n<h2>{} {}</h2>\n<p>{}</p>\n", mode_title(mode),
                                 verdict_badge(mode.verdict), markup_text(scope_text(report.result, mode)));
  if (mode.verdict != assess::Verdict::kFail) html += list_html(mode.reasons);  // otherwise the rows state them
  if (!mode.rows.empty()) {
    html += ranking_html(report, mode);
  } else if (!mode.baseline_command.empty()) {
    html += details_html({{"reproduce", runnable(report, mode.baseline_command), true}});
  }
  if (!mode.suggestions.empty()) html += "<h2>Suggestions, each confirmed by a rerun</h2>\n";
  for (const assess::Suggestion& suggestion : mode.suggestions) {
    html += fmt::format("<h3>{}</h3>\n{}", markup_text(suggestion.title), details_html(suggestion_details(suggestion)));
  }
  return html + "</section>\n";
}

std::string page_html(const AssessmentReport& report) {
  const std::string name = markup_text(subject_name(report));
  std::string html = fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<title>kraftsim assess: {0}</title>\n{1}\n{2}\n<header>\n<h1>Assessment of {0} {3}</h1>\n<p>{4}</p>\n",
      name, shared_style(), kOwnStyle, verdict_badge(report.result.verdict), markup_text(headline(report)));
  for (const std::string& caveat : caveats(report)) {
    html += fmt::format("<p class=\"note\" data-tone=\"warn\">{}</p>\n", markup_text(caveat));
  }
  html += "</header>\n<main>\n";
  for (const assess::ModeAssessment& mode : report.result.modes) html += mode_html(report, mode);
  for (const NoteSection& section : note_sections(report)) {
    html +=
        fmt::format("<section class=\"card\">\n<h2>{}</h2>\n{}</section>\n", section.title, list_html(section.items));
  }
  return html + fmt::format("</main>\n<footer class=\"faint\">Generated by kraftsim {}.</footer>\n</html>\n",
                            markup_text(report.build.version));
}

}  // namespace
}  // namespace assessment_as_page

std::string assessment_page(const AssessmentReport& report) { return assessment_as_page::page_html(report); }

}  // namespace kraftsim::report
