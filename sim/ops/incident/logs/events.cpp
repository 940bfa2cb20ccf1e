// One record can be in several files, such as server.log and the console output, so repeated events are removed.
#include "sim/ops/incident/logs/events.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

namespace kraftsim::incident {
namespace {

void merge_activity(std::deque<Activity>& activity) {
  std::ranges::sort(activity, {}, [](const Activity& each) { return std::tie(each.from, each.first); });
  std::size_t kept = 0;
  for (const Activity& next : activity) {
    if (kept == 0 || next.from > activity[kept - 1].to + kSecond / 2) {
      activity[kept++] = next;
    } else if (next.to > activity[kept - 1].to) {
      activity[kept - 1].to = next.to;
      activity[kept - 1].last = next.last;
    }
  }
  activity.resize(kept);
}

/// A run that lies within one from another file repeats it.
void merge_errors(std::deque<ErrorRun>& errors) {
  std::ranges::sort(errors, {}, [](const ErrorRun& run) {
    return std::tuple(run.template_index, run.node, run.from, -run.to, -run.count, run.source);
  });
  std::size_t kept = 0;
  for (const ErrorRun& next : errors) {
    const ErrorRun& last = errors[kept == 0 ? 0 : kept - 1];
    const bool repeats = kept > 0 && next.template_index == last.template_index && next.node == last.node &&
                         next.source.file != last.source.file && next.to <= last.to && next.from > 0;
    if (!repeats) errors[kept++] = next;
  }
  errors.resize(kept);
  std::ranges::sort(errors, {}, [](const ErrorRun& run) { return std::tie(run.from, run.source); });
}

}  // namespace

void put_in_order(Logs& logs) {
  const auto content = [](const Event& e) {
    return std::tie(e.at, e.node, e.type, e.peer_id, e.epoch, e.value, e.detail);
  };
  std::ranges::sort(logs.events, [&](const Event& a, const Event& b) {
    return a.at != b.at ? a.at < b.at : content(a) != content(b) ? content(a) < content(b) : a.source < b.source;
  });
  const auto repeated = std::ranges::unique(logs.events, {}, content);
  logs.events.erase(repeated.begin(), repeated.end());
  for (auto from = logs.events.begin(); from != logs.events.end();) {
    const auto to = std::find_if(from, logs.events.end(), [&](const Event& event) { return event.at != from->at; });
    std::ranges::sort(from, to, {}, [&](const Event& event) {
      const std::int64_t line = event.source.line;
      const bool is_reversed = logs.reversed_files.contains(event.source.file);
      return std::tuple(event.source.file, is_reversed ? -line : line, event.type, event.peer_id);
    });
    from = to;
  }
  merge_errors(logs.errors);
  merge_errors(logs.warnings);
  std::ranges::stable_sort(logs.skipped_lines, {}, &Event::at);
  std::tie(logs.from, logs.to) = logs.shared_period.value_or(std::pair(std::numeric_limits<Millis>::max(), Millis{0}));
  for (auto& [node, log] : logs.nodes) {
    merge_activity(log.activity);
    if (log.activity.empty()) continue;
    logs.from = std::min(logs.from, log.activity.front().from);
    logs.to = std::max(logs.to, log.activity.back().to);
  }
  if (logs.to > 0) return;
  for (const ErrorRun& run : logs.errors) logs.to = std::max(logs.to, run.to);
  const auto first = std::ranges::upper_bound(logs.errors, 0, {}, &ErrorRun::from);
  logs.from = first != logs.errors.end() ? first->from : 0;
}

void shift_times(Logs& logs, const std::map<Node, Millis>& shifts) {
  const auto shift_of = [&](Node node) { return shifts.contains(node) ? shifts.at(node) : 0; };
  for (const auto& [node, shift] : shifts) {
    NodeLog& log = logs.nodes.at(node);
    if (log.server_log_from) *log.server_log_from += shift;
    if (log.controller_log_from) *log.controller_log_from += shift;
    for (Activity& activity : log.activity) {
      activity.from += shift;
      activity.to += shift;
    }
  }
  logs.shared_period.reset();
  for (auto& [partition, isr] : logs.isrs) {
    isr.at += shift_of(isr.leader);
    isr.shrunk_at += shift_of(isr.leader);
  }
  for (Event& event : logs.events) event.at += shift_of(event.node);
  for (std::deque<ErrorRun>* const runs : {&logs.errors, &logs.warnings}) {
    for (ErrorRun& run : *runs) {
      const Millis shift = run.from > 0 ? shift_of(run.node) : 0;
      run.from += shift;
      run.to += shift;
    }
  }
  put_in_order(logs);
}

Millis longest_exit(const Event& exit) {
  // A KRaft broker waits five minutes for a controlled shutdown.
  if (!is(exit, EventType::kShutDown, EventType::kFatalError)) return 6 * kMinute;
  if (is(exit, EventType::kFatalError) && exit.detail == 1) return 10 * kSecond;
  return is(exit, EventType::kShutDown) && exit.detail == 0 ? 5 * kSecond : 30 * kSecond;
}

const ErrorRun* cause_of_exit(const Logs& logs, Node node, Millis at, Citation source) {
  constexpr Millis kLongestExit = 30 * kSecond;
  const auto rank = [&](const ErrorRun& run) {
    const ErrorTemplate& error = logs.error_templates[run.template_index];
    const bool is_own = run.from <= at && at <= run.to && error.level >= Level::kError;
    const bool has_cause = !error.root_cause.empty() && (is_own || error.kind != ErrorKind::kSymptom);
    return std::tuple(has_cause && is_own, error.kind >= ErrorKind::kSerious && has_cause, has_cause, is_own, run.to);
  };
  const ErrorRun* best = nullptr;
  for (auto run = std::ranges::lower_bound(logs.errors, at - kLongestExit - kLongestErrorRun, {}, &ErrorRun::from);
       run != logs.errors.end() && run->from <= at; ++run) {
    const ErrorTemplate& error = logs.error_templates[run->template_index];
    const bool is_its = run->node == node || (!run->node.is_known() && run->source.file == source.file);
    if (!is_its || run->is_of_other_process || run->to < at - kLongestExit || error.kind == ErrorKind::kHarmless)
      continue;
    if (best == nullptr || rank(*run) > rank(*best)) best = &*run;
  }
  return best;
}

}  // namespace kraftsim::incident
