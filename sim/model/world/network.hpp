// Network: the directed links between nodes and the TCP-like connections that run over them.
//
// A link has a latency, a bandwidth, a loss rate, a count of cuts, and streams of its own, so that what is drawn for
// one link moves no other. A connection belongs to an ordered pair (client, server), as Kafka's and ZooKeeper's clients
// have one each; every time it is made anew its generation grows. Its two ends close independently: a machine that
// vanishes leaves the other end open, as it does in TCP.
//
// The Network holds state and says when things arrive. What arrives, and what follows, is the World's affair.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/digest.hpp"
#include "core/base/rng.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/world/event.hpp"
#include "sim/model/world/flow.hpp"
#include "sim/model/world/happening.hpp"
#include "sim/model/world/impairments.hpp"
#include "sim/model/world/pair_table.hpp"
#include "sim/model/world/pipe.hpp"
#include "sim/model/world/profile.hpp"
#include "sim/model/world/transfer.hpp"

namespace kraftsim::world {

struct Link {
  std::uint32_t profile = 0;  // index into the network's profiles
  std::uint32_t cuts = 0;
  std::uint32_t blocks = 0;  // like cuts, but only for connections that the sender has opened
  std::uint32_t damages = 0;
  bool can_drop = false;  // it is cut, or it or one of its damages loses packets
  Pipe wire{};
  kraft::Rng latency;
  kraft::Rng loss;
};

/// What faults have made of a link. Kept apart: hardly any link has one, and what it draws moves no other's draws.
struct DamagedLink {
  struct Damage {
    DamageId id;
    LinkDamage what;
  };
  kraft::Rng rng{0};
  Pipe wire{};  // with the damage's bandwidth
  std::vector<Damage> damages{};
};

struct Connection {
  enum class Client : std::uint8_t {
    kClosed,
    kConnecting,
    kEstablished,
    kLost,  // broken, but the process has not been told yet
  };

  NodeId client;
  NodeId server;
  Channel channel = 0;
  std::array<std::uint32_t, 2> links{};  // by direction
  Client state = Client::kClosed;
  std::uint32_t generation = 0;         // the client's end
  std::uint32_t server_generation = 0;  // the server's end; 0: closed
  std::uint32_t failures = 0;           // attempts and losses since it last stood
  std::uint32_t failed_handshakes = 0;  // since one succeeded
  Duration setup_timeout{};             // of the latest attempt
  Duration max_idle = Duration::max();  // the lowest limit of both ends
  Time last_used{};                     // when the last message arrived
  std::uint32_t unanswered = 0;         // requests; a connection with any is not idle
  Time retry_at{};                      // no new attempt before: the client's reconnect back-off
  Time stands_since{};                  // if it is established
  std::uint32_t abandoned = 0;          // up to this generation, the client wants to hear nothing more
  NameService::Lookup dialled{};        // the server's address, as the client resolved it for this generation
  std::array<Flow, 2> flows{};          // by direction
  std::vector<std::uint32_t> replaced{};  // earlier generations that the server still reads
  std::vector<PayloadRef> waiting{};    // requests, while connecting
  kraft::Rng rng;                       // handshakes, negotiations, resets

  [[nodiscard]] NodeId sender(Direction direction) const {
    return direction == Direction::kToServer ? client : server;
  }
  [[nodiscard]] NodeId receiver(Direction direction) const { return sender(reverse(direction)); }
  [[nodiscard]] Flow& flow(Direction direction) { return flows[static_cast<std::size_t>(direction)]; }
  [[nodiscard]] bool client_open() const { return state == Client::kConnecting || state == Client::kEstablished; }
  [[nodiscard]] bool receiver_open(Direction direction, std::uint32_t of_generation) const {
    if (direction == Direction::kToServer) return server_generation == of_generation;
    return client_open() && generation == of_generation;
  }
  /// The receiver's process would read a message of that generation.
  [[nodiscard]] bool accepts(Direction direction, std::uint32_t of_generation) const {
    return receiver_open(direction, of_generation) ||
           (direction == Direction::kToServer && std::ranges::count(replaced, of_generation) > 0);
  }
  [[nodiscard]] bool sender_open(Direction direction, std::uint32_t of_generation) const {
    return receiver_open(reverse(direction), of_generation);
  }
  [[nodiscard]] bool both_open(std::uint32_t of_generation) const {
    return sender_open(Direction::kToServer, of_generation) && receiver_open(Direction::kToServer, of_generation);
  }
  void close_client(Client into) {
    state = into;
    waiting.clear();
  }
  void close_server() { server_generation = 0; }
};

class Network {
 public:
  Network(std::uint64_t seed, const LinkProfile& link, const ConnectionProfile& connection);

