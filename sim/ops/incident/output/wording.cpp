// Sentences of the page. File names come from the user, so they are made printable.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/incident/detail/symptoms.hpp"
#include "sim/ops/incident/output/render.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::incident::wording {
namespace {

using report::count_text;

constexpr std::array kConsequences{"leader loss detected", "controller elected",         "ZooKeeper leader elected",
                                   "broker fenced",        "broker removed from an ISR", "peer removed from an ISR"};

/// With its final slash; empty if the input is not one directory.
std::string shared_directory(const IncidentReport& report) {
  const std::string& path = report.request.paths.front();
  const std::string directory = path.ends_with('/') ? path : path + '/';
  return report.request.paths.size() == 1 && report.incident.logs.files.front().starts_with(directory) ? directory : "";
}

}  // namespace

std::string disruption_text(const IncidentReport& report, const Disruption& disruption) {
  const std::string from = time_text(report, disruption.from.at) + (disruption.may_begin_earlier ? " or earlier" : "");
  const Millis length = disruption.to - disruption.from.at;
  if (disruption.is_lasting) return fmt::format("{} from {} to the end", disruption.text, from);
  if (disruption.kind == Disruption::Kind::kDataLoss || length == 0)
    return fmt::format("{} at {}", disruption.text, from);
  return fmt::format("{} for {}{} from {}", disruption.text, disruption.may_begin_earlier ? "at least " : "",
                     length_text(length), from);
}

std::string error_heading(const IncidentReport& report, const ErrorGroup& group) {
  constexpr std::array kStatuses{"unexplained", "logged at an exit", "a consequence", "isolated", "harmless"};
  const Logs& logs = report.incident.logs;
  const ErrorTemplate& error = logs.error_templates[group.first->template_index];
  std::string text = fmt::format(
      "{}, {}: {}", error.level >= Level::kError || error.is_warning() ? level_name(error.level) : "exception",
      kStatuses.at(static_cast<std::size_t>(group.status)), count_text(group.count, "time", "times"));
  if (group.is_of_other_process) text += " in a tool or client";
  if (!group.nodes.empty()) text += " on " + node_names(logs, group.nodes);
  return group.last > group.first->from ? text + ", last at " + time_text(report, group.last) : text;
}

std::vector<std::string> error_lines(const IncidentReport& report, const ErrorGroup& group) {
  const ErrorTemplate& error = report.incident.logs.error_templates[group.first->template_index];
  std::vector<std::string> lines{error.message};
  if (!error.root_cause.empty()) lines.push_back("root cause: " + error.root_cause);
  if (!error.meaning.empty()) lines.push_back(fmt::format("meaning: {}", error.meaning));
  return lines;
}

std::vector<std::string> notes(const IncidentReport& report) {
  std::vector<std::string> all = report.incident.logs.gaps;
  std::ranges::copy(report.incident.logs.notes, std::back_inserter(all));
  return all;
}

std::string scope(const IncidentReport& report) {
  const Logs& logs = report.incident.logs;
  const cluster::NodeIds& ids = report.incident.nodes.ids();
  std::vector<std::string> parts{!logs.has_zookeeper ? "KRaft mode"
                                 : logs.has_kraft    ? "ZooKeeper and KRaft modes"
                                                     : "ZooKeeper mode"};
  if (logs.release) parts.push_back("Kafka " + *logs.release);
  if (!ids.controllers.empty()) parts.push_back(count_text(ids.controllers.size(), "controller", "controllers"));
  if (!ids.servers.empty()) parts.push_back(count_text(ids.servers.size(), "ZooKeeper server", "ZooKeeper servers"));
  if (!ids.brokers.empty()) parts.push_back(count_text(ids.brokers.size(), "broker", "brokers"));
  const std::string directory = shared_directory(report);
  std::string text =
      fmt::format("{}. {} of {}{}, from {} to {} ({}).", fmt::join(parts, ", "),
                  count_text(logs.lines, "line", "lines"), count_text(logs.files.size(), "file", "files"),
                  directory.empty() ? "" : " in " + report::printable_text(directory), report.zone.text(logs.from),
                  time_text(report, logs.to), report.zone.name());
  const History& history = report.incident.history;
  for (const Terms* const terms : {&history.zookeeper_controllers, &history.quorum, &history.ensemble}) {
    if (!terms->empty() && !terms->front().elected) {
      text += fmt::format(" At first, the {} is {}.",
                          terms == &history.ensemble ? "ensemble's leader" : "active controller",
                          node_name(logs, terms->front().leader));
    }
  }
  return text;
}

std::string time_text(const IncidentReport& report, Millis at) {
  constexpr std::size_t kDateLength = 11;
  if (at == 0) return "(no time)";
  return report.zone.text(at).substr(report.incident.logs.to - report.incident.observed.origin < kDay / 2 ? kDateLength
                                                                                                          : 0);
}

