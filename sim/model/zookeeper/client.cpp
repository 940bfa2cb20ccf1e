// SendThread.run as `loop`, and the transitions between its states. Every entry ends in `loop`, as every wake-up of the
// thread does.
#include "sim/model/zookeeper/client.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using namespace std::chrono_literals;
using kraft::kNever;

namespace {

constexpr Duration kMaxSendPingInterval = 10s;
constexpr Duration kCleanupSleep = 100ms;     // ClientCnxnSocketNIO.cleanup, after every lost socket
constexpr Duration kReconnectSleep = 1000ms;  // at most; SendThread.startConnect, once a server has accepted a socket
constexpr Duration kSpinDelay = 1000ms;       // StaticHostProvider.next, after a full round of the hosts

}  // namespace

Client::Client(std::int32_t slot, std::vector<NodeId> hosts, Duration session_timeout, kraft::Rng rng)
    : slot_(slot), hosts_(std::move(hosts)), timeout_(session_timeout), rng_(rng) {
  ENSURE(!hosts_.empty());
  rng_.shuffle(hosts_);
}

void Client::start(Time now, ClientEffects& fx) {
  ENSURE(state_ == State::kIdle);
  connect(now, fx);
}

// ---- connecting ----

void Client::sleep_before_connect(Time now) {
  host_ = (host_ + 1) % hosts_.size();
  state_ = State::kSleeping;
  wake_at_ = now + kCleanupSleep;
  if (!is_first_connect_) wake_at_ += rng_.between(Duration::zero(), kReconnectSleep);
  if (host_ == last_host_) wake_at_ += kSpinDelay;
}

void Client::connect(Time now, ClientEffects& fx) {
  state_ = State::kConnecting;
  last_heard_ = now;
  open_socket(now, fx);
  if (closing_) submit(now, CloseSession{}, fx);
  loop(now, fx);
}

void Client::repeat_attempt(Time now, ClientEffects& fx) {
  ENSURE(state_ == State::kConnecting && pending_.empty());
  open_socket(now, fx);
}

void Client::open_socket(Time now, ClientEffects& fx) {
  socket_ = (std::int64_t{slot_} << 32U) | ((socket_ + 1) & 0xffffffff);
  send(now, kraft::share<Message>(ConnectRequest{socket_, session_, timeout_, last_zxid_}), fx);
}

void Client::connected(Time now, const ConnectResponse& response, ClientEffects& fx) {
  if (response.timeout == Duration::zero()) {
    fx.reasons.push_back(reasons::rejected_by_server(Error::kSessionExpired, server()));
    end(fx);
    fx.events.push_back(ClientExpired{});
    return;
  }
  const bool new_session = session_ == kNoSession;
  state_ = State::kConnected;
  session_ = response.session;
  timeout_ = response.timeout;
  last_host_ = host_;
  if (!watches_.empty()) {
    SetWatches again{.socket = socket_, .since = last_zxid_};
    for (const auto& [watch, existed] : watches_) again.watches.push_back({watch, existed});
    send(now, kraft::share<Message>(std::move(again)), fx);
  }
  fx.events.push_back(ClientConnected{new_session});
}

void Client::lose_socket(Time now, cluster::Reason reason, ClientEffects& fx) {
  fx.reasons.push_back(std::move(reason));
  if (closing_) {
    end(fx);
    fx.events.push_back(ClientClosed{});
    return;
  }
  fx.closed.emplace_back(hosts_[host_], socket_);
  const bool was_connected = state_ == State::kConnected;
  std::deque<Pending> lost;
  lost.swap(pending_);
  sleep_before_connect(now);
  if (was_connected) fx.events.push_back(ClientDisconnected{});
  for (const Pending& request : lost) fx.events.push_back(ClientLost{request.xid});
}

void Client::end(ClientEffects& fx) {
  fx.closed.emplace_back(hosts_[host_], socket_);
  state_ = State::kIdle;
  wake_at_ = kNever;
  pending_.clear();
  watches_.clear();
}

// ---- what happens ----

