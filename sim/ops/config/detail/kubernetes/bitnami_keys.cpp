// The keys of Bitnami's Kafka chart, which tell its values from those of other charts.
#include <algorithm>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"

namespace kraftsim::tools::operators {
namespace {

constexpr NamedSetting kNamedSettings[] = {
    {"allowEveryoneIfNoAclFound", "allow.everyone.if.no.acl.found"},
    {"authorizerClassName", "authorizer.class.name"},
    {"autoCreateTopicsEnable", "auto.create.topics.enable"},
    {"defaultReplicationFactor", keys::kDefaultReplicationFactor.name},
    {"deleteTopicEnable", "delete.topic.enable"},
    {"interBrokerListenerName", "inter.broker.listener.name"},
    {"logFlushIntervalMessages", "log.flush.interval.messages", "10000"},
    {"logFlushIntervalMs", "log.flush.interval.ms", "1000"},
    {"logRetentionBytes", "log.retention.bytes"},
    {"logRetentionCheckIntervalMs", "log.retention.check.interval.ms"},
    {"logRetentionHours", "log.retention.hours"},
    {"logSegmentBytes", keys::kLogSegmentBytes.name},
    {"logsDirs", "log.dirs"},
    {"maxMessageBytes", "message.max.bytes"},
    {"numIoThreads", "num.io.threads"},
    {"numNetworkThreads", "num.network.threads"},
    {"numPartitions", "num.partitions"},
    {"numRecoveryThreadsPerDataDir", keys::kNumRecoveryThreadsPerDataDir.name},
    {"offsetsTopicReplicationFactor", keys::kOffsetsTopicReplicationFactor.name, "1"},
    {"socketReceiveBufferBytes", "socket.receive.buffer.bytes"},
    {"socketRequestMaxBytes", "socket.request.max.bytes"},
    {"socketSendBufferBytes", keys::kSocketSendBufferBytes.name},
    {"superUsers", "super.users"},
    {"transactionStateLogMinIsr", "transaction.state.log.min.isr", "1"},
    {"transactionStateLogReplicationFactor", "transaction.state.log.replication.factor", "1"},
    {"zookeeperConnectionTimeoutMs", keys::kZookeeperConnectionTimeout.name, "6000"},
};

/// The other top-level keys of all generations, and those that umbrella charts and Helm add.
constexpr std::string_view kOtherChartKeys =
    " advertisedListeners affinity allowPlaintextListener apiVersions args auth broker brokerId brokerRackAssignment"
    " brokerRackAwareness clusterDomain clusterId command common commonAnnotations commonLabels config containerPorts"
    " containerSecurityContext controller customLivenessProbe customReadinessProbe customStartupProbe"
    " defaultInitContainers diagnosticMode dnsConfig dnsPolicy enabled existingConfigmap existingKraftSecret"
    " existingLog4j2ConfigMap existingLog4jConfigMap existingSecretConfig externalAccess externalZookeeper extraConfig"
    " extraConfigYaml extraDeploy extraEnvVars extraEnvVarsCM extraEnvVarsSecret extraInit extraVolumeMounts"
    " extraVolumes fullnameOverride global heapOpts hostAliases hostIPC hostNetwork image initContainers"
    " interBrokerProtocolVersion kraft kraftVersion kubeVersion lifecycleHooks listenerSecurityProtocolMap listeners"
    " livenessProbe log4j log4j2 logMessageFormatVersion logPersistence metrics minBrokerId minId nameOverride"
    " namespaceOverride networkPolicy nodeAffinityPreset nodeSelector overrideConfiguration pdb persistence"
    " podAffinityPreset podAnnotations podAntiAffinityPreset podDisruptionBudget podLabels podManagementPolicy"
    " podSecurityContext priorityClassName provisioning rbac readinessProbe replicaCount resources resourcesPreset sasl"
    " schedulerName secretConfig securityContext service serviceAccount serviceBindings sidecars"
    " sslEndpointIdentificationAlgorithm startupProbe superUsers terminationGracePeriodSeconds tls tolerations"
    " topologySpreadConstraints updateStrategy usePasswordFiles volumePermissions zookeeper zookeeperChrootPath ";

bool is_named_setting(std::string_view key) {
  return std::ranges::count(kNamedSettings, key, &NamedSetting::value_name) > 0;
}

bool is_bitnami_kafka_image(const std::string& repository) {
  if (contains(repository, "bitnami")) return repository.ends_with("kafka");
  const bool is_other_vendor = contains(repository, "apache/") || contains(repository, "wurstmeister/") ||
                               contains(repository, "strimzi/") || contains(repository, "debezium/");
  return !is_other_vendor && (repository == "kafka" || repository.ends_with("/kafka"));  // in a private registry
}

}  // namespace

std::span<const NamedSetting> bitnami_named_settings() { return kNamedSettings; }

bool has_bitnami_kafka_key(const Yaml& values) {
  const auto has = [&](FieldPath path) { return field(values, path) != nullptr; };
  const auto is_kafka_variable = [](const Yaml& entry) { return entry.text_at({"name"}).starts_with("KAFKA_CFG_"); };
  const std::string repository = values.text_at({"image", "repository"});
  const bool has_extra_config = has({"extraConfig"}) || has({"extraConfigYaml"}) || has({"overrideConfiguration"});
  return (has_extra_config && has({"controller", "replicaCount"})) || has({"externalAccess", "controller"}) ||
         (contains(repository, "bitnami") && repository.ends_with("kafka")) || has({"kraft", "enabled"}) ||
         has({"kraft", "clusterId"}) || has({"kraftVersion"}) || has({"controller", "controllerOnly"}) ||
         (has({"controller", "replicaCount"}) && has({"broker", "replicaCount"})) ||
         has({"listeners", "client", "protocol"}) || has({"listeners", "interbroker"}) ||
         has({"listeners", "controller", "protocol"}) || has({"sasl", "interBrokerMechanism"}) ||
         has({"sasl", "client", "users"}) || has({"auth", "clientProtocol"}) || has({"auth", "interBrokerProtocol"}) ||
         has({"provisioning", "topics"}) || has({"allowPlaintextListener"}) || has({"zookeeperChrootPath"}) ||
         std::ranges::any_of(section(values, {"extraEnvVars"}).items, is_kafka_variable) ||
         std::ranges::any_of(values.entries, [](const auto& entry) { return is_named_setting(entry.first); });
}

bool fits_bitnami_chart(const Yaml& values) {
  const std::string repository = values.text_at({"image", "repository"});
  if (!repository.empty() && !is_bitnami_kafka_image(repository)) return false;
  if (!values.text_at({"image"}).empty() || field(values, {"imageTag"}) != nullptr) return false;
  // The incubator chart and many private ones count their brokers with these.
  const bool has_own_count =
      field(values, {"replicaCount"}) != nullptr || is_set(values, {"controller"}) || is_set(values, {"broker"});
  if (!has_own_count && (is_set(values, {"replicas"}) || is_set(values, {"brokers"}))) return false;
  if (is_set(values, {"configurationOverrides"})) return false;
  const auto unknown = std::ranges::count_if(values.entries, [](const auto& entry) {
    return !is_named_setting(entry.first) && !contains(kOtherChartKeys, " " + entry.first + " ");
  });
  // Helm ignores unknown keys, so working files often have a few.
  constexpr std::ptrdiff_t kKeysPerUnknownKey = 4;
  return values.kind == Yaml::Kind::kMap && unknown * kKeysPerUnknownKey <= std::ssize(values.entries);
}

std::vector<std::string> unread_keys(const BitnamiChart& chart) {
  const Yaml& values = *chart.values;
  std::vector<std::string> unread;
  const auto check = [&](std::string_view key) {
    if (is_set(values, {key})) unread.emplace_back(key);
  };
  const auto check_all_sections = [&](std::string_view key) {
    check(key);
    for (const std::string_view role : {"controller", "broker"}) {
      if (is_set(values, {role, key})) unread.push_back(fmt::format("{}.{}", role, key));
    }
  };
  check("replicas");
  if (chart.has_role_sections()) {
    check("replicaCount");
    check("persistence");
    for (const NamedSetting& named : bitnami_named_settings()) check(named.value_name);
  } else {
    check("controller");
    check("broker");
  }
  if (chart.generation != ChartGeneration::k24To31) {
    check_all_sections("extraConfig");
    check_all_sections("extraConfigYaml");
  }
  if (chart.generation != ChartGeneration::kFrom32) check_all_sections("overrideConfiguration");
  return unread;
}

}  // namespace kraftsim::tools::operators
