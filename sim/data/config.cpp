// Defaults are those of Kafka 4.x (ReplicationConfigs, ServerLogConfigs, ProducerConfig and ConsumerConfig).
#include "sim/data/config.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>

#include "sim/cluster/recovery_costs.hpp"
#include "sim/cluster/versions.hpp"

namespace kraftsim::data {
namespace {

constexpr std::int64_t kJavaIntMax = 2'147'483'647;
constexpr const char* kStrictMinIsrKey = "replica.strict.min.isr";
constexpr const char* kRetryBackoffMaxKey = "retry.backoff.max.ms";
constexpr std::array<std::string_view, 2> kRecoveryStrategies{"none", "rebootstrap"};
constexpr const char* kLeaderDiscoveryKey = "client.leader.discovery";

}  // namespace

std::vector<cluster::ConfigKey> config_keys() {
  constexpr auto kBroker = cluster::KeyRole::kBroker;
  std::vector<cluster::ConfigKey> keys{
      {cluster::kMinInsync, kBroker, 1, 1, 1000,
       "A partition with fewer in-sync replicas rejects acks=all writes. Since Kafka 3.7 its high watermark also stops "
       "advancing."},
      {kReplicaLagKey, kBroker, 30'000, 1, kJavaIntMax,
       "A follower that has not caught up for this long leaves the ISR. The leader checks at half this interval."},
      {kReplicaFetchWaitKey, kBroker, 500, 0, kJavaIntMax,
       "How long this broker's replica fetches wait at the leader for new records."},
      {kReplicaFetchBackoffKey, kBroker, 1000, 0, kJavaIntMax, "Delay before a follower retries a failed fetch."},
      {kReplicaSocketTimeoutKey, kBroker, 30'000, 1, kJavaIntMax,
       "How long a follower waits for the connection when it reconnects to a leader."},
      {kRequestTimeoutKey, kBroker, 30'000, 1, kJavaIntMax,
       "How long a follower waits for a Fetch response, and a ZooKeeper-mode controller for a broker's response."},
      {kStrictMinIsrKey, kBroker, 1, 0, 1,
       "The high watermark stops below min.insync.replicas, which is capped at the replication factor (KAFKA-15583, "
       "Kafka 3.7). Not a Kafka key: it selects the behaviour of a release."},
  };
  std::ranges::copy(cluster::recovery_config_keys(), std::back_inserter(keys));
  return keys;
}

ReplicaConfig replica_config(const cluster::ConfigValues& values) {
  const std::vector<cluster::ConfigKey> keys = config_keys();
  const auto number = [&](const char* name) { return cluster::config_value(values, keys, name); };
  const auto ms = [&](const char* name) { return std::chrono::milliseconds(number(name)); };
  return {.lag_time_max = ms(kReplicaLagKey),
          .fetch_wait_max = ms(kReplicaFetchWaitKey),
          // Simulated time must advance between two retries, even on a network without latency.
          .fetch_backoff = std::max(ms(kReplicaFetchBackoffKey), std::chrono::milliseconds(1)),
          .socket_timeout = ms(kReplicaSocketTimeoutKey),
          .request_timeout = ms(kRequestTimeoutKey),
          .min_insync = number(cluster::kMinInsync),
          .strict_min_isr = number(kStrictMinIsrKey) != 0};
}

std::vector<cluster::ConfigKey> client_keys() {
  constexpr auto kClient = cluster::KeyRole::kClient;
  return {
      {kRequestTimeoutKey, kClient, 30'000, 1, kJavaIntMax,
       "How long a client waits for a response before it closes the connection, refreshes its metadata and retries."},
      {kDeliveryTimeoutKey, kClient, 120'000, 1, kJavaIntMax,
       "A producer fails records that are not acknowledged in this time. The default is raised to request.timeout.ms "
       "if that is longer."},
      {kMetadataMaxAgeKey, kClient, 300'000, 0, kJavaIntMax,
       "A client refreshes its metadata at this interval even if no request fails."},
      {kFetchMaxWaitKey, kClient, 500, 0, kJavaIntMax, "How long a consumer's fetch waits at the leader for records."},
      {kRetryBackoffMaxKey, kClient, 1000, 1, kJavaIntMax,
       "Upper limit of the retry backoff, which starts at 100 ms and doubles (KIP-580, Kafka 3.7)."},
      {kRetriesKey, kClient, kJavaIntMax, 0, kJavaIntMax,
       "How often a producer sends records again after an error or a lost response, before it fails them."},
      {kRecoveryStrategyKey, kClient, 1, 0, 1,
       "rebootstrap: a client that can reach none of the brokers in its last Metadata response returns to its "
       "bootstrap servers, which are all brokers. none: it waits for one of the brokers that it knows.",
       kRecoveryStrategies},
      {kLeaderDiscoveryKey, kClient, 1, 0, 1,
       "A client learns of a new leader from an error response and retries there at once (KIP-951, Kafka 3.7). Not a "
       "Kafka key: it selects the behaviour of a release."},
  };
}

ClientConfig client_config(const cluster::ConfigValues& values) {
  const std::vector<cluster::ConfigKey> keys = client_keys();
  const auto number = [&](const char* name) { return cluster::config_value(values, keys, name); };
  const auto ms = [&](const char* name) { return std::chrono::milliseconds(number(name)); };
  const auto request = ms(kRequestTimeoutKey);
  const auto delivery = ms(kDeliveryTimeoutKey);
  return {.request_timeout = request,
          .delivery_timeout = values.contains(kDeliveryTimeoutKey) ? delivery : std::max(delivery, request),
          .metadata_max_age = ms(kMetadataMaxAgeKey),
          .fetch_max_wait = ms(kFetchMaxWaitKey),
          .retry_backoff = {.initial = std::chrono::milliseconds(100), .max = ms(kRetryBackoffMaxKey)},
          .retries = number(kRetriesKey),
          .leader_discovery = number(kLeaderDiscoveryKey) != 0,
          .rebootstraps = number(kRecoveryStrategyKey) != 0};
}

cluster::AdminClient::Settings admin_settings(const cluster::ClusterSpec& spec) {
  const ClientConfig config =
      client_config(cluster::settings_of(spec.release, spec.coordination, cluster::KeyRole::kClient));
  return {.retry_backoff = config.retry_backoff, .rebootstraps = config.rebootstraps};
}

}  // namespace kraftsim::data
