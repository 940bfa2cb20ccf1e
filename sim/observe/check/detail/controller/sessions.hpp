// Checks the broker sessions of one active controller against the heartbeats that it has handled.
// A new controller starts a session for every unfenced broker, so each activation has its own instance.
#pragma once

#include <boost/container/flat_map.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "core/node/config.hpp"
#include "core/node/message.hpp"
#include "sim/model/kraft/controller_step.hpp"
#include "sim/observe/check/detail/overdue.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {

class BrokerSessions {
 public:
  static constexpr InvariantInfo kExpire{
      .name = "SessionsExpire",
      .statement =
          "After broker.session.timeout.ms without a heartbeat, the active controller fences the broker at "
          "its next check and accepts a new incarnation.",
      .source = "KIP-631; KAFKA-18106",
      .kind = kDelta,
      .assumptions = assumes::kIntactFiles};
  static constexpr InvariantInfo kHonoured{
      .name = "SessionsHonoured",
      .statement =
          "During a broker's session, the controller neither fences it unasked nor registers another incarnation.",
      .source = "KIP-631; KAFKA-17793",
      .kind = kDelta,
      .assumptions = assumes::kIntactFiles};

  /// `activation` is the step in which the controller became active.
  BrokerSessions(const kraft::node::ControllerConfig& config, const kraft_host::ControllerStep& activation);

  /// `response` is null unless the controller responded to `request` in the same step.
  [[nodiscard]] std::optional<Finding> check(const kraft_host::ControllerStep& step, const kraft::node::Body* request,
                                             const kraft::node::Body* response);

 private:
  /// A controller may date a heartbeat at any time from its arrival until it is handled.
  struct Contact {
    kraft::Time earliest = kraft::Time::min();
    kraft::Time latest = kraft::Time::min();
  };

  void note_contact(const kraft_host::ControllerStep& step, const kraft::node::Body& request);
  [[nodiscard]] std::optional<Finding> check_fenced(const kraft_host::ControllerStep& step);
  [[nodiscard]] std::optional<Finding> check_duplicate(const kraft_host::ControllerStep& step, kraft::NodeId broker);
  [[nodiscard]] std::optional<Finding> check_silent(const kraft_host::ControllerStep& step);

  kraft::Duration timeout_;
  kraft::Duration heartbeat_timeout_;
  boost::container::flat_map<kraft::NodeId, Contact> contacts_;
  std::vector<kraft::NodeId> leaving_;  // whose heartbeats may get them fenced when the controller next runs
  kraft::Time next_scan_{};
  std::pair<kraft::NodeId, kraft::Time> silence_;  // the broker that `fencing_` waits for, and its last contact
  Overdue fencing_;
  bool has_had_contact_ = false;  // with any broker
};

}  // namespace kraftsim::check
