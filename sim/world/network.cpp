// Links and connections: look-up, cuts, and the arithmetic of arrival times. The only place where the network draws
// random numbers: each from the stream of the link or the connection it is for.
#include "sim/world/network.hpp"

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
                    Link{.latency = kraft::Rng::stream(seed_, number, "net.latency"),
                         .loss = kraft::Rng::stream(seed_, number, "net.loss")});
}

void Network::set_link(NodeId from, NodeId to, const LinkProfile& profile) {
  check(profile);
  auto known = std::find(profiles_.begin(), profiles_.end(), profile);
  if (known == profiles_.end()) known = profiles_.insert(known, profile);
  links_[link(from, to)].profile = static_cast<std::uint32_t>(known - profiles_.begin());
}

void Network::cut(NodeId from, NodeId to) { ++links_[link(from, to)].cuts; }

void Network::heal(NodeId from, NodeId to) {
  Link& healed = links_[link(from, to)];
  ENSURE_GT(healed.cuts, 0U, "healed without a cut");
  --healed.cuts;
}

void Network::mend(NodeId from, NodeId to) {
  const std::uint32_t index = link(from, to);
  links_[index].cuts = 0;
  if (links_[index].damages == 0) return;
  links_[index].damages = 0;
  damaged_[index].damages.clear();
  damaged_[index].free_at = {};
}

bool Network::is_cut(NodeId from, NodeId to) const {
  const std::uint32_t index = links_.find(from, to);
  return index != PairTable<Link>::kNone && links_[index].cuts > 0;
}

bool Network::is_whole(NodeId from, NodeId to) const {
  const std::uint32_t index = links_.find(from, to);
  return index == PairTable<Link>::kNone || (links_[index].cuts == 0 && links_[index].damages == 0);
}

DamageId Network::damage(NodeId from, NodeId to, const LinkDamage& damage) {
  ENSURE_LT(damage.loss_millionths, kMillion, kLosesAll);
  const std::uint32_t index = link(from, to);
  auto [damaged, added] = damaged_.try_emplace(index);
  if (added) damaged->second.rng = kraft::Rng::stream(seed_, pair_number(from, to), "net.damage");
  damaged->second.damages.push_back({++damages_, damage});
  ++links_[index].damages;
  return damages_;
}

void Network::mend(NodeId from, NodeId to, DamageId damage) {
  const std::uint32_t index = link(from, to);
  DamagedLink& mended = damaged_[index];
  ENSURE_EQ(std::erase_if(mended.damages, [&](const DamagedLink::Damage& d) { return d.id == damage; }), 1U);
  --links_[index].damages;
  if (std::ranges::none_of(mended.damages, [](const auto& d) { return d.what.bandwidth_bytes_per_s != 0; })) {
    mended.free_at = {};  // what queued for it is past the narrow place
  }
}

void Network::clear_wires(NodeId from, Time now) {
  for (const Connection& each : connections_.items()) {
    for (const Direction direction : {Direction::kToServer, Direction::kToClient}) {
      if (each.sender(direction) != from) continue;
      const std::uint32_t index = link_index(each, direction);
      links_[index].free_at = std::min(links_[index].free_at, now);
      if (links_[index].damages != 0) damaged_[index].free_at = std::min(damaged_[index].free_at, now);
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

// ---- times ----------------------------------------------------------------------------------------------------------

Network::Arrival Network::transmit(Connection& connection, Direction direction, Time departs, const Payload& payload) {
  const std::uint32_t index = link_index(connection, direction);
  Link& wire = links_[index];
  const LinkProfile& profile = profiles_[wire.profile];
  if (profile.bandwidth_bytes_per_s != 0 || profile.loss_millionths != 0) departs = departure(wire, departs, payload);
  Flow& flow = connection.flow(direction);
  if (departs >= flow.latency_changes_at) {
    flow.latency = profile.latency.sample(wire.latency);
    flow.latency_changes_at = departs + kTogether;
  }
  if (wire.damages != 0) return suffer(index, flow, departs, payload);
  return {flow.arrive_in_order(departs + flow.latency), std::nullopt};
}

Time Network::departure(Link& wire, Time departs, const Payload& payload) {
  const LinkProfile& profile = profiles_[wire.profile];
  if (profile.bandwidth_bytes_per_s != 0) {
    departs = std::max(departs, wire.free_at) + transfer_time(payload.size_bytes(), profile.bandwidth_bytes_per_s);
    wire.free_at = departs;
  }
  // A lost segment comes again after the retransmission time-out, which doubles if that one is lost too (RFC 6298
  // §5.5); fast retransmission needs more data behind it than a control plane sends.
  Duration rto = connection_profile_.retransmission_timeout;
  while (wire.loss.chance(profile.loss_millionths, kMillion)) {
    departs += rto;
    rto = std::min(rto * 2, connection_profile_.retransmission_timeout_max);
  }
  return departs;
}

Duration Network::delayed_by(DamageId id, Duration delay) {
  if (delay > last_damage_.delay) last_damage_ = {id, delay};
  return delay;
}

Network::Arrival Network::suffer(std::uint32_t link, Flow& flow, Time departs, const Payload& payload) {
  DamagedLink& damaged = damaged_[link];
  Duration latency = flow.latency;
  bool twice = false;
  forget_last_damage();
  for (const auto& [id, damage] : damaged.damages) {
    const Time undamaged = departs + latency;
    const bool copied = damaged.rng.chance(damage.duplicate_millionths, kMillion);
    if (damage.bandwidth_bytes_per_s != 0) {
      departs = std::max(departs, damaged.free_at) +
                transfer_time(payload.size_bytes() * (copied ? 2 : 1), damage.bandwidth_bytes_per_s);
      damaged.free_at = departs;
    }
    latency += damage.latency.sample(damaged.rng);
    // Overtaken: it takes the way three times as long, and what would have overtaken it waits (head of line).
    if (damaged.rng.chance(damage.reorder_millionths, kMillion)) latency *= 3;
    delayed_by(id, departs + latency - undamaged);
    twice = twice || copied;
  }
  const Time arrives = flow.arrive_in_order(departs + latency);
  return {arrives, twice ? std::optional(arrives + latency) : std::nullopt};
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

bool Network::damage_loses(std::uint32_t link) {
  DamagedLink& damaged = damaged_[link];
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

Time Network::next_retransmission(Flow& flow, Time sent) const {
  if (flow.rto == Duration::zero()) flow.rto = connection_profile_.retransmission_timeout;
  const Time due = sent + flow.rto;
  flow.rto = std::min(flow.rto * 2, connection_profile_.retransmission_timeout_max);
  return due;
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
