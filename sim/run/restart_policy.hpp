// RestartPolicy: the back-off and the start limit of one supervised process.
// It only calculates; the supervisor tells it about starts and exits.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/time.hpp"
#include "sim/cluster/supervision_spec.hpp"

namespace kraftsim::scenario {

class RestartPolicy {
 public:
  /// The delay before the restart of a process that has exited after running for `ran`.
  kraft::Duration back_off(const cluster::SupervisionSpec& spec, kraft::Duration ran) {
    if (is_first_exit_ || ran >= spec.restart_delay_reset) {
      is_first_exit_ = false;
      next_delay_ = spec.restart_delay;
      if (spec.first_restart_is_immediate) return {};
    }
    const kraft::Duration delay = next_delay_;
    next_delay_ = delay > spec.restart_delay_max / 2 ? spec.restart_delay_max : 2 * delay;
    return delay;
  }

  /// Administrative starts count too. As in systemd, an interval begins with the first start after the previous one.
  void count_start(const cluster::SupervisionSpec& spec, kraft::Time now) {
    if (!is_in_interval(spec, now)) {
      interval_began_ = now;
      starts_ = 0;
    }
    ++starts_;
  }

  [[nodiscard]] bool allows_start(const cluster::SupervisionSpec& spec, kraft::Time now) const {
    return spec.start_limit == 0 || !is_in_interval(spec, now) || starts_ < spec.start_limit;
  }

  /// An administrative start creates a new pod or container, which has no history of failures.
  void reset_back_off() { is_first_exit_ = true; }

 private:
  [[nodiscard]] bool is_in_interval(const cluster::SupervisionSpec& spec, kraft::Time now) const {
    return starts_ > 0 && now - interval_began_ <= spec.start_limit_interval;
  }

  bool is_first_exit_ = true;
  kraft::Duration next_delay_{};
  kraft::Time interval_began_{};
  std::int64_t starts_ = 0;
};

}  // namespace kraftsim::scenario
