// Only a session expiry is a kTimeout with the session timeout's key. A client's read and connect timeouts derive from
// the same key, but they only make it try another server.
#include "sim/model/zookeeper/reasons.hpp"

#include <string>

#include "core/base/overloaded.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::zookeeper::reasons {

using cluster::Reason;

Reason session_expired(Duration granted, const BrokerConfig& broker, const ServerConfig& server) {
  const bool raised = granted > broker.session_timeout && granted == server.min_session;
  const bool lowered = granted < broker.session_timeout && granted == server.max_session;
  return {.key = raised    ? keys::kMinSessionTimeout.name
                 : lowered ? keys::kMaxSessionTimeout.name
                           : keys::kZookeeperSessionTimeout.name,
          .timeout = granted};
}

Reason server_unreachable(NodeId server, std::optional<Duration> silence) {
  return {.kind = Reason::Kind::kUnreachable,
          .key = silence ? keys::kZookeeperSessionTimeout.name : "",
          .error = "CONNECTIONLOSS",
          .timeout = silence,
          .peer = server};
}

Reason rejected_by_server(Error error, std::optional<NodeId> server) {
  return {.kind = Reason::Kind::kRejection, .error = line(error), .peer = server};
}

Reason already_registered(Reason::Kind kind) {
  return {.kind = kind,
          .request = "create in /brokers/ids",
          .key = keys::kZookeeperSessionTimeout.name,
          .error = line(Error::kNodeExists)};
}

Reason exit_without_connection(Duration timeout) {
  return {.kind = Reason::Kind::kExit, .key = keys::kZookeeperConnectionTimeout.name, .timeout = timeout};
}

Reason exit_without_controlled_shutdown() {
  return {
      .kind = Reason::Kind::kExit, .request = "ControlledShutdown", .key = keys::kControlledShutdownMaxRetries.name};
}

Reason exit_with(Error error) { return {.kind = Reason::Kind::kExit, .error = line(error)}; }

Reason exit_on_disk_error(NodeId node) {
  // A ZooKeeper server exits with ExitCode.UNEXPECTED_ERROR when SyncRequestProcessor fails.
  return {.kind = Reason::Kind::kExit,
          .error = cluster::is_broker(node) ? line(kraft::Error::kKafkaStorageError) : "UNEXPECTED_ERROR"};
}

Reason sync_limit(const ServerConfig& config, std::optional<NodeId> peer) {
  return {.key = keys::kSyncLimit.name, .timeout = config.sync_limit * config.tick, .peer = peer};
}

Reason init_limit(const ServerConfig& config, std::optional<NodeId> peer) {
  return {.key = keys::kInitLimit.name, .timeout = config.init_limit * config.tick, .peer = peer};
}

Reason rejected(std::string_view api, kraft::Error error, NodeId peer) {
  return {.kind = Reason::Kind::kRejection, .request = std::string(api), .error = line(error), .peer = peer};
}

Reason controller_timeout(std::string_view api, const BrokerConfig& config, NodeId controller) {
  return {.request = std::string(api),
          .key = keys::kControllerSocketTimeout.name,
          .timeout = config.controller_timeout,
          .peer = controller};
}

Reason request_timeout(std::string_view api, Duration timeout, NodeId peer) {
  return {.request = std::string(api), .key = keys::kRequestTimeout.name, .timeout = timeout, .peer = peer};
}

Reason exit_without_election_port() {
  return {.kind = Reason::Kind::kExit, .key = keys::kElectionPortBindRetry.name, .error = "UNABLE_TO_BIND_QUORUM_PORT"};
}

Reason unreachable(std::string_view api, std::optional<NodeId> peer) {
  return {.kind = Reason::Kind::kUnreachable, .request = std::string(api), .peer = peer};
}

std::string_view api_name(const ControllerRequest& request) {
  return visit(kraft::overloaded{
                   [](const LeaderAndIsr&) { return "LeaderAndIsr"; },
                   [](const UpdateMetadata&) { return "UpdateMetadata"; },
                   [](const StopReplica&) { return "StopReplica"; },
               },
               request.body);
}

}  // namespace kraftsim::zookeeper::reasons
