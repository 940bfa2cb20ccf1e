// The typed settings of the data plane: those of brokers, and those of producers and consumers. They are the same
// in every metadata mode.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/admin_client.hpp"
#include "sim/cluster/spec.hpp"

namespace kraftsim::data {

/// The replica manager and the recovery model run the same check, so they use the same name for its phase.
inline constexpr const char* kIsrCheckTask = "ISR check";

struct ReplicaConfig {
  kraft::Duration lag_time_max{};
  kraft::Duration fetch_wait_max{};
  kraft::Duration fetch_backoff{};
  kraft::Duration socket_timeout{};
  kraft::Duration request_timeout{};
  std::int64_t min_insync = 0;
  bool strict_min_isr = false;

  /// The smallest ISR that accepts acks=all writes. `dynamic` is the topic's or the cluster's value; 0: there is none.
  [[nodiscard]] std::int32_t effective_min_isr(std::int32_t dynamic, std::size_t replicas) const {
    const std::int64_t configured = dynamic > 0 ? dynamic : min_insync;
    const std::int64_t most = strict_min_isr ? static_cast<std::int64_t>(replicas) : configured;
    return static_cast<std::int32_t>(std::min(configured, most));
  }
};

struct ClientConfig {
  kraft::Duration request_timeout{};
  kraft::Duration delivery_timeout{};
  kraft::Duration metadata_max_age{};
  kraft::Duration fetch_max_wait{};
  world::Backoff retry_backoff{};
  std::int64_t retries = 0;
  bool leader_discovery = false;
  bool rebootstraps = false;

  /// The delay before a retry that follows this many earlier failures (KIP-580, without jitter).
  [[nodiscard]] kraft::Duration backoff(int failures) const {
    return retry_backoff.nominal(static_cast<std::uint32_t>(failures));
  }
};

[[nodiscard]] ReplicaConfig replica_config(const cluster::ConfigValues& values);
[[nodiscard]] ClientConfig client_config(const cluster::ConfigValues& values);
/// The admin client has the defaults of the scenario's release.
[[nodiscard]] cluster::AdminClient::Settings admin_settings(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::data
