// Only an error that is known to be a symptom can be a consequence. Any other stays unexplained during a fault too,
// because it may be the cause.
#include "sim/incident/error_groups.hpp"

#include <array>

namespace kraftsim::incident {
namespace {

/// A union of periods.
class Periods {
 public:
  /// All calls must precede those of `contains`.
  void add(Millis from, Millis to) { periods_.emplace_back(from, to); }

  void close() {
    std::ranges::sort(periods_);
    for (std::size_t i = 1; i < periods_.size(); ++i)
      periods_[i].second = std::max(periods_[i].second, periods_[i - 1].second);
  }

  [[nodiscard]] bool contains(Millis at) const {
    const auto next = std::ranges::upper_bound(periods_, at, {}, &std::pair<Millis, Millis>::first);
    return next != periods_.begin() && at <= std::prev(next)->second;
  }

 private:
  std::vector<std::pair<Millis, Millis>> periods_;
};

Periods disturbed_periods(const Findings& findings, const std::vector<Disruption>& disruptions) {
  constexpr Millis kAftermath = kMinute;
  Periods periods;
  for (const InferredFault& fault : findings.faults)
    periods.add(std::max(fault.earliest.value_or(0), fault.at - kMinute) - kSecond,
                fault.until.value_or(kNever) + kAftermath);
  for (const Disruption& each : disruptions) periods.add(each.from.at - kSecond, each.to + kAftermath);
  for (const auto& [node, incarnations] : findings.incarnations) {
    for (const Incarnation& each : incarnations) {
      if (each.start != nullptr)
        periods.add(each.start->at - kMinute, (each.ready != nullptr ? each.ready : each.start)->at + kAftermath);
    }
  }
  periods.close();
  return periods;
}

}  // namespace

std::string line(ErrorGroup::Status status) {
  constexpr std::array kNames{"unexplained", "exit", "consequence", "harmless"};
  return kNames.at(static_cast<std::size_t>(status));
}

std::vector<ErrorGroup> group_errors(const Findings& findings, const std::vector<Disruption>& disruptions) {
  using enum ErrorGroup::Status;
  const Logs& logs = findings.logs;
  const Periods disturbed = disturbed_periods(findings, disruptions);
  std::map<Node, Periods> exits;
  // tidy: allow(pointer-key) because it is only searched
  std::set<const ErrorRun*> causes;
  std::set<Citation> fatal_lines;
  for (const Event& event : logs.events) {
    if (!is(event, EventType::kFatalError, EventType::kSecondProcess)) continue;
    exits[event.node].add(event.at - kSecond, event.at + 5 * kSecond);
    fatal_lines.insert(event.source);
    causes.insert(cause_of_exit(logs, event.node, event.at, event.source));
  }
  for (const InferredFault& fault : findings.faults) causes.insert(fault.cause);
  for (auto& [node, periods] : exits) periods.close();

  std::vector<ErrorGroup> groups(logs.error_templates.size());
  for (const ErrorRun& run : logs.errors) {
    const ErrorKind kind = logs.error_templates[run.template_index].kind;
    const bool is_of_exit = causes.contains(&run) || fatal_lines.contains(run.source) ||
                            (kind != ErrorKind::kUnknown && exits[run.node].contains(run.from));
    const bool is_consequence =
        kind == ErrorKind::kSymptom && disturbed.contains(run.from) && disturbed.contains(run.to);
    const ErrorGroup::Status status = kind == ErrorKind::kHarmless ? kHarmless
                                      : is_of_exit                 ? kExit
                                      : is_consequence             ? kConsequence
                                                                   : kUnexplained;
    ErrorGroup& group = groups[run.template_index];
    if (group.first == nullptr) group.first = &run;
    if (run.node.is_known()) group.nodes.insert(run.node);
    if (status == kUnexplained) group.last_unexplained = &run;
    group.last = std::max(group.last, run.to);
    group.count += static_cast<std::uint64_t>(run.count);
    group.is_of_other_process &= run.is_of_other_process;
    group.status = std::min(group.status, status);
  }
  std::erase_if(groups, [](const ErrorGroup& group) { return group.first == nullptr; });
  std::ranges::stable_sort(groups, {}, [&](const ErrorGroup& group) {
    const ErrorTemplate& error = logs.error_templates[group.first->template_index];
    return std::tuple(group.status, group.is_of_other_process, error.kind < ErrorKind::kSerious,
                      error.kind == ErrorKind::kSymptom, error.level < Level::kError, group.first->from);
  });
  return groups;
}

}  // namespace kraftsim::incident
