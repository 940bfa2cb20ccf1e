// HeartbeatPace: measures the cycle of each heartbeat and ping, so that they keep their schedule through skipped time.
//
// A cycle can be longer than the configured interval, which a KRaft broker counts from the response.
#pragma once

#include <map>

#include "sim/model/cluster.hpp"
#include "sim/model/host/timer_phases.hpp"

namespace kraftsim::scenario {

/// A copyable value. No time may be skipped between `begin` and `end`.
class HeartbeatPace {
 public:
  void begin(model::Cluster& cluster);
  /// Returns the longest interval, which is how long the senders need to return to their schedule after a skip.
  kraft::Duration end(model::Cluster& cluster);
  /// For senders whose clocks were suspended until `now`. This object must outlive the result.
  [[nodiscard]] cluster::TimerPhases::NextHeartbeat resumed_at(kraft::Time now) const;

 private:
  /// A sender is due at `due`, and after every whole `cycle`, which is positive.
  struct Schedule {
    kraft::Time due;
    kraft::Duration cycle;
  };

  std::map<cluster::TimerPhases::Sender, kraft::Time> first_due_;
  std::map<cluster::TimerPhases::Sender, Schedule> schedules_;
};

}  // namespace kraftsim::scenario
