// Alert rules on Kafka's own metrics, as Prometheus has them: a metric, a condition, and for how long it must hold.
// They see what a monitoring system would see, sample by sample, and nothing of what really went on.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/observe/measure/jmx.hpp"

namespace kraftsim::measure {

struct AlertRule {
  enum class Is : std::uint8_t { kAbove, kBelow, kNot };

  std::size_t metric = 0;  // by its place in jmx_metrics()
  Is is{};
  std::int64_t limit = 0;
  Duration lasts{};

  [[nodiscard]] bool holds(std::int64_t value) const;
};
[[nodiscard]] std::string line(const AlertRule& rule);  // "ActiveControllerCount != 1 for 10s"

/// A rule's condition had held for long enough.
struct Alert {
  std::optional<NodeId> node;  // none: the metric is summed over all
  Time at{};
  Duration stood{};        // until the condition held no more, or the end
  std::int64_t value = 0;  // when it fired
};

struct Alerts {
  std::vector<Alert> fired;             // in order of time
  std::optional<Duration> undecided{};  // at the end a condition had held for so long, and not yet long enough
  Duration blind{};                     // the longest time in which no node reported the metric
};

/// When a rule would have fired. `samples` were taken `every` so often from time 0 to `end`. A node that does not run
/// reports nothing: its own alerts end, and it adds nothing to a sum. Where no node reports anything there is no sum
/// either, and a rule is silent, as in Prometheus.
[[nodiscard]] Alerts alerts(const AlertRule& rule, std::span<const JmxSample> samples, Duration every, Time end);

}  // namespace kraftsim::measure
