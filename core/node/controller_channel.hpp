// ControllerChannel: one of a broker's ways to the active controller (Kafka's NodeToControllerChannelManager): a
// connection, a queue, one request in flight, and persistence.
//
// The controller is whoever the broker's own Raft replica takes for the leader, looked up only when the one in use has
// proved wrong: it answered NOT_CONTROLLER, or the connection broke, or it was silent for too long. Until then a
// channel keeps to it, whatever Raft has learnt. The request goes back to the head of the queue and is sent again until
// it is answered or too old.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/node/message.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

class ControllerChannel {
 public:
  /// On whose behalf a request is sent, if not the broker's own.
  struct Client {
    NodeId id;
    CorrelationId correlation_id;
  };
  struct Request {
    Body body;
    Time created{};
    std::optional<Client> client;
    Time timed_out_at = kNever;  // its last attempt
  };
  struct Result {
    Request request;
    std::optional<Body> response;  // none: it grew too old
  };

  /// `give_up_after`: the age at which a request has failed, reported as `expiry`. One attempt waits for at most that
  /// long, and at most for `socket_timeout`.
  ControllerChannel(NodeId self, Channel channel, Duration give_up_after, Duration socket_timeout,
                    RequestFailed::Cause expiry = RequestFailed::Cause::kRetryTimeout)
      : self_(self),
        channel_(channel),
        give_up_after_(give_up_after),
        request_timeout_(std::min(socket_timeout, give_up_after)),
        expiry_(expiry),
        attempt_expiry_(socket_timeout <= give_up_after ? RequestFailed::Cause::kSocketTimeout : expiry) {}

  void enqueue(Request&& request) { queue_.push_back(std::move(request)); }
  /// The end of a request, if `response` is that (its body is then taken); stale and retriable answers are none.
  [[nodiscard]] std::optional<Result> receive(Time now, Rpc& response, Effects& effects);
  void disconnected(Time now, const Disconnected& connection);
  /// Ends attempts, and then requests, that took too long.
  void expire(Time now, Effects& effects, std::vector<Result>& failed) {
    if (!queue_.empty() || (in_flight_ && in_flight_->deadline <= now)) expire_requests(now, effects, failed);
  }
  /// Sends the head of the queue if nothing is in flight and somebody to send it to is known.
  void send(Time now, std::optional<NodeId> leader, CorrelationId& next_correlation_id, Effects& effects) {
    if (!controller_ && look_up_at_ <= now) look_up(now, leader);
    if (!queue_.empty()) send_first(now, leader, next_correlation_id, effects);
  }

  [[nodiscard]] Time wake_at() const;

 private:
  struct InFlight {
    Request request;
    NodeId to;
    CorrelationId correlation_id;
    Time deadline{};
  };
  void expire_requests(Time now, Effects& effects, std::vector<Result>& failed);
  void send_first(Time now, std::optional<NodeId> leader, CorrelationId& next_correlation_id, Effects& effects);
  void retry(Time now);
  void look_up(Time now, std::optional<NodeId> leader);
  [[nodiscard]] Time connect_at() const;

  NodeId self_;
  Channel channel_;
  Duration give_up_after_;
  Duration request_timeout_;
  RequestFailed::Cause expiry_;
  RequestFailed::Cause attempt_expiry_;
  std::deque<Request> queue_;  // oldest first
  std::optional<InFlight> in_flight_;
  std::optional<NodeId> controller_;  // whom requests go to; none while that is being looked up
  bool served_ = false;               // it has answered since
  std::optional<NodeId> turned_to_;   // whom it turned to last, and when (`turned_`)
  Time turned_{};
  std::optional<NodeId> lost_;  // the controller whose connection was last dropped
  Time reconnect_at_{};         // not to that one before
  Time look_up_at_{};           // while there is no controller
};

}  // namespace kraft::node
