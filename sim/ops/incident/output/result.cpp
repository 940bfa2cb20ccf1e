// The result of an incident. Its timeline and failovers are those of a run, with wall-clock times and sources added.
#include "sim/analysis/experiment/summary.hpp"
#include "sim/ops/incident/output/render.hpp"
#include "sim/report/data/run_fields.hpp"

namespace kraftsim::incident {
namespace declaration {
namespace {

using report::field;
using report::Field;
using report::Fields;
using report::only_if;
using report::record;
using report::rows;
using report::with;

constexpr std::int64_t kMillisecondNs = 1'000'000;

std::string optional_time(std::optional<Millis> at) { return at ? iso_text(*at) : ""; }

template <class Row, class Time> Field time_field(const char* name, const char* description, Time Row::* member) {
  return field(name, description, [member](const Row& row) { return optional_time(row.*member); });
}

template <class Getter> Field source(Getter citation) {
  return record("source", "the line that shows it", citation,
                {field("file", "its file", [](const Logs& logs, const Citation& its) { return logs.files[its.file]; }),
                 field("line", "its number", &Citation::line)});
}

Fields node_fields() {
  return {field("node_id", "the node's id", &Node::id),
          field("role", "controller, broker, combined, zookeeper or unknown", [](const Logs& logs, const Node& node) {
            const NodeLog& log = logs.nodes.at(node);
            if (node.is_zookeeper) return "zookeeper";
            if (log.is_voter) return log.is_broker ? "combined" : "controller";
            return log.is_broker ? "broker" : "unknown";
          })};
}

Field explanations() {
  return rows(
      "explanations", "the types of fault that fit the logs, and what a replay says of each",
      &InferredFault::explanations,
      {field("type", "the type", &Explanation::type),
       field("links", "of a network fault: all, brokers or coordinators",
             [](const Explanation& its) {
               constexpr std::array kLinks{"all", "brokers", "coordinators"};
               const bool is_of_network = its.type == FaultType::kPartition || its.type == FaultType::kBadLink;
               return is_of_network ? kLinks.at(static_cast<std::size_t>(its.links)) : "";
             }),
       field("status", "consistent, contradicted or untested",
             [](const Explanation& its) {
               return !its.is_tested ? "untested" : its.contradiction ? "contradicted" : "consistent";
             }),
       field("contradicted_by", "the quantity that contradicts it",
             [](const Explanation& its) { return its.contradiction ? line(its.contradiction->quantity) : ""; }),
       field("simulated_write_stall_ns", "how long it stalls producers",
             [](const Explanation& its) { return only_if(its.has_estimate(), its.write_stall * kMillisecondNs); }),
       field("text", "the same as a phrase", [](const Logs& logs, const InferredFault& fault, const Explanation& its) {
         return wording::explanation_text(logs, fault, its);
       })});
}

Field faults() {
  using Fault = InferredFault;
  const auto error = [](const ErrorRun* Fault::* member) {
    return [member](const Logs& logs, const Fault& its) {
      return its.*member != nullptr ? error_text(logs, *(its.*member)) : "";
    };
  };
  const Fields rest{time_field("at", "its most likely time", &Fault::at).key("fault_at"),
                    time_field("earliest", "its earliest time", &Fault::earliest),
                    time_field("latest", "its latest time", &Fault::latest),
                    time_field("until", "its end", &Fault::until),
                    field("possible_types", "the types that it can have", &Fault::types),
                    field("machine", "whether the whole machine failed", &Fault::is_machine),
                    field("wipe", "whether the node returned with an empty disk", &Fault::is_wiped),
                    field("failed_start", "whether it is a start that failed", &Fault::is_failed_start),
                    field("failed_starts", "starts that failed after it", &Fault::failed_starts),
                    field("cause", "the logged error that caused it", error(&Fault::cause)),
                    field("start_failure", "the logged error of those starts", error(&Fault::start_failure)),
                    field("text", "the fault as a phrase",
                          [](const IncidentReport& all, const Fault& its) { return wording::fault_text(all, its); }),
                    rows("evidence", "the lines that it is inferred from", &Fault::evidence,
                         {field("at", "its time", [](const Evidence& its) { return iso_text(its.line.at); }),
                          field("text", "what it shows", &Evidence::text),
                          source([](const Evidence& its) { return its.line.source; })}),
                    explanations()};
  return rows("faults", "the inferred faults", &Incident::faults,
              Fields{field("type", "its type, or unknown if several are possible",
                           [](const Fault& its) { return its.is_definite() ? line(its.types.front()) : "unknown"; })} +
                  with(&Fault::node, node_fields()) + rest);
}

Field errors() {
  const auto of_template = [](const Logs& logs, const ErrorGroup& its) -> const ErrorTemplate& {
    return logs.error_templates[its.first->template_index];
  };
  return rows(
      "errors", "the logged errors, grouped by message", &Incident::errors,
      with(of_template,
           {field("status", "whether a fault explains it", &ErrorGroup::status),
            field("level", "its log level", [](const ErrorTemplate& its) { return level_name(its.level); }),
            field("message", "its message, without names and values", &ErrorTemplate::message).key("error"),
            field("root_cause", "the innermost exception", &ErrorTemplate::root_cause),
            field("meaning", "what it means", &ErrorTemplate::meaning),
            field("count", "number of lines", &ErrorGroup::count),
            field("first", "the time of the first",
                  [](const ErrorGroup& its) { return optional_time(only_if(its.first->from > 0, its.first->from)); }),
            field("last", "that of the last",
                  [](const ErrorGroup& its) { return optional_time(only_if(its.first->from > 0, its.last)); }),
            rows("nodes", "the nodes that logged it", &ErrorGroup::nodes, node_fields()),
            field("other_process", "whether another program logged it", &ErrorGroup::is_of_other_process),
            source([](const ErrorGroup& its) { return its.first->source; })}));
}

/// `terms` returns those of one kind of leader.
template <class Getter> Fields leaders(const std::string& prefix, const std::string& whose, Getter terms) {
  const Fields term{time_field("at", "when it was elected", &Term::elected),
                    field("epoch", "its epoch", [](const Term& its) { return only_if(its.epoch > 0, its.epoch); }),
                    field("node_id", "its id", [](const Term& its) { return its.leader.id; }), source(&Term::source)};
  const auto elected = [terms](const Incident& incident) {
    Terms all = terms(incident);
    std::erase_if(all, [](const Term& its) { return !its.elected; });
    return all;
  };
  const auto initial = [terms](const Incident& incident) {
    std::optional<Term> found;
    for (const Term& its : terms(incident)) {
      if (!its.elected) found = its;
    }
    return found;
  };
  return {rows(prefix + "leaders", "each new " + whose, elected, term),
          record("initial_" + prefix + "leader", "the " + whose + " when the logs begin", initial, term)};
}

Fields history() {
  using measure::ElectionRound;
  const auto controllers = [](const Incident& incident) {
    Terms all = incident.history.zookeeper_controllers;
    all.insert(all.end(), incident.history.quorum.begin(), incident.history.quorum.end());
    return all;
  };
  const auto wall = [](auto member) {
    return with(member, {field("at", "its wall-clock time", [](const Observed& observed, const kraft::Time& at) {
                  return iso_text(observed.wall(at));
                })});
  };
  const Field round_source = source([](const Observed& observed, const ElectionRound& round) {
    return observed.round_sources.at({round.at, round.candidate});
  });
  const Field entry_source =
      source([](const Observed& observed, report::RowNumber row) { return observed.sources[row.value]; });
  return leaders("", "active controller", controllers) +
         leaders("ensemble_", "ZooKeeper leader", [](const Incident& incident) { return incident.history.ensemble; }) +
         Fields{rows("timeline", "what happened, in order", &measure::Measures::story,
                     report::timeline_fields() + wall(&measure::Entry::at) + Fields{entry_source})} +
         report::failover_tables(report::failover_fields(wall(&ElectionRound::at) + Fields{round_source}) +
                                 wall(&measure::Failover::fault_at));
}

Field replay_record() {
  using measure::Sorted;
  const auto quantile = [](std::uint32_t millionths) {
    return [millionths](const Sorted& samples) { return samples.quantile(millionths); };
  };
  const Fields distribution{field("count", "number of runs", &Sorted::count),
                            field("p5", "the 5th percentile", quantile(kLowQuantile)).in("ns"),
                            field("p50", "the median", quantile(500'000)).in("ns"),
                            field("p95", "the 95th percentile", quantile(kHighQuantile)).in("ns")};
  return record(
      "replay", "the simulation of the inferred faults", &IncidentReport::replay,
      {field("finding", "whether it agrees with the logs", &Replay::verdict),
       field("summary", "the same as a sentence", [](const Replay& its) { return wording::replay_verdict(its); }),
       field("runs", "number of runs", &Replay::runs),
       rows("compared", "each duration in the logs and in the runs", &Replay::compared,
            {field("fault", "the row of its fault", &Compared::fault),
             field("quantity", "the duration", &Compared::quantity),
             field("observed_ns", "its value in the logs", &Compared::observed_ns),
             record("simulated_ns", "its values in the runs", &Compared::simulated_ns, distribution),
             field("agrees", "whether they agree", &Compared::agrees)}),
       record("simulated_write_stall_ns", "the longest stall of producers", &Replay::write_stall_ns, distribution),
       record("simulated_read_stall_ns", "that of consumers", &Replay::read_stall_ns, distribution),
       field("assumptions", "what the scenario assumes", [](const Replay& its) { return its.scenario.assumptions; }),
       field("scenario", "the scenario",
             [](const Replay& its) { return scenario::parse_document(its.scenario.text); })});
}

}  // namespace
}  // namespace declaration

report::Layout incident_layout() {
  using namespace declaration;
  const Fields before{
      field("finding", "all_clear, incident, inconclusive or inconsistent", &Incident::verdict),
      field("final_state", "the state of the cluster when the logs end", &Incident::final_state),
      field("consistent", "whether the logs agree on the leaders",
            [](const Incident& its) { return !its.history.conflict; }),
      field("coordination", "the metadata mode", [](const Incident& its) { return its.nodes.mode(); }),
      field("kafka", "the release of Kafka", &Logs::release),
      time_field("from", "the time of the first line", &Observed::origin),
      time_field("to", "that of the last", &Logs::to),
      field("lines", "lines that were read", &Logs::lines),
      field("files", "their files", &Logs::files),
      rows("nodes", "each node that the logs name", &Logs::nodes,
           node_fields() + Fields{field("has_log", "whether its own log was read",
                                        [](const NodeLog& log) { return !log.activity.empty(); })}),
      faults(),
      rows(
          "disruptions", "the disruptions that the logs show", &Incident::disruptions,
          {field("kind", "its type", &Disruption::kind), field("text", "its description", &Disruption::text),
           field("at", "its start", [](const Disruption& its) { return iso_text(its.from.at); }),
           field("may_begin_earlier", "whether it may have begun before", &Disruption::may_begin_earlier),
           field("until", "its end", [](const Disruption& its) { return its.is_lasting ? "" : optional_time(its.to); }),
           source([](const Disruption& its) { return its.from.source; })}),
      errors(),
      rows("clock_skew", "the clocks that were corrected", &Incident::clock_offsets,
           with(&ClockOffset::node, node_fields()) +
               Fields{field("correction_ns", "what was added to its times",
                            [](const ClockOffset& its) { return its.correction * kMillisecondNs; })})};
  const Fields after{
      replay_record(), field("gaps", "what the logs lack", &Logs::gaps),
      field("notes", "how the logs were read", [](const IncidentReport& all) { return wording::notes(all); }),
      field("next_command", "the command to run next", [](const IncidentReport& all) {
        const std::optional<wording::NextStep> next = wording::next_step(all);
        return next ? next->command : "";
      })};
  return {.name = "incident",
          .description = "The timeline and the faults of a real cluster, from its logs.",
          .fields = before + history() + after,
          .main_table = "faults"};
}

report::Result incident_result(const IncidentReport& found, const std::string& command) {
  const Incident& incident = found.incident;
  report::Heading heading{.command = command, .summary = wording::headline(found)};
  heading.conclude(
      incident.verdict >= Verdict::kInconclusive ? scenario::Verdict::kInconclusive : scenario::Verdict::kHeld,
      line(incident.verdict));
  return {.layout = incident_layout,
          .heading = std::move(heading),
          .body = report::body_of(found, incident, incident.logs, incident.observed, incident.observed.measures),
          .content = [&](report::doc::Page& page) { add_incident(found, page); },
          .chart_data = [&] { return scenario::Document::array({incident_timeline(found)}); }};
}

}  // namespace kraftsim::incident
