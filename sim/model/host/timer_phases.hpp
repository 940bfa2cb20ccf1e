// TimerPhases: the phases of a cluster's periodic timers, as the seed determines them.
//
// The nodes of a simulated cluster start together, a few seconds before time 0, so their timers would expire together
// and at the same times in every run. In a cluster that has been running for long, each timer is at an arbitrary point
// of its period. Every timer has a random stream of its own, so a setting that adds or removes one moves no other.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/ids.hpp"
#include "core/base/periodic.hpp"
#include "core/base/time.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::cluster {

class TimerPhases {
 public:
  /// The age of a process is never known more precisely than this.
  static constexpr kraft::Duration kShortPeriod = std::chrono::seconds(30);

  /// The timers that are moved. The others keep their schedule.
  struct Selection {
    bool heartbeats = false;
    kraft::Duration longest_task{};  // the tasks with at most this period
  };

  /// A node, and an index that distinguishes the clients on it.
  using Sender = std::pair<kraft::NodeId, std::size_t>;
  /// As kraft::NextRun, for a heartbeat or ping.
  using NextHeartbeat =
      std::function<std::optional<kraft::Duration>(Sender, kraft::Duration period, kraft::Duration remaining)>;

  TimerPhases(std::uint64_t seed, Selection selection) : seed_(seed), selection_(selection) {}
  /// Lets the functions decide for all nodes. An empty one leaves its timers alone.
  explicit TimerPhases(kraft::NextRun tasks, NextHeartbeat heartbeats = {})
      : seed_(0), selection_(), tasks_(std::move(tasks)), heartbeats_(std::move(heartbeats)) {}

  /// The delay until the next run of a task whose clock was suspended for `skipped`.
  [[nodiscard]] static kraft::Duration after_skip(kraft::Duration period, kraft::Duration remaining,
                                                  kraft::Duration skipped);
  /// Other phases for the heartbeats and the short tasks, of processes that were restarted in the meantime.
  [[nodiscard]] TimerPhases after_restarts() const;

  /// The delay until an additional heartbeat or ping, from which the following ones count. A heartbeat must never be
  /// late, so the new phase holds only one period later.
  [[nodiscard]] std::optional<kraft::Duration> heartbeat(Sender sender, kraft::Duration period,
                                                         kraft::Duration remaining);
  /// The time after which all phases that `heartbeat` has returned hold.
  [[nodiscard]] kraft::Duration longest_heartbeat() const { return longest_heartbeat_; }
  /// For the periodic tasks of a node. This object must outlive the result.
  [[nodiscard]] kraft::NextRun tasks(kraft::NodeId node, std::size_t index = 0) const;
  void reseed(const engine::Reseed& reseed) { reseed.apply(seed_); }

 private:
  /// Uniform, positive and at most the period.
  [[nodiscard]] kraft::Duration draw(kraft::NodeId node, std::size_t index, std::string_view timer,
                                     kraft::Duration period) const;

  std::uint64_t seed_;
  Selection selection_;
  kraft::NextRun tasks_;
  NextHeartbeat heartbeats_;
  kraft::Duration longest_heartbeat_{};
};

}  // namespace kraftsim::cluster
