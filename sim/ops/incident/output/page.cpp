// An incident as one HTML file without scripts: a lane for each node, and the sections of the text report.
#include <fmt/format.h>

#include "sim/ops/incident/output/render.hpp"
#include "sim/report/html/static_page.hpp"
#include "sim/report/markup.hpp"

namespace kraftsim::incident {
namespace {

using report::markup_text;
using report::static_page::card;
using report::static_page::list_html;

constexpr std::string_view kIncidentStyle = R"(<style>
.lanes { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: .25rem .75rem; font-size: .8rem; }
.lane { position: relative; height: 1.5rem; background: var(--inset); overflow: hidden; }
.lane i { position: absolute; min-width: 2px; top: 0; height: 50%; }
.lane i:not(.leader) { top: 50%; }
.lane i.fenced { top: 78%; height: 22%; }
.axis { grid-column: 2; display: flex; justify-content: space-between; color: var(--faint); }
.key i { display: inline-block; width: .8em; height: .8em; margin: 0 .3em 0 .8em; }
i.leader { background: var(--active); } i.down { background: var(--down); }
i.stalled { background: var(--paused); } i.fenced { background: var(--fenced); }
.entries { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: .2rem .9rem; margin: .25rem 0 .75rem;
           font-size: .85rem; }
.entries dt { color: var(--faint); font-variant-numeric: tabular-nums; }
.entries dd { margin: 0; overflow-wrap: anywhere; }
.entries small { color: var(--faint); font-family: var(--mono); }
.wide { overflow-x: auto; font-size: .8rem; }
.wide table { margin-bottom: .75rem; } .wide td { text-align: left; }
.wide pre { margin: 0; white-space: pre; }
</style>)";

std::string entry_html(const IncidentReport& report, const Line& line, const std::string& text) {
  return fmt::format("<dt>{}</dt><dd>{} <small>{}</small></dd>\n", wording::time_text(report, line.at),
                     markup_text(text), markup_text(wording::source_text(report, line.source)));
}

std::string entries_html(const std::string& entries) {
  return entries.empty() ? "" : "<dl class=\"entries\">\n" + entries + "</dl>\n";
}

std::string lanes_html(const IncidentReport& report) {
  const Incident& incident = report.incident;
  const Millis from = incident.observed.origin;
  const Millis to = incident.logs.to;
  std::map<Node, std::string> bars;
  const auto add = [&](Node node, const char* style, Millis begin, Millis end, const std::string& title) {
    const auto percent = [&](Millis length) {
      const Millis hundredths = 10'000 * std::max<Millis>(length, 0) / std::max<Millis>(to - from, 1);
      return fmt::format("{}.{:02}%", hundredths / 100, hundredths % 100);
    };
    bars[node] += fmt::format(R"(<i class="{}" style="left: {}; width: {}" title="{}"></i>)", style,
                              percent(begin - from), percent(end - begin), markup_text(title));
  };
  for (const Terms* const terms :
       {&incident.history.zookeeper_controllers, &incident.history.quorum, &incident.history.ensemble}) {
    for (auto term = terms->begin(); term != terms->end(); ++term)
      add(term->leader, "leader", term->elected.value_or(from),
          std::next(term) == terms->end() ? to : std::next(term)->elected.value_or(to), "leader");
  }
  for (const InferredFault& fault : incident.faults)
    add(fault.node, fault.types.front() <= FaultType::kStop ? "down" : "stalled", fault.at, fault.until.value_or(to),
        wording::fault_text(report, fault));
  for (const Absence& absence : incident.history.absences) {
    if (absence.left != nullptr)
      add(absence.broker, "fenced", absence.left->at, absence.returned != nullptr ? absence.returned->at : to,
          "fenced or deregistered");
  }
  std::string html = "<div class=\"lanes\">\n";
  for (const auto& [node, log] : incident.logs.nodes)
    html += fmt::format("<span>{}</span><div class=\"lane\">{}</div>\n", node_name(incident.logs, node), bars[node]);
  return html +
         fmt::format("<div class=\"axis\"><span>{}</span><span>{}</span></div>\n</div>\n",
                     wording::time_text(report, from), wording::time_text(report, to)) +
         R"(<p class="key faint"><small><i class="leader"></i>latest elected leader <i class="down"></i>down )"
         R"(<i class="stalled"></i>paused or isolated <i class="fenced"></i>fenced</small></p>)";
}

std::string replay_html(const IncidentReport& report, const Replay& replay) {
  std::string table = "<tr>";
  for (const char* const column : wording::kReplayColumns) table += fmt::format("<th>{}</th>", column);
  for (const Compared& compared : replay.compared) {
    table += "</tr>\n<tr>";
    for (const std::string& cell : wording::replay_cells(report, replay, compared))
      table += fmt::format("<td>{}</td>", cell);
  }
  return fmt::format("<p class=\"note\" data-tone=\"{}\">{}</p>\n{}<p>{}</p>\n{}",
                     replay.verdict == Replay::Verdict::kNotReproduced ? "warn" : "neutral",
                     wording::replay_verdict(replay),
                     replay.compared.empty() ? "" : "<div class=\"wide\"><table>" + table + "</tr></table></div>\n",
                     wording::replay_impact(replay), list_html(replay.scenario.assumptions));
}

}  // namespace

