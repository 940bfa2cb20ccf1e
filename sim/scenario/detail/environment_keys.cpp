// The descriptions are written for the authors of scenarios: editors and the manual show them.
#include "sim/scenario/detail/environment_keys.hpp"

#include <algorithm>

namespace kraftsim::scenario {
namespace {

/// The part of a negotiation on `link` that is not the link's median round trip.
engine::Quantiles without_round_trip(const engine::Quantiles& negotiation, const world::LinkProfile& link) {
  const kraft::Duration round_trip = 2 * link.latency.quantile(500'000);
  std::vector<engine::Quantiles::Point> points = negotiation.points();
  for (engine::Quantiles::Point& point : points) point.value = std::max(point.value - round_trip, kraft::Duration{});
  return points.empty() ? negotiation : engine::Quantiles::from_points(std::move(points));
}

void link_profile_keys(Keys& keys, world::LinkProfile& link) {
  keys.latency({.name = "latency"}, link.latency, "One-way latency per message.");
  keys.rate({.name = "bandwidth"}, link.bandwidth_bytes_per_s,
            "Bandwidth per direction of a link. Unlimited by default.");
  keys.fraction({.name = "loss"}, link.loss_millionths,
                "Fraction of segments lost. TCP turns each loss into a retransmission delay.");
}

}  // namespace

void network_keys(Keys& keys, Environment& environment) {
  keys.type("network", "Links between nodes.");
  link_profile_keys(keys, environment.link);
  if (keys.is_stated("latency")) environment.local_latency.reset();
  keys.latency({.name = "local_latency"}, environment.local_latency,
               "One-way latency within a rack or a combined node. Defaults to `latency`; a scenario's `latency` also "
               "replaces the profile's value of this key.");
  keys.object({.name = "connection"}, connection_keys, environment, "TCP behaviour and Kafka's connection setup.");
  keys.object({.name = "dns"}, dns_keys, environment.connection.dns, "Caching of name lookups.");
  keys.unbound({.name = "links", .kind = Kind::kObject, .shape = Shape::kList, .of = "link"},
               "Overrides for individual links.");
  keys.unbound({.name = "source"}, "Source of these values.");
}

void link_keys(Keys& keys, StatedLink& stated) {
  keys.type("link", "Overrides for the links from one set of nodes to another.");
  keys.targets({.name = "from", .required = true}, stated.from,
               "Nodes by number, or \"brokers\", \"coordinators\", \"rack:a\", \"clients\", \"clients:1\", \"*\".");
  keys.targets({.name = "to", .required = true}, stated.to, "The destination nodes.");
  keys.boolean({.name = "both", .fallback = "false"}, stated.both, "Also applies to the opposite direction.");
  link_profile_keys(keys, stated.link);
}

/// The link of the same file has been read before.
void connection_keys(Keys& keys, Environment& environment) {
  world::ConnectionProfile& connection = environment.connection;
  world::Backoff& setup = connection.limits.setup_timeout;
  keys.type("connection", "TCP behaviour and Kafka's connection setup.");
  keys.boolean({.name = "handshake"}, connection.handshake,
               "Whether a connection needs a handshake before use. If false, connections are always established.");
  keys.latency({.name = "negotiation_processing"}, connection.negotiation,
               "Time that ApiVersions and SASL take after the handshake, in addition to one round trip on the "
               "connection's link.");
  std::optional<engine::Quantiles> total;
  keys.latency({.name = "negotiation"}, total,
               "The same time including the round trip, as measured on a link with the network's `latency`. Other "
               "links add or subtract their difference. It replaces `negotiation_processing`.");
  if (total) connection.negotiation = without_round_trip(*total, environment.link);
  keys.duration({.name = "setup_timeout", .min = 1}, setup.initial,
                "Timeout of a first connection attempt (socket.connection.setup.timeout.ms). It doubles after each "
                "failed attempt. Defaults to 10s.");
  if (keys.is_stated("setup_timeout")) setup.max = std::max(setup.initial, setup.max);
  keys.duration({.name = "setup_timeout_max", .min = 1}, setup.max,
                "Upper limit of that timeout (socket.connection.setup.timeout.max.ms). Defaults to 30s, or to "
                "`setup_timeout` if that is longer.");
  keys.integer({.name = "syn_linear_timeouts", .max = 127}, connection.syn_linear_timeouts,
               "Linux's tcp_syn_linear_timeouts. With the default of 4, a SYN is retransmitted after 1, 2, 3, 4, 5, 7 "
               "and 11 s. Use 0 for kernels before 6.5: after 1, 3, 7 and 15 s.");
  keys.duration({.name = "retransmission_timeout", .min = 1}, connection.retransmission_timeout,
                "Minimum retransmission timeout. The round trip is added to it, and the sum doubles with each timeout. "
                "Defaults to 208ms.");
  keys.duration({.name = "retransmission_timeout_max", .min = 1}, connection.retransmission_timeout_max,
                "Maximum retransmission timeout. Defaults to 120s.");
  keys.duration({.name = "close_after_kill"}, connection.close_after_kill,
                "Time from a crash until the kernel closes the process's connections. It frees the memory first. "
                "Defaults to 0s.");
}

void dns_keys(Keys& keys, world::DnsProfile& dns) {
  keys.type("dns",
            "Every process looks up a peer's name when it connects, and caches the result. This matters for nodes with "
            "`supervision.new_address` and during a `dns_failure`.");
  keys.duration({.name = "ttl"}, dns.ttl,
                "How long an address is cached (networkaddress.cache.ttl). Defaults to 30s, as in the JVM.");
  keys.duration({.name = "negative_ttl"}, dns.negative_ttl,
                "How long a failed lookup is cached (networkaddress.cache.negative.ttl). Defaults to 10s.");
  keys.duration({.name = "propagation"}, dns.propagation,
                "How long DNS still returns the old address after a node has got a new one. Defaults to 0s.");
}

void disk_keys(Keys& keys, cluster::NodeSpec& node) {
  keys.type("disk", "Disk latency, throughput and capacity.");
  keys.latency({.name = "write"}, node.disk.write, "Latency of a write to the page cache.");
  keys.latency({.name = "fsync"}, node.disk.fsync, "Latency of an fsync.");
  keys.rate({.name = "bandwidth"}, node.disk.bandwidth_bytes_per_s, "Throughput limit. Unlimited by default.");
  keys.size({.name = "size", .min = 1'000, .max = 1'000'000'000'000'000}, node.disk_size,
            "Space for the KRaft metadata log and its snapshots; topic data is not counted. A node exits when it is "
            "full. Unlimited by default.");
  keys.unbound({.name = "source"}, "Source of these values.");
}

void pauses_keys(Keys& keys, std::vector<cluster::PauseSpec>& pauses) {
  const auto list = [&](std::string_view name, std::string_view what) {
    return keys.unbound({.name = name, .kind = Kind::kDuration, .shape = Shape::kList, .required = true, .min = 1},
                        what);
  };
  keys.type("pauses",
            "A sequence of process pauses, as recorded in a GC log. Every process replays the sequence in a loop from "
            "a random position, which preserves the spacing of the pauses. They do not count as faults: checks that "
            "wait for the last fault to end ignore them.");
  const Value* const after = list("after", "Running time before each pause.");
  const Value* const lengths = list("for", "Duration of each pause.");
  keys.unbound({.name = "source"}, "Source of these values.");
  if (after == nullptr || lengths == nullptr) return;
  pauses.clear();
  // The builder reports lists of different lengths.
  for (std::size_t i = 0; i < std::min(after->items.size(), lengths->items.size()); ++i) {
    constexpr kraft::Duration kLeast{1};
    pauses.push_back({.after = ValueReader(nullptr).duration(after->items[i], {}, kLeast).value_or(kLeast),
                      .length = ValueReader(nullptr).duration(lengths->items[i], {}, kLeast).value_or(kLeast)});
  }
}

void service_key(Keys& keys, Field key, cluster::NodeSpec& node, std::string_view what) {
  key.kind = Kind::kService;
  const Value* const times = keys.unbound(key, what);
  if (times == nullptr) return;
  for (const Member& member : times->members) {
    if (member.name == "source") continue;
    if (const auto time = ValueReader(nullptr).latency(member.value, {})) node.service[member.name] = *time;
  }
}

}  // namespace kraftsim::scenario
