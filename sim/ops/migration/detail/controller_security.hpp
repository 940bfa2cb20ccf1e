// ControllerSecurity: what KRaft controllers need of the brokers' security settings. They speak to one another and to
// the brokers as brokers do among themselves, and to ZooKeeper as a broker does. It must not know of a migration's
// steps.
//
// Source: Kafka 3.9, KafkaConfig (listeners and their protocols), JaasContext.loadServerContext (logins stand under a
// listener and a mechanism), ControllerChannelManager (how controllers speak to brokers).
#pragma once

#include <string>
#include <vector>

#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {

struct ControllerSecurity {
  std::string listener;        // the controllers': "CONTROLLER", or a name that no broker's listener has
  std::string prefix;          // of this listener's own settings: "listener.name.controller."
  std::string inter_broker;    // the brokers' among themselves
  std::string protocol;        // of both: "SASL_SSL"
  std::string protocols;       // listener.security.protocol.map with both
  std::string mechanism{};     // SASL's between brokers; empty: without SASL
  bool replaces_scram = false; // controllers use PLAIN: SCRAM's passwords are in the metadata, which has no leader yet
  bool has_login = false;      // the login is in the settings, not in a file that KAFKA_OPTS names
  std::string principal{};     // who speaks to the controllers: "User:kafka"; empty: the settings do not say it
  bool zookeeper_tls = false;

  /// Lines "key=value" for all who speak to the controllers, the brokers too; and those that only controllers need, as
  /// brokers have them already. The value of a secret is "...".
  std::vector<std::string> for_all{};
  std::vector<std::string> for_controllers{};
  std::vector<std::string> secrets{};  // their keys
};

/// Of one broker's settings; without any, everything is open (PLAINTEXT).
[[nodiscard]] ControllerSecurity controller_security(const Properties& broker);

}  // namespace kraftsim::tools