std::string incident_page(const IncidentReport& report) {
  const Incident& incident = report.incident;
  const Observed& observed = incident.observed;
  std::string faults;
  for (const InferredFault& fault : incident.faults) {
    std::string evidence;
    for (const Evidence& each : fault.evidence) evidence += entry_html(report, each.line, each.text);
    std::vector<std::string> explanations;
    explanations.reserve(fault.explanations.size());
    for (const Explanation& each : fault.explanations)
      explanations.push_back(wording::explanation_text(incident.logs, fault, each));
    faults +=
        fmt::format("<h3>{} {}</h3>\n{}{}", wording::time_text(report, fault.at),
                    markup_text(wording::fault_text(report, fault)), entries_html(evidence), list_html(explanations));
  }
  std::string disruptions;
  for (const Disruption& each : incident.disruptions)
    disruptions += entry_html(report, each.from, wording::disruption_text(report, each));
  std::string errors;
  for (const ErrorGroup& group : incident.errors) {
    errors += entry_html(report, {group.first->from, group.first->source}, wording::error_heading(report, group));
    for (const std::string& line : wording::error_lines(report, group))
      errors += fmt::format("<dt></dt><dd><code>{}</code></dd>\n", markup_text(line));
  }
  const std::optional<wording::NextStep> next = wording::next_step(report);
  std::string timeline;
  for (std::size_t i = 0; i < observed.sources.size(); ++i)
    timeline += entry_html(report, {observed.wall(observed.measures.story[i].at), observed.sources[i]},
                           observed.measures.story[i].text);
  const std::string elections = wording::elections(report, /*complete=*/true);
  const std::string body =
      fmt::format("<p class=\"faint\">{}</p>\n", markup_text(wording::scope(report))) +
      card("Nodes", lanes_html(report)) + card("Inferred faults", faults) +
      card("Disruptions", entries_html(disruptions)) + card("Errors", entries_html(errors)) +
      card("Replay", report.replay ? replay_html(report, *report.replay) : "") +
      card("Elections",
           elections.empty() ? "" : "<div class=\"wide\"><pre>" + markup_text(elections) + "</pre></div>\n") +
      card("Timeline", entries_html(timeline)) + card("Notes", list_html(wording::notes(report))) +
      card("Next step",
           next ? fmt::format("<p>{}: <code>{}</code></p>\n", next->purpose, markup_text(next->command)) : "");
  constexpr std::array kBadges{"NO FAULT", "FAULTS", "INCONCLUSIVE", "INCONSISTENT"};
  const std::vector<std::string>& paths = report.request.paths;
  const bool is_broken = incident.final_state == FinalState::kBroken;
  return report::static_page::page(
      {.verb = "incident",
       .kind = "Incident",
       .subject = paths.front() + (paths.size() > 1 ? ", ..." : ""),
       .command = command_of(report.request, report.replay.has_value()),
       .tone = is_broken                                ? "bad"
               : incident.verdict == Verdict::kAllClear ? "ok"
                                                        : "warn",
       .badge = is_broken ? "STILL BROKEN" : kBadges.at(static_cast<std::size_t>(incident.verdict)),
       .headline = wording::headline(report),
       .style = kIncidentStyle},
      body, report::this_build());
}

}  // namespace kraftsim::incident
