// The rules are those of KafkaConfig, ProducerConfig, ConsumerConfig and the group coordinator, and of librdkafka's
// rd_kafka_conf_finalize.
#include "sim/scenario/detail/rejected_settings.hpp"

#include <fmt/format.h>

#include "sim/model/data/config.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::scenario {
namespace rejection_rules {
namespace {

using Rejections = std::vector<Rejection>;

constexpr std::string_view kFirstReleaseWithStaticMembers = "2.3";
constexpr std::string_view kFirstReleaseWithStrictIdempotence = "4.0";

void add_producer_rules(const cluster::DataClients& clients, const cluster::ClusterSpec& spec, Rejections& found) {
  const cluster::ConfigValues& values = clients.config;
  const data::ClientConfig config = data::client_config(clients);
  const bool is_java = clients.library == cluster::ClientLibrary::kJava;
  const auto refuse = [&](std::vector<std::string_view> keys, const std::string& expected) {
    found.push_back({std::move(keys), "a Kafka producer refuses to start: expected " + expected});
  };
  const std::int64_t delivery = config.delivery_timeout / std::chrono::milliseconds(1);
  const std::int64_t request = keys::kRequestTimeout.number(values);
  const std::int64_t linger = keys::kLinger.number(values);
  if (is_java && values.contains(keys::kDeliveryTimeout.name) && delivery < request + linger) {
    refuse({keys::kDeliveryTimeout.name},
           fmt::format("{} to be at least {} ({}) plus {} ({}), got {}", keys::kDeliveryTimeout.name,
                       keys::kRequestTimeout.name, request, keys::kLinger.name, linger, delivery));
  }
  if (!is_java && values.contains(keys::kLinger.name) && delivery <= linger) {
    refuse({keys::kLinger.name}, fmt::format("{} to be less than {} ({}), got {}", keys::kLinger.name,
                                             config.delivery_timeout_key, delivery, linger));
  }
  const keys::Declaration& idempotence = keys::kEnableIdempotence;
  const bool is_stated = values.contains(idempotence.name) && idempotence.enabled(values);
  const bool is_possible = clients.acks == cluster::Acks::kAll && config.retries > 0;
  if (is_stated && !is_possible) {
    refuse({idempotence.name}, fmt::format("acks=all and retries with {}, got acks={} and retries={}", idempotence.name,
                                           line(clients.acks), config.retries));
  }
  const bool is_strict = is_java && spec.coordination == Coordination::kKraft &&
                         !cluster::is_before(spec.release, kFirstReleaseWithStrictIdempotence);
  const std::int64_t in_flight = keys::kMaxInFlight.number(values);
  if ((is_stated || (is_strict && is_possible && idempotence.enabled(values))) &&
      in_flight > data::kMostIdempotentRequests) {
    refuse({keys::kMaxInFlight.name}, fmt::format("{} to be at most {} with {}, got {}", keys::kMaxInFlight.name,
                                                  data::kMostIdempotentRequests, idempotence.name, in_flight));
  }
}

void add_consumer_protocol_rules(const cluster::DataClients& clients, const cluster::ClusterSpec& spec,
                                 Rejections& found) {
  if (spec.coordination != Coordination::kKraft || !kraft_host::has_consumer_protocol(spec)) {
    found.push_back({{keys::kGroupProtocol.name},
                     "the brokers reject group.protocol=consumer with UNSUPPORTED_VERSION: expected a KRaft cluster "
                     "with group.version 1, which one that was formatted before Kafka 4.0 gets only from an upgrade "
                     "with release_version"});
    return;
  }
  for (const char* key : {keys::kGroupSessionTimeout.name, keys::kGroupHeartbeatInterval.name}) {
    if (!clients.config.contains(key)) continue;
    found.push_back({{key},
                     fmt::format("a Kafka consumer refuses to start: expected no {0} with group.protocol=consumer; "
                                 "the brokers' group.consumer.{0} applies",
                                 key)});
  }
}

void add_classic_protocol_rules(const cluster::DataClients& clients, const cluster::ClusterSpec& spec,
                                Rejections& found) {
  const char* const key = keys::kGroupSessionTimeout.name;
  const std::int64_t session = keys::kGroupSessionTimeout.number(clients.config);
  for (const cluster::NodeSpec& broker : spec.brokers) {
    const std::int64_t least = keys::kGroupMinSessionTimeout.number(broker.config);
    const std::int64_t most = keys::kGroupMaxSessionTimeout.number(broker.config);
    if (session >= least && session <= most) continue;
    found.push_back({{key},
                     fmt::format("the group coordinator rejects these consumers with INVALID_SESSION_TIMEOUT: "
                                 "expected {} from {} ({}) to {} ({}), got {}",
                                 key, keys::kGroupMinSessionTimeout.name, least, keys::kGroupMaxSessionTimeout.name,
                                 most, session)});
    break;
  }
  const std::int64_t heartbeat = keys::kGroupHeartbeatInterval.number(clients.config);
  if (clients.library == cluster::ClientLibrary::kJava && heartbeat >= session) {
    found.push_back({{key, keys::kGroupHeartbeatInterval.name},
                     fmt::format("a Kafka consumer refuses to start: expected {} to be less than {} ({}), got {}",
                                 keys::kGroupHeartbeatInterval.name, key, session, heartbeat)});
  }
  if (keys::kGroupInstanceId.number(clients.config) != 0 &&
      cluster::is_before(spec.release, kFirstReleaseWithStaticMembers)) {
    found.push_back({{keys::kGroupInstanceId.name},
                     fmt::format("the brokers do not support {}: expected Kafka {} or later, got {}",
                                 keys::kGroupInstanceId.name, kFirstReleaseWithStaticMembers, spec.release)});
  }
}

/// The settings with which the fault can restart this broker.
cluster::ConfigValues settings_after(const cluster::Fault& fault, kraft::NodeId broker,
                                     const cluster::ClusterSpec& spec) {
  const auto may_select = [&](const cluster::Target& target) {
    const auto fixed = fixed_nodes(target, spec);
    return !fixed || std::ranges::binary_search(*fixed, broker);
  };
  const auto settings = [&](const auto& action) -> cluster::ConfigValues {
    if constexpr (requires { action.change.config; }) {
      if (!action.change.config.empty() && std::ranges::any_of(action.node.targets, may_select)) {
        return action.change.config;
      }
    }
    return {};
  };
  return visit(settings, fault.action);
}

std::string first_rejection(const cluster::ClusterSpec& spec, const std::vector<cluster::Fault>& faults) {
  for (const cluster::NodeSpec& broker : spec.brokers) {
    cluster::ConfigValues values = broker.config;
    Rejections found = broker_rejections(values, broker.release, spec.coordination);
    for (const cluster::Fault& fault : faults) {
      const cluster::ConfigValues changed = settings_after(fault, broker.id, spec);
      if (changed.empty() || !found.empty()) continue;
      for (const auto& [key, value] : changed) values[key] = value;
      found = broker_rejections(values, broker.release, spec.coordination);
    }
    if (!found.empty()) return found.front().text;
  }
  for (const cluster::DataClients& clients : spec.workload.data_clients) {
    if (const Rejections found = client_rejections(clients, spec); !found.empty()) return found.front().text;
  }
  return {};
}

}  // namespace
}  // namespace rejection_rules

