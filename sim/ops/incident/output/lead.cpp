// The first and the last lines of a report: the final state, the impact and the likely cause, and the next command.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "sim/ops/incident/detail/symptoms.hpp"
#include "sim/ops/incident/output/render.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::incident::wording {
namespace {

constexpr std::size_t kMostInLead = 3;

std::string abridged_list(std::vector<std::string> items) {
  if (items.size() > kMostInLead + 1) {
    items[kMostInLead] = fmt::format("{} more", items.size() - kMostInLead);
    items.resize(kMostInLead + 1);
  }
  return fmt::format("{}", fmt::join(items, "; "));
}

std::string without_full_stop(std::string text) {
  if (text.ends_with('.') && !text.ends_with("...")) text.pop_back();
  return text;
}

/// "OutOfMemoryError: Java heap space (the JVM ran out of memory)".
std::string explained_error(const Logs& logs, const ErrorRun& run) {
  const std::string_view meaning = logs.error_templates[run.template_index].meaning;
  constexpr std::size_t kLongest = 140;
  std::string text = error_text(logs, run);
  if (text.size() > kLongest) text = text.substr(0, std::min(kLongest, text.rfind(' ', kLongest))) + "...";
  return without_full_stop(text) + (meaning.empty() ? "" : fmt::format(" ({})", meaning));
}

std::string group_text(const Logs& logs, const ErrorGroup& group) {
  const std::string where = group.nodes.empty() ? "a server" : node_names(logs, group.nodes);
  return fmt::format("{} logged {}", where, explained_error(logs, *group.first));
}

std::size_t unexplained_groups(const Incident& incident) {
  return static_cast<std::size_t>(std::ranges::count_if(incident.errors, &ErrorGroup::is_unexplained_on_server));
}

std::string unexplained_text(const Incident& incident) {
  if (unexplained_groups(incident) == 0) return {};
  return fmt::format(
      "{}; {}{}.",
      report::count_text(unexplained_groups(incident), "error is unexplained", "kinds of error are unexplained"),
      unexplained_groups(incident) > 1 ? "most notably, " : "", group_text(incident.logs, incident.errors.front()));
}

std::string state_text(const IncidentReport& report) {
  const Incident& incident = report.incident;
  std::vector<std::string> lasting;
  for (const Disruption& each : incident.disruptions) {
    if (each.is_lasting && each.may_have_ended == (incident.final_state == FinalState::kUnknown))
      lasting.push_back(disruption_text(report, each));
  }
  switch (incident.final_state) {
    case FinalState::kBroken:
      return fmt::format("The cluster is still broken when the logs end: {}.", abridged_list(lasting));
    case FinalState::kDegraded:
      return fmt::format("The cluster is degraded when the logs end: {}.", abridged_list(lasting));
    case FinalState::kStopped: return "Every Kafka node has been shut down when the logs end.";
    case FinalState::kWorking: return "The cluster has recovered when the logs end.";
    case FinalState::kUnknown: break;
  }
  if (!lasting.empty()) {
    const std::vector<std::string>& gaps = incident.logs.gaps;
    const bool is_of_isr = std::ranges::any_of(incident.disruptions, [](const Disruption& each) {
      return each.may_have_ended &&
             (each.kind == Disruption::Kind::kUnderMinIsr || each.kind == Disruption::Kind::kUnderReplicated);
    });
    const char* const reason = is_of_isr ? "Add state-change.log, which has every change of an ISR."
                                         : "The server no longer logs elections, so its release may be unsupported.";
    return fmt::format(
        "Whether the cluster has recovered is unknown. These logs are incomplete, and show no end of: {}. {}",
        abridged_list(lasting), gaps.empty() ? reason : gaps.front());
  }
  return "Whether the cluster has recovered is unknown: " +
         (incident.open_error != nullptr
              ? group_text(incident.logs, *incident.open_error) + "."
              : "no disruption remains in these logs, but they are incomplete. " + incident.logs.gaps.front());
}

/// The longest disruption of each kind. Those that last are in the state, unless the cluster was shut down.
std::string impact_text(const IncidentReport& report) {
  const std::vector<Disruption>& all = report.incident.disruptions;
  std::map<Disruption::Kind, std::vector<const Disruption*>> ended;
  for (const Disruption& each : all) {
    if (!each.is_lasting) ended[each.kind].push_back(&each);
  }
  std::vector<std::string> items;
  for (const auto& [kind, own] : ended) {
    const Disruption* const longest =
        std::ranges::max(own, {}, [](const Disruption* each) { return each->to - each->from.at; });
    const bool is_loss = kind == Disruption::Kind::kDataLoss;
    std::vector<std::string> losses;
    for (const Disruption* const each : own) losses.push_back(disruption_text(report, *each));
    items.push_back(is_loss ? "acknowledged records may be lost: " + abridged_list(losses)
                            : disruption_text(report, *longest) +
                                  (own.size() > 1 ? fmt::format(" (the longest of {} such periods)", own.size()) : ""));
  }
  if (!items.empty()) return abridged_list(items) + ".";
  return all.empty() ? "none that the servers logged. They do not log the stalls of clients." : "";
}

/// Faults that last come first, then those of running nodes and with a logged cause, and clean stops last.
std::string cause_text(const IncidentReport& report) {
  const Incident& incident = report.incident;
  std::vector<const InferredFault*> faults;
  faults.reserve(incident.faults.size());
  for (const InferredFault& fault : incident.faults) faults.push_back(&fault);
  std::ranges::stable_sort(faults, {}, [](const InferredFault* fault) {
    const bool is_routine = fault->types.front() == FaultType::kStop && fault->failed_starts == 0;
    return std::tuple(is_routine, fault->until.has_value(), fault->is_failed_start,
                      fault->cause == nullptr && fault->start_failure == nullptr);
  });
  std::vector<std::string> titles;
  std::map<std::string, int> counts;
  for (const InferredFault* const fault : faults) {
    std::string title = fault_title(incident.logs, *fault);
    if (fault->is_definite() && fault->types.size() > 1 && fault->types.back() == FaultType::kBadLink)
      title += " (or degraded links)";
    if (!fault->earliest && fault->until && *fault->until <= incident.logs.nodes.at(fault->node).server_log_from)
      title += " before its log begins";
    if (fault->cause != nullptr) title += " with " + explained_error(incident.logs, *fault->cause);
    if (fault->start_failure != nullptr &&
        (fault->cause == nullptr || fault->cause->template_index != fault->start_failure->template_index))
      title += ", then a failed start with " + explained_error(incident.logs, *fault->start_failure);
    if (counts[title]++ == 0) titles.push_back(title);
  }
  for (std::string& title : titles) {
    if (const int count = counts[title]; count > 1) title += fmt::format(", {} times", count);
  }
  const auto is_of_ensemble = [](const InferredFault* fault) { return fault->node.is_zookeeper; };
  if (std::ranges::none_of(faults, is_of_ensemble) && titles.size() <= kMostInLead &&
      std::ranges::count(incident.disruptions, Disruption::Kind::kNoZookeeper, &Disruption::kind) > 0 &&
      std::ranges::all_of(faults, [](const InferredFault* fault) { return fault->types.front() <= FaultType::kStop; }))
    titles.insert(titles.begin(), "ZooKeeper was down or unreachable");
  const std::string errors = unexplained_text(incident);
  return (titles.empty() ? "no fault of a node can be inferred" : abridged_list(titles)) +
         (errors.empty() ? "." : ". " + errors);
}

std::string command_since(const IncidentReport& report, Millis since) {
  Request request = report.request;
  request.since = iso_text(since);
  return command_of(request, false);
}

Lead lead_of_verdict(const IncidentReport& report) {
  const Incident& incident = report.incident;
  const Logs& logs = incident.logs;
  switch (incident.verdict) {
    case Verdict::kIncident: return {state_text(report), impact_text(report), cause_text(report)};
    case Verdict::kAllClear: {
      std::set<Node> nodes;
      for (const auto& [node, log] : logs.nodes) nodes.insert(node);
      const bool has_errors = std::ranges::count(logs.events, EventType::kSecondProcess, &Event::type) > 0;
      return {fmt::format("No fault is evident in the logs of {}.{} {}", node_names(logs, nodes),
                          has_errors ? " A second process failed to start beside it; see the errors." : "",
                          "Servers do not log a slow network or the stalls of clients.")};
    }
    case Verdict::kInconclusive: {
      const std::string errors = unexplained_text(incident);
      return {fmt::format("No fault can be inferred, but {}{}", errors.empty() ? "the logs are incomplete. " : errors,
                          errors.empty() ? logs.gaps.front() : "")};
    }
    case Verdict::kInconsistent: break;
  }
  const auto error = std::ranges::find(incident.errors, false, &ErrorGroup::is_of_other_process);
  const bool has_errors = error != incident.errors.end() && error->status <= ErrorGroup::Status::kExit;
  return {fmt::format(
      "No faults are inferred, because these are not the logs of one cluster: {}. Select one cluster's "
      "files, or one period with --since and --until.{}",
      *incident.history.conflict, has_errors ? " Among the errors, " + group_text(logs, *error) + "." : "")};
}

}  // namespace

