// The reports of an incident as a page and as JSON.
// They share their wording, so that they cannot disagree.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/replay/replay.hpp"
#include "sim/ops/incident/request.hpp"
#include "sim/report/data/result.hpp"

namespace kraftsim::incident {

struct IncidentReport {
  const Incident& incident;
  TimeZone zone;  // of the times in text and HTML
  Request request;
  std::optional<Replay> replay{};
  std::string scenario_path{};  // empty: the scenario was not saved
};

[[nodiscard]] report::Layout incident_layout();
/// It passes if the logs have an answer, whether or not that is an incident.
[[nodiscard]] report::Result incident_result(const IncidentReport& found, const std::string& command);
void add_incident(const IncidentReport& report, report::doc::Page& page);
/// The data of its chart, as report::timeline_data has them. "origin" is the local time at 0 ns.
[[nodiscard]] scenario::Document incident_timeline(const IncidentReport& report);

namespace wording {

/// What the person on call needs first. Each is one or more sentences, and only `state` is never empty.
struct Lead {
  std::string state;
  std::string impact{};
  std::string cause{};
};
[[nodiscard]] Lead lead(const IncidentReport& report);
/// All of the lead.
[[nodiscard]] std::string headline(const IncidentReport& report);
struct NextStep {
  std::string purpose;
  std::string command;
};
/// None if nothing is left to investigate.
[[nodiscard]] std::optional<NextStep> next_step(const IncidentReport& report);
/// "no active controller, from ... for 2.1 s".
[[nodiscard]] std::string disruption_text(const IncidentReport& report, const Disruption& disruption);
/// "unexplained ERROR, 2 times on broker 7 until ...".
[[nodiscard]] std::string error_heading(const IncidentReport& report, const ErrorGroup& group);
/// The message, then the root cause and its meaning if there are any.
[[nodiscard]] std::vector<std::string> error_lines(const IncidentReport& report, const ErrorGroup& group);
/// The gaps, then the other notes.
[[nodiscard]] std::vector<std::string> notes(const IncidentReport& report);
/// The cluster, the period and the input.
[[nodiscard]] std::string scope(const IncidentReport& report);
/// The time of day, with the date if the logs span half a day or more.
[[nodiscard]] std::string time_text(const IncidentReport& report, Millis at);
/// "FILE:LINE", without the directory that all files share.
[[nodiscard]] std::string source_text(const IncidentReport& report, Citation source);
/// "crash of controller 2 (the active controller), between ... and ..., for 16 s".
[[nodiscard]] std::string fault_text(const IncidentReport& report, const InferredFault& fault);
/// "ruled out: pause of broker 102. In every replay the broker is fenced, which the logs do not show."
[[nodiscard]] std::string explanation_text(const Logs& logs, const InferredFault& fault, const Explanation& each);
/// The simulated stalls of clients; empty without a run.
[[nodiscard]] std::string replay_impact(const Replay& replay);
[[nodiscard]] std::string replay_verdict(const Replay& replay);
[[nodiscard]] report::doc::Table replay_table(const IncidentReport& report, const Replay& replay);

}  // namespace wording
}  // namespace kraftsim::incident