std::vector<Rejection> broker_rejections(const cluster::ConfigValues& values, std::string_view release,
                                         Coordination mode) {
  std::vector<Rejection> found;
  const keys::Declaration& wait = keys::kReplicaFetchWaitMax;
  for (const keys::Declaration* limit : {&keys::kReplicaLagTimeMax, &keys::kReplicaSocketTimeout}) {
    if (wait.number(values) <= limit->number(values)) continue;
    found.push_back({{wait.name, limit->name},
                     fmt::format("a Kafka broker refuses to start: expected {} to be at most {} ({}), got {}",
                                 wait.name, limit->name, limit->number(values), wait.number(values))});
  }
  const keys::Declaration& segment = keys::kLogSegmentBytes;
  if (mode == Coordination::kKraft && segment.number(values) < keys::kSmallestLargeSegment &&
      !cluster::is_before(release, keys::kFirstReleaseWithLargeSegments)) {
    found.push_back({{segment.name},
                     fmt::format("a Kafka broker refuses to start: expected {} to be at least {} from Kafka {}, got {}",
                                 segment.name, keys::kSmallestLargeSegment, keys::kFirstReleaseWithLargeSegments,
                                 segment.number(values))});
  }
  return found;
}

std::vector<Rejection> client_rejections(const cluster::DataClients& clients, const cluster::ClusterSpec& spec) {
  std::vector<Rejection> found;
  if (!clients.reads) {
    rejection_rules::add_producer_rules(clients, spec, found);
  } else if (clients.is_group() && keys::kGroupProtocol.number(clients.config) != 0) {
    rejection_rules::add_consumer_protocol_rules(clients, spec, found);
  } else if (clients.is_group()) {
    rejection_rules::add_classic_protocol_rules(clients, spec, found);
  }
  return found;
}

void find_rejected_settings(Scenario& scenario) {
  for (cluster::ClusterSpec& spec : scenario.clusters) {
    spec.rejected_setting = rejection_rules::first_rejection(spec, scenario.faults);
  }
}

}  // namespace kraftsim::scenario