std::string source_text(const IncidentReport& report, Citation source) {
  return report::printable_text(report.incident.logs.cite(source).substr(shared_directory(report).size()));
}

std::string fault_text(const IncidentReport& report, const InferredFault& fault) {
  const History& history = report.incident.history;
  std::string text = (fault.is_definite() ? "" : "unknown: ") + fault_title(report.incident.logs, fault);
  if (history.controller_at(fault.at) == fault.node) text += " (the active controller)";
  if (const Term* const term = history.ensemble.at_time(fault.at); term != nullptr && term->leader == fault.node)
    text += " (the leader)";
  if (fault.is_machine) text += ", unresponsive before its exit or with its machine";
  if (fault.is_wiped) text += ", with the loss of its disk";
  if (fault.failed_starts > 0) text += ", then " + count_text(fault.failed_starts, "failed start", "failed starts");
  if (!fault.earliest) {
    text += fmt::format(", at {} or earlier", time_text(report, fault.latest));
  } else if (*fault.earliest < fault.latest) {
    text += fmt::format(", between {} and {}", time_text(report, *fault.earliest), time_text(report, fault.latest));
  }
  if (!fault.until) return text + ", with no end in the logs";
  return text + (fault.is_vague() ? ", until " + time_text(report, *fault.until)
                                  : ", for about " + length_text(*fault.until - fault.at));
}

std::string explanation_text(const Logs& logs, const InferredFault& fault, const Explanation& each) {
  const std::string title = explanation_title(logs, fault, each);
  if (!each.is_tested) return fmt::format("possible, not simulated: {}", title);
  if (!each.contradiction) {
    const bool has_estimate = each.has_estimate() && each.write_stall >= kSecond;
    return fmt::format(
        "fits the logs: {}{}", title,
        has_estimate ? fmt::format(" (a simulated producer stalls for {})", length_text(each.write_stall)) : "");
  }
  const char* const consequence = kConsequences.at(static_cast<std::size_t>(each.contradiction->quantity));
  return fmt::format(
      "ruled out: {} (\"{}\" is {})", title, consequence,
      each.contradiction->is_logged ? "in the logs, and in no replay" : "in every replay, and not in the logs");
}

std::string replay_impact(const Replay& replay) {
  if (replay.runs == 0) return {};
  const auto range = [](const measure::Sorted& stalls) {
    const auto at = [&](std::uint32_t quantile) {
      return length_text(stalls.quantile(quantile).value_or(0) / 1'000'000);
    };
    return fmt::format("{} ({} to {})", at(500'000), at(kLowQuantile), at(kHighQuantile));
  };
  return fmt::format(
      "Simulated, not observed: the longest stall is {} for an acks=all producer and {} for a consumer. These are the "
      "median and the 5th to 95th percentile, for Java clients with default settings.",
      range(replay.write_stall_ns), range(replay.read_stall_ns));
}

std::string replay_verdict(const Replay& replay) {
  const auto differing = std::ranges::count(replay.compared, false, &Compared::agrees);
  switch (replay.verdict) {
    case Replay::Verdict::kReproduced:
      return fmt::format("The simulator reproduces the incident: every observation agrees with {}.",
                         count_text(replay.runs, "run", "runs"));
    case Replay::Verdict::kNotReproduced:
      return fmt::format(
          "The simulator does not reproduce the incident: {} of {} observations differ from {}. Do not rely on this "
          "scenario for those figures.",
          differing, replay.compared.size(), count_text(replay.runs, "run", "runs"));
    case Replay::Verdict::kNothingToCompare:
      return "There is no election, fencing or ISR change to compare with a simulation.";
  }
  return {};
}

report::doc::Table replay_table(const IncidentReport& report, const Replay& replay) {
  report::doc::Table table{"lrrrl", {"after the fault", "observed", "simulated (p5, p50, p95)", "in runs", ""}};
  for (const Compared& compared : replay.compared) {
    const measure::Sorted& simulated = compared.simulated_ns;
    const auto at = [&](std::uint32_t quantile) {
      return length_text(simulated.quantile(quantile).value_or(0) / 1'000'000);
    };
    table.add(
        {fmt::format("{} {}", time_text(report, report.incident.faults[compared.fault].at),
                     kConsequences.at(static_cast<std::size_t>(compared.quantity))),
         compared.observed_ns ? length_text(*compared.observed_ns / 1'000'000) : "never",
         simulated.count() == 0 ? "never" : fmt::format("{}, {}, {}", at(kLowQuantile), at(500'000), at(kHighQuantile)),
         fmt::format("{} of {}", simulated.count(), replay.runs), compared.agrees ? "agrees" : "DIFFERS"},
        compared.agrees ? 3 + std::ssize(table.rows) : 0);
  }
  return table;
}

}  // namespace kraftsim::incident::wording
