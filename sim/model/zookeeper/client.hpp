// Client: ZooKeeper's client library (ClientCnxn and its SendThread), one session of it.
//
// Pings, time-outs and reconnects follow SendThread's loop: it looks at the clock when something arrives or when the
// sleep that it computed is over, and at no other time. So an idle client of time-out T pings every T/3, not earlier,
// though the formula lets a loop that is woken in its last second do so then. A session is never declared expired on
// this side: only a server says so, at a reconnect. It must not know what the requests are for.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/zookeeper/packet.hpp"

namespace kraftsim::zookeeper {

struct ClientConnected {
  bool new_session = false;
};
struct ClientDisconnected {};
/// The end of this client; its owner makes another.
struct ClientExpired {};
struct ClientClosed {};
struct ClientReplied {
  std::int64_t xid = 0;
  const Result* result = nullptr;  // in the packet that was passed to Client::receive
};
/// CONNECTIONLOSS: nobody knows whether the request was carried out.
struct ClientLost {
  std::int64_t xid = 0;
};
struct ClientWatched {
  Watch watch;
};
using ClientEvent = kraft::Variant<ClientConnected, ClientDisconnected, ClientExpired, ClientClosed, ClientReplied,
                                   ClientLost, ClientWatched>;

struct ClientEffects {
  boost::container::small_vector<std::pair<NodeId, MessageRef>, 2> sends;
  std::vector<std::pair<NodeId, std::int64_t>> closed;  // sockets to close, after the sends
  boost::container::small_vector<ClientEvent, 2> events;
  std::vector<cluster::Reason> reasons;
};

class Client {
 public:
  /// `slot` tells the clients of one node apart. The hosts are shuffled, as StaticHostProvider does.
  Client(std::int32_t slot, std::vector<NodeId> hosts, Duration session_timeout, kraft::Rng rng);

  void start(Time now, ClientEffects& fx);
  /// Packets for other sockets are ignored.
  void receive(Time now, const Packet& packet, ClientEffects& fx);
  void connection_lost(Time now, const world::ConnectionLost& lost, ClientEffects& fx);
  void timer(Time now, ClientEffects& fx);
  /// Repeats the connection attempt on a new socket, without restarting its timeout. No request may be pending.
  void repeat_attempt(Time now, ClientEffects& fx);
  /// While connected, or on the heels of the request to connect. Returns the request's xid.
  std::int64_t submit(Time now, Request request, ClientEffects& fx);
  /// ClientCnxn.close: sends CloseSession on the current connection or connection attempt, and makes no further
  /// attempt. Ends with ClientClosed or ClientExpired.
  void close(Time now, ClientEffects& fx);
  /// Of an idle client; zero unless it is connected.
  [[nodiscard]] Duration ping_interval() const { return is_connected() ? timeout_ / 3 : Duration::zero(); }
  /// The ping from which the following ones count.
  [[nodiscard]] Time ping_at() const {
    return aligned_at_ != kraft::kNever ? aligned_at_ : last_sent_ + ping_interval();
  }
  /// Sends an additional ping at `at`, from which the following ones count. The client must be connected.
  void align_pings(Time at) {
    aligned_at_ = at;
    wake_at_ = std::min(wake_at_, at);
  }

  [[nodiscard]] Time wake_at() const { return wake_at_; }
  [[nodiscard]] bool is_connected() const { return state_ == State::kConnected; }
  [[nodiscard]] bool can_submit() const { return state_ == State::kConnecting || state_ == State::kConnected; }
  [[nodiscard]] SessionId session() const { return session_; }
  /// The server that the present socket is to, or is being made to; -1: none.
  [[nodiscard]] NodeId server() const { return can_submit() ? hosts_[host_] : NodeId(-1); }
  [[nodiscard]] std::int64_t socket() const { return socket_; }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  enum class State : std::uint8_t { kIdle, kSleeping, kConnecting, kConnected };
  struct Pending {
    std::int64_t xid = 0;
    std::optional<Read> watching{};  // the request, if it sets a watch
    bool closes = false;             // it is CloseSession
  };

  void sleep_before_connect(Time now);
  void connect(Time now, ClientEffects& fx);
  void open_socket(Time now, ClientEffects& fx);
  void connected(Time now, const ConnectResponse& response, ClientEffects& fx);
  void replied(Time now, const ClientReply& reply, ClientEffects& fx);
  void lose_socket(Time now, cluster::Reason reason, ClientEffects& fx);
  void end(ClientEffects& fx);
  void loop(Time now, ClientEffects& fx);
  void send(Time now, MessageRef message, ClientEffects& fx);

  std::int32_t slot_;
  std::vector<NodeId> hosts_;
  Duration timeout_;  // asked for; negotiated, once connected
  kraft::Rng rng_;

  State state_ = State::kIdle;
  bool closing_ = false;
  bool is_first_connect_ = true;  // every attempt so far was refused
  std::size_t host_ = 0;       // in hosts_
  std::size_t last_host_ = 0;  // that a connection succeeded with; a full round ends there
  std::int64_t socket_ = 0;
  SessionId session_ = kNoSession;
  Zxid last_zxid_{};
  Time last_sent_{};
  Time last_heard_{};
  Time wake_at_ = kraft::kNever;
  Time aligned_at_ = kraft::kNever;
  std::int64_t next_xid_ = 1;
  std::deque<Pending> pending_;
  std::map<Watch, bool> watches_;  // and whether the znode existed
};

}  // namespace kraftsim::zookeeper
