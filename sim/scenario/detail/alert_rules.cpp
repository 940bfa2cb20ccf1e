// A rule cannot fire if its metric is not reported, if its limit lies outside the metric's range, or if the samples
// cover less than its duration.
#include "sim/scenario/detail/alert_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/scenario/detail/condition_builder.hpp"

namespace kraftsim::scenario {
namespace alert_rules {
namespace {

using measure::AlertRule;
using measure::JmxRange;

/// The highest value of a metric in one cluster.
struct Ceiling {
  std::int64_t value = 0;
  std::string_view reason;
};

std::optional<Ceiling> ceiling_of(JmxRange range, const cluster::ClusterSpec& spec) {
  // The administration workload can register brokers and add partitions.
  const bool is_administered = !spec.workload.administration.empty();
  switch (range) {
    case JmxRange::kUnbounded:
    case JmxRange::kFromMinusOne: break;
    case JmxRange::kToOne: return Ceiling{1, "unlike Kafka, the simulation counts only the newest active controller"};
    case JmxRange::kToBrokers:
      if (is_administered) break;
      return Ceiling{std::ssize(spec.brokers), "that is the number of brokers"};
    case JmxRange::kToControllers: {
      const auto is_controller = [&](const cluster::NodeSpec& node) {
        return spec.coordination == Coordination::kKraft || !cluster::is_of_ensemble(node.id);
      };
      return Ceiling{std::ranges::count_if(spec.coordinators, is_controller), "that is the number of controllers"};
    }
    case JmxRange::kToPartitions: {
      if (is_administered || !spec.workload.create_topics.empty()) break;
      std::int64_t partitions = 0;
      for (const cluster::TopicSpec& topics : spec.topics) partitions += std::int64_t{topics.count} * topics.partitions;
      return Ceiling{partitions, "that is the number of partitions"};
    }
  }
  return std::nullopt;
}

std::string obstacle(const AlertRule& rule, const Scenario& scenario, const cluster::ClusterSpec& spec) {
  const measure::JmxMetric& metric = measure::jmx_metrics()[rule.metric];
  if (!is_reported(metric, spec.coordination)) {
    return fmt::format(R"(no node reports {} with coordination "{}")", metric.short_name(), line(spec.coordination));
  }
  const std::optional<Ceiling> ceiling = ceiling_of(metric.range, spec);
  if (rule.is == AlertRule::Is::kAbove && ceiling && rule.limit >= ceiling->value) {
    return fmt::format("{} is never above {}, because {}", metric.short_name(), ceiling->value, ceiling->reason);
  }
  const Duration last_sample = (scenario.duration - Duration(1)) / scenario.jmx * scenario.jmx;
  if (rule.lasts <= last_sample) return {};
  return fmt::format(R"(its condition must hold for {}, but the last sample is taken at {}; increase "duration")",
                     kraft::line(rule.lasts), kraft::line(last_sample));
}

}  // namespace
}  // namespace alert_rules

void alert_keys(Keys& keys, measure::AlertRule& rule) {
  const auto limit = [&](std::string_view name, measure::AlertRule::Is is, std::string_view what) {
    keys.integer({.name = name, .min = -1, .max = kLargestCount}, rule.limit, what);
    if (keys.is_stated(name)) rule.is = is;
  };
  keys.type("alert", "An alert rule on a Kafka JMX metric.");
  keys.enumeration({.name = "metric", .choices = jmx_names(), .required = true}, rule.metric,
                   "Short name of the metric. ActiveControllerCount and AvailableVoterCount are summed over all nodes; "
                   "other metrics are evaluated per node.");
  limit("above", measure::AlertRule::Is::kAbove, "Matches values greater than this.");
  limit("below", measure::AlertRule::Is::kBelow, "Matches values less than this.");
  limit("not", measure::AlertRule::Is::kNot, "Matches any value other than this.");
  keys.duration({.name = "for", .fallback = "0s"}, rule.lasts,
                "The alert fires when the condition has held for this long.");
  keys.one_of({"above", "below", "not"});
}

measure::AlertRule read_alert_rule(const ObjectView& alert, Problems& problems) {
  const measure::AlertRule rule = read(alert, alert_keys);
  const measure::JmxMetric& metric = measure::jmx_metrics()[rule.metric];
  const std::int64_t lowest = metric.range == measure::JmxRange::kFromMinusOne ? -1 : 0;
  if (rule.is == measure::AlertRule::Is::kBelow && rule.limit <= lowest && !problems.any_within(alert.pointer())) {
    alert.wrong(problems, "below",
                fmt::format("this alert can never fire: expected a limit above {}, the lowest value of {}, got {}",
                            lowest, metric.short_name(), rule.limit));
  }
  return rule;
}

std::string alert_warning(const ObjectView& alert, const Scenario& scenario, const cluster::ClusterSpec& spec) {
  const std::string obstacle = alert_rules::obstacle(read(alert, alert_keys), scenario, spec);
  return obstacle.empty() ? obstacle : "this alert cannot fire in this scenario: " + obstacle;
}

}  // namespace kraftsim::scenario
