// Every member is combined so that the earlier run wins a tie. The sum then does not depend on threads or shards.
#include "sim/analysis/explore/result.hpp"

#include <algorithm>

namespace kraftsim::explore {
namespace {

void combine(std::uint64_t& total, std::uint64_t later) { total += later; }
void combine(Occurrences& total, const Occurrences& later) { total.runs += later.runs; }
void combine(FailingFault& total, const FailingFault& later);
void combine(FailureGroup& total, const FailureGroup& later);
void combine(Worst& total, const Worst& later);

template <class Value> void combine(std::map<std::string, Value>& total, const std::map<std::string, Value>& later) {
  for (const auto& [key, value] : later) {
    if (const auto [known, is_new] = total.try_emplace(key, value); !is_new) combine(known->second, value);
  }
}

void list_window(FailingFault& fault, const FailingWindow& window) {
  if (fault.has_more_windows) return;
  FailingWindow* const last = fault.windows.empty() ? nullptr : &fault.windows.back();
  if (last != nullptr && last->seed == window.seed && last->after == window.after && last->to_ns == window.from_ns) {
    last->to_ns = window.to_ns;
  } else if (fault.windows.size() < FailingFault::kMostWindows) {
    fault.windows.push_back(window);
  } else {
    fault.has_more_windows = true;
  }
}

void combine(FailingFault& total, const FailingFault& later) {
  total.placements += later.placements;
  total.width_ns += later.width_ns;
  for (const FailingWindow& window : later.windows) list_window(total, window);
  total.has_more_windows = total.has_more_windows || later.has_more_windows;
}

void combine(FailureGroup& total, const FailureGroup& later) {
  total.placements += later.placements;
  combine(total.faults, later.faults);
}

void combine(Worst& total, const Worst& later) {
  total.runs += later.runs;
  total.lower_bounds += later.lower_bounds;
  if (later.value > total.value) {
    total.value = later.value;
    total.example = later.example;
    total.example_lasts = later.example_lasts;
  }
  if (total.lasting == 0) total.first_lasting = later.first_lasting;
  total.lasting += later.lasting;
  for (const auto& [type, points] : later.series) {
    for (const auto& [interval, point] : points) add_point(total.series[type], interval, point);
  }
}

}  // namespace

void add_window(FailingFault& fault, const FailingWindow& window) {
  ++fault.placements;
  fault.width_ns += window.to_ns - window.from_ns;
  list_window(fault, window);
}

void add_point(std::map<std::int64_t, Point>& points, std::int64_t interval, const Point& point) {
  const auto [known, is_new] = points.try_emplace(interval, point);
  if (!is_new && point.value > known->second.value) known->second = point;
}

void Result::append(const Result& later) {
  baselines += later.baselines;
  first_placements += later.first_placements;
  second_placements += later.second_placements;
  recoveries += later.recoveries;
  passed += later.passed;
  events += later.events;
  digest += later.digest;
  combine(by_type, later.by_type);
  combine(failures, later.failures);
  combine(inconclusive, later.inconclusive);
  combine(known_bugs, later.known_bugs);
  combine(passed_with, later.passed_with);
  combine(not_modelled, later.not_modelled);
  combine(decided, later.decided);
  combine(worst, later.worst);
}

std::uint64_t Result::failed() const {
  std::uint64_t count = 0;
  for (const auto& [cause, group] : failures) count += group.placements;
  return count;
}

bool Result::has_fatal_failure(bool allow_known_bugs) const {
  return std::ranges::any_of(failures, [&](const auto& each) { return each.second.first.is_fatal(allow_known_bugs); });
}

}  // namespace kraftsim::explore
