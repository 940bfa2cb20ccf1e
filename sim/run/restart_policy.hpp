// RestartPolicy: the back-off and the start limit of one supervised process.
// It only calculates; the supervisor tells it about starts and exits.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/base/time.hpp"
#include "sim/model/spec/supervision_spec.hpp"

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

  /// The same for an exit at `now`. The kubelet kills and restarts a container that fails a probe in one pass, in which
  /// it measures the back-off from the previous exit (SyncPod, doBackOff). If that defers it, the whole delay applies.
  kraft::Duration delay_after_exit(const cluster::SupervisionSpec& spec, kraft::Time launched, kraft::Time now,
                                   bool failed_probe) {
    const std::optional<kraft::Time> previous = std::exchange(last_exit_, now);
    if (!failed_probe || spec.manager != cluster::ServiceManager::kKubernetes) return back_off(spec, now - launched);
    if (!previous) return {};
    const kraft::Duration delay = back_off(spec, now - launched);
    return now - *previous >= delay ? kraft::Duration{} : delay;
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
  void reset_back_off() {
    is_first_exit_ = true;
    last_exit_.reset();
  }

 private:
  [[nodiscard]] bool is_in_interval(const cluster::SupervisionSpec& spec, kraft::Time now) const {
    return starts_ > 0 && now - interval_began_ <= spec.start_limit_interval;
  }

  bool is_first_exit_ = true;
  kraft::Duration next_delay_{};
  std::optional<kraft::Time> last_exit_;
  kraft::Time interval_began_{};
  std::int64_t starts_ = 0;
};

}  // namespace kraftsim::scenario
