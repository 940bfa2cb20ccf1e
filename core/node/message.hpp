// What controllers, brokers and clients say to each other besides Raft: Kafka's control-plane RPCs as plain values.
//
// All of them are requests to the active controller. A controller that is not active answers NOT_CONTROLLER and names
// the one it knows. Answers to writes leave only once the records are committed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/request.hpp"
#include "core/raft/message.hpp"

namespace kraft::node {

// The bodies belong to the decisions that they ask for.
using metadata::AlterPartitionRequest;
using metadata::AlterPartitionResponse;
using metadata::AssignReplicasToDirsRequest;
using metadata::AssignReplicasToDirsResponse;
using metadata::BrokerHeartbeatRequest;
using metadata::BrokerHeartbeatResponse;
using metadata::BrokerRegistrationRequest;
using metadata::BrokerRegistrationResponse;
using metadata::ControllerRegistrationRequest;
using metadata::ControllerRegistrationResponse;
using metadata::CreateTopicsRequest;
using metadata::CreateTopicsResponse;
using metadata::DeleteTopicsRequest;
using metadata::DeleteTopicsResponse;
using metadata::NewTopic;

using Body = Variant<
    BrokerRegistrationRequest, BrokerRegistrationResponse, BrokerHeartbeatRequest, BrokerHeartbeatResponse,
    CreateTopicsRequest, CreateTopicsResponse, DeleteTopicsRequest, DeleteTopicsResponse, AlterPartitionRequest,
    AlterPartitionResponse, metadata::IncrementalAlterConfigsRequest, metadata::IncrementalAlterConfigsResponse,
    AssignReplicasToDirsRequest, AssignReplicasToDirsResponse, ControllerRegistrationRequest,
    ControllerRegistrationResponse, metadata::AllocateProducerIdsRequest, metadata::AllocateProducerIdsResponse,
    metadata::AlterClientQuotasRequest, metadata::AlterClientQuotasResponse,
    metadata::AlterPartitionReassignmentsRequest, metadata::AlterPartitionReassignmentsResponse,
    metadata::AlterUserScramCredentialsRequest, metadata::AlterUserScramCredentialsResponse,
    metadata::CreateAclsRequest, metadata::CreateAclsResponse, metadata::CreateDelegationTokenRequest,
    metadata::CreateDelegationTokenResponse, metadata::CreatePartitionsRequest, metadata::CreatePartitionsResponse,
    metadata::DeleteAclsRequest, metadata::DeleteAclsResponse, metadata::ElectLeadersRequest,
    metadata::ElectLeadersResponse, metadata::ExpireDelegationTokenRequest, metadata::ExpireDelegationTokenResponse,
    metadata::RenewDelegationTokenRequest, metadata::RenewDelegationTokenResponse, metadata::UnregisterBrokerRequest,
    metadata::UnregisterBrokerResponse, metadata::UpdateFeaturesRequest, metadata::UpdateFeaturesResponse>;

struct AddressBook;  // raft_wire.hpp

/// One control-plane RPC. `controller_id` is filled in responses: the active controller as the responder knows it.
struct Rpc {
  NodeId from;
  NodeId to;
  CorrelationId correlation_id;
  Body body;
  std::optional<NodeId> controller_id;
};

/// Everything that travels between the nodes of a KRaft cluster.
using Message = Variant<raft::Message, Rpc>;

[[nodiscard]] std::string line(const Rpc& rpc);
[[nodiscard]] std::string line(const Message& message);
/// The API of a request or response, such as "BrokerHeartbeat".
[[nodiscard]] std::string_view api_name(const Body& body);
[[nodiscard]] std::string_view api_name(const raft::Body& body);
[[nodiscard]] std::string_view api_name(const Message& message);
/// On the wire.
[[nodiscard]] std::size_t size_bytes(const Message& message, const AddressBook& book);
[[nodiscard]] NodeId from(const Message& message);
[[nodiscard]] NodeId to(const Message& message);
[[nodiscard]] inline bool is_request(const Rpc& rpc) { return is_request_body(rpc.body); }

/// NONE for a request; where an answer has none of its own, the first of what it lists.
[[nodiscard]] Error error_of(const Body& body);
/// The response that says nothing but `error`: to a request, or in place of another response.
[[nodiscard]] Body refusal(const Body& body, Error error);

}  // namespace kraft::node
