// Links and connections: look-up, cuts, and the arithmetic of arrival times. The only place where the network draws
// random numbers: each from the stream of the link or the connection it is for.
#include "sim/model/world/network.hpp"

#include <algorithm>
#include <string>

#include "core/base/check.hpp"

namespace kraftsim::world {
namespace {

constexpr std::uint32_t kMillion = 1'000'000;

/// The number of a directed pair, for naming its streams.
std::int64_t pair_number(NodeId from, NodeId to) { return (std::int64_t{from.value()} << 32U) | to.value(); }

/// Messages that follow each other this closely on one connection travel together. Latencies are measured by probes
/// that are seconds apart: their tail is a share of the time and not of the packets, and a stream in order would wait
/// for every one of them. The length is assumed.
constexpr Duration kTogether = std::chrono::milliseconds(1);

/// The longest time for which one message or flight may occupy a link or a connection.
constexpr Duration kLongestBurst = std::chrono::milliseconds(100);
/// An abandoned transfer keeps messages behind its gap from being delivered, until its connection is this much older.
constexpr std::uint32_t kGenerationsKept = 8;

constexpr const char* kLosesAll = "a link with 100 % loss must be modelled as a cut";

void check(const LinkProfile& profile) {
  ENSURE_LT(profile.loss_millionths, kMillion, kLosesAll);
  ENSURE_GE(profile.bandwidth_bytes_per_s, 0);
}

void add_stream(kraft::Digest& digest, const kraft::Rng& rng) {
  for (const std::uint64_t word : rng.state()) digest.add(word);
}

}  // namespace

Network::Network(std::uint64_t seed, const LinkProfile& link, const ConnectionProfile& connection)
    : seed_(seed), connection_profile_(connection), profiles_{link} {
  check(link);
}

// ---- links ----------------------------------------------------------------------------------------------------------

std::uint32_t Network::link(NodeId from, NodeId to) {
  const std::uint32_t found = links_.find(from, to);
  if (found != PairTable<Link>::kNone) return found;
  const std::int64_t number = pair_number(from, to);
  return links_.add(from, to,
                    Link{.can_drop = profiles_.front().loss_millionths != 0,
                         .latency = kraft::Rng::stream(seed_, number, "net.latency"),
                         .loss = kraft::Rng::stream(seed_, number, "net.loss")});
}

void Network::set_link(NodeId from, NodeId to, const LinkProfile& profile) {
  check(profile);
  auto known = std::find(profiles_.begin(), profiles_.end(), profile);
  if (known == profiles_.end()) known = profiles_.insert(known, profile);
  const std::uint32_t index = link(from, to);
  links_[index].profile = static_cast<std::uint32_t>(known - profiles_.begin());
  update_can_drop(index);
}

void Network::update_can_drop(std::uint32_t link) {
  Link& wire = links_[link];
  const auto is_lossy = [](const DamagedLink::Damage& damage) { return damage.what.loss_millionths != 0; };
  wire.can_drop = wire.cuts > 0 || wire.blocks > 0 || profiles_[wire.profile].loss_millionths != 0 ||
                  (wire.damages != 0 && std::ranges::any_of(damaged_.at(link).damages, is_lossy));
}

void Network::cut(NodeId from, NodeId to) {
  const std::uint32_t index = link(from, to);
  ++links_[index].cuts;
  update_can_drop(index);
}

void Network::heal(NodeId from, NodeId to) {
  Link& healed = links_[link(from, to)];
  ENSURE_GT(healed.cuts, 0U, "healed without a cut");
  --healed.cuts;
  update_can_drop(link(from, to));
}

void Network::block(NodeId client, NodeId server) {
  const std::uint32_t index = link(client, server);
  ++links_[index].blocks;
  update_can_drop(index);
}

void Network::unblock(NodeId client, NodeId server) {
  const std::uint32_t index = link(client, server);
  ENSURE_GT(links_[index].blocks, 0U, "the port is not blocked");
  --links_[index].blocks;
  update_can_drop(index);
}

bool Network::is_blocked(NodeId client, NodeId server) const {
  const std::uint32_t index = links_.find(client, server);
  return index != PairTable<Link>::kNone && links_[index].blocks > 0;
}

void Network::mend(NodeId from, NodeId to) {
  const std::uint32_t index = link(from, to);
  links_[index].cuts = 0;
  links_[index].blocks = 0;
  if (std::exchange(links_[index].damages, 0) != 0) {
    damaged_[index].damages.clear();
    damaged_[index].wire = {};
  }
  update_can_drop(index);
}

bool Network::is_cut(NodeId from, NodeId to) const {
  const std::uint32_t index = links_.find(from, to);
  return index != PairTable<Link>::kNone && links_[index].cuts > 0;
}

bool Network::is_whole(NodeId from, NodeId to) const {
  const std::uint32_t index = links_.find(from, to);
  return index == PairTable<Link>::kNone ||
         (links_[index].cuts == 0 && links_[index].blocks == 0 && links_[index].damages == 0);
}

DamageId Network::damage(NodeId from, NodeId to, const LinkDamage& damage) {
  ENSURE_LT(damage.loss_millionths, kMillion, kLosesAll);
  const std::uint32_t index = link(from, to);
  auto [damaged, added] = damaged_.try_emplace(index);
  if (added) damaged->second.rng = kraft::Rng::stream(seed_, pair_number(from, to), "net.damage");
  damaged->second.damages.push_back({++damages_, damage});
  ++links_[index].damages;
  update_can_drop(index);
  return damages_;
}

void Network::mend(NodeId from, NodeId to, DamageId damage) {
  const std::uint32_t index = link(from, to);
  DamagedLink& mended = damaged_[index];
  ENSURE_EQ(std::erase_if(mended.damages, [&](const DamagedLink::Damage& d) { return d.id == damage; }), 1U);
  --links_[index].damages;
  update_can_drop(index);
  if (std::ranges::none_of(mended.damages, [](const auto& d) { return d.what.bandwidth_bytes_per_s != 0; })) {
    mended.wire = {};  // what queued for it is past the narrow place
  }
}

void Network::clear_wires(NodeId from, Time now) {
  for (const Connection& each : connections_.items()) {
    for (const Direction direction : {Direction::kToServer, Direction::kToClient}) {
      if (each.sender(direction) != from) continue;
      const std::uint32_t index = link_index(each, direction);
      links_[index].wire.clear(now);
      if (links_[index].damages != 0) damaged_[index].wire.clear(now);
    }
  }
}

// ---- connections ----------------------------------------------------------------------------------------------------

std::uint32_t Network::add_connection(NodeId client, NodeId server, Channel channel) {
  const std::uint32_t to_server = link(client, server);
  const std::uint32_t to_client = link(server, client);
  const std::string stream = "net.connect." + std::to_string(channel);
  return connections_.add(client, column(server, channel),
                          Connection{.client = client,
                                     .server = server,
                                     .channel = channel,
                                     .links = {to_server, to_client},
                                     .rng = kraft::Rng::stream(seed_, pair_number(client, server), stream)});
}

void Network::back_off(Connection& connection, Time now) const {
  connection.retry_at = now + policy(connection).reconnect.draw(connection.failures++, connection.rng);
}

// ---- transfers ------------------------------------------------------------------------------------------------------

void Network::begin_flow(ConnectionRef ref, Direction direction) {
  connections_[ref.index].flow(direction) = {.generation = ref.generation};
  auto earlier = transfers_.lower_bound({ref.index, direction, 0});
  while (earlier != transfers_.end() && earlier->first < TransferKey(ref.index, direction, ref.generation)) {
    const Transfer& transfer = earlier->second;
    const bool is_old = std::get<2>(earlier->first) + kGenerationsKept < ref.generation;
    earlier = is_old && transfer.wake_at() == kraft::kNever ? transfers_.erase(earlier) : std::next(earlier);
  }
}

Transfer& Network::transfer(ConnectionRef ref, Direction direction) {
  if (Transfer* const found = find_transfer(ref, direction)) return *found;
  Connection& connection = connections_[ref.index];
  Flow& flow = connection.flow(direction);
  const bool is_current = flow.generation == ref.generation;
  if (is_current) flow.has_transfer = true;
  return transfers_
      .try_emplace({ref.index, direction, ref.generation}, ++last_transfer_, is_current ? flow : Flow{},
                   connection_profile_, round_trip(connection))
      .first->second;
}

const Transfer* Network::find_transfer(ConnectionRef ref, Direction direction) const {
  const auto found = transfers_.find({ref.index, direction, ref.generation});
  return found == transfers_.end() ? nullptr : &found->second;
}

void Network::end_transfer(ConnectionRef ref, Direction direction) {
  const auto ended = transfers_.extract({ref.index, direction, ref.generation});
  Flow& flow = connections_[ref.index].flow(direction);
  if (flow.generation != ref.generation) return;
  flow.has_transfer = false;
  flow.last_arrival = std::max(flow.last_arrival, ended.mapped().last_delivery());
}

void Network::abandon_transfers_from(NodeId sender) {
  for (auto& [key, transfer] : transfers_) {
    if (connections_[std::get<0>(key)].sender(std::get<1>(key)) == sender) transfer.abandon();
  }
}

std::size_t Network::undelivered(std::uint32_t connection) const {
  std::size_t messages = 0;
  auto each = transfers_.lower_bound({connection, Direction::kToServer, 0});
  for (; each != transfers_.end() && std::get<0>(each->first) == connection; ++each) {
    if (!each->second.is_abandoned()) messages += each->second.undelivered();
  }
  return messages;
}

// ---- times ----------------------------------------------------------------------------------------------------------

Network::Arrival Network::transmit(Connection& connection, Flow& flow, Direction direction, Time departs,
                                   const Stream& size) {
  const std::uint32_t index = link_index(connection, direction);
  Link& wire = links_[index];
  const LinkProfile& profile = profiles_[wire.profile];
  if (size.bytes != 0) carry_acknowledgements(link_index(connection, reverse(direction)), departs, size);
  if (profile.bandwidth_bytes_per_s != 0) {
    const Duration work = transfer_time(size.wire_bytes(), profile.bandwidth_bytes_per_s);
    departs = wire.wire.add(departs, work, size.spread, size.weight);
  }
  if (departs >= flow.latency_changes_at) {
    flow.latency = profile.latency.sample(wire.latency);
    flow.latency_changes_at = departs + kTogether;
  }
  if (wire.damages != 0) return suffer(index, flow, departs, size);
  return {departs, flow.arrive_in_order(departs + flow.latency), std::nullopt};
}

/// They are queued when their data depart, because a Pipe cannot reserve a later time without holding up what precedes.
void Network::carry_acknowledgements(std::uint32_t link, Time departs, const Stream& size) {
  const std::int64_t bytes = size.acknowledgement_bytes();
  const auto occupy = [&](Pipe& wire, std::int64_t limit) {
    if (bytes != 0 && limit != 0) wire.add(departs, transfer_time(bytes, limit), size.spread, size.weight);
  };
  occupy(links_[link].wire, profiles_[links_[link].profile].bandwidth_bytes_per_s);
  if (links_[link].damages == 0) return;
  DamagedLink& damaged = damaged_[link];
  for (const auto& [id, damage] : damaged.damages) occupy(damaged.wire, damage.bandwidth_bytes_per_s);
}

std::vector<Duration> Network::busy_times() const {
  std::vector<Duration> times;
  for (const Link& each : links_.items()) times.push_back(each.wire.total_work());
  return times;
}

std::int64_t Network::bandwidth(std::uint32_t link) const {
  std::int64_t least = profiles_[links_[link].profile].bandwidth_bytes_per_s;
  if (links_[link].damages == 0) return least;
  for (const auto& [id, damage] : damaged_.at(link).damages) {
    if (damage.bandwidth_bytes_per_s > 0 && (least == 0 || damage.bandwidth_bytes_per_s < least)) {
      least = damage.bandwidth_bytes_per_s;
    }
  }
  return least;
}

Duration Network::round_trip(const Connection& connection) const {
  return condition(connection.client, connection.server).latency +
         condition(connection.server, connection.client).latency;
}

std::int64_t Network::window(const Connection& connection, const Stream& stream) const {
  if (stream.window == 0) return 0;
  const Duration of_links = round_trip(connection);
  const Duration of_tcp = of_links - 2 * stream.thread_latency;
  if (of_tcp <= Duration{}) return 0;
  __extension__ using Wide = __int128;
  return static_cast<std::int64_t>(std::min(Wide{stream.window} * of_links.count() / of_tcp.count(), Wide{1} << 40U));
}

std::optional<Time> Network::pace(Connection& connection, Direction direction, Time departs, const Stream& stream) {
  const std::uint32_t index = link_index(connection, direction);
  const Duration on_wire = transfer_time(stream.wire_bytes(), bandwidth(index));
  if (on_wire > kLongestBurst) {
    const Link& link = links_[index];
    const bool is_own_limit = bandwidth(index) == profiles_[link.profile].bandwidth_bytes_per_s;
    const Pipe& wire = is_own_limit ? link.wire : damaged_.at(index).wire;
    if (wire.would_finish(departs, on_wire, stream.spread) > departs + kLongestBurst) return std::nullopt;
  }
  if (stream.window == 0 || stream.bytes <= stream.window) return departs;
  const std::int64_t per_round_trip = window(connection, stream);
  if (per_round_trip == 0) return departs;
  const Duration waits = round_trip(connection) * ((stream.bytes - 1) / per_round_trip);
  Pipe& buffers = connection.flow(direction).window;
  if (buffers.would_finish(departs, waits, stream.spread) > departs + kLongestBurst) return std::nullopt;
  return buffers.add(departs, waits, stream.spread);
}

std::int64_t Network::longest_flight(const Connection& connection, Direction direction) const {
  const std::int64_t limit = bandwidth(link_index(connection, direction));
  if (limit == 0) return INT32_MAX;
  return std::max<std::int64_t>(1, limit / (std::chrono::seconds(1) / kLongestBurst) / kSegmentBytes);
}

Duration Network::delayed_by(DamageId id, Duration delay) {
  if (delay > last_damage_.delay) last_damage_ = {id, delay};
  return delay;
}

Network::Arrival Network::suffer(std::uint32_t link, Flow& flow, Time departs, const Stream& size) {
  DamagedLink& damaged = damaged_[link];
  Duration latency = flow.latency;
  bool twice = false;
  forget_last_damage();
  for (const auto& [id, damage] : damaged.damages) {
    const Time undamaged = departs + latency;
    const bool copied = damaged.rng.chance(damage.duplicate_millionths, kMillion);
    if (damage.bandwidth_bytes_per_s != 0) {
      const Duration work = transfer_time(size.wire_bytes() * (copied ? 2 : 1), damage.bandwidth_bytes_per_s);
      departs = damaged.wire.add(departs, work, size.spread, size.weight);
    }
    latency += damage.latency.sample(damaged.rng);
    // Overtaken: it takes the way three times as long, and what would have overtaken it waits (head of line).
    if (damaged.rng.chance(damage.reorder_millionths, kMillion)) latency *= 3;
    delayed_by(id, departs + latency - undamaged);
    twice = twice || copied;
  }
  const Time arrives = flow.arrive_in_order(departs + latency);
  return {departs, arrives, twice ? std::optional(arrives + latency) : std::nullopt};
}

Duration Network::packet_latency(Connection& connection, Direction direction) {
  const std::uint32_t index = link_index(connection, direction);
  const Duration latency = profiles_[links_[index].profile].latency.sample(connection.rng);
  return latency + damage_latency(index);
}

Duration Network::negotiation_latency(const Connection& connection, Direction direction) {
  const std::uint32_t index = link_index(connection, direction);
  return profiles_[links_[index].profile].latency.quantile(kMillion / 2) + damage_latency(index);
}

Duration Network::damage_latency(std::uint32_t link) {
  Duration latency{};
  if (links_[link].damages == 0) return latency;
  for (const auto& [id, damage] : damaged_[link].damages) {
    latency += delayed_by(id, damage.latency.sample(damaged_[link].rng));
  }
  return latency;
}

bool Network::loses(const Connection& connection, Direction direction) {
  const std::uint32_t index = link_index(connection, direction);
  Link& wire = links_[index];
  if (!wire.can_drop) return false;
  if (const std::uint32_t own = profiles_[wire.profile].loss_millionths; own != 0 && wire.loss.chance(own, kMillion)) {
    forget_last_damage();
    return true;
  }
  if (wire.damages == 0) return false;
  DamagedLink& damaged = damaged_[index];
  bool lost = false;
  for (const auto& [id, damage] : damaged.damages) {
    const bool this_one = damaged.rng.chance(damage.loss_millionths, kMillion);
    if (this_one && !lost) last_damage_ = {.id = id};
    lost = lost || this_one;
  }
  return lost;
}

Duration Network::connect_delay(Connection& connection) {
  const std::uint32_t index = link_index(connection, Direction::kToServer);
  Duration delay{};
  if (links_[index].damages == 0) return delay;
  for (const auto& [id, damage] : damaged_[index].damages) {
    delay += delayed_by(id, damage.connect.sample(damaged_[index].rng));
  }
  return delay;
}

bool Network::loses_handshake(Connection& connection) {
  bool lost = false;
  for (const Direction direction : {Direction::kToServer, Direction::kToClient}) {
    const bool this_one = loses(connection, direction);
    lost = lost || this_one;
  }
  const std::uint32_t index = link_index(connection, Direction::kToServer);
  if (links_[index].damages == 0) return lost;
  for (const auto& [id, damage] : damaged_[index].damages) {
    if (!damage.unreachable) continue;
    last_damage_ = {.id = id};
    return true;
  }
  return lost;
}

void Network::add_streams_to(kraft::Digest& digest) const {
  for (const Link& each : links_.items()) {
    add_stream(digest, each.latency);
    add_stream(digest, each.loss);
  }
  for (const auto& [index, damaged] : damaged_) add_stream(digest, damaged.rng);
  for (const Connection& each : connections_.items()) add_stream(digest, each.rng);
}

void Network::reseed(const engine::Reseed& reseed) {
  reseed.apply(seed_);
  for (Link& link : links_.items()) {
    reseed.apply(link.latency);
    reseed.apply(link.loss);
  }
  for (auto& [index, damaged] : damaged_) reseed.apply(damaged.rng);
  for (Connection& connection : connections_.items()) reseed.apply(connection.rng);
}

}  // namespace kraftsim::world
