// An action for each kind of change, and a table of the places in which each format states it.
#include "sim/analysis/assess/detail/change_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <span>
#include <string_view>

#include "sim/model/spec/keys/client_keys.hpp"

namespace kraftsim::assess {
namespace {

using Format = scenario::DeploymentFormat;
using Kind = ChangeKind;

struct Place {
  Kind kind;
  Format format;
  std::string_view text;
};
// clang-format off
constexpr Place kPlaces[] = {
    {Kind::kReplication, Format::kScenario, "cluster.topics[].replication"},
    {Kind::kReplication, Format::kStrimzi,
     "spec.replicas of the KafkaTopic; an existing topic needs Cruise Control or kafka-reassign-partitions"},
    {Kind::kReplication, Format::kConfluentOperator, "spec.replicas of a new KafkaTopic, or kafka-reassign-partitions"},
    {Kind::kMinIsr, Format::kScenario, "cluster.topics[].min_insync_replicas"},
    {Kind::kMinIsr, Format::kStrimzi, "spec.config of the KafkaTopic"},
    {Kind::kMinIsr, Format::kConfluentOperator, "spec.configs of the KafkaTopic"},
    {Kind::kBrokers, Format::kScenario, "cluster.brokers.count"},
    {Kind::kBrokers, Format::kCompose, "one service each"},
    {Kind::kBrokers, Format::kKubernetes, "spec.replicas of the StatefulSet"},
    {Kind::kBrokers, Format::kHelm, "the replica count in the values"},
    {Kind::kBrokers, Format::kStrimzi, "replicas of the KafkaNodePool or of spec.kafka"},
    {Kind::kBrokers, Format::kConfluentOperator, "spec.replicas of the Kafka resource"},
    {Kind::kVoters, Format::kScenario, "the count of cluster.controllers or cluster.zookeeper"},
    {Kind::kVoters, Format::kProperties, "listed in every node's settings"},
    {Kind::kVoters, Format::kCompose, "one service each, listed in every node's settings"},
    {Kind::kVoters, Format::kKubernetes, "spec.replicas of the StatefulSet, and every node's list of them"},
    {Kind::kVoters, Format::kHelm, "the replica count in the values"},
    {Kind::kVoters, Format::kStrimzi, "the `replicas` of their nodes"},
    {Kind::kVoters, Format::kConfluentOperator, "spec.replicas of their resource"},
    {Kind::kBrokerRacks, Format::kScenario, "cluster.brokers.racks"},
    {Kind::kBrokerRacks, Format::kStrimzi, "the node affinity of the KafkaNodePools"},
    {Kind::kVoterRacks, Format::kScenario, "the racks of cluster.controllers or cluster.zookeeper"},
    {Kind::kVoterRacks, Format::kStrimzi, "the node affinity of the KafkaNodePools"},
    {Kind::kHosts, Format::kScenario, "cluster.machines"},
    {Kind::kStorage, Format::kScenario, "remove cluster.ephemeral"},
    {Kind::kStorage, Format::kCompose, "a named volume for the data directory"},
    {Kind::kStorage, Format::kKubernetes, "a claim of volumeClaimTemplates that contains the log directories"},
    {Kind::kStorage, Format::kHelm, "persistence.enabled: true"},
    {Kind::kStorage, Format::kStrimzi, "storage.type: persistent-claim, in a new node pool"},
    {Kind::kAcks, Format::kScenario, "workload[].clients.acks"},
    {Kind::kStartupProbe, Format::kScenario, "supervision.startup_probe"},
    {Kind::kStartupProbe, Format::kHelm, "startupProbe in the values"},
    {Kind::kGrace, Format::kScenario, "supervision.grace"},
    {Kind::kGrace, Format::kCompose, "stop_grace_period"},
    {Kind::kGrace, Format::kKubernetes, "terminationGracePeriodSeconds"},
    {Kind::kGrace, Format::kHelm, "terminationGracePeriodSeconds in the values"},
    {Kind::kGrace, Format::kStrimzi, "template.pod.terminationGracePeriodSeconds"},
    {Kind::kGrace, Format::kConfluentOperator, "podTemplate.terminationGracePeriodSeconds"},
    {Kind::kRollWait, Format::kKubernetes, "of each StatefulSet"},
    {Kind::kRollWait, Format::kHelm, 
     "each readinessProbe in the values; if the chart has none, patch its StatefulSet"},
    {Kind::kDnsTtl, Format::kCompose, "KAFKA_OPTS of each service"},
    {Kind::kDnsTtl, Format::kKubernetes, "KAFKA_OPTS of each container"},
    {Kind::kDnsTtl, Format::kHelm, "KAFKA_OPTS in extraEnvVars, or in customEnv of the cp-kafka chart"},
    {Kind::kDnsTtl, Format::kStrimzi, "jvmOptions.javaSystemProperties"},
    {Kind::kDnsTtl, Format::kConfluentOperator, "spec.configOverrides.jvm"},
    {Kind::kRollGate, Format::kScenario, "rolling_restart.gate"},
};
// clang-format on

std::string topics_text(const std::vector<std::string>& topics) {
  constexpr std::size_t kMostNames = 5;
  if (topics.empty()) return "the topics";
  const std::size_t shown = std::min(kMostNames, topics.size());
  return fmt::format("{} {}{}", topics.size() == 1 ? "topic" : "topics",
                     fmt::join(std::span(topics).first(shown), ", "),
                     shown < topics.size() ? fmt::format(" and {} more", topics.size() - shown) : "");
}

std::string setting_text(const Change& change, const scenario::DeploymentFacts& deployment) {
  std::string key = change.key;
  if (!deployment.variable_prefix.empty()) {
    for (char& letter : key)
      letter = letter == '.' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  const std::string place = deployment.settings_place.empty() ? " on all nodes" : " in " + deployment.settings_place;
  return fmt::format("set {}{}={}{}", deployment.variable_prefix, key, change.value, place);
}

std::string action_text(const Change& change, const scenario::DeploymentFacts& deployment, bool uses_kraft) {
  const std::string& value = change.value;
  switch (change.kind) {
    case Kind::kSetting: return setting_text(change, deployment);
    case Kind::kClientSetting:
      return fmt::format("set {}={} in producers and consumers that use {}", change.key, value,
                         change.key == keys::kSocketTimeout.name ? "librdkafka" : "the Java client");
    case Kind::kReplication: return fmt::format("give {} {} replicas", topics_text(change.topics), value);
    case Kind::kMinIsr: return fmt::format("set min.insync.replicas={} for {}", value, topics_text(change.topics));
    case Kind::kPlacement:
      return fmt::format("spread the replicas of {} evenly over the racks", topics_text(change.topics));
    case Kind::kBrokers: return fmt::format("run {} brokers", value);
    case Kind::kVoters: return fmt::format("run {} {}", value, uses_kraft ? "voting controllers" : "ZooKeeper servers");
    case Kind::kBrokerRacks:
      return fmt::format("place the brokers evenly in {} racks, and reassign all partitions", value);
    case Kind::kVoterRacks: return fmt::format("place the voters evenly in {} racks", value);
    case Kind::kHosts: return "move nodes until no host has two voters or two brokers";
    case Kind::kStorage: return "keep every node's data on a persistent volume";
    case Kind::kAcks: return "set acks=all in the producers";
    case Kind::kStartupProbe:
      return fmt::format("use a startup probe with periodSeconds: 10 and failureThreshold: {}", value);
    case Kind::kLivenessDelay: return fmt::format("set initialDelaySeconds: {} in the liveness probe", value);
    case Kind::kGrace: return fmt::format("allow {} s for a shutdown", value);
    case Kind::kRollWait: return fmt::format("set initialDelaySeconds: {} in the readiness probe", value);
    case Kind::kDnsTtl: return fmt::format("start every node and client with -Dsun.net.inetaddr.ttl={}", value);
    case Kind::kReadinessProbe: return "add a readiness probe that connects to the node's port";
    case Kind::kRollGate: return fmt::format("use the gate {}", value);
  }
  return {};
}

}  // namespace

std::string change_text(const Change& change, const scenario::DeploymentFacts& deployment, bool uses_kraft) {
  const auto* const place = std::ranges::find_if(
      kPlaces, [&](const Place& each) { return each.kind == change.kind && each.format == deployment.format; });
  std::string_view where = place == std::end(kPlaces) ? "" : place->text;
  if (where.empty() && (change.kind == Kind::kReplication || change.kind == Kind::kPlacement))
    where = "kafka-reassign-partitions";
  if (where.empty() && change.kind == Kind::kMinIsr) where = "kafka-configs --alter";
  return action_text(change, deployment, uses_kraft) + (where.empty() ? "" : fmt::format(" ({})", where));
}

}  // namespace kraftsim::assess
