// Only an error that is known to be a symptom can be a consequence. Any other stays unexplained during a fault too,
// because it may be the cause. A warning or a symptom matters only if it persists, or lasts to the last line.
#include "sim/ops/incident/error_groups.hpp"

#include <array>
#include <span>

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

struct ClassifiedRun {
  const ErrorRun* run = nullptr;
  ErrorGroup::Status status{};
};

/// Consecutive runs of one template on one node.
using Episode = std::span<ClassifiedRun* const>;

/// One unknown error or exception can have ended a thread, so only warnings and known symptoms can be isolated.
bool is_isolated(const ErrorTemplate& error, Episode episode) {
  const bool is_unknown_warning = error.is_warning() && error.kind == ErrorKind::kUnknown;
  // Healthy servers log some failures at INFO, such as those of clients.
  const std::int64_t few_lines = is_unknown_warning && error.level < Level::kWarn ? 19 : 4;
  constexpr Millis kBrief = 10 * kSecond;
  if (error.kind != ErrorKind::kSymptom && !is_unknown_warning) return false;
  std::int64_t lines = 0;
  for (const ClassifiedRun* const each : episode) lines += each->run->count;
  return lines <= few_lines || (error.is_warning() && episode.back()->run->to - episode.front()->run->from < kBrief);
}

/// An episode of warnings ends with a quiet period. Errors, exceptions and WARN lines that keep coming back form one
/// episode, however sparse.
void mark_isolated(const Logs& logs, std::vector<ClassifiedRun>& runs) {
  constexpr Millis kQuietPeriod = 2 * kMinute;
  constexpr std::size_t kFewEpisodes = 9;
  std::map<std::pair<std::uint32_t, Node>, std::vector<ClassifiedRun*>> unexplained;
  for (ClassifiedRun& each : runs) {
    if (each.status == ErrorGroup::Status::kUnexplained)
      unexplained[{each.run->template_index, each.run->node}].push_back(&each);
  }
  for (const auto& [key, own] : unexplained) {
    const ErrorTemplate& error = logs.error_templates[key.first];
    const auto is_gap = [&](const ClassifiedRun* earlier, const ClassifiedRun* later) {
      return error.is_warning() && later->run->from > earlier->run->to + kQuietPeriod;
    };
    std::size_t episodes = 1;
    for (std::size_t i = 1; i < own.size(); ++i) episodes += is_gap(own[i - 1], own[i]) ? 1U : 0U;
    if (episodes > kFewEpisodes && error.level == Level::kWarn && !is_isolated(error, own)) continue;
    for (auto first = own.begin(); first != own.end();) {
      const auto last = std::adjacent_find(first, own.end(), is_gap);
      const Episode episode(first, last == own.end() ? last : last + 1);
      first += std::ssize(episode);
      if (!is_isolated(error, episode)) continue;
      for (ClassifiedRun* const each : episode) each->status = ErrorGroup::Status::kIsolated;
    }
  }
}

/// When the last fault, disruption or start ended.
Millis last_recovery(const Findings& findings, const std::vector<Disruption>& disruptions) {
  Millis last = 0;
  for (const InferredFault& fault : findings.faults)
    last = std::max(last, fault.listening.value_or(fault.until.value_or(kNever)));
  for (const Disruption& each : disruptions) last = std::max(last, each.is_lasting ? kNever : each.to);
  for (const auto& [node, incarnations] : findings.incarnations) {
    if (const Event* const ready = incarnations.back().ready) last = std::max(last, ready->at);
  }
  return last;
}

/// After a network fault or a pause, TCP still delivers a few old requests, which a server rejects in a short burst.
bool may_be_late_requests(const Findings& findings, Millis from, Millis to, std::int64_t lines) {
  constexpr std::int64_t kFewLines = 4;
  constexpr Millis kBrief = 5 * kSecond;
  return lines <= kFewLines && to < from + kBrief &&
         std::ranges::any_of(
             findings.faults,
             [&](const InferredFault& fault) {
               return fault.types.back() > FaultType::kStop && fault.until && to < *fault.until + kMinute / 2;
             });
}

