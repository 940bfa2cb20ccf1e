// The cluster::Reason values of ZooKeeper mode. ZooKeeper's error codes have the names of KeeperException.Code.
// Protocol objects build them here, so that each key and error code is named once.
#pragma once

#include <optional>
#include <string_view>

#include "sim/model/host/reason.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/model/zookeeper/packet.hpp"

namespace kraftsim::zookeeper::reasons {

/// The ensemble's leader expired a broker's session. The key is the one that determined the `granted` timeout.
[[nodiscard]] cluster::Reason session_expired(Duration granted, const BrokerConfig& broker, const ServerConfig& server);
/// A ZooKeeper client lost its connection, or closed it after `silence`.
[[nodiscard]] cluster::Reason server_unreachable(NodeId server, std::optional<Duration> silence);
[[nodiscard]] cluster::Reason rejected_by_server(Error error, std::optional<NodeId> server = {});
/// Another session owns /brokers/ids/<id>. `kind` is kExit at start-up and kRejection after a session expiry.
[[nodiscard]] cluster::Reason already_registered(cluster::Reason::Kind kind);
[[nodiscard]] cluster::Reason exit_without_connection(Duration timeout);
[[nodiscard]] cluster::Reason exit_without_controlled_shutdown();
[[nodiscard]] cluster::Reason exit_with(Error error);
[[nodiscard]] cluster::Reason exit_on_disk_error(NodeId node);

/// `peer` is empty when the leader has lost its quorum.
[[nodiscard]] cluster::Reason sync_limit(const ServerConfig& config, std::optional<NodeId> peer);
[[nodiscard]] cluster::Reason init_limit(const ServerConfig& config, std::optional<NodeId> peer);

[[nodiscard]] cluster::Reason rejected(std::string_view api, kraft::Error error, NodeId peer);
[[nodiscard]] cluster::Reason controller_timeout(std::string_view api, const BrokerConfig& config, NodeId controller);
/// `peer` is empty when no controller is known.
[[nodiscard]] cluster::Reason unreachable(std::string_view api, std::optional<NodeId> peer);
[[nodiscard]] cluster::Reason request_timeout(std::string_view api, Duration timeout, NodeId peer);
/// A ZooKeeper server could not resolve its own name.
[[nodiscard]] cluster::Reason exit_without_election_port();

[[nodiscard]] std::string_view api_name(const ControllerRequest& request);

}  // namespace kraftsim::zookeeper::reasons
