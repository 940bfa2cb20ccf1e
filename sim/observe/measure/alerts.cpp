// One walk over the samples, moment by moment. A series is what one node reports, or the sum of all.
#include "sim/observe/measure/alerts.hpp"

#include <algorithm>
#include <map>

namespace kraftsim::measure {
namespace {

constexpr NodeId kEveryNode{-1};

struct Held {
  Time since{};
  std::optional<std::size_t> alert{};  // by its place in the result; none: not for long enough yet
};

}  // namespace

bool AlertRule::holds(std::int64_t value) const {
  switch (is) {
    case Is::kAbove: return value > limit;
    case Is::kBelow: return value < limit;
    case Is::kNot: return value != limit;
  }
  return false;
}

std::string line(const AlertRule& rule) {
  const char* const sign = rule.is == AlertRule::Is::kAbove ? " > " : rule.is == AlertRule::Is::kBelow ? " < " : " != ";
  return std::string(jmx_metrics()[rule.metric].short_name()) + sign + std::to_string(rule.limit) + " for " +
         kraft::line(rule.lasts);
}

Alerts alerts(const AlertRule& rule, std::span<const JmxSample> samples, Duration every, Time end) {
  const bool is_summed = jmx_metrics()[rule.metric].is_summed;
  Alerts result;
  std::vector<Alert>& fired = result.fired;
  std::map<NodeId, Held> held;
  Time seen{};
  auto next = samples.begin();
  for (Time now{}; now < end; now += every) {
    std::map<NodeId, std::int64_t> values;
    for (; next != samples.end() && next->at <= now; ++next) {
      if (next->metric == rule.metric) values[is_summed ? kEveryNode : next->node] += next->value;
    }
    if (!values.empty()) seen = now;
    result.blind = std::max(result.blind, now - seen);
    for (const auto& [node, series] : held) {
      if (series.alert) fired[*series.alert].stood = now - fired[*series.alert].at;
    }
    std::erase_if(held, [&](const auto& series) {
      const auto value = values.find(series.first);
      return value == values.end() || !rule.holds(value->second);
    });
    for (const auto& [node, value] : values) {
      if (!rule.holds(value)) continue;
      Held& series = held.try_emplace(node, Held{.since = now}).first->second;
      if (series.alert || now - series.since < rule.lasts) continue;
      series.alert = fired.size();
      fired.push_back({.node = is_summed ? std::nullopt : std::optional(node), .at = now, .value = value});
    }
  }
  for (const auto& [node, series] : held) {
    if (series.alert) {
      fired[*series.alert].stood = end - fired[*series.alert].at;
    } else {
      result.undecided = std::max(result.undecided.value_or(Duration{}), end - series.since);
    }
  }
  return result;
}

}  // namespace kraftsim::measure
