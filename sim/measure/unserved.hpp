// Unserved: partitions without a leader that serves: those without a leader, and those whose leader is down, paused,
// not yet back in its place, cut off, or cannot read its log. Partitions are counted by leader and by the
// start of their wait. Only those whose leader changes while they wait are tracked individually.
//
// What changes at one moment counts together: a partition that passes from one leader to another within a commit is
// never without one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/cluster/observation.hpp"
#include "sim/measure/narrative/waves.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

/// A stretch of time in which some partitions were not served.
struct UnservedStretch {
  Time from{};
  Time to{};
  std::int64_t most = 0;  // at any moment
  Duration longest{};     // that one of them waited
  bool over = true;       // not cut short by the end of the run
  std::vector<PartitionWait> waits{};
  std::vector<std::pair<Time, std::int64_t>> totals{};  // partitions in the cluster, and from when on

  [[nodiscard]] std::int64_t total_at(Time at) const;
};

/// Waiting partitions, by the start of their wait. A ZooKeeper-mode controller moves leaders one at a time, which
/// creates a cohort for each partition, so the total must not be recomputed.
class WaitCohorts {
 public:
  [[nodiscard]] const std::map<Time, std::int64_t>& by_start() const { return by_start_; }
  [[nodiscard]] std::int64_t total() const { return total_; }
  [[nodiscard]] bool empty() const { return by_start_.empty(); }
  /// A negative number removes partitions.
  void add(Time since, std::int64_t partitions);
  /// Moves up to `wanted` partitions, those that began to wait last first. Returns how many are still wanted.
  std::int64_t move_to(WaitCohorts& other, std::int64_t wanted);

 private:
  std::map<Time, std::int64_t> by_start_;
  std::int64_t total_ = 0;
};

class Unserved {
 public:
  void led(NodeId broker, const cluster::PartitionsLed& led, Time at);
  void leaderless(std::int64_t partitions, Time at);
  void moved(const cluster::LeadersMoved& moved, Time at);
  void serves(NodeId broker, bool serves, Time at);
  /// What comes before does not count.
  void begin(Time at);

  /// Over all partitions, in nanoseconds; no more than fits.
  [[nodiscard]] Duration sum() const { return sum_; }
  [[nodiscard]] const std::vector<UnservedStretch>& stretches() const { return stretches_; }
  /// Counts up to the end of the run, and closes what is open.
  void finish(Time end);

 private:
  using Move = cluster::LeadersMoved::Move;
  using Cohorts = WaitCohorts;
  struct Share {
    std::int64_t partitions = 0;
    bool served = true;
    Cohorts waiting{};
    Time since{};  // of the partitions that it had when it stopped serving
  };
  void advance(Time at);
  /// Takes up what has changed at this moment.
  void settle();
  void settle_moves();
  /// Takes the partition out of its previous leader's share. Returns when its wait began, if it was waiting.
  std::optional<Time> leave(const Move& move);
  void end_waits(const Cohorts& cohorts, bool over);
  void close(bool over);

  std::map<NodeId, Share> shares_{{cluster::LeadersMoved::kNone, {.served = false}}};
  std::vector<Move> moves_;                                 // of this moment
  std::map<decltype(Move::partition), Time> tracked_since_;  // partitions that moved to a share that does not serve
  Time now_{};  // what the state above holds from on
  std::optional<Time> open_since_;
  UnservedStretch open_;
  Duration sum_{};
  std::vector<UnservedStretch> stretches_;
};

}  // namespace kraftsim::measure
