// A wait can begin before the fault that prolongs it, so a cause only has to precede the end of its effect.
#include "sim/run/timeline_check.hpp"

#include <string>

namespace kraftsim::scenario {
namespace {

const char* entry_error(const measure::Entry& entry, const measure::Measures& measures) {
  const kraft::Duration length = entry.duration.value_or(kraft::Duration{});
  if (entry.at > measures.end || length < kraft::Duration{}) return "it lies outside the run";
  if (entry.total && entry.count > entry.total) return "its count exceeds its total";
  std::size_t depth = 0;
  for (auto cause = entry.cause; cause; cause = measures.events[*cause].cause) {
    if (*cause >= measures.events.size() || ++depth > measures.events.size()) return "its chain of causes has no end";
  }
  if (entry.cause && measures.events[*entry.cause].at > entry.at + length) return "it ends before its cause";
  return nullptr;
}

}  // namespace

void check_timeline(RunResult& run) {
  if (run.verdict != Verdict::kHeld) return;
  for (const measure::Entry& entry : run.measures.events) {
    if (const char* const error = entry_error(entry, run.measures)) {
      run.set_violated("Assertion", std::string("the timeline check failed for '") + entry.text + "': " + error);
      run.violated_at = entry.at;
      return;
    }
  }
}

}  // namespace kraftsim::scenario
