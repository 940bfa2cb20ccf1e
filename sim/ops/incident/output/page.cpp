// The page of an incident: the lead, the faults with their evidence, the errors, the timeline and the replay.
// The timeline is that of a simulated run, with the times of day.
#include <fmt/format.h>

#include <filesystem>

#include "sim/ops/incident/output/render.hpp"
#include "sim/report/run/elections.hpp"

namespace kraftsim::incident {
namespace incident_page {
namespace {

namespace doc = report::doc;

doc::Item cited(const IncidentReport& report, const Line& line, const std::string& text) {
  return {wording::time_text(report, line.at), fmt::format("{} [{}]", text, wording::source_text(report, line.source))};
}

/// The brief form has the evidence of the first only.
doc::Items fault_items(const IncidentReport& report) {
  doc::Items items;
  for (const InferredFault& fault : report.incident.faults) {
    doc::Item item{wording::time_text(report, fault.at), wording::fault_text(report, fault)};
    for (const Evidence& evidence : fault.evidence) item.details.push_back(cited(report, evidence.line, evidence.text));
    for (const Explanation& each : fault.explanations)
      item.details.push_back({.text = wording::explanation_text(report.incident.logs, fault, each)});
    for (std::size_t i = items.empty() ? 3 : 0; i < item.details.size(); ++i) item.details[i].rank = doc::kVerbose;
    items.push_back(std::move(item));
  }
  return items;
}

doc::Items error_items(const IncidentReport& report) {
  doc::Items items;
  for (const ErrorGroup& group : report.incident.errors) {
    doc::Item item = cited(report, {group.first->from, group.first->source}, wording::error_heading(report, group));
    item.details = doc::items_of(wording::error_lines(report, group));
    item.rank = 2 * std::ssize(items) + (group.status > ErrorGroup::Status::kUnexplained ? 10 : 0);
    items.push_back(std::move(item));
  }
  return items;
}

doc::Viewer timeline(const IncidentReport& report) {
  const Observed& observed = report.incident.observed;
  doc::Viewer viewer{.kind = doc::Viewer::Kind::kTimeline};
  for (const measure::Entry& entry : observed.measures.story) {
    viewer.events.push_back(
        cited(report, {observed.wall(entry.at), observed.sources[viewer.events.size()]}, entry.text));
    viewer.events.back().span = doc::Span{kraft::nanos(entry.at), kraft::nanos(entry.at)};
  }
  return viewer;
}

void add_replay(const IncidentReport& report, const Replay& replay, doc::Page& page) {
  page.lead.push_back(
      {.label = "Replay",
       .text = wording::replay_verdict(replay),
       .tone = replay.verdict == Replay::Verdict::kNotReproduced ? doc::Tone::kWarning : doc::Tone::kPlain,
       .rank = 0});
  page.section("Replay", 2)
      .add(wording::replay_table(report, replay))
      .add(doc::Paragraph{wording::replay_impact(replay), 2})
      .add(doc::items_of(replay.scenario.assumptions, {}, doc::kVerbose));
  if (!report.scenario_path.empty()) report::embed(page, report.scenario_path, replay.scenario.text);
}

}  // namespace
}  // namespace incident_page

void add_incident(const IncidentReport& report, report::doc::Page& page) {
  using namespace incident_page;
  const Incident& incident = report.incident;
  const bool is_broken = incident.final_state == FinalState::kBroken;
  const bool is_clear = incident.verdict == Verdict::kAllClear;
  page.subject = (std::filesystem::path(report.request.paths.front()) / "").parent_path().filename().string() +
                 (report.request.paths.size() > 1 ? ", ..." : "");
  page.checked = "analysis";
  page.finding = is_broken ? "STILL BROKEN" : is_clear ? "NO FAULT" : "INCIDENT";
  page.finding_tone = is_broken ? doc::Tone::kBad : is_clear ? doc::Tone::kGood : doc::Tone::kWarning;
  const auto [state, impact, cause] = wording::lead(report);
  // What has ended comes before the recovery from it.
  const bool leads_with_impact =
      incident.final_state == FinalState::kWorking && !incident.disruptions.empty() && !impact.empty();
  page.answer = leads_with_impact ? doc::sentence(impact) : state;
  page.lead = {{leads_with_impact ? "State" : "Impact", leads_with_impact ? state : impact},
               {"Cause", cause},
               {"Logs", wording::scope(report)}};
  std::erase_if(page.lead, [](const doc::Item& item) { return item.text.empty(); });
  for (doc::Item& item : page.lead) item.rank = doc::kEssential;
  page.section("Inferred faults", 1).add(fault_items(report));
  doc::Items disruptions;
  for (const Disruption& each : incident.disruptions)
    disruptions.push_back({.text = fmt::format("{} [{}]", wording::disruption_text(report, each),
                                               wording::source_text(report, each.from.source))});
  page.section("Disruptions", 5).add(std::move(disruptions));
  page.section("Errors", 3).add(error_items(report));
  page.section("Timeline").add(timeline(report));
  const auto clock = [&](kraft::Time at) { return wording::time_text(report, incident.observed.wall(at)); };
  page.section("Elections")
      .add(report::election_items(incident.observed.measures, {.time_text = clock, .from_logs = true}));
  if (report.replay) add_replay(report, *report.replay, page);
  page.section("Notes", 4).add(doc::items_of(wording::notes(report)));
  if (const std::optional<wording::NextStep> next = wording::next_step(report)) {
    page.tail.push_back(
        {.label = "Next", .text = next->purpose + ":", .rank = 0, .details = {doc::command({}, next->command)}});
  }
}

scenario::Document incident_timeline(const IncidentReport& report) {
  using scenario::Document;
  const Incident& incident = report.incident;
  const auto ns = [&](std::optional<Millis> at) {
    return at ? Document(kraft::nanos(incident.observed.time(*at))) : Document();
  };
  Document tables;
  for (const char* const name : {"faults", "roles", "controllers", "fencings", "processes", "unavailable"})
    tables[name] = Document::array();
  const auto add = [&](const char* table, std::optional<Millis> from, std::optional<Millis> to, Document row) {
    row.update({{"from_ns", ns(from.value_or(incident.observed.origin))}, {"to_ns", ns(to)}});
    tables[table].push_back(std::move(row));
  };
  const History& history = incident.history;
  for (const Terms* const terms : {&history.zookeeper_controllers, &history.quorum, &history.ensemble}) {
    for (auto term = terms->begin(); term != terms->end(); ++term) {
      std::optional<Millis> to = std::next(term) == terms->end() ? std::nullopt : std::next(term)->elected;
      const auto lack =
          terms == &history.ensemble ? Disruption::Kind::kNoEnsembleLeader : Disruption::Kind::kNoController;
      for (const Disruption& each : incident.disruptions) {
        if (each.kind == lack && each.from.at >= term->elected.value_or(0))
          to = std::min(to.value_or(each.from.at), each.from.at);
      }
      add("roles", term->elected, to,
          {{"node", node_name(incident.logs, term->leader)}, {"role", "leader"}, {"epoch", term->epoch}});
    }
  }
  for (const InferredFault& fault : incident.faults) {
    add("faults", fault.at, fault.until, {{"at_ns", ns(fault.at)}, {"fault", fault_title(incident.logs, fault)}});
    add("processes", fault.at, fault.until,
        {{"node", node_name(incident.logs, fault.node)},
         {"state", fault.types.front() <= FaultType::kStop ? "down" : "unresponsive"}});
  }
  for (const Absence& absence : history.absences) {
    if (absence.left == nullptr) continue;
    add("fencings", absence.left->at, absence.returned != nullptr ? std::optional(absence.returned->at) : std::nullopt,
        {{"broker", node_name(incident.logs, absence.broker)}, {"reason", "as logged"}});
  }
  for (const Disruption& each : incident.disruptions) {
    if (each.kind == Disruption::Kind::kNoController)
      add("unavailable", each.from.at, each.is_lasting ? std::nullopt : std::optional(each.to),
          {{"type", "controller"}});
  }
  Document nodes = Document::array();
  for (const auto& [node, log] : incident.logs.nodes) nodes.push_back(node_name(incident.logs, node));
  return {{"coordination", incident.logs.has_kraft ? "kraft" : "zookeeper"},
          {"origin", report.zone.text(incident.observed.origin)},
          {"ended_ns", ns(incident.logs.to)},
          {"nodes", std::move(nodes)},
          {"tables", std::move(tables)}};
}

}  // namespace kraftsim::incident
