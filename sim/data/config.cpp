// Reads the declared keys into the data plane's settings.
#include "sim/data/config.hpp"

#include <algorithm>
#include <chrono>

#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/versions.hpp"

namespace kraftsim::data {

ReplicaConfig replica_config(const cluster::ConfigValues& values) {
  return {.lag_time_max = keys::kReplicaLagTimeMax.duration(values),
          .fetch_wait_max = keys::kReplicaFetchWaitMax.duration(values),
          // Simulated time must advance between two retries, even on a network without latency.
          .fetch_backoff =
              std::max<kraft::Duration>(keys::kReplicaFetchBackoff.duration(values), std::chrono::milliseconds(1)),
          .socket_timeout = keys::kReplicaSocketTimeout.duration(values),
          .request_timeout = keys::kRequestTimeout.duration(values),
          .min_insync = keys::kMinInsyncReplicas.number(values),
          .strict_min_isr = keys::kReplicaStrictMinIsr.enabled(values)};
}

ClientConfig client_config(const cluster::ConfigValues& values) {
  const auto request = keys::kRequestTimeout.duration(values);
  const auto delivery = keys::kDeliveryTimeout.duration(values);
  return {.request_timeout = request,
          .delivery_timeout = values.contains(keys::kDeliveryTimeout.name) ? delivery : std::max(delivery, request),
          .metadata_max_age = keys::kMetadataMaxAge.duration(values),
          .fetch_max_wait = keys::kFetchMaxWait.duration(values),
          .retry_backoff = {.initial = std::chrono::milliseconds(100), .max = keys::kRetryBackoffMax.duration(values)},
          .retries = keys::kRetries.number(values),
          .leader_discovery = keys::kClientLeaderDiscovery.enabled(values),
          .rebootstraps = keys::kMetadataRecoveryStrategy.number(values) != 0};
}

cluster::AdminClient::Settings admin_settings(const cluster::ClusterSpec& spec) {
  const ClientConfig config =
      client_config(cluster::settings_of(spec.release, spec.coordination, cluster::KeyRole::kClient));
  cluster::AdminClient::Settings settings{.retry_backoff = config.retry_backoff, .rebootstraps = config.rebootstraps};
  if (!spec.release.empty() &&
      cluster::version_number(spec.release) < cluster::version_number(cluster::kFirstReleaseWithAdminApiTimeout)) {
    settings.request_timeout = std::chrono::seconds(120);
    settings.api_timeout.reset();
    settings.retries = 5;
  }
  return settings;
}

}  // namespace kraftsim::data
