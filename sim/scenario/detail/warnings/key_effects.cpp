// One function per role. A key that only another role reads is not reported if that role has the same value, because
// nodes often share one properties file. tests/sim/scenario/test_key_effects.py checks every key against these rules.
#include "sim/scenario/detail/warnings/key_effects.hpp"

#include <algorithm>
#include <initializer_list>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/keys/client_libraries.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::Coordination;
using cluster::KeyRole;

bool is_any_key(std::string_view key, std::initializer_list<std::string_view> keys) {
  return std::ranges::find(keys, key) != keys.end();
}

Configured first_node_of(const cluster::ClusterSpec& spec, KeyRole role) {
  const auto& nodes = role == KeyRole::kBroker ? spec.brokers : spec.coordinators;
  return {.spec = &spec, .role = role, .values = nodes.empty() ? cluster::ConfigValues() : nodes.front().config};
}

/// Keys that another setting switches off.
std::string why_disabled(const Configured& node, std::string_view key) {
  const auto is = [&](std::string_view other, bool on) {
    return node.find(other) != nullptr && (node.value(other) != 0) == on;
  };
  const keys::Purpose purpose = node.find(key)->declared->purpose;
  if (purpose == keys::Purpose::kLeaderBalance && key != keys::kAutoLeaderRebalanceEnable.name &&
      is(keys::kAutoLeaderRebalanceEnable.name, false)) {
    return "auto.leader.rebalance.enable is false";
  }
  if (is_any_key(key, {keys::kUncleanLeaderElectionEnable.name, keys::kUncleanLeaderElectionInterval.name}) &&
      is(keys::kHeedsUncleanElection.name, false)) {
    return "KRaft controllers do not run automatic unclean elections before Kafka 3.9";
  }
  if (purpose == keys::Purpose::kShutdown && key != keys::kControlledShutdownEnable.name &&
      is(keys::kControlledShutdownEnable.name, false)) {
    return "controlled.shutdown.enable is false";
  }
  if (key == keys::kSessionsBeginForFenced.name && is(keys::kSessionsOutliveFencing.name, false)) {
    return "fenced brokers have no session before Kafka 4.0";
  }
  if (key == keys::kLogDirFailureTimeout.name && node.spec->coordination == Coordination::kMigration) {
    return "log directory failures are not simulated in a migration";
  }
  const auto has_size = [](const cluster::NodeSpec& each) { return each.disk_size > 0; };
  if (is_any_key(key, {keys::kMetadataLogSegmentBytes.name, keys::kMetadataLogSegmentTime.name}) &&
      !uses_external_engine(*node.spec) && std::ranges::none_of(node.spec->coordinators, has_size) &&
      std::ranges::none_of(node.spec->brokers, has_size)) {
    return "the space on a metadata disk is simulated only with disk.size";
  }
  if (key == keys::kZookeeperMaxInFlightRequests.name && is(keys::kControllerSequential.name, true)) {
    return "brokers send one ZooKeeper request at a time before Kafka 1.1";
  }
  if (node.spec->raft_paper &&
      is_any_key(key, {keys::kQuorumElectionTimeout.name, keys::kQuorumFetchMaxWait.name, keys::kQuorumPreVote.name,
                       keys::kQuorumCheckQuorum.name, keys::kQuorumCandidateBackoff.name})) {
    return "\"raft_paper\" replaces it";
  }
  return {};
}

std::string why_not_on_controller(const Configured& controller, std::string_view key) {
  const cluster::ClusterSpec& spec = *controller.spec;
  if (key == keys::kQuorumAutoJoinEnable.name && spec.kraft_version == 0 &&
      !spec.workload.any<cluster::QuorumChange>(&cluster::QuorumChange::is_for_raft)) {
    return "the quorum is static (kraft.version 0)";
  }
  if (key == keys::kEligibleLeaderReplicasVersion.name && spec.coordination == Coordination::kMigration) {
    return "a migration runs Kafka 3.9, which has no eligible leader replicas";
  }
  if (key == keys::kMinInsyncReplicas.name && !has_eligible_leader_replicas(spec) &&
      controller.value(key) != first_node_of(spec, KeyRole::kBroker).value(key)) {
    return "without eligible leader replicas, the brokers' value applies";
  }
  return {};
}

