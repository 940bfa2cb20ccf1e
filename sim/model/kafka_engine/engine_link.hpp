// One run's use of one engine process: the handshake, and the exchange of frames.
// A run has one link for each Kafka release, because one JVM loads the classes of one release.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "sim/model/kafka_engine/log_line.hpp"
#include "sim/model/kafka_engine/protocol.hpp"
#include "sim/model/kafka_engine/transport.hpp"

namespace kraftsim::external {

/// The engine has answered Hello with this version of the protocol, or the constructor throws EngineError.
class EngineLink {
 public:
  explicit EngineLink(std::unique_ptr<Transport> transport);

  /// The bodies of the effects are valid until the next exchange.
  [[nodiscard]] std::vector<Effect> exchange(Operation operation, LogLevel level, kraft::NodeId node, kraft::Time now,
                                             FieldWriter& body);

  [[nodiscard]] const EngineBuild& build() const { return build_; }
  [[nodiscard]] BuildChanges build_changes() const { return transport_->build_changes(); }
  /// The versions in which the engine receives an API; none if it lacks the API.
  [[nodiscard]] std::optional<kraft::protocol::Versions> versions_of(std::int16_t api_key) const;
  /// Whether it implements Convert and VersionedResponse.
  [[nodiscard]] bool negotiates() const { return negotiates_; }
  /// Whether its controllers register themselves.
  [[nodiscard]] bool registers_controllers() const { return registers_controllers_; }
  /// Whether it implements Generate.
  [[nodiscard]] bool generates() const { return generates_; }
  /// Why its brokers cannot replicate; empty if they can.
  [[nodiscard]] const std::string& replication_obstacle() const { return replication_obstacle_; }

 private:
  std::unique_ptr<Transport> transport_;
  EngineBuild build_;
  std::map<std::int16_t, kraft::protocol::Versions> api_versions_;
  bool negotiates_ = false;
  bool registers_controllers_ = false;
  bool generates_ = false;
  std::string replication_obstacle_ = "it does not implement the replication operations of the engine protocol";
};

}  // namespace kraftsim::external
