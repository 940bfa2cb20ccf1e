// Connections are few, so they are scanned and not indexed. Whoever changes the state of one opens it first: nothing of
// an earlier state survives.
#include "core/raft/request_manager.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraft::raft {

RequestManager::RequestManager(const std::vector<NodeId>& bootstrap_servers, Duration request_timeout,
                               Duration retry_backoff, Time start)
    : request_timeout_(request_timeout), retry_backoff_(retry_backoff), last_id_(nanos(start)) {
  for (const NodeId peer : bootstrap_servers) connections_.push_back({.peer = peer, .is_bootstrap = true});
}

void RequestManager::reset_all() {
  for (Connection& connection : connections_) open(connection);
}

CorrelationId RequestManager::on_send(NodeId peer, Time now) {
  Connection* connection = find(peer);
  if (connection == nullptr) connection = &connections_.emplace_back(Connection{.peer = peer});
  ENSURE(connection->state == State::kReady, "one request in flight per destination");
  last_id_ += 1;
  connection->state = State::kAwaiting;
  connection->in_flight = last_id_;
  set_until(*connection, now + request_timeout_);
  connection->last_asked = last_id_;
  connection->last_due = connection->until;
  connection->first_due = std::min(connection->first_due, connection->last_due);
  return last_id_;
}

bool RequestManager::on_answer(NodeId peer, CorrelationId id) {
  Connection* connection = find(peer);
  if (connection != nullptr && connection->first_due != kNever) {
    connection->first_due = id < connection->last_asked ? connection->last_due : kNever;
  }
  return expects(connection, id);
}

void RequestManager::on_response(NodeId peer, CorrelationId id, bool success, Time now) {
  Connection* connection = find(peer);
  if (!expects(connection, id)) return;
  if (success) {
    open(*connection);
  } else {
    back_off(*connection, now, State::kBackingOff);
  }
}

void RequestManager::on_disconnect(NodeId peer, Time now) {
  Connection* connection = find(peer);
  if (connection == nullptr) return;
  connection->first_due = kNever;
  if (connection->state == State::kAwaiting) back_off(*connection, now, State::kFailed);
}

void RequestManager::expire_connections(Time now, std::vector<NodeId>& timed_out) {
  next_expiry_ = kNever;
  for (Connection& connection : connections_) {
    if (std::min(connection.until, connection.first_due) <= now) open(connection);
    if (connection.first_due <= now) {
      timed_out.push_back(connection.peer);
      connection.first_due = kNever;
    }
    next_expiry_ = std::min(next_expiry_, std::min(connection.until, connection.first_due));
  }
}

bool RequestManager::is_ready(NodeId peer) const {
  const Connection* connection = find(peer);
  return connection == nullptr || connection->state == State::kReady;
}

bool RequestManager::has_failed(NodeId peer) const {
  const Connection* connection = find(peer);
  return connection != nullptr && connection->state == State::kFailed;
}

bool RequestManager::is_expected(NodeId peer, CorrelationId id) const { return expects(find(peer), id); }

bool RequestManager::expects(const Connection* connection, CorrelationId id) {
  return connection != nullptr && connection->state == State::kAwaiting && connection->in_flight == id;
}

bool RequestManager::is_bootstrap(NodeId peer) const {
  const Connection* connection = find(peer);
  return connection != nullptr && connection->is_bootstrap;
}

bool RequestManager::has_any_in_flight() const {
  return std::ranges::find(connections_, State::kAwaiting, &Connection::state) != connections_.end();
}

std::optional<NodeId> RequestManager::random_ready(Rng& rng, const Peers& others) const {
  Peers ready;
  for (const Connection& connection : connections_) {
    if (connection.is_bootstrap && connection.state == State::kReady) ready.push_back(connection.peer);
  }
  for (const NodeId peer : others) {
    const Connection* known = find(peer);
    if (known == nullptr || (!known->is_bootstrap && known->state == State::kReady)) ready.push_back(peer);
  }
  if (ready.empty()) return std::nullopt;
  return ready[static_cast<std::size_t>(rng.below(ready.size()))];
}

Time RequestManager::deadline() const {
  if (next_expiry_ == kNever) return kNever;
  Time earliest = kNever;
  for (const Connection& connection : connections_) earliest = std::min(earliest, connection.until);
  return earliest;
}

const RequestManager::Connection* RequestManager::find(NodeId peer) const {
  const auto connection = std::ranges::find(connections_, peer, &Connection::peer);
  return connection == connections_.end() ? nullptr : &*connection;
}

RequestManager::Connection* RequestManager::find(NodeId peer) {
  const auto connection = std::ranges::find(connections_, peer, &Connection::peer);
  return connection == connections_.end() ? nullptr : &*connection;
}

void RequestManager::back_off(Connection& connection, Time now, State why) {
  open(connection);
  connection.state = why;
  set_until(connection, now + retry_backoff_);
}

void RequestManager::set_until(Connection& connection, Time until) {
  connection.until = until;
  next_expiry_ = std::min(next_expiry_, until);
}

}  // namespace kraft::raft
