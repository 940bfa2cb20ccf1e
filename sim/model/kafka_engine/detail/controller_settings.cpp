// Translates the native controller's configuration back to Kafka's keys.
#include "sim/model/kafka_engine/detail/controller_settings.hpp"

#include <chrono>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/protocol.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::external {

std::vector<std::pair<std::string, std::string>> controller_settings(const kraft::node::ControllerConfig& config) {
  const auto ms = [](kraft::Duration value) { return std::to_string(value / std::chrono::milliseconds(1)); };
  const auto flag = [](bool value) { return std::string(value ? "true" : "false"); };
  const kraft::Duration imbalance_check = config.leader_imbalance_check_interval;
  const std::int16_t metadata_version =
      config.features.stated ? config.features.bootstrap_level : kraft::metadata::kNewestMetadataVersion;
  return {
      {keys::kBrokerSessionTimeout.name, ms(config.broker_session_timeout)},
      {keys::kBrokerHeartbeatInterval.name, ms(config.heartbeat_interval)},
      {keys::kMetadataMaxIdleInterval.name, ms(config.max_idle_interval)},
      {keys::kAutoLeaderRebalanceEnable.name, flag(imbalance_check > kraft::Duration::zero())},
      {keys::kLeaderImbalanceCheckInterval.name, std::to_string(imbalance_check / std::chrono::seconds(1))},
      {keys::kUncleanLeaderElectionEnable.name, flag(config.elections.unclean)},
      {keys::kUncleanLeaderElectionInterval.name, ms(config.unclean_election_interval)},
      {keys::kMinInsyncReplicas.name, std::to_string(config.elections.min_isr)},
      {"delegation.token.max.lifetime.ms", std::to_string(config.tokens.max_ms)},
      {"delegation.token.expiry.time.ms", std::to_string(config.tokens.renew_ms)},
      {"delegation.token.expiry.check.interval.ms", ms(config.token_expiry_check_interval)},
      {keys::kEligibleLeaderReplicasVersion.name, config.elections.eligible_leader_replicas ? "1" : "0"},
      {keys::kMetadataLogMaxRecordBytesBetweenSnapshots.name, std::to_string(config.snapshot.max_bytes_between)},
      {keys::kMetadataLogMaxSnapshotInterval.name, ms(config.snapshot.max_interval)},
      {"kraftsim.clock.offset.ms", ms(kClockOffset)},
      {"kraftsim.max.metadata.version", std::to_string(metadata_version)},
  };
}

}  // namespace kraftsim::external