std::string why_not_on_broker(const Configured& broker, std::string_view key) {
  const cluster::ClusterSpec& spec = *broker.spec;
  const Configured controller = first_node_of(spec, KeyRole::kController);
  if (key == keys::kMinInsyncReplicas.name) {
    if (!has_eligible_leader_replicas(spec)) return {};
    if (spec.combined && !controller.values.contains(key)) return {};  // the active controller's broker decides
    const std::int64_t applies =
        controller.values.contains(key) ? controller.value(key) : kraft_host::brokers_min_isr(spec);
    if (broker.value(key) == applies) return {};
    return fmt::format("with eligible leader replicas, the cluster-wide value of {} overrides it", applies);
  }
  if (is_any_key(key, {keys::kOffsetsTopicReplicationFactor.name, keys::kGroupInitialRebalanceDelay.name,
                       keys::kGroupMinSessionTimeout.name, keys::kGroupMaxSessionTimeout.name,
                       keys::kGroupConsumerSessionTimeout.name, keys::kGroupConsumerHeartbeatInterval.name})) {
    if (std::ranges::none_of(spec.workload.data_clients, &cluster::DataClients::is_group)) {
      return R"(the workload has no consumer group; add "commit" to a clients entry)";
    }
    const bool is_overridden = key == keys::kOffsetsTopicReplicationFactor.name && !spec.topics.back().is_implicit;
    return is_overridden ? fmt::format("the scenario lists {} among its topics", cluster::kOffsetsTopic) : "";
  }
  const keys::Component component = broker.find(key)->component;
  if (spec.kafka_replication && component == keys::Component::kRecovery &&
      !is_any_key(key, {keys::kNumReplicaFetchers.name, keys::kLogSegmentBytes.name})) {
    return "the topics of engine \"kafka-full\" have no initial data";
  }
  const bool has_partitions =
      !spec.topics.empty() || !spec.workload.create_topics.empty() || spec.workload.has<cluster::OperatorAction>();
  if (spec.coordination != Coordination::kKraft && key == keys::kRequestTimeout.name) return {};
  if (!has_partitions && (component == keys::Component::kReplication || component == keys::Component::kRecovery)) {
    return "the cluster has no topics";
  }
  const bool of_controllers =
      is_any_key(key, {keys::kQuorumElectionTimeout.name, keys::kQuorumElectionBackoffMax.name,
                       keys::kQuorumAppendLinger.name, keys::kQuorumFetchMaxBytes.name}) ||
      (key == keys::kBrokerSessionTimeout.name && broker.value(keys::kBrokerHeartbeatTimeout.name) >= 0);
  if (!of_controllers || broker.value(key) == controller.value(key)) return {};
  return fmt::format("the simulation uses the controllers' value, which is {}", controller.value(key));
}

std::string why_no_default_replication(const Configured& node) {
  const cluster::ClusterSpec& spec = *node.spec;
  const std::int64_t factor =
      std::min(node.value(keys::kDefaultReplicationFactor.name), std::int64_t{std::ssize(spec.initial_brokers())});
  if (std::ranges::count(spec.workload.create_topics, factor, &cluster::CreateTopicsLoad::replication) > 0) return {};
  if (!spec.workload.has(cluster::OperatorAction::Kind::kCreateTopic)) {
    return R"(it applies only to a create_topic or create_topics without "replication"; cluster.topics have their own)";
  }
  const bool is_unread = node.role == KeyRole::kBroker && spec.coordination == Coordination::kKraft && !spec.combined;
  return is_unread ? "a KRaft controller creates topics with its own value" : "";
}

std::string why_no_follower_fetching(const cluster::ClusterSpec& spec, const std::string& rack) {
  const auto selects = [](const cluster::NodeSpec& broker) {
    return keys::kReplicaSelectorClass.number(broker.config) != 0;
  };
  if (std::ranges::none_of(spec.brokers, selects)) {
    return fmt::format("the brokers do not set {}", keys::kReplicaSelectorClass.name);
  }
  return std::ranges::count(spec.brokers, rack, &cluster::NodeSpec::rack) > 0 ? "" : "no broker is in that rack";
}

std::string why_not_on_clients(const Configured& entry, std::string_view name) {
  if (entry.clients.empty()) return "it applies to producers and consumers of the initial topics, and there are none";
  const cluster::ClientKey& key = *cluster::find_client_key(name);
  if (key.key == &keys::kClientRack && !entry.clients.back().fetch_rack.empty()) {
    return why_no_follower_fetching(*entry.spec, entry.clients.back().fetch_rack);
  }
  if (key.key == &keys::kAdaptivePartitioning && entry.clients.front().has_keys) {
    return R"(it applies to records without keys; set "keyed": false)";
  }
  if (std::ranges::any_of(entry.clients, [&](const auto& each) { return key.is_read_by(each); })) return {};
  switch (key.readers) {
    case cluster::ClientKey::Readers::kProducers: return "these clients include no producers";
    case cluster::ClientKey::Readers::kConsumers: return "these clients include no consumers";
    case cluster::ClientKey::Readers::kGroups:
      return R"(these clients include no consumer group whose "commit" uses it)";
    case cluster::ClientKey::Readers::kAll: break;
  }
  return fmt::format("librdkafka's consumers wait for {} instead", keys::kSocketTimeout.name);
}

}  // namespace

const cluster::ConfigKey* Configured::find(std::string_view key) const {
  return find_key(key, spec->coordination, role);
}

std::int64_t Configured::value(std::string_view key) const {
  if (const auto stated = values.find(key); stated != values.end()) return stated->second;
  const cluster::ConfigKey* definition = find(key);
  ENSURE(definition != nullptr, key);
  return definition->default_value;
}

bool has_eligible_leader_replicas(const cluster::ClusterSpec& spec) {
  return spec.coordination == Coordination::kKraft && kraft_host::starts_with_elr(spec, spec.coordinators.front());
}

std::string why_no_effect(const Configured& configured, std::string_view key) {
  if (configured.find(key) == nullptr) {
    return fmt::format("simulated {} do not use it in \"{}\" mode", plural(configured.role),
                       line(configured.spec->coordination));
  }
  if (std::string why = why_disabled(configured, key); !why.empty()) return why;
  if (key == keys::kDefaultReplicationFactor.name) return why_no_default_replication(configured);
  switch (configured.role) {
    case KeyRole::kController: return why_not_on_controller(configured, key);
    case KeyRole::kBroker: return why_not_on_broker(configured, key);
    case KeyRole::kClient: return why_not_on_clients(configured, key);
    case KeyRole::kZookeeperServer: return {};
  }
  return {};
}

}  // namespace kraftsim::scenario