  // ---- links ----
  void set_link(NodeId from, NodeId to, const LinkProfile& profile);
  void cut(NodeId from, NodeId to);
  void heal(NodeId from, NodeId to);
  void block(NodeId client, NodeId server);
  void unblock(NodeId client, NodeId server);
  [[nodiscard]] bool is_blocked(NodeId client, NodeId server) const;
  /// Without any cut or damage, however many there were.
  void mend(NodeId from, NodeId to);
  [[nodiscard]] bool is_cut(NodeId from, NodeId to) const;
  [[nodiscard]] bool is_whole(NodeId from, NodeId to) const;
  [[nodiscard]] LinkCondition condition(NodeId from, NodeId to) const;
  [[nodiscard]] const LinkProfile& link_profile(NodeId from, NodeId to) const {
    const std::uint32_t index = links_.find(from, to);
    return profiles_[index == PairTable<Link>::kNone ? 0 : links_[index].profile];
  }
  [[nodiscard]] LinkQuality quality(NodeId from, NodeId to) const;
  DamageId damage(NodeId from, NodeId to, const LinkDamage& damage);
  void mend(NodeId from, NodeId to, DamageId damage);
  /// For each link, the time that its traffic so far needs at its bandwidth. A link keeps its position.
  [[nodiscard]] std::vector<Duration> busy_times() const;
  /// What the node had handed to its wires is gone with it.
  void clear_wires(NodeId from, Time now);

  // ---- connections ----
  [[nodiscard]] const ConnectionProfile& profile() const { return connection_profile_; }
  [[nodiscard]] const ChannelPolicy& policy(const Connection& connection) const {
    return connection_profile_.channels[connection.channel];
  }
  /// Made at first use; closed to begin with.
  std::uint32_t connection(NodeId client, NodeId server, Channel channel) {
    const std::optional<std::uint32_t> found = find_connection(client, server, channel);
    return found ? *found : add_connection(client, server, channel);
  }
  [[nodiscard]] std::optional<std::uint32_t> find_connection(NodeId client, NodeId server, Channel channel) const {
    const std::uint32_t found = connections_.find(client, column(server, channel));
    if (found == PairTable<Connection>::kNone) return std::nullopt;
    return found;
  }
  /// Counts a failure of the connection and puts its next attempt off.
  void back_off(Connection& connection, Time now) const;
  [[nodiscard]] Connection& operator[](std::uint32_t index) { return connections_[index]; }
  [[nodiscard]] const Connection& operator[](std::uint32_t index) const { return connections_[index]; }
  [[nodiscard]] std::uint32_t connection_count() const {
    return static_cast<std::uint32_t>(connections_.items().size());
  }
  [[nodiscard]] bool is_cut(const Connection& connection, Direction direction) const {
    const Link& wire = links_[link_index(connection, direction)];
    return wire.cuts > 0 || (wire.blocks > 0 && direction == Direction::kToServer);
  }
  [[nodiscard]] bool is_damaged(const Connection& connection, Direction direction) const {
    return links_[link_index(connection, direction)].damages != 0;
  }
  /// Packets can be lost in either direction, so data or their acknowledgements can.
  [[nodiscard]] bool can_drop(const Connection& connection) const {
    return links_[connection.links[0]].can_drop || links_[connection.links[1]].can_drop;
  }

  // ---- transfers ----
  /// Starts the direction afresh for a new generation. Transfers of earlier ones go on.
  void begin_flow(ConnectionRef ref, Direction direction);
  /// Made at first use.
  [[nodiscard]] Transfer& transfer(ConnectionRef ref, Direction direction);
  [[nodiscard]] const Transfer* find_transfer(ConnectionRef ref, Direction direction) const;
  [[nodiscard]] Transfer* find_transfer(ConnectionRef ref, Direction direction) {
    const auto found = transfers_.find({ref.index, direction, ref.generation});
    return found == transfers_.end() ? nullptr : &found->second;
  }
  void end_transfer(ConnectionRef ref, Direction direction);
  void abandon_transfers_from(NodeId sender);
  /// The messages in the connection's transfers that have not been received.
  [[nodiscard]] std::size_t undelivered(std::uint32_t connection) const;

