// The text report of an incident: the lead, the faults with their evidence, the errors, the timeline and the replay.
#include <fmt/format.h>

#include <span>

#include "sim/ops/incident/output/render.hpp"
#include "sim/report/markup.hpp"
#include "sim/report/text/abridged.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::incident {
namespace {

using report::paragraph;

constexpr std::size_t kMostFaultsShown = 12;
constexpr std::size_t kMostEntriesShown = 60;
constexpr std::size_t kMostUnexplainedShown = 40;
constexpr std::size_t kMostExplainedShown = 6;

std::string timed_line(const IncidentReport& report, Millis at, const std::string& text, std::size_t indent) {
  const std::string time = wording::time_text(report, at);
  return paragraph(report::printable_text(text), indent + time.size() + 2).replace(indent, time.size(), time);
}

std::string cited_line(const IncidentReport& report, const Line& line, const std::string& text, std::size_t indent) {
  return timed_line(report, line.at, fmt::format("{} [{}]", text, wording::source_text(report, line.source)), indent);
}

std::string lead_text(const IncidentReport& report, const report::Paint& paint) {
  constexpr std::size_t kIndent = 10;
  const wording::Lead lead = wording::lead(report);
  const auto row = [&](std::string_view label, const std::string& text) {
    return text.empty() ? text
                        : paragraph(report::printable_text(text), kIndent).replace(2, label.size(), paint.bold(label));
  };
  const std::string rows = row("Impact", lead.impact) + row("Cause", lead.cause);
  return paragraph(report::printable_text(lead.state)) + (rows.empty() ? "" : '\n' + rows);
}

std::string fault_item(const IncidentReport& report, const InferredFault& fault) {
  std::string item = timed_line(report, fault.at, wording::fault_text(report, fault), 2);
  for (const Evidence& evidence : fault.evidence) item += cited_line(report, evidence.line, evidence.text, 6);
  for (const Explanation& each : fault.explanations)
    item += paragraph(wording::explanation_text(report.incident.logs, fault, each), 8).replace(6, 1, "-");
  return item;
}

std::string errors_text(const IncidentReport& report, bool complete) {
  const std::vector<ErrorGroup>& groups = report.incident.errors;
  const auto explained = std::ranges::upper_bound(groups, ErrorGroup::Status::kUnexplained, {}, &ErrorGroup::status);
  std::string text;
  const auto add = [&](std::span<const ErrorGroup> part, std::size_t most, const char* kind) {
    const std::size_t shown = complete || part.size() <= most + 1 ? part.size() : most;
    for (const ErrorGroup& group : part.first(shown)) {
      text += cited_line(report, {group.first->from, group.first->source}, wording::error_heading(report, group), 2);
      for (const std::string& line : wording::error_lines(report, group))
        text += paragraph(report::printable_text(line), 6);
    }
    if (shown < part.size())
      text += paragraph(fmt::format("({} more kinds of {} error; --verbose lists them)", part.size() - shown, kind), 2);
  };
  add({groups.begin(), explained}, kMostUnexplainedShown, "unexplained");
  add({explained, groups.end()}, kMostExplainedShown, "explained");
  return text;
}

}  // namespace

std::string incident_text(const IncidentReport& report, bool complete, bool colour) {
  const Incident& incident = report.incident;
  const Observed& observed = incident.observed;
  const report::Paint paint(colour);
  std::string text = lead_text(report, paint) + '\n' + paragraph(wording::scope(report));
  const auto section = [&](std::string_view title, const std::string& body) {
    if (!body.empty()) text += '\n' + report::heading(title, paint) + body;
  };
  const auto bullets = [](const std::vector<std::string>& items) {
    std::string list;
    for (const std::string& item : items) list += paragraph(report::printable_text(item), 4).replace(2, 1, "-");
    return list;
  };
  section("Inferred faults", report::abridged(incident.faults, complete ? SIZE_MAX : kMostFaultsShown, "faults", 2,
                                              [&](const InferredFault& fault) { return fault_item(report, fault); }));
  section("Disruptions",
          report::abridged(incident.disruptions, complete ? SIZE_MAX : kMostFaultsShown, "disruptions", 2,
                           [&](const Disruption& each) {
                             return bullets({fmt::format("{} [{}]", wording::disruption_text(report, each),
                                                         wording::source_text(report, each.from.source))});
                           }));
  section("Errors", errors_text(report, complete));
  section("Elections", wording::elections(report, complete));
  section("Timeline", report::abridged(observed.measures.story, complete ? SIZE_MAX : kMostEntriesShown, "entries", 2,
                                       [&](const measure::Entry& entry) {
                                         const auto index =
                                             static_cast<std::size_t>(&entry - observed.measures.story.data());
                                         return cited_line(report, {observed.wall(entry.at), observed.sources[index]},
                                                           entry.text, 2);
                                       }));
  if (const std::optional<Replay>& replay = report.replay) {
    using enum report::Table::Align;
    report::Table table({kLeft, kRight, kRight, kRight, kLeft});
    table.row({wording::kReplayColumns.begin(), wording::kReplayColumns.end()});
    for (const Compared& compared : replay->compared) table.row(wording::replay_cells(report, *replay, compared));
    const std::string impact = wording::replay_impact(*replay);
    section("Replay", paragraph(wording::replay_verdict(*replay), 2) +
                          (replay->compared.empty() ? "" : '\n' + table.text(2)) + '\n' +
                          (impact.empty() ? "" : paragraph(impact, 2) + '\n') + bullets(replay->scenario.assumptions));
  }
  section("Notes", bullets(wording::notes(report)));
  if (const std::optional<wording::NextStep> next = wording::next_step(report))
    text += fmt::format("\n{}:\n  {}\n", next->purpose, report::printable_text(next->command));
  return text;
}

}  // namespace kraftsim::incident