/// A message lasts if a node repeats it after the last recovery, and the logs end before the next one is overdue.
/// Neither an earlier fault nor its brevity then excuses it.
void mark_lasting(const Findings& findings, Millis recovery, std::vector<ClassifiedRun>& runs) {
  const Logs& logs = findings.logs;
  constexpr Millis kLongestInterval = 2 * kMinute;
  constexpr Millis kShortestSilence = 5 * kSecond;
  struct Series {
    std::vector<ClassifiedRun*> runs{};
    std::int64_t lines = 0;
    Millis interval = 0;  // the longest
  };
  std::map<std::pair<std::uint32_t, Node>, Series> last;
  for (ClassifiedRun& each : runs) {
    const ErrorRun& run = *each.run;
    const bool is_excused =
        each.status == ErrorGroup::Status::kConsequence || each.status == ErrorGroup::Status::kIsolated;
    if (!is_excused || run.is_of_other_process || run.to <= recovery) continue;
    Series& series = last[{run.template_index, run.node}];
    const Millis gap = series.runs.empty() ? 0 : run.from - series.runs.back()->run->to;
    if (gap > kLongestInterval) series = {};
    series.interval =
        std::max({series.interval, gap > kLongestInterval ? 0 : gap, (run.to - run.from) / std::max(run.count - 1, 1)});
    series.lines += run.count;
    series.runs.push_back(&each);
  }
  for (const auto& [key, series] : last) {
    const ErrorTemplate& error = logs.error_templates[key.first];
    const Millis from = series.runs.front()->run->from;
    const Millis to = series.runs.back()->run->to;
    // Healthy servers log some failures at INFO, such as those of clients.
    const std::int64_t few_lines = error.kind == ErrorKind::kSymptom ? 1 : error.level < Level::kWarn ? 19 : 2;
    if (series.lines <= few_lines || to < std::max(recovery, from) + kSecond ||
        to + std::max(2 * series.interval, kShortestSilence) < logs.to ||
        may_be_late_requests(findings, from, to, series.lines))
      continue;
    for (ClassifiedRun* const each : series.runs) each->status = ErrorGroup::Status::kUnexplained;
  }
}

}  // namespace

std::string line(ErrorGroup::Status status) {
  constexpr std::array kNames{"unexplained", "exit", "consequence", "isolated", "harmless"};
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

  const auto status_of = [&](const ErrorRun& run) {
    const ErrorTemplate& error = logs.error_templates[run.template_index];
    if (error.kind == ErrorKind::kHarmless) return kHarmless;
    const bool is_of_exit = run.is_of_failed_start || causes.contains(&run) || fatal_lines.contains(run.source) ||
                            (error.kind != ErrorKind::kUnknown && exits[run.node].contains(run.from));
    if (is_of_exit) return kExit;
    const bool is_symptom = error.kind == ErrorKind::kSymptom ||
                            (error.kind == ErrorKind::kUnknown && error.is_warning() && error.level < Level::kWarn);
    const bool is_consequence = is_symptom && disturbed.contains(run.from) && disturbed.contains(run.to);
    return is_consequence ? kConsequence : kUnexplained;
  };
  std::vector<ClassifiedRun> runs;
  runs.reserve(logs.errors.size() + logs.warnings.size());
  for (const std::deque<ErrorRun>* const logged : {&logs.errors, &logs.warnings}) {
    for (const ErrorRun& run : *logged) runs.push_back({.run = &run, .status = status_of(run)});
  }
  mark_isolated(logs, runs);
  mark_lasting(findings, last_recovery(findings, disruptions), runs);

  std::vector<ErrorGroup> groups(2 * logs.error_templates.size());  // of servers, and of other processes
  for (const auto& [each, status] : runs) {
    const ErrorRun& run = *each;
    if (status != kUnexplained && logs.error_templates[run.template_index].is_warning()) continue;
    ErrorGroup& group = groups[2 * run.template_index + (run.is_of_other_process ? 1U : 0U)];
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
