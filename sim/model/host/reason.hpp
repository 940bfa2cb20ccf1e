// Typed reasons: why a node waited, was refused or exited, in terms of Kafka's configuration keys and error codes.
// The models emit them as observations; the event narrative attaches them to the entries that they explain.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraftsim::cluster {

/// Observed on the affected node when the wait ends, the rejection arrives or the process exits. The strings are
/// identifiers that Kafka or ZooKeeper define, never prose.
struct Reason {
  enum class Kind : std::uint8_t {
    kTimeout,      // a timeout expired
    kRejection,    // the peer responded with an error
    kUnreachable,  // no connection to the peer could be established, or no controller is known
    kExit,         // the process exits
    kBlocked,      // a producer's buffer is full
    kAsleep,       // a producer's sender thread notices an expired timeout late, by `timeout`
    // No model reports the remaining kinds. They are the obstacles, mostly at `peer`, that a wait had to outlast.
    kDown,
    kPaused,
    kStarting,  // which includes loading its logs
    kCatchingUp,
    kTakingOver,  // it is elected, and not the active controller yet
    kDisk,
    kSlowCpu,
    kSlowNetwork,
    kCut,
    kRetransmission,  // the fault has ended, but TCP has backed off
  };
  Kind kind = Kind::kTimeout;
  std::string request{};  // the API concerned, such as "Produce" or "BrokerRegistration"; empty if there is none
  std::string key{};      // the configuration key that sets the limit; empty if there is none
  std::string error{};    // the error code, such as "NOT_ENOUGH_REPLICAS"; empty if there is none
  std::optional<kraft::Duration> timeout{};  // the length of the timeout that expired
  std::optional<kraft::NodeId> peer{};       // the node that did not respond, or that rejected the request
  std::optional<std::int32_t> client{};      // index into Workload::data_clients
  std::optional<std::int32_t> partition{};   // index among the partitions that clients use
  friend auto operator<=>(const Reason&, const Reason&) = default;
};

/// The observed broker's session with the KRaft controller or with ZooKeeper has expired.
[[nodiscard]] bool is_session_expiry(const Reason& reason);

[[nodiscard]] std::string line(Reason::Kind kind);  // "timeout": the JSON name
[[nodiscard]] std::string line(const Reason& reason);

}  // namespace kraftsim::cluster