void Client::receive(Time now, const Packet& packet, ClientEffects& fx) {
  if (server() == NodeId(-1)) return;
  if (const auto* response = get_if<ConnectResponse>(&packet)) {
    if (response->socket != socket_ || state_ != State::kConnecting) return;
    is_first_connect_ = false;
    last_heard_ = now;
    connected(now, *response, fx);
  } else if (const auto* closed = get_if<SocketClosed>(&packet)) {
    if (closed->socket == socket_) connection_lost(now, {.node = NodeId(-1), .peer = server()}, fx);
  } else if (const auto* pong = get_if<Pong>(&packet)) {
    if (pong->socket != socket_) return;
    last_heard_ = now;
  } else if (const auto* event = get_if<WatchEvent>(&packet)) {
    if (event->socket != socket_) return;
    last_heard_ = now;
    if (watches_.erase(event->watch) > 0) fx.events.push_back(ClientWatched{event->watch});
  } else if (const auto* reply = get_if<ClientReply>(&packet)) {
    if (reply->socket != socket_) return;
    last_heard_ = now;
    replied(now, *reply, fx);
  } else {
    ENSURE(false, "no client gets such a packet");
  }
  loop(now, fx);
}

void Client::replied(Time now, const ClientReply& reply, ClientEffects& fx) {
  ENSURE(!pending_.empty());
  const Pending request = pending_.front();
  pending_.pop_front();
  ENSURE_EQ(request.xid, reply.xid, "answers come in the order of requests");
  last_zxid_ = std::max(last_zxid_, reply.zxid);
  if (const std::optional<Read>& read = request.watching) {
    const bool existed = reply.result.error == Error::kNone;
    const WatchKind kind = read->what == Read::What::kChildren ? WatchKind::kChildren : WatchKind::kNode;
    if (existed || read->what == Read::What::kExists) watches_[{kind, read->path}] = existed;
  }
  if (request.closes) {
    end(fx);
    fx.events.push_back(ClientClosed{});
  } else if (reply.result.error == Error::kSessionMoved) {
    lose_socket(now, reasons::rejected_by_server(Error::kSessionMoved, server()), fx);
  } else {
    fx.events.push_back(ClientReplied{request.xid, &reply.result});
  }
}

void Client::connection_lost(Time now, const world::ConnectionLost& lost, ClientEffects& fx) {
  if (server() != lost.peer) return;
  if (lost.was_established) is_first_connect_ = false;
  lose_socket(now, reasons::server_unreachable(lost.peer, std::nullopt), fx);
}

void Client::timer(Time now, ClientEffects& fx) {
  if (wake_at_ > now) return;
  if (state_ == State::kSleeping) {
    connect(now, fx);
  } else {
    loop(now, fx);
  }
}

std::int64_t Client::submit(Time now, Request request, ClientEffects& fx) {
  ENSURE(can_submit());
  const std::int64_t xid = next_xid_++;
  pending_.push_back({.xid = xid, .closes = holds_alternative<CloseSession>(request)});
  if (const auto* read = get_if<Read>(&request); read != nullptr && read->watch) pending_.back().watching = *read;
  send(now, kraft::share<Message>(ClientRequest{socket_, xid, std::move(request)}), fx);
  loop(now, fx);
  return xid;
}

void Client::close(Time now, ClientEffects& fx) {
  closing_ = true;
  if (can_submit()) submit(now, CloseSession{}, fx);
  if (state_ == State::kIdle) fx.events.push_back(ClientClosed{});
}

void Client::send(Time now, MessageRef message, ClientEffects& fx) {
  last_sent_ = now;
  fx.sends.emplace_back(hosts_[host_], std::move(message));
}

void Client::loop(Time now, ClientEffects& fx) {
  if (server() == NodeId(-1)) return;
  const auto hosts = static_cast<std::int64_t>(hosts_.size());
  const Duration patience = is_connected() ? timeout_ * 2 / 3 : timeout_ / hosts;
  Duration sleep = patience - (now - last_heard_);
  if (sleep <= Duration::zero()) {
    is_first_connect_ = false;  // exact if the server's kernel accepted the socket, which is not known here
    lose_socket(now, reasons::server_unreachable(server(), patience), fx);
    return;
  }
  if (is_connected()) {
    const Duration idle = now - last_sent_;
    // The second less is there so that a ping is not missed by a hair (ClientCnxn's comment: a race).
    Duration to_next_ping = patience / 2 - idle - (idle > 1000ms ? 1000ms : 0ms);
    if (aligned_at_ != kraft::kNever) to_next_ping = std::min(to_next_ping, aligned_at_ - now);
    if (aligned_at_ <= now) aligned_at_ = kraft::kNever;
    if (to_next_ping <= Duration::zero() || idle > kMaxSendPingInterval) {
      send(now, kraft::share<Message>(Ping{socket_}), fx);
    } else {
      sleep = std::min(sleep, to_next_ping);
    }
  }
  wake_at_ = now + sleep;
}

}  // namespace kraftsim::zookeeper
