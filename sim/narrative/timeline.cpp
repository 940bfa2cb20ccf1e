// Saved results can hold any indexes, so they are checked.
#include "sim/narrative/timeline.hpp"

#include <optional>
#include <utility>

#include "sim/measure/causes/episodes.hpp"

namespace kraftsim::measure {

std::vector<Entry> timeline(const std::vector<Entry>& events) {
  std::vector<Entry> shown;
  std::vector<std::optional<std::size_t>> place(events.size());  // in `shown`, of the event or its representative
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (!events[i].visibility.is_shown()) continue;
    place[i] = shown.size();
    shown.push_back(events[i]);
  }
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (const auto into = events[i].visibility.into) place[i] = place.at(*into);
  }
  for (Entry& entry : shown) {
    for (const std::size_t index : std::exchange(entry.obstructions, {})) {
      if (const auto obstruction = place.at(index)) merge(entry.obstructions, {*obstruction});
    }
    std::optional<std::size_t> cause = entry.cause;
    for (std::size_t steps = 0; cause && !place.at(*cause) && steps < events.size(); ++steps) {
      cause = events[*cause].cause;
    }
    entry.cause = cause ? place.at(*cause) : std::nullopt;
  }
  return shown;
}

}  // namespace kraftsim::measure
