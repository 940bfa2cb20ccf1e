// Saved results can hold any indexes, so they are checked.
#include "sim/observe/narrative/timeline.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <utility>

#include "sim/observe/measure/causes/episodes.hpp"

namespace kraftsim::measure {

std::string moment(Time at) {
  const std::int64_t ns = kraft::nanos(at);
  const std::int64_t tenths = ((ns < 0 ? -ns : ns) + 50'000'000) / 100'000'000;
  return fmt::format("{}{}.{} s", ns < 0 && tenths > 0 ? "-" : "", tenths / 10, tenths % 10);
}

void Repetitions::add(Time at) {
  if (count_++ == 0) first_ = at;
  last_ = at;
}

std::string Repetitions::period() const {
  if (moment(first_) == moment(last_)) return "at " + moment(last_);
  return fmt::format("between {} and {}", moment(first_), moment(last_));
}

std::string Repetitions::text() const {
  return count_ == 0 ? "" : fmt::format(" [{} more like this {}]", grouped(count_), period());
}

std::vector<Entry> timeline(const std::vector<Entry>& events) {
  std::vector<Entry> shown;
  std::vector<std::optional<std::size_t>> place(events.size());  // in `shown`, of the event or its representative
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (!events[i].visibility.is_shown()) continue;
    place[i] = shown.size();
    shown.push_back(events[i]);
  }
  std::map<std::size_t, Repetitions> repetitions;  // of faults, by their place; a crash loop states its own count
  for (std::size_t i = 0; i < events.size(); ++i) {
    const auto into = events[i].visibility.into;
    if (!into) continue;
    place[i] = place.at(*into);
    if (place[i] && events[i].kind == Kind::kFault) repetitions[*place[i]].add(events[i].at);
  }
  for (const auto& [index, folded] : repetitions) shown[index].text += folded.text();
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
