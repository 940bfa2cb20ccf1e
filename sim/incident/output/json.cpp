// The JSON result of an incident. "story" and "failovers" are those of a run, with wall-clock times and sources added.
#include "sim/report/data/json.hpp"

#include "sim/experiment/summary.hpp"

#include "sim/incident/output/render.hpp"

namespace kraftsim::incident {
namespace {

using scenario::Document;

Document time_json(std::optional<Millis> at) { return at ? Document(iso_text(*at)) : Document(); }

Document source_json(const Logs& logs, Citation source) {
  return {{"file", logs.files[source.file]}, {"line", source.line}};
}

Document node_json(const Logs& logs, Node node) {
  const NodeLog& log = logs.nodes.at(node);
  const char* const kafka_role =
      log.is_voter ? (log.is_broker ? "combined" : "controller") : (log.is_broker ? "broker" : "unknown");
  const char* const role = node.is_zookeeper ? "zookeeper" : kafka_role;
  return {{"node_id", node.id}, {"role", role}};
}

Document explanation_json(const Logs& logs, const InferredFault& fault, const Explanation& each) {
  constexpr std::array kLinks{"all", "brokers", "coordinators"};
  const bool is_of_network = each.type == FaultType::kPartition || each.type == FaultType::kBadLink;
  const bool fits = each.is_tested && !each.contradiction;
  return {{"type", line(each.type)},
          {"links", is_of_network ? Document(kLinks.at(static_cast<std::size_t>(each.links))) : Document()},
          {"status", fits             ? "consistent"
                     : each.is_tested ? "contradicted"
                                      : "untested"},
          {"contradicted_by", each.contradiction ? Document(line(each.contradiction->quantity)) : Document()},
          {"simulated_write_stall_ns", each.has_estimate() ? Document(each.write_stall * 1'000'000) : Document()},
          {"text", wording::explanation_text(logs, fault, each)}};
}

Document fault_json(const IncidentReport& report, const InferredFault& fault) {
  const Logs& logs = report.incident.logs;
  const auto cause_json = [&](const ErrorRun* run) {
    return run != nullptr ? Document(error_text(logs, *run)) : Document();
  };
  Document json{{"type", fault.is_definite() ? line(fault.types.front()) : "unknown"}};
  json.update(node_json(logs, fault.node));
  json.update({{"at", iso_text(fault.at)},
               {"earliest", time_json(fault.earliest)},
               {"latest", iso_text(fault.latest)},
               {"until", time_json(fault.until)},
               {"possible_types", Document::array()},
               {"machine", fault.is_machine},
               {"wipe", fault.is_wiped},
               {"failed_start", fault.is_failed_start},
               {"failed_starts", fault.failed_starts},
               {"cause", cause_json(fault.cause)},
               {"start_failure", cause_json(fault.start_failure)},
               {"text", wording::fault_text(report, fault)},
               {"evidence", Document::array()},
               {"explanations", Document::array()}});
  for (const Explanation& each : fault.explanations)
    json["explanations"].push_back(explanation_json(logs, fault, each));
  for (const FaultType type : fault.types) json["possible_types"].push_back(line(type));
  for (const Evidence& evidence : fault.evidence)
    json["evidence"].push_back({{"at", iso_text(evidence.line.at)},
                                {"text", evidence.text},
                                {"source", source_json(logs, evidence.line.source)}});
  return json;
}

Document error_json(const Logs& logs, const ErrorGroup& group) {
  const ErrorTemplate& error = logs.error_templates[group.first->template_index];
  const auto or_null = [](std::string_view text) { return text.empty() ? Document() : Document(text); };
  const bool has_time = group.first->from > 0;
  Document json{{"status", line(group.status)},
                {"level", or_null(level_name(error.level))},
                {"message", error.message},
                {"root_cause", or_null(error.root_cause)},
                {"meaning", or_null(error.meaning)},
                {"count", group.count},
                {"first", has_time ? time_json(group.first->from) : Document()},
                {"last", has_time ? time_json(group.last) : Document()},
                {"nodes", Document::array()},
                {"other_process", group.is_of_other_process},
                {"source", source_json(logs, group.first->source)}};
  for (const Node node : group.nodes) json["nodes"].push_back(node_json(logs, node));
  return json;
}

void add_terms(const Logs& logs, const Terms& terms, Document& changes, Document& initial) {
  for (const Term& term : terms) {
    Document json{{"at", time_json(term.elected)},
                  {"epoch", term.epoch > 0 ? Document(term.epoch) : Document()},
                  {"node_id", term.leader.id},
                  {"source", source_json(logs, term.source)}};
    if (term.elected) {
      changes.push_back(std::move(json));
    } else {
      initial = std::move(json);
    }
  }
}

Document failovers_json(const Incident& incident, const std::vector<measure::Failover>& failovers,
                        std::span<const cluster::Phase> phases) {
  const Observed& observed = incident.observed;
  Document list = Document::array();
  for (const measure::Failover& failover : failovers) {
    Document json = report::failover_json(failover, observed.measures.naming(), phases);
    json["at"] = iso_text(observed.wall(failover.fault_at));
    for (std::size_t i = 0; i < failover.rounds.size(); ++i) {
      const measure::ElectionRound& round = failover.rounds[i];
      json["rounds"][i]["at"] = iso_text(observed.wall(round.at));
      json["rounds"][i]["source"] = source_json(incident.logs, observed.round_sources.at({round.at, round.candidate}));
    }
    list.push_back(std::move(json));
  }
  return list;
}

Document replay_json(const Replay& replay) {
  const auto or_null = [](std::optional<std::int64_t> value) { return value ? Document(*value) : Document(); };
  const auto distribution = [&](const measure::Sorted& simulated) {
    return Document{{"count", simulated.count()},
                    {"p5", or_null(simulated.quantile(kLowQuantile))},
                    {"p50", or_null(simulated.quantile(500'000))},
                    {"p95", or_null(simulated.quantile(kHighQuantile))}};
  };
  Document compared = Document::array();
  for (const Compared& each : replay.compared) {
    compared.push_back({{"fault", each.fault},
                        {"quantity", line(each.quantity)},
                        {"observed_ns", or_null(each.observed_ns)},
                        {"simulated_ns", distribution(each.simulated_ns)},
                        {"agrees", each.agrees}});
  }
  return {{"verdict", line(replay.verdict)},
          {"summary", wording::replay_verdict(replay)},
          {"runs", replay.runs},
          {"compared", std::move(compared)},
          {"simulated_write_stall_ns", distribution(replay.write_stall_ns)},
          {"simulated_read_stall_ns", distribution(replay.read_stall_ns)},
          {"assumptions", replay.scenario.assumptions},
          {"scenario", scenario::parse_document(replay.scenario.text)}};
}

}  // namespace

std::string incident_json(const IncidentReport& report) {
  const Incident& incident = report.incident;
  const Logs& logs = incident.logs;
  const Observed& observed = incident.observed;
  const report::Build build = report::this_build();
  Document json{{"kraftsim", {{"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}}},
                {"summary", wording::headline(report)},
                {"verdict", line(incident.verdict)},
                {"final_state", line(incident.final_state)},
                {"consistent", !incident.history.conflict},
                {"coordination", line(incident.nodes.mode())},
                {"kafka", logs.release ? Document(*logs.release) : Document()},
                {"from", iso_text(observed.origin)},
                {"to", iso_text(logs.to)},
                {"lines", logs.lines},
                {"files", logs.files}};
  for (const char* list : {"nodes", "faults", "disruptions", "errors", "leaders", "ensemble_leaders", "clock_skew"})
    json[list] = Document::array();
  for (const char* key : {"initial_leader", "initial_ensemble_leader"}) json[key] = nullptr;
  for (const auto& [node, log] : logs.nodes)
    json["nodes"].emplace_back(node_json(logs, node))["has_log"] = !log.activity.empty();
  for (const InferredFault& fault : incident.faults) json["faults"].push_back(fault_json(report, fault));
  for (const Disruption& each : incident.disruptions) {
    json["disruptions"].push_back({{"kind", line(each.kind)},
                                   {"text", each.text},
                                   {"at", iso_text(each.from.at)},
                                   {"may_begin_earlier", each.may_begin_earlier},
                                   {"until", each.is_lasting ? Document() : time_json(each.to)},
                                   {"source", source_json(logs, each.from.source)}});
  }
  for (const ErrorGroup& group : incident.errors) json["errors"].push_back(error_json(logs, group));
  add_terms(logs, incident.history.zookeeper_controllers, json["leaders"], json["initial_leader"]);
  add_terms(logs, incident.history.quorum, json["leaders"], json["initial_leader"]);
  add_terms(logs, incident.history.ensemble, json["ensemble_leaders"], json["initial_ensemble_leader"]);
  for (const ClockOffset& offset : incident.clock_offsets)
    json["clock_skew"].emplace_back(node_json(logs, offset.node))["correction_ns"] = offset.correction * 1'000'000;
  Document story = report::story_json(observed.measures);
  for (std::size_t i = 0; i < story.size(); ++i) {
    story[i]["at"] = iso_text(observed.wall(observed.measures.story[i].at));
    story[i]["source"] = source_json(logs, observed.sources[i]);
  }
  json["story"] = std::move(story);
  json["failovers"] = failovers_json(incident, observed.measures.failovers, report::phases_of(incident.nodes.mode()));
  json["ensemble_failovers"] = failovers_json(incident, observed.measures.ensemble, report::ensemble_phases());
  json["replay"] = report.replay ? replay_json(*report.replay) : Document();
  json["gaps"] = logs.gaps;
  json["notes"] = wording::notes(report);
  const std::optional<wording::NextStep> next = wording::next_step(report);
  json["next_command"] = next ? Document(next->command) : Document();
  return json.dump(2, ' ', false, Document::error_handler_t::replace) + '\n';
}

}  // namespace kraftsim::incident