  // ---- times ----
  struct Arrival {
    Time departs{};  // its last byte
    Time at{};
    std::optional<Time> copy_at{};  // the network delivers it twice
  };
  /// Whether `transmit` needs to know the size of what is sent.
  [[nodiscard]] bool needs_size(const Connection& connection) const {
    return std::ranges::any_of(connection.links, [&](std::uint32_t index) {
      return links_[index].damages != 0 || profiles_[links_[index].profile].bandwidth_bytes_per_s != 0;
    });
  }
  /// When what is handed to the wire at `departs` arrives, in order behind the rest of its flow. Its acknowledgements
  /// take their share of the opposite link.
  [[nodiscard]] Arrival transmit(Connection& connection, Flow& flow, Direction direction, Time departs,
                                 const Stream& size);
  /// When the socket buffers let the last byte of the stream go. None if the stream would occupy the connection for so
  /// long that the link may change meanwhile, or that other connections must get their share of it.
  [[nodiscard]] std::optional<Time> pace(Connection& connection, Direction direction, Time departs,
                                         const Stream& stream);
  /// The bytes of the stream that the connection can send per round trip of its links; 0: no limit.
  [[nodiscard]] std::int64_t window(const Connection& connection, const Stream& stream) const;
  /// The most segments that a Transfer may hand to the link at once.
  [[nodiscard]] std::int64_t longest_flight(const Connection& connection, Direction direction) const;
  /// The latency of a packet without content: SYN, SYN-ACK, FIN, RST.
  [[nodiscard]] Duration packet_latency(Connection& connection, Direction direction);
  /// The latency of one leg of a negotiation. It is the link's median, plus its damages, because
  /// ConnectionProfile::negotiation has the variation of the whole exchange.
  [[nodiscard]] Duration negotiation_latency(const Connection& connection, Direction direction);
  /// The link or one of its damages loses the packet that arrives now.
  [[nodiscard]] bool loses(const Connection& connection, Direction direction);
  /// What an attempt to connect takes beyond a round trip.
  [[nodiscard]] Duration connect_delay(Connection& connection);
  /// This attempt to connect is not answered: its SYN or the SYN-ACK is lost, or the endpoint cannot be reached.
  [[nodiscard]] bool loses_handshake(Connection& connection);

  /// The damage that last dropped a packet or delayed it most, and the delay.
  struct DamageEffect {
    DamageId id = 0;
    Duration delay{};
  };
  [[nodiscard]] const DamageEffect& last_damage() const { return last_damage_; }
  void forget_last_damage() { last_damage_ = {}; }

  void add_streams_to(kraft::Digest& digest) const;
  void reseed(const engine::Reseed& reseed);

 private:
  static std::uint32_t link_index(const Connection& connection, Direction direction) {
    return connection.links[static_cast<std::size_t>(direction)];
  }
  /// Where a server's connections of one channel stand in the table of pairs.
  static NodeId column(NodeId server, Channel channel) {
    ENSURE_LT(channel, kChannels);
    return NodeId(server.value() * kChannels + channel);
  }
  std::uint32_t link(NodeId from, NodeId to);
  std::uint32_t add_connection(NodeId client, NodeId server, Channel channel);
  void update_can_drop(std::uint32_t link);
  /// The lowest limit of the link and its damages; 0: none.
  [[nodiscard]] std::int64_t bandwidth(std::uint32_t link) const;
  [[nodiscard]] Duration round_trip(const Connection& connection) const;
  /// Puts on top of a message's times what the link's damages do to it.
  [[gnu::noinline]] Arrival suffer(std::uint32_t link, Flow& flow, Time departs, const Stream& size);
  [[gnu::noinline]] void carry_acknowledgements(std::uint32_t link, Time departs, const Stream& size);
  Duration damage_latency(std::uint32_t link);
  /// Returns `delay`.
  Duration delayed_by(DamageId id, Duration delay);

  std::uint64_t seed_;
  ConnectionProfile connection_profile_;
  std::vector<LinkProfile> profiles_;  // the first is that of every link which was given none of its own
  PairTable<Link> links_;
  std::map<std::uint32_t, DamagedLink> damaged_;  // by the link's index; a stream outlives its damages
  DamageId damages_ = 0;
  DamageEffect last_damage_;
  PairTable<Connection> connections_;
  using TransferKey = std::tuple<std::uint32_t, Direction, std::uint32_t>;  // connection, direction and generation
  std::map<TransferKey, Transfer> transfers_;
  std::uint32_t last_transfer_ = 0;
};

}  // namespace kraftsim::world
