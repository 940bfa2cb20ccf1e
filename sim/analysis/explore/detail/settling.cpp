// The state of the nodes is cheap to check. The rest needs the measures of the run so far, so it is checked only
// afterwards, and at growing intervals.
#include "sim/analysis/explore/detail/settling.hpp"

#include <algorithm>
#include <chrono>

namespace kraftsim::explore {
namespace {

std::vector<scenario::Pending> awaited(const scenario::Run& run, scenario::PendingScope scope) {
  using Kind = scenario::Pending::Kind;
  std::vector<scenario::Pending> pending = run.pending(scope);
  std::erase_if(pending, [](const auto& each) { return each.kind == Kind::kDown || each.kind == Kind::kLostVoter; });
  return pending;
}

}  // namespace

Duration last_planned_operation(const cluster::ClusterSpec& spec) {
  Duration last{};
  for (const auto& request : spec.workload.requests) last = std::max(last, request.at);
  for (const auto& load : spec.workload.create_topics) last = std::max(last, load.until.value_or(Duration{}));
  return last;
}

Settled run_until_settled(scenario::Run& run, Duration earliest, Duration limit, Stepper& stepper) {
  constexpr Duration kLongestInterval = std::chrono::seconds(4);
  Duration interval = std::chrono::milliseconds(500);
  for (Duration at = std::min(earliest, limit);; at = std::min(at + interval, limit)) {
    stepper.run_to(run, at);
    if (run.is_over()) return {at};
    if (at < limit && !awaited(run, scenario::PendingScope::kNodes).empty()) continue;
    Settled settled{at, awaited(run, scenario::PendingScope::kAll)};
    if (settled.pending.empty() || at == limit) return settled;
    interval = std::min(2 * interval, kLongestInterval);
  }
}

}  // namespace kraftsim::explore
