// The state of the nodes is cheap to check. The rest needs the measures of the run so far, so it is checked only
// afterwards, and at growing intervals.
#include "sim/run/stepping.hpp"

#include <algorithm>
#include <chrono>

namespace kraftsim::scenario {

bool run_before(Run& run, Time at, const KeepGoing& keep_going) {
  return run_before(run, at, keep_going, [] {});
}

bool run_to(Run& run, Duration time, const KeepGoing& keep_going) {
  return run_before(run, Time(time + Duration(1)), keep_going);
}

std::optional<Settling> run_until_settled(Run& run, const SettleRule& rule, const KeepGoing& keep_going) {
  using namespace std::chrono_literals;
  const auto awaited = [&](PendingScope scope) {
    std::vector<Pending> pending = run.pending(scope);
    std::erase_if(pending, [&](const Pending& each) {
      return !rule.awaits_missing_nodes &&
             (each.kind == Pending::Kind::kDown || each.kind == Pending::Kind::kLostVoter);
    });
    return pending;
  };
  Duration interval = 500ms;
  for (Duration at = std::min(rule.earliest, rule.limit);;) {
    if (!run_to(run, at, keep_going)) return std::nullopt;
    if (run.is_over()) return Settling{at};
    if (at == rule.limit || awaited(PendingScope::kNodes).empty()) {
      Settling settling{at, awaited(PendingScope::kAll)};
      if (settling.pending.empty() || at == rule.limit) return settling;
      interval = std::min<Duration>(2 * interval, 4s);
    }
    // A recovery of hours is overshot by at most a fifth.
    at = std::min(rule.limit, at + std::max<Duration>(interval, floor<std::chrono::seconds>((at - rule.earliest) / 5)));
  }
}

}  // namespace kraftsim::scenario
