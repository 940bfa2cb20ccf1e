// An assessment as one HTML file without scripts.
#include <fmt/format.h>

#include <algorithm>

#include "sim/report/detail/assessment/wording.hpp"
#include "sim/report/html/static_page.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::report {
namespace assessment_as_page {
namespace {

using namespace assessment_wording;
using static_page::badge;
using static_page::card;
using static_page::list_html;

constexpr std::string_view kOwnStyle = R"(<style>
.pair { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(28rem, 100%), 1fr));
        column-gap: var(--space-3); }
.pair .card { margin-top: 0; }
.details { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: .15rem 1rem; margin: .25rem 0 .75rem;
         font-size: .85rem; }
.details dt { color: var(--faint); white-space: pre; }
.details dd { margin: 0; }
.details code { display: block; padding: .3rem .5rem; background: var(--inset); white-space: pre-wrap;
                user-select: all; }
.row { margin: 0; border-top: 1px solid var(--rule); font-size: .85rem; }
.row summary, .row-head { display: grid; grid-template-columns: 3.2rem minmax(0, 2.4fr) repeat(3, minmax(0, 1fr));
                          gap: .2rem .8rem; align-items: center; padding: .35rem 0; }
.row summary:hover { background: var(--inset); }
.row summary .badge { justify-self: start; }
.row-head, .outage i { font-size: .75rem; font-style: normal; color: var(--faint); }
.outage { font-variant-numeric: tabular-nums; }
.outage i { display: none; }
.outage span { display: block; height: 4px; border-radius: 2px; background: var(--tone, var(--series-1)); }
.card details > summary.card-title { margin: 0; }
@media (max-width: 700px) {
  .details { grid-template-columns: minmax(0, 1fr); }
  .row-head { display: none; }
  .row summary { grid-template-columns: repeat(3, minmax(0, 1fr)); }
  .row summary .badge { grid-area: 1 / 1 / 2 / 4; }
  .row summary .name { grid-area: 1 / 1 / 2 / 4; padding-left: 3.4rem; }
  .outage i { display: block; }
}
</style>)";

