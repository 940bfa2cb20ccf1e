// A socket's number names its client: slot = session number * clients + index. So an answer to a session that has
// since expired finds its client, which ignores it.
#include "sim/model/zookeeper/plain_sessions.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"

namespace kraftsim::zookeeper {

namespace {

Client make_client(NodeId node, std::int32_t slot, const std::vector<NodeId>& servers, Duration timeout,
                   std::uint64_t seed) {
  const auto stream = kraft::Rng::stream(seed, node.value() * 1'000'000LL + slot, "zookeeper.client");
  return {slot, servers, timeout, stream};
}

}  // namespace

PlainSessions::PlainSessions(NodeId node, const std::vector<cluster::ZookeeperClients>& groups,
                             std::vector<NodeId> servers, Duration session_timeout, std::uint64_t seed)
    : node_(node), servers_(std::move(servers)), session_timeout_(session_timeout), seed_(seed) {
  for (const cluster::ZookeeperClients& group : groups) {
    for (std::int32_t i = 0; i < group.count; ++i) {
      const auto slot = static_cast<std::int32_t>(clients_.size());
      clients_.push_back(make_client(node_, slot, servers_, session_timeout_, seed_));
      writers_.push_back({.every = group.writes_every});
    }
  }
  opened_.resize(clients_.size());
  deadlines_.resize(2 * clients_.size(), kraft::kNever);
  is_connected_.resize(clients_.size());
}

void PlainSessions::start(Time now, Effects& fx) {
  for (std::size_t i = 0; i < clients_.size(); ++i) open(now, i, fx);
}

void PlainSessions::open(Time now, std::size_t index, Effects& fx) {
  const auto slot = opened_[index]++ * static_cast<std::int32_t>(clients_.size()) + static_cast<std::int32_t>(index);
  clients_[index] = make_client(node_, slot, servers_, session_timeout_, seed_);
  ClientEffects client;
  clients_[index].start(now, client);
  absorb(now, index, client, fx);
}

void PlainSessions::absorb(Time now, std::size_t index, ClientEffects& client, Effects& fx) {
  for (auto& [server, message] : client.sends) fx.request(server, std::move(message));
  for (const auto& [server, socket] : client.closed) {
    // The shared connection is closed with the last socket on it.
    if (std::ranges::any_of(clients_, [&, s = server](const Client& other) { return other.server() == s; })) {
      fx.request(server, SocketClosed{socket});
    } else {
      fx.disconnect(server, cluster::channel::kSession);
    }
  }
  for (const ClientEvent& event : client.events) {
    Writer& writer = writers_[index];
    if (holds_alternative<ClientExpired>(event)) {
      ++expired_;
      open(now, index, fx);
    } else if (holds_alternative<ClientConnected>(event)) {
      // Their turns are spread over the first interval.
      if (writer.every) writer.next = now + *writer.every * static_cast<std::int64_t>(index) / std::ssize(clients_);
    } else if (holds_alternative<ClientDisconnected>(event)) {
      writer.next = kraft::kNever;
    } else if (const auto* reply = get_if<ClientReplied>(&event)) {
      writer.next = now + *writer.every;
      // The znode may be there from a write whose answer was lost.
      const bool written = reply->result->error == Error::kNone;
      writer.has_written = writer.has_written || written || reply->result->error == Error::kNodeExists;
      if (written) fx.observe(node_, cluster::SessionWrote{now - writer.asked});
    }
  }
  update_summary(index);
}

void PlainSessions::update_summary(std::size_t index) {
  const bool is_connected = clients_[index].is_connected();
  if (is_connected != is_connected_[index]) {
    is_connected_[index] = is_connected;
    connected_ = is_connected ? connected_ + 1 : connected_ - 1;
  }
  std::size_t node = clients_.size() + index;
  deadlines_[node] = std::min(clients_[index].wake_at(), writers_[index].next);
  for (node /= 2; node > 0; node /= 2) deadlines_[node] = std::min(deadlines_[2 * node], deadlines_[2 * node + 1]);
}

void PlainSessions::write(Time now, std::size_t index, Effects& fx) {
  Writer& writer = writers_[index];
  writer.next = kraft::kNever;
  writer.asked = now;
  const Path offset{Path::Kind::kOffset, static_cast<std::int32_t>(index)};
  const auto data = kraft::share<Data>(NoData{});
  const Change change = writer.has_written ? Change(SetData{offset, data}) : Change(Create{offset, data});
  ClientEffects client;
  clients_[index].submit(now, Write{{change}}, client);
  absorb(now, index, client, fx);
}

void PlainSessions::receive(Time now, const Packet& packet, std::int64_t socket, Effects& fx) {
  const auto index = static_cast<std::size_t>(socket >> 32U) % clients_.size();
  ClientEffects client;
  clients_[index].receive(now, packet, client);
  absorb(now, index, client, fx);
}

void PlainSessions::connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx) {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    ClientEffects client;
    clients_[i].connection_lost(now, lost, client);
    absorb(now, i, client, fx);
  }
}

/// A real client's next attempt has its own DNS lookup and handshake. The shared connection would keep an old address
/// or a long retransmission backoff for as long as attempts overlap, so it is replaced once per connect timeout.
void PlainSessions::replace_if_obstructed(const world::World& world, NodeId server, Effects& fx) {
  const Time now = world.local_now(node_);
  const world::ConnectionStatus status = world.connection_status(node_, server, cluster::channel::kSession);
  if ((!status.is_connecting && !status.is_stalled) || now < replace_after_[server]) return;
  const auto has_session_there = [&](const Client& each) { return each.server() == server && each.is_connected(); };
  if (std::ranges::any_of(clients_, has_session_there)) return;
  replace_after_[server] = now + session_timeout_ / std::ssize(servers_);
  fx.disconnect(server, cluster::channel::kSession);
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    if (clients_[i].server() != server) continue;
    ClientEffects client;
    clients_[i].repeat_attempt(now, client);
    absorb(now, i, client, fx);
  }
}

void PlainSessions::timer(const world::World& world, Effects& fx) {
  const Time now = world.local_now(node_);
  const std::size_t clients = clients_.size();
  for (std::size_t i = 0; i < clients && wake_at() <= now; ++i) {
    if (deadlines_[clients + i] > now) continue;
    if (writers_[i].next <= now) write(now, i, fx);
    if (clients_[i].wake_at() > now) continue;
    ClientEffects client;
    clients_[i].timer(now, client);
    absorb(now, i, client, fx);
    for (const auto& [server, socket] : client.closed) replace_if_obstructed(world, server, fx);
  }
}

}  // namespace kraftsim::zookeeper
