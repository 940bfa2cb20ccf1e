// ObstructionLog: the intervals in which a node or a connection was obstructed, each with the episode responsible.
// The intervals of one track do not overlap, so a fault that adds nothing to an obstruction is not recorded.
#pragma once

#include <algorithm>
#include <boost/container/flat_map.hpp>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <tuple>
#include <vector>

#include "sim/model/world/happening.hpp"
#include "sim/observe/measure/causes/episodes.hpp"

namespace kraftsim::measure {

enum class Blocked : std::uint8_t {
  // ---- messages between two nodes, on one channel ----
  kMessageHeld,  // dropped, or waiting at a paused process
  kMessageDelayed,
  // ---- a link ----
  kLinkCut,
  // ---- a node ----
  kDown,
  kPaused,
  kThreadDelayed,
  kWriteDelayed,
  kWriteHeld,
  kDiskStalled,  // whether or not it writes
  kClockAhead,   // it runs fast, or was set forward
  kClockBehind,
  kStarting,  // a broker, until it is unfenced
  kStopping,
  kAppendsBlocked,
  kLogDirOffline,
  kFenced,
  kRecovering,
  kLeaderUnavailable,  // partitions wait for this broker
  // ---- the cluster ----
  kNoController,
};

struct Track {
  Blocked what{};
  NodeId node = kWholeCluster;
  NodeId peer = kWholeCluster;
  world::Channel channel = 0;

  [[nodiscard]] bool is(std::initializer_list<Blocked> any) const { return std::ranges::count(any, what) > 0; }
  [[nodiscard]] bool is_message() const { return what <= Blocked::kMessageDelayed; }
  /// The process is down, paused or slow, or its timers are wrong.
  [[nodiscard]] bool is_process() const {
    return is({Blocked::kDown, Blocked::kPaused, Blocked::kThreadDelayed, Blocked::kClockAhead, Blocked::kClockBehind});
  }
  [[nodiscard]] bool is_write() const { return is({Blocked::kWriteDelayed, Blocked::kWriteHeld}); }
  /// The broker can neither lead nor follow.
  [[nodiscard]] bool is_replica() const {
    return is({Blocked::kDown, Blocked::kPaused, Blocked::kStarting, Blocked::kStopping, Blocked::kAppendsBlocked,
               Blocked::kLogDirOffline, Blocked::kRecovering});
  }
  [[nodiscard]] bool touches(NodeId any) const { return node == any || peer == any; }
  [[nodiscard]] bool joins(NodeId a, NodeId b) const { return (node == a && peer == b) || (node == b && peer == a); }
  friend bool operator==(const Track&, const Track&) = default;
  friend auto operator<=>(const Track& a, const Track& b) {
    return std::tie(a.node, a.what, a.peer, a.channel) <=> std::tie(b.node, b.what, b.peer, b.channel);
  }
};

class ObstructionLog {
 public:
  /// The tracks that a wait depends on.
  using Path = std::function<bool(const Track&)>;

  void add(const Track& track, EpisodeId cause, Time from, Time to = kraft::kNever);
  /// One operation took this much longer.
  void add_delay(const Track& track, EpisodeId cause, Time from, Time to);
  /// The track is free from this time on.
  void end(const Track& track, Time at);

  [[nodiscard]] Causes at(Time time, const Track& track) const;
  /// The obstructions in effect at this time that began at `since` or later, the latest first. Delays are left out.
  [[nodiscard]] Causes at(Time time, const Path& path, Time since = Time::min()) const;
  /// The causes that each obstructed at least a tenth of a wait; a delay counts only if it alone was that long.
  /// With `nodes`, the path has only the tracks of these and between them, and the others cost no time.
  [[nodiscard]] Causes behind(Time from, Time to, const Path& path, std::initializer_list<NodeId> nodes = {}) const;
  /// Calls `each` with the track, the cause and the whole extent of every obstruction that overlaps the interval.
  void for_each(Time from, Time to, const Path& path,
                const std::function<void(const Track&, EpisodeId, Time, Time)>& each) const;

 private:
  struct Interval {
    Time from{};
    Time to{};
    EpisodeId cause = 0;
    Duration delay{};  // the longest in the interval; zero if the track was blocked altogether
  };
  using Intervals = std::vector<Interval>;
  using Tracks = boost::container::flat_map<Track, Intervals>;

  [[nodiscard]] const Tracks& tracks_of(NodeId node) const;
  [[nodiscard]] static Intervals::const_iterator first_ending_after(const Intervals& intervals, Time time);
  [[nodiscard]] Intervals during(Time from, Time to, const Path& path, std::initializer_list<NodeId> nodes = {}) const;

  boost::container::flat_map<NodeId, Tracks> tracks_;  // by Track::node
  Tracks no_tracks_;                                   // stands for those of every other node
};

}  // namespace kraftsim::measure