std::string_view tone_of(assess::Verdict verdict) {
  if (verdict == assess::Verdict::kPass) return "ok";
  return verdict == assess::Verdict::kInconclusive ? "warn" : "bad";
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

std::string details_html(const std::vector<Detail>& details) {
  std::string html = "<dl class=\"details\">\n";
  for (const Detail& detail : details) {
    const std::string text = markup_text(detail.text);
    html += fmt::format("<dt>{}</dt><dd>{}</dd>\n", detail.label,
                        detail.is_command ? fmt::format("<code>{}</code>", text) : text);
  }
  return html + "</dl>\n";
}

/// The worst values of the rows that count towards the verdict.
std::string stats_html(const assess::ModeAssessment& mode) {
  const assess::Row worst = worst_counted(mode, std::nullopt);
  const assess::Figures& figures = worst.worst;
  const bool loses_data = figures.loses_data();
  const auto stat = [](std::string_view name, const std::string& value, bool is_bad) {
    return fmt::format(R"(<div class="stat"{}><dt>{}</dt><dd>{}</dd></div>)", is_bad ? R"( data-tone="bad")" : "", name,
                       value == "-" ? "none" : value);
  };
  const auto cells = figure_cells(worst);
  const auto counted = std::ranges::count(mode.rows, true, &assess::Row::gates);
  const auto passed = std::ranges::count(mode.rows, RowStatus::kPassed, status_of);
  return fmt::format("<dl class=\"stats\">{}{}{}{}{}</dl>\n",
                     stat("Failures tolerated", fmt::format("{} of {}", passed, counted), passed < counted),
                     stat("Data loss", loses_data ? "yes" : "none", loses_data),
                     stat("Longest partition outage", cells[2], figures.partitions_lasting > 0),
                     stat("Longest controller outage", cells[3], figures.quorum_lasting),
                     stat("Longest client stall", cells[4], figures.clients_lasting()));
}

/// The rows that count towards the verdict come first. All bars have the same scale.
std::string ranking_html(const AssessmentReport& report, const assess::ModeAssessment& mode) {
  kraft::Duration longest(1);
  for (const assess::Row& row : mode.rows) {
    longest = std::max({longest, row.worst.partition_outage, row.worst.controller_outage, row.worst.client_outage});
  }
  const auto outage = [&](std::string_view name, const std::string& cell, kraft::Duration length, bool is_lasting) {
    return fmt::format(R"(<div class="outage"{}><i>{}</i>{}<span style="width: {}%"></span></div>)",
                       is_lasting ? R"( data-tone="bad")" : "", name, cell,
                       (100 * length + longest - kraft::Duration(1)) / longest);
  };
  std::string html = R"(<div class="row-head"><span></span><span>Failure</span><span>Partition outage</span>)"
                     "<span>Controller outage</span><span>Client stall</span></div>\n";
  for (const bool gates : {true, false}) {
    for (const assess::Row& row : mode.rows) {
      if (row.gates != gates) continue;
      const auto cells = figure_cells(row);
      html += fmt::format(
          "<details class=\"row\"><summary>{}<span class=\"name\">{}</span>{}{}{}</summary>\n{}</details>\n",
          badge(tone_of(status_of(row)), status_mark(status_of(row))), markup_text(row.title),
          outage("Partition", cells[2], row.worst.partition_outage, row.worst.partitions_lasting > 0),
          outage("Controller", cells[3], row.worst.controller_outage, row.worst.quorum_lasting),
          outage("Clients", cells[4], row.worst.client_outage, row.worst.clients_lasting()),
          details_html(row_details(report, mode, row)));
    }
  }
  return html +
         "<p class=\"faint\"><small>Each value is the worst over all seeds. "
         "A failure marked - does not count towards the verdict. Select a row for its causes.</small></p>\n";
}

std::string mode_html(const AssessmentReport& report, const assess::ModeAssessment& mode) {
  const bool has_several = report.result.modes.size() > 1;
  std::string html = fmt::format("<p><b>{}</b> {} <span class=\"faint\">{}</span></p>\n", mode_title(mode),
                                 has_several ? badge(tone_of(mode.verdict), verdict_word(mode.verdict)) : "",
                                 markup_text(scope_text(report.result, mode)));
  if (mode.rows.empty()) {
    const std::string command = runnable(report, mode.baseline_command);
    std::string reasons = list_html(mode.reasons);
    if (!command.empty()) reasons += details_html({{"reproduce", command, true}});
    return html + card("Without any failure", reasons);
  }
  std::string causes;
  for (const Finding& finding : findings(mode)) {
    causes += fmt::format("<h3>{}</h3>\n{}", markup_text(finding.cause),
                          details_html(finding_details(report, mode, finding)));
  }
  std::string fixes;
  for (const assess::Suggestion& suggestion : mode.suggestions) {
    fixes += fmt::format("<h3>{}</h3>\n{}", markup_text(suggestion.title),
                         details_html(suggestion_details(report, suggestion, /*in_full=*/false)));
  }
  return html + stats_html(mode) + "<div class=\"pair\">\n" + card("Causes", causes) +
         card(kWeaknessesTitle, list_html(mode.weaknesses)) + card("Suggestions", fixes) + "</div>\n" +
         card("Failures", ranking_html(report, mode));
}

std::string page_html(const AssessmentReport& report) {
  const assess::Verdict verdict = report.result.verdict;
  std::string html =
      report.result.interrupted
          ? "<p class=\"note\" data-tone=\"warn\">Interrupted: only the completed failures are shown.</p>\n"
          : "";
  for (const assess::ModeAssessment& mode : report.result.modes) html += mode_html(report, mode);
  html += card("Main assumptions", list_html(main_assumptions(report))) + "<section class=\"card\">\n";
  for (const NoteSection& section : note_sections(report)) {
    html += fmt::format("<details><summary class=\"card-title\">{} ({})</summary>\n{}</details>\n", section.title,
                        section.items.size(), list_html(section.items));
  }
  return static_page::page({.verb = "assess",
                            .kind = "Assessment",
                            .subject = subject_name(report),
                            .command = report.command,
                            .tone = tone_of(verdict),
                            .badge = verdict_word(verdict),
                            .headline = headline(report),
                            .style = kOwnStyle},
                           html + "</section>\n", report.build);
}

}  // namespace
}  // namespace assessment_as_page

std::string assessment_page(const AssessmentReport& report) { return assessment_as_page::page_html(report); }

}  // namespace kraftsim::report
