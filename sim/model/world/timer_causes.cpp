// A deadline is kept until its time has passed, because an earlier one can hide it for a while.
// One that the thread has abandoned is never looked up again.
#include "sim/model/world/timer_causes.hpp"

#include <algorithm>
#include <iterator>

namespace kraftsim::world {

void TimerCauses::declare(ThreadOf who, std::span<const Time> deadlines, const Origin& origin) {
  Deadlines& thread = threads_[{who.node, who.thread}];
  for (const Time deadline : deadlines) thread.origins.try_emplace(deadline, origin);
  if (!deadlines.empty()) thread.declared = std::ranges::min(deadlines);
}

void TimerCauses::set(ThreadOf who, Time time, Time local_now, const Origin& origin) {
  Deadlines& thread = threads_[{who.node, who.thread}];
  thread.timer = time;
  thread.earliest = std::exchange(thread.declared, std::nullopt).value_or(time);
  thread.origins.erase(thread.origins.begin(), thread.origins.lower_bound(std::min(thread.earliest, local_now)));
  thread.origins.try_emplace(thread.earliest, origin);
}

std::optional<TimerCauses::Origin> TimerCauses::expire(ThreadOf who, Time time) {
  Deadlines& thread = threads_[{who.node, who.thread}];
  if (thread.timer != time) return std::nullopt;
  const auto expired = thread.origins.extract(thread.earliest);
  return expired ? std::optional(expired.mapped()) : std::nullopt;
}

std::vector<TimerCauses::Fault> TimerCauses::faults_since(const Origin& origin, NodeId receiver) const {
  std::vector<Fault> found;
  if (!origin.sender) return found;
  const auto is_an_end = [&](NodeId node) { return node == receiver || node == origin.sender; };
  std::ranges::copy_if(faults_, std::back_inserter(found), [&](const Fault& fault) {
    return fault.until >= origin.at && std::ranges::any_of(fault.nodes, is_an_end);
  });
  return found;
}

}  // namespace kraftsim::world
