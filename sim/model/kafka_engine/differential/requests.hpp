// One generator for each request that a controller handles. Most requests are valid for the current image, and the
// others are wrong in one or two fields.
#pragma once

#include "sim/model/kafka_engine/differential/choices.hpp"

namespace kraft::differential {

// requests.cpp
[[nodiscard]] Body any_request(Choices& choose);

// cluster_requests.cpp
/// Adjusts a request to a running cluster. Returns false if the invariants cannot be expected to hold after it.
[[nodiscard]] bool admit(Body& request, const Image& image);
/// An admitted request. It registers brokers that have no process, and changes only its own topics.
[[nodiscard]] Body request_for_cluster(const Image& image, Rng& rng);

// limit_requests.cpp
/// As `request_for_cluster`, but a number may be at a limit of its type, or a registration may lack a feature.
[[nodiscard]] Body request_at_limits(const Image& image, Rng& rng);

// broker_requests.cpp
[[nodiscard]] Body registration_of(Choices& choose, NodeId broker);
/// The heartbeat of a registered broker that has caught up and requests no change.
[[nodiscard]] BrokerHeartbeatRequest plain_heartbeat(const Image& image, NodeId broker);
[[nodiscard]] Body register_broker(Choices& choose);
[[nodiscard]] Body heartbeat(Choices& choose);
[[nodiscard]] Body unregister_broker(Choices& choose);
[[nodiscard]] Body alter_partition(Choices& choose);
[[nodiscard]] Body assign_replicas_to_dirs(Choices& choose);
[[nodiscard]] Body allocate_producer_ids(Choices& choose);
[[nodiscard]] Body register_controller(Choices& choose);

// topic_requests.cpp
[[nodiscard]] Body create_topics(Choices& choose);
[[nodiscard]] Body create_partitions(Choices& choose);
[[nodiscard]] Body delete_topics(Choices& choose);
[[nodiscard]] Body elect_leaders(Choices& choose);
[[nodiscard]] Body reassign_partitions(Choices& choose);
[[nodiscard]] Body alter_configs(Choices& choose);

// admin_requests.cpp
[[nodiscard]] Body alter_quotas(Choices& choose);
[[nodiscard]] Body create_acls(Choices& choose);
[[nodiscard]] Body delete_acls(Choices& choose);
[[nodiscard]] Body alter_credentials(Choices& choose);
[[nodiscard]] Body update_features(Choices& choose);
[[nodiscard]] Body delegation_token(Choices& choose);

}  // namespace kraft::differential
