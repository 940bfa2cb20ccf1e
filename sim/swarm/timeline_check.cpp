// A wait can begin before the fault that prolongs it, so a cause only has to precede the end of its effect.
#include "sim/swarm/timeline_check.hpp"

namespace kraftsim::scenario {
namespace {

const char* entry_error(const measure::Entry& entry, const measure::Measures& measures) {
  const kraft::Duration length = entry.duration.value_or(kraft::Duration{});
  if (entry.at > measures.end || length < kraft::Duration{}) return "it lies outside the run";
  if (entry.total && entry.count > entry.total) return "its count exceeds its total";
  std::size_t depth = 0;
  for (auto cause = entry.cause; cause; cause = measures.story[*cause].cause) {
    if (*cause >= measures.story.size() || ++depth > measures.story.size()) return "its chain of causes has no end";
  }
  if (entry.cause && measures.story[*entry.cause].at > entry.at + length) return "it ends before its cause";
  return nullptr;
}

}  // namespace

std::optional<std::string> timeline_error(const measure::Measures& measures) {
  for (const measure::Entry& entry : measures.story) {
    if (const char* const error = entry_error(entry, measures)) {
      return "the timeline entry '" + entry.text + "' is inconsistent: " + error;
    }
  }
  return std::nullopt;
}

}  // namespace kraftsim::scenario
