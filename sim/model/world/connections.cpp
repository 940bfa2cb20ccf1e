// The World's connections: TCP as far as a control plane can tell.
//
// What is modelled: a handshake that costs a round trip and is tried again (RFC 6298), a negotiation that costs another
// one, a refusal by a machine without the process, silence from a machine that is gone, order, bandwidth, FIN and RST
// after one latency, an end that stays open because it was never told, and the closing of idle connections.
//
// A cut swallows what would arrive while it lasts. Where packets can be lost, a Transfer takes over (transfers.cpp).
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::world {

// ---- what a process asks for ----------------------------------------------------------------------------------------

void World::request(NodeId from, NodeId to, PayloadRef payload, Channel channel) {
  Process& sender = running(from);
  const std::uint32_t index = network_.connection(from, to, channel);
  Connection& connection = network_[index];
  if (is_idle(connection)) close_idle(connection);
  switch (connection.state) {
    case Connection::Client::kClosed: open(index, std::move(payload)); break;
    case Connection::Client::kConnecting: connection.waiting.push_back(std::move(payload)); break;
    case Connection::Client::kEstablished:
      send(sender, {index, connection.generation}, Direction::kToServer, std::move(payload));
      break;
    case Connection::Client::kLost: break;  // written into a dead socket, as the process is about to hear
  }
}

/// Closing an idle connection has no effect until it is needed again, so it is done then and costs no event.
bool World::is_idle(const Connection& connection) const {
  const bool predates = connection.last_used <= aged_at_ && aged_at_ < now_;
  const Duration idle = now_ - connection.last_used + (predates ? age_ : Duration::zero());
  return idle >= connection.max_idle && connection.unanswered == 0 &&
         connection.state == Connection::Client::kEstablished;
}

void World::close_idle(Connection& connection) {
  connection.close_client(Connection::Client::kClosed);
  connection.close_server();
}

void World::open(std::uint32_t index, PayloadRef&& payload) {
  Connection& connection = network_[index];
  const ConnectionRef ref{index, ++connection.generation};
  connection.state = Connection::Client::kConnecting;
  network_.begin_flow(ref, Direction::kToServer);
  connection.waiting.push_back(std::move(payload));
  const bool needs_handshake = network_.profile().handshake;
  const Time sent = can_say_at(connection, Direction::kToServer);
  if (sent < connection.retry_at && (network_.policy(connection).fails_in_backoff || !needs_handshake)) {
    push(connection.retry_at, BackoffEnd{ref});
  } else if (needs_handshake) {
    connect(ref, std::max(sent, connection.retry_at));
  } else {
    open_at_once(ref);
  }
}

void World::open_at_once(ConnectionRef ref) {
  Connection& connection = network_[ref.index];
  const Process& server = at(connection.server);
  accept(ref);
  const bool is_refused = server.state == ProcessState::kDown;
  if (is_refused) connection.close_server();
  connection.dialled = {.address = server.address};
  const std::uint32_t failures = connection.failures;
  connected(ref);
  if (is_refused) connection.failures = failures;  // the backoff grows as it does with handshakes
}

void World::assume_connected(NodeId client, NodeId server, Channel channel) {
  const std::uint32_t index = network_.connection(client, server, channel);
  Connection& connection = network_[index];
  if (is_idle(connection)) close_idle(connection);
  if (connection.state != Connection::Client::kClosed) return;
  const ConnectionRef ref{index, ++connection.generation};
  network_.begin_flow(ref, Direction::kToServer);
  open_at_once(ref);
}

/// The server's end of the previous generation is open if its FIN has not arrived.
void World::accept(ConnectionRef ref) {
  constexpr std::size_t kMostReplaced = 8;
  Connection& connection = network_[ref.index];
  if (connection.server_generation != 0 && network_.policy(connection).serves_replaced) {
    if (connection.replaced.size() == kMostReplaced) connection.replaced.erase(connection.replaced.begin());
    connection.replaced.push_back(connection.server_generation);
  }
  connection.server_generation = ref.generation;
  network_.begin_flow(ref, Direction::kToClient);
}

bool World::is_served(NodeId server, NodeId client, Channel channel, std::uint32_t generation) const {
  const auto index = network_.find_connection(client, server, channel);
  return index && network_[*index].server_generation == generation;
}

void World::respond(NodeId from, NodeId to, PayloadRef payload, Channel channel, std::uint32_t generation) {
  Process& sender = running(from);
  const auto index = network_.find_connection(to, from, channel);
  if (!index) return;
  const std::uint32_t stands = network_[*index].server_generation;
  if (stands == 0 || (generation != 0 && generation != stands)) return;
  send(sender, {*index, stands}, Direction::kToClient, std::move(payload));
}

void World::disconnect(NodeId node, NodeId peer, Channel channel) {
  if (const auto index = network_.find_connection(node, peer, channel)) disconnect(*index);
}

bool World::disconnect_if_stale(NodeId node, NodeId peer, Channel channel) {
  const auto index = network_.find_connection(node, peer, channel);
  if (!index) return false;
  const Connection& connection = network_[*index];
  if (connection.state != Connection::Client::kEstablished || connection.both_open(connection.generation)) return false;
  disconnect(*index);
  return true;
}

ConnectionStatus World::connection_status(NodeId node, NodeId peer, Channel channel) const {
  const auto index = network_.find_connection(node, peer, channel);
  if (!index || is_idle(network_[*index])) return {};
  const Connection& connection = network_[*index];
  const bool is_ready = connection.state == Connection::Client::kEstablished;
  const auto is_stalled = [&](Direction direction) {
    const Transfer* const transfer = network_.find_transfer({*index, connection.generation}, direction);
    return transfer != nullptr && transfer->has_gap() && !transfer->is_abandoned();
  };
  const bool connects = connection.state == Connection::Client::kConnecting;
  return {.is_ready = is_ready,
          .is_connecting = connects,
          .is_negotiating = connects && connection.server_generation == connection.generation,
          .is_stalled = is_ready && (is_stalled(Direction::kToServer) || is_stalled(Direction::kToClient)),
          .retry_at = connection.retry_at};
}

void World::withdraw_unsent(NodeId node, NodeId peer, Channel channel) {
  if (const auto index = network_.find_connection(node, peer, channel)) network_[*index].waiting.clear();
}

void World::give_up(NodeId node, NodeId peer, Channel channel, Duration waited) {
  const auto index = network_.find_connection(node, peer, channel);
  if (!index) return;
  Connection& connection = network_[*index];
  if (connection.state == Connection::Client::kConnecting) {
    connection.waiting.clear();
  } else if (connection.stands_since + waited <= now_) {
    disconnect(*index);
  }
}

Time World::can_say_at(const Connection& connection, Direction direction) {
  Process& process = at(connection.sender(direction));
  return process.ready_at(serving(process, connection.channel), now_);
}

void World::disconnect(std::uint32_t index) {
  Connection& connection = network_[index];
  const Time departs = can_say_at(connection, Direction::kToServer);
  if (connection.client_open() && connection.server_generation == connection.generation) {
    send_fin({index, connection.generation}, Direction::kToServer, departs);
  }
  connection.abandoned = connection.generation;
  connection.close_client(Connection::Client::kClosed);
  network_.back_off(connection, now_);
}

// ---- making a connection --------------------------------------------------------------------------------------------

void World::connect(ConnectionRef ref, Time departs) {
  Connection& connection = network_[ref.index];
  const ChannelPolicy& policy = network_.policy(connection);
  const Backoff& limit = at(connection.client).limits.setup_timeout;
  if (!policy.is_kafka) {
    connection.setup_timeout = policy.connect_timeout;
  } else if (policy.setup_timeout_grows) {
    connection.setup_timeout = limit.draw(connection.failed_handshakes, connection.rng);
  } else {
    connection.setup_timeout = limit.nominal(0);
  }
  ++connection.failed_handshakes;  // until it succeeds
  connection.dialled = names_.look_up(resolver(connection.client), connection.server, departs);
  attempt_handshake({.connection = ref,
                     .sent = departs,
                     .retry_after = network_.profile().syn_retransmission_timeout,
                     .deadline = departs + connection.setup_timeout});
}

void World::attempt_handshake(Handshake attempt) {
  Connection& connection = network_[attempt.connection.index];
  network_.forget_last_damage();
  const Duration there = network_.packet_latency(connection, Direction::kToServer);
  const Duration back = network_.packet_latency(connection, Direction::kToClient);
  const Time answered = attempt.sent + there + back + network_.connect_delay(connection);
  if (const Duration delay = network_.last_damage().delay; delay > Duration{}) {
    note_damage(connection, attempt.sent, std::min(attempt.sent + delay, attempt.deadline), /*is_delay=*/true);
  }
  if (answered <= attempt.deadline) {
    push(answered, attempt);
  } else {
    push(attempt.deadline, ConnectTimedOut{attempt.connection});
  }
}

bool World::is_connecting(ConnectionRef ref) const {
  const Connection& connection = network_[ref.index];
  return connection.state == Connection::Client::kConnecting && connection.generation == ref.generation;
}

bool World::handle(Handshake& attempt) {
  if (!is_connecting(attempt.connection) || park(attempt)) return false;
  Connection& connection = network_[attempt.connection.index];
  const Process& server = at(connection.server);
  const auto note_failure = [&](NameProblem problem, Time until) {
    if (server.state == ProcessState::kDown && !server.start_wanted) return;  // the attempt would have failed anyway
    name_failures_.push_back({now_, until, connection.client, connection.server, problem});
  };
  if (!connection.dialled.address) {
    remark("unknown host");
    if (server.state != ProcessState::kDown || server.start_wanted) {
      note_dropped(connection, Direction::kToServer, now_, std::max(now_, connection.dialled.expires));
    }
    note_failure(NameProblem::kUnresolved, std::max(now_, connection.dialled.expires));
    return lose_client(attempt.connection);
  }
  const bool has_moved = connection.dialled.address != server.address;
  if (has_moved) {
    const Time next_attempt = std::min(attempt.sent + attempt.retry_after, attempt.deadline);
    note_failure(NameProblem::kOldAddress, std::max({now_, next_attempt, connection.dialled.expires}));
  }
  if (has_moved || network_.is_cut(connection, Direction::kToServer) ||
      network_.is_cut(connection, Direction::kToClient) ||
      !server.machine_up || network_.loses_handshake(connection)) {
    remark("no answer");
    attempt.sent = std::max(now_, attempt.sent + attempt.retry_after);
    note_dropped(connection, Direction::kToServer, now_, std::min(attempt.sent, attempt.deadline));
    if (++attempt.retransmissions > network_.profile().syn_linear_timeouts) attempt.retry_after *= 2;
    attempt_handshake(attempt);
    return false;
  }
  if (server.state == ProcessState::kDown || !server.listening) {
    remark("refused");
    return lose_client(attempt.connection);
  }
  // The kernel of a paused process accepts; what comes after that is the process's own work.
  connection.failed_handshakes = 0;
  accept(attempt.connection);
  const ChannelPolicy& policy = network_.policy(connection);
  return policy.is_kafka && policy.negotiates ? negotiate(attempt.connection) : connected(attempt.connection);
}

/// ApiVersions takes a round trip and its processing time, counted from when the server's process runs.
bool World::negotiate(ConnectionRef ref) {
  Connection& connection = network_[ref.index];
  const Process& server = at(connection.server);
  network_.forget_last_damage();
  const Duration there = network_.negotiation_latency(connection, Direction::kToServer);
  const Duration back = network_.negotiation_latency(connection, Direction::kToClient);
  if (const Duration delay = network_.last_damage().delay; delay > Duration{}) {
    note_damage(connection, now_, now_ + delay, /*is_delay=*/true);
  }
  if (server.state == ProcessState::kPaused) note_paused(server, connection.client, connection.channel);
  const Duration processing = network_.profile().negotiation.sample(connection.rng);
  const Time done = std::max(now_, server.paused_until) + there + processing + back;
  if (done == now_) return connected(ref);
  push(done, ConnectDone{ref});
  return false;
}

/// Their ConnectDone is due after the pause's original end, and will find nothing left to do.
void World::resume_negotiations(NodeId server) {
  for (std::uint32_t index = 0; index < network_.connection_count(); ++index) {
    const Connection& connection = network_[index];
    const ConnectionRef ref{index, connection.generation};
    if (connection.server == server && is_connecting(ref) && connection.both_open(ref.generation)) {
      push(now_, ConnectDone{ref});
    }
  }
}

bool World::handle(ConnectDone& done) {
  if (!is_connecting(done.connection)) return false;
  const Connection& connection = network_[done.connection.index];
  const Process& server = at(connection.server);
  if (connection.server_generation != done.connection.generation) {
    // The server died meanwhile. If it left a kernel behind, a reset is under way; otherwise nobody will ever answer.
    remark("no answer");
    push(now_ + connection.setup_timeout, ConnectTimedOut{done.connection});
    return false;
  }
  if (server.state == ProcessState::kPaused) {
    remark("waits");
    push(server.paused_until, done);
    return false;
  }
  return connected(done.connection);
}

bool World::handle(ConnectTimedOut& attempt) {
  return is_connecting(attempt.connection) &&
         lose_client(attempt.connection, network_[attempt.connection.index].setup_timeout);
}

bool World::handle(BackoffEnd& end) {
  if (!is_connecting(end.connection)) return false;
  if (network_.policy(network_[end.connection.index]).fails_in_backoff) return tell_lost(end.connection);
  open_at_once(end.connection);
  return false;
}

bool World::connected(ConnectionRef ref) {
  Connection& connection = network_[ref.index];
  connection.state = Connection::Client::kEstablished;
  connection.stands_since = connection.last_used = now_;
  connection.failures = connection.unanswered = 0;
  Process& client = at(connection.client);
  if (const ChannelPolicy& policy = network_.policy(connection); policy.is_kafka && network_.profile().handshake) {
    connection.max_idle = std::min({policy.max_idle, client.limits.max_idle, at(connection.server).limits.max_idle});
  }
  for (PayloadRef& payload : connection.waiting) send(client, ref, Direction::kToServer, std::move(payload));
  connection.waiting.clear();
  return false;
}

// ---- messages -------------------------------------------------------------------------------------------------------

void World::send(Process& sender, ConnectionRef ref, Direction direction, PayloadRef&& payload) {
  Connection& connection = network_[ref.index];
  if (direction == Direction::kToServer) ++connection.unanswered;
  Deliver message{.connection = ref,
                  .direction = direction,
                  .boot = sender.boot(),
                  .departs = sender.ready_at(serving(sender, connection.channel), now_),
                  .payload = std::move(payload)};
  connection.flow(reverse(direction)).note_reply(message.departs);
  Flow& flow = connection.flow(direction);
  if (flow.has_transfer || network_.can_drop(connection)) return write_to_transfer(std::move(message));
  Time leaves = message.departs;
  if (message.payload->is_stream()) {
    const std::optional<Time> paced = network_.pace(connection, direction, leaves, message.payload->stream());
    if (!paced) return write_to_transfer(std::move(message));
    leaves = *paced;
  }
  const Stream size = network_.needs_size(connection) ? message.payload->stream() : Stream{};
  const Network::Arrival arrival = network_.transmit(connection, flow, direction, leaves, size);
  if (network_.is_damaged(connection, direction)) apply_damage(connection, message, arrival);
  push(arrival.at, std::move(message));
}

void World::apply_damage(const Connection& connection, const Deliver& message, Network::Arrival arrival) {
  note_delay(connection, message.direction, arrival.at);
  if (!arrival.copy_at) return;
  Deliver copy = message;
  copy.duplicate = true;
  push(*arrival.copy_at, std::move(copy));
}

bool World::gets_through(Deliver& message) {
  if (message.duplicate) {
    remark("a duplicate, dropped");
    return false;
  }
  Connection& connection = network_[message.connection.index];
  const NodeId from = connection.sender(message.direction);
  if (!at(from).departed(message.boot, message.departs)) {
    remark("never sent");
    return false;
  }
  if (!message.arrived && needs_transfer(message.connection, message.direction)) {
    adopt(std::move(message));
    return false;
  }
  if (!connection.accepts(message.direction, message.connection.generation)) {
    refuse(message.connection, message.direction);
    return false;
  }
  if (!connection.receiver_open(message.direction, message.connection.generation)) remark("on a replaced connection");
  return true;
}

bool World::handle(Deliver& message) {
  Connection& connection = network_[message.connection.index];
  const NodeId from = connection.sender(message.direction);
  Process& receiver = at(connection.receiver(message.direction));
  // Nearly every message finds both ends open and no fault, and then needs none of the case analysis.
  const bool is_routine = !message.duplicate && connection.both_open(message.connection.generation) &&
                          at(from).departed(message.boot, message.departs) && receiver.machine_up &&
                          !network_.can_drop(connection) && !connection.flow(message.direction).has_transfer;
  if (!is_routine && !gets_through(message)) return false;
  connection.last_used = now_;
  if (message.direction == Direction::kToClient && connection.unanswered > 0) --connection.unanswered;
  Thread& thread = serving(receiver, connection.channel);
  Arrived arrived{receiver.node, from, std::move(message.payload), connection.channel, message.connection.generation,
                  now_};
  if (receiver.is_idle(thread, now_)) return begin_turn(receiver, thread, std::move(arrived));
  if (receiver.state == ProcessState::kPaused) note_paused(receiver, from, connection.channel);
  const ConnectionRef of_client = message.direction == Direction::kToClient ? message.connection : ConnectionRef{};
  return offer(receiver, thread, {.event = current_, .what = std::move(arrived), .connection = of_client});
}

// ---- losing a connection --------------------------------------------------------------------------------------------

void World::send_fin(ConnectionRef ref, Direction direction, Time departs) {
  Connection& connection = network_[ref.index];
  if (connection.flow(direction).has_transfer || network_.can_drop(connection)) {
    write_to_transfer({.connection = ref, .direction = direction, .departs = departs, .payload = {}});
  } else {
    send_reset(ref, direction, departs, Reset::Kind::kFin);
  }
}

void World::send_reset(ConnectionRef ref, Direction direction, Time departs, Reset::Kind kind) {
  Connection& connection = network_[ref.index];
  const Time behind_data = connection.flow(direction).last_arrival + Duration(1);
  const Duration latency = network_.packet_latency(connection, direction);
  push(std::max(departs + latency, behind_data), Reset{ref, direction, kind, departs});
}

bool World::handle(Reset& reset) {
  const ConnectionRef ref = reset.connection;
  Connection& connection = network_[ref.index];
  if (reset.kind == Reset::Kind::kFin && connection.accepts(reset.direction, ref.generation) &&
      needs_transfer(ref, reset.direction)) {
    adopt({.connection = ref, .direction = reset.direction, .departs = reset.departs, .payload = {}});
    return false;
  }
  if (reset.kind == Reset::Kind::kReset &&
      (is_silent(ref, reset.direction) || network_.loses(connection, reset.direction))) {
    remark("lost");
    return false;
  }
  if (Transfer* const own = network_.find_transfer(ref, reverse(reset.direction))) own->abandon();
  if (connection.receiver_open(reset.direction, ref.generation)) return close_receiver(ref, reset.direction);
  if (reset.direction == Direction::kToServer) std::erase(connection.replaced, ref.generation);
  remark("lost");
  return false;
}

bool World::close_receiver(ConnectionRef ref, Direction direction) {
  if (direction == Direction::kToClient) return lose_client(ref);
  Connection& connection = network_[ref.index];
  connection.close_server();
  Process& server = at(connection.server);
  return offer(server, serving(server, connection.channel),
               {.event = current_,
                .what = ConnectionLost{connection.server, connection.client, /*as_client=*/false, connection.channel}});
}

bool World::lose_client(ConnectionRef ref, std::optional<Duration> timed_out) {
  network_.back_off(network_[ref.index], now_);
  return tell_lost(ref, timed_out);
}

bool World::tell_lost(ConnectionRef ref, std::optional<Duration> timed_out) {
  Connection& connection = network_[ref.index];
  const bool was_established = connection.state == Connection::Client::kEstablished;
  connection.close_client(Connection::Client::kLost);
  Process& client = at(connection.client);
  return offer(client, serving(client, connection.channel),
               {.event = current_,
                .what = ConnectionLost{connection.client, connection.server, /*as_client=*/true, connection.channel,
                                       timed_out, was_established},
                .connection = ref});
}

void World::stop_serving(ThreadOf thread) {
  close_connections(thread.node, /*silently=*/false, done_at(thread), thread.thread);
}

void World::close_connections(NodeId node, bool silently, Time departs, std::optional<ThreadNumber> only) {
  const Process& process = at(node);
  const Time sent_until = process.state == ProcessState::kDown ? process.ends[process.boot() - 1] : kraft::kNever;
  const auto close = [&](ConnectionRef ref, Direction direction) {
    if (Transfer* const transfer = network_.find_transfer(ref, direction)) transfer->discard_after(sent_until);
    if (!silently) send_fin(ref, direction, departs);
  };
  for (std::uint32_t index = 0; index < network_.connection_count(); ++index) {
    Connection& connection = network_[index];
    if (connection.client != node && connection.server != node) continue;
    if (only && served_by_[connection.channel] != *only) continue;
    if (is_idle(connection)) close_idle(connection);
    const ConnectionRef client_end{index, connection.generation};
    const ConnectionRef server_end{index, connection.server_generation};
    if (connection.client == node) {
      const bool server_knows = connection.client_open() && connection.server_generation == connection.generation;
      if (server_knows) close(client_end, Direction::kToServer);
      connection.abandoned = connection.generation;
      connection.close_client(Connection::Client::kClosed);
      connection.failures = connection.failed_handshakes = 0;
      connection.retry_at = Time{};
    }
    if (connection.server == node) {
      if (server_end.generation != 0) close(server_end, Direction::kToClient);
      connection.replaced.clear();
      connection.close_server();
    }
  }
}

}  // namespace kraftsim::world
