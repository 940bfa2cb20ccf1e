// SettingsTakeEffect: a node on an external engine obeys the settings that no other invariant covers.
//
// A timer is checked by the time at which the node plans to wake up, which no pause or backlog can change. The engine
// itself reports the settings whose effect only it can see. docs/kafka_engine.md lists the check of each setting.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/model/kraft/controller_step.hpp"
#include "sim/observe/check/detail/latest_reading.hpp"
#include "sim/observe/check/finding.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

/// The settings of the Raft client. It must see every step of an external node.
class SettingsTakeEffect {
 public:
  static constexpr InvariantInfo kInfo{
      .name = "SettingsTakeEffect",
      .statement =
          "A node on the Kafka engine obeys its election timeout, linger time, fetch sizes, auto-join setting, "
          "snapshot thresholds, no-op interval, heartbeat interval and rack.",
      .source = "docs/kafka_engine.md",
      .kind = kDelta,
      .assumptions = assumes::kIntactFiles};
  static constexpr Facets kLooksAt = ~Facets{0};

  [[nodiscard]] Broken check(const Step& step);

 private:
  /// Of a running process. Each `since` is an upper bound on the start of that timer.
  struct Timers {
    LatestReading clock{};
    Time role_began{};  // a lower bound
    Time election_since{};
    std::optional<Time> linger_since{};  // while records wait to be appended
  };

  [[nodiscard]] static Broken check_election(const Step& step, Time clock, Timers& timers);
  [[nodiscard]] static Broken check_linger(const Step& step, Time clock, Timers& timers);

  PerNode<Timers> timers_;
};

/// metadata.max.idle.interval.ms, from one activation of Kafka's controller on. Its clock must not be set back.
class NoOpSchedule {
 public:
  NoOpSchedule(kraft::Duration interval, Time activated)
      : interval_(interval), activated_(activated), last_(activated) {}

  [[nodiscard]] std::optional<Finding> check(const kraft_host::ControllerStep& step);

 private:
  kraft::Duration interval_;  // zero: it writes no NoOpRecord
  Time activated_;
  Time last_;
  std::int64_t written_ = 0;
};

}  // namespace kraftsim::check
