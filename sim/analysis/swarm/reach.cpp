// A metric concerns the nodes that run its subject, and an alert those whose state its metric reports.
#include "sim/analysis/swarm/reach.hpp"

#include <fmt/format.h>

#include <cstdint>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/expect.hpp"

namespace kraftsim::scenario {
namespace {

enum class Concerned : std::uint8_t { kBrokers, kControllers, kAll };

Concerned concerned_by(measure::Subject subject) {
  using enum measure::Subject;
  switch (subject) {
    case kBrokers:
    case kPartitions:
    case kClients:
    case kRecords:
    case kReplicas:
    case kReassignments: return Concerned::kBrokers;
    case kController:
    case kFailovers:
    case kMetadata: return Concerned::kControllers;
    case kOperations:
    case kLatencies:
    case kChanges:
    case kRestarts:
    case kRollingRestarts:
    case kEnsemble:
    case kMetadataDisk: break;
  }
  return Concerned::kAll;
}

Concerned concerned_by(const Expectation& limit) {
  if (!limit.no_alert) return concerned_by(measure::find_metric(limit.metric)->subject);
  const measure::JmxMetric& metric = measure::jmx_metrics()[limit.no_alert->metric];
  const bool is_of_brokers = metric.source == measure::JmxSource::kKraftBroker ||
                             metric.range == measure::JmxRange::kToBrokers ||
                             metric.range == measure::JmxRange::kToPartitions;
  return is_of_brokers ? Concerned::kBrokers : Concerned::kAll;
}

}  // namespace

void Reach::add(std::string_view type, kraft::NodeId node) {
  if (!cluster::is_client(node)) add(type, cluster::is_broker(node));
}

bool Reach::tests(std::string_view type, const Expectation& limit, cluster::Coordination mode) const {
  const Concerned concerned = concerned_by(limit);
  // Outside KRaft mode, a broker can be the controller.
  const bool concerns_brokers = concerned != Concerned::kControllers || mode != cluster::Coordination::kKraft;
  return (concerns_brokers && has_broker(type)) ||
         (concerned != Concerned::kBrokers && reached_.contains({type, false}));
}

std::vector<std::string> Reach::untested(const std::vector<std::string>& types, const Scenario& scenario,
                                         Coordination mode) const {
  std::vector<std::string> texts;
  for (const Expectation& limit : scenario.expect) {
    if (!is_judged_per_run(limit, mode) || !is_limit(limit)) continue;
    for (const std::string& type : types) {
      if (!tests(type, limit, mode)) texts.push_back(untested_text(type, expectation_text(limit), mode));
    }
  }
  return texts;
}

std::string untested_text(std::string_view type, std::string_view limit, Coordination mode) {
  return fmt::format("{} for {} ({})", type, limit, line(mode));
}

}  // namespace kraftsim::scenario