Lead lead(const IncidentReport& report) {
  Lead lead = lead_of_verdict(report);
  if (report.incident.logs.is_newest_cluster)
    lead.state += " The logs have several cluster ids, and only the newest is analysed.";
  return lead;
}

std::string headline(const IncidentReport& report) {
  const auto [state, impact, cause] = lead(report);
  return state + (impact.empty() ? "" : " Impact: " + impact) + (cause.empty() ? "" : " Likely cause: " + cause);
}

std::optional<NextStep> next_step(const IncidentReport& report) {
  const Incident& incident = report.incident;
  const Logs& logs = incident.logs;
  if (incident.verdict == Verdict::kAllClear || incident.verdict == Verdict::kInconsistent) return std::nullopt;
  const auto lacks_leader = [](const Disruption& each) {
    return each.is_lasting && each.kind == Disruption::Kind::kNoController;
  };
  if (std::ranges::any_of(incident.disruptions, lacks_leader)) {
    return NextStep{"Copy each controller's configuration and metadata directory, and check them",
                    "kraftsim quorum describe DIRECTORY..."};
  }
  if (!report.scenario_path.empty() && !incident.faults.empty())
    return NextStep{"Find the settings that would have helped",
                    "kraftsim explain " + scenario::shell_word(report.scenario_path)};
  const ErrorRun* error = incident.open_error != nullptr ? incident.open_error->last_unexplained : nullptr;
  for (const InferredFault& fault : incident.faults) {
    if (!fault.until && (fault.cause != nullptr || fault.start_failure != nullptr))
      error = fault.start_failure != nullptr ? fault.start_failure : fault.cause;
  }
  if (error == nullptr && incident.faults.empty() && unexplained_groups(incident) > 0)
    error = incident.errors.front().first;
  std::error_code ignored;
  if (error != nullptr && std::filesystem::is_regular_file(logs.files[error->source.file], ignored)) {
    return NextStep{"Read the error in its context", fmt::format("less +{}g -- {}", error->source.line,
                                                                 scenario::shell_word(logs.files[error->source.file]))};
  }
  if (incident.faults.empty()) {
    return logs.gaps.empty() ? NextStep{"List every entry", command_of(report.request, false) + " --verbose"}
                             : NextStep{"Add what the notes name, and repeat", command_of(report.request, false)};
  }
  const Millis last = incident.faults.back().at;
  const std::string command =
      last - incident.faults.front().at < kHour
          ? command_of(report.request, false)
          : command_since(report, incident.faults.back().earliest.value_or(last) - 10 * kMinute);
  return NextStep{report.replay ? "Save the replayed scenario" : "Replay the faults in the simulator",
                  command + " --out incident.json"};
}

}  // namespace kraftsim::incident::wording
