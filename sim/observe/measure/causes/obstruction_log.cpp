// The initiating cause of a wait is the one that began an uninterrupted blockage of at least half of it. Without such a
// blockage, it is the one that obstructed the wait for longest.
#include "sim/observe/measure/causes/obstruction_log.hpp"

#include <chrono>
#include <map>
#include <ranges>

namespace kraftsim::measure {
namespace {

constexpr int kSignificantPart = 10;
/// Delays are stored at this resolution, so that the log does not grow with the number of messages.
constexpr Duration kDelayResolution = std::chrono::milliseconds(250);

}  // namespace

void ObstructionLog::add(const Track& track, EpisodeId cause, Time from, Time to) {
  Intervals& intervals = tracks_[track.node][track];
  if (!intervals.empty() && from <= intervals.back().to) {
    Interval& last = intervals.back();
    if (last.cause == cause) last.to = std::max(last.to, to);
    from = last.to;
  }
  if (from < to) intervals.push_back({.from = from, .to = to, .cause = cause});
}

void ObstructionLog::add_delay(const Track& track, EpisodeId cause, Time from, Time to) {
  Intervals& intervals = tracks_[track.node][track];
  const Duration delay = to - from;
  if (!intervals.empty()) {
    Interval& last = intervals.back();
    if (last.cause == cause && to - last.from < kDelayResolution) {
      last.to = std::max(last.to, to);
      last.delay = std::max(last.delay, delay);
    }
    from = std::max(from, last.to);
  }
  if (from < to) intervals.push_back({.from = from, .to = to, .cause = cause, .delay = delay});
}

void ObstructionLog::end(const Track& track, Time at) {
  if (!tracks_of(track.node).contains(track)) return;
  Intervals& intervals = tracks_.at(track.node).at(track);
  while (!intervals.empty() && intervals.back().from >= at) intervals.pop_back();
  if (!intervals.empty()) intervals.back().to = std::min(intervals.back().to, at);
}

const ObstructionLog::Tracks& ObstructionLog::tracks_of(NodeId node) const {
  const auto found = tracks_.find(node);
  return found == tracks_.end() ? no_tracks_ : found->second;
}

ObstructionLog::Intervals::const_iterator ObstructionLog::first_ending_after(const Intervals& intervals, Time time) {
  return std::ranges::upper_bound(intervals, time, {}, &Interval::to);
}

/// In order of their start.
[[gnu::flatten]]
ObstructionLog::Intervals ObstructionLog::during(Time from, Time to, const Path& path,
                                                 std::initializer_list<NodeId> nodes) const {
  Intervals found;
  const auto add = [&](const Track& track, const Intervals& intervals) {
    if (intervals.empty() || intervals.back().to <= from || !path(track)) return;
    for (auto each = first_ending_after(intervals, from); each != intervals.end() && each->from <= to; ++each) {
      found.push_back(*each);
    }
  };
  if (nodes.size() == 0) {
    for (const auto& [track, intervals] : tracks_ | std::views::values | std::views::join) add(track, intervals);
  }
  for (const NodeId node : nodes) {
    const Tracks& own = tracks_of(node);
    const auto add_from = [&](const Track& first, auto continues) {
      for (auto each = own.lower_bound(first); each != own.end() && continues(each->first); ++each)
        add(each->first, each->second);
    };
    for (const Blocked what : {Blocked::kMessageHeld, Blocked::kMessageDelayed, Blocked::kLinkCut}) {
      for (const NodeId peer : nodes) {
        if (peer == node) continue;
        add_from({what, node, peer}, [&](const Track& track) { return track.what == what && track.peer == peer; });
      }
    }
    add_from({Blocked::kDown, node}, [](const Track&) { return true; });
  }
  if (found.size() > 1) std::ranges::stable_sort(found, {}, &Interval::from);
  return found;
}

void ObstructionLog::for_each(Time from, Time to, const Path& path,
                              const std::function<void(const Track&, EpisodeId, Time, Time)>& each) const {
  for (const auto& [track, intervals] : tracks_ | std::views::values | std::views::join) {
    if (intervals.empty() || intervals.back().to <= from || !path(track)) continue;
    for (auto next = first_ending_after(intervals, from); next != intervals.end() && next->from <= to; ++next) {
      each(track, next->cause, next->from, next->to);
    }
  }
}

Causes ObstructionLog::at(Time time, const Track& track) const {
  const Tracks& own = tracks_of(track.node);
  const auto found = own.find(track);
  if (found == own.end()) return {};
  const auto interval = first_ending_after(found->second, time);
  return interval != found->second.end() && interval->from <= time ? Causes{interval->cause} : Causes{};
}

Causes ObstructionLog::at(Time time, const Path& path, Time since) const {
  Causes causes;
  for (const Interval& interval : during(time, time, path)) {
    if (interval.from < since || interval.delay > Duration{}) continue;
    if (std::ranges::count(causes, interval.cause) == 0) causes.push_back(interval.cause);
  }
  std::ranges::reverse(causes);
  return causes;
}

Causes ObstructionLog::behind(Time from, Time to, const Path& path, std::initializer_list<NodeId> nodes) const {
  const Duration significant = (to - from) / kSignificantPart;
  Intervals intervals = during(from, to, path, nodes);
  std::erase_if(intervals, [&](const Interval& each) { return each.delay > Duration{} && each.delay < significant; });

  struct Coverage {
    Duration length{};
    Time until{};
  };
  std::map<EpisodeId, Coverage> coverage;
  for (Interval& interval : intervals) {
    interval.from = std::max(interval.from, from);
    interval.to = std::min(interval.to, to);
    Coverage& covered = coverage[interval.cause];
    covered.length += std::max(Duration{}, interval.to - std::max(interval.from, covered.until));
    covered.until = std::max(covered.until, interval.to);
  }
  Causes causes;
  for (const auto& [cause, covered] : coverage) {
    if (covered.length >= significant) causes.push_back(cause);
  }
  if (causes.size() < 2) return causes;
  std::ranges::stable_sort(causes, std::greater(), [&](EpisodeId cause) { return coverage[cause].length; });

  Interval blockage{.to = Time::min()};
  for (const Interval& interval : intervals) {
    if (interval.delay > Duration{} || coverage[interval.cause].length < significant) continue;
    if (interval.from > blockage.to) blockage = interval;
    blockage.to = std::max(blockage.to, interval.to);
    if (2 * (blockage.to - blockage.from) < to - from) continue;
    Causes ordered{blockage.cause};
    merge(ordered, causes);
    return ordered;
  }
  return causes;
}

}  // namespace kraftsim::measure
