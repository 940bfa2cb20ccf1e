// A fatal error without a node id can also be that of a running node, so it counts only directly after a start
// without an id, or before any node has logged.
#include "sim/ops/incident/logs/detail/failed_starts.hpp"

#include <algorithm>

namespace kraftsim::incident {

std::vector<Citation> remove_superseded_starts(Stream& stream, Millis last_success) {
  using enum EventType;
  constexpr Millis kLongestAttempt = 2 * kMinute;
  constexpr Millis kLastLines = 5 * kSecond;
  std::map<Millis, Millis> attempts;  // from the first line to the last
  std::vector<Citation> fatal_lines;
  Millis began = 0;
  bool has_named_line = false;
  for (const Event& event : stream.events) {
    if (event.node.is_known()) {
      has_named_line = true;
      if (is(event, kStarting, kReady)) began = 0;
    } else if (is(event, kStarting, kFatalError) && event.at < last_success) {
      const bool continues = event.at <= began + kLongestAttempt;
      if (!continues && is(event, kFatalError) && has_named_line) continue;
      if (!continues || (is(event, kStarting) && attempts.contains(began))) began = event.at;
      if (is(event, kStarting)) continue;
      if (!attempts.contains(began)) fatal_lines.push_back(event.source);
      attempts[began] = event.at + kLastLines;
    }
  }
  const auto is_of_attempt = [&](Node node, Millis at) {
    const auto next = attempts.upper_bound(at);
    return !node.is_known() && next != attempts.begin() && at <= std::prev(next)->second;
  };
  std::erase_if(stream.events, [&](const Event& event) { return is_of_attempt(event.node, event.at); });
  for (ErrorRun& run : stream.errors.runs)
    run.is_of_failed_start = is_of_attempt(run.node, run.from) && is_of_attempt(run.node, run.to);
  return fatal_lines;
}

}  // namespace kraftsim::incident
