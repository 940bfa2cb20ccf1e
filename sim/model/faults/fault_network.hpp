// Faults of the network: partitions of every shape, links that are cut, come and go, or work badly. TCP makes delay of
// what a bad link does (docs/design.md). fault.hpp says what each struct declares.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/world/profile.hpp"

namespace kraftsim::cluster {

/// One of the shapes is stated. All but the first two become groups, or links, when the fault strikes.
struct PartitionFault {
  std::vector<std::vector<Target>> groups{};
  std::vector<std::vector<Target>> links{};
  std::vector<Target> isolate{};
  std::vector<Target> bridge{};
  std::vector<Target> majorities_ring{};
  std::vector<Target> random{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "partition",
      .what = "Partitions the network.",
      .example = R"({"groups": [["coordinator:leader", "broker:1"], ["*"]], "for": "30s"})"};
  static constexpr FaultUse kUse{UseLevel::kExploreDefault, /*position=*/4, /*frequency=*/3, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kLinks, Mechanism::kCut, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  static void randomize(kraft::Rng& /*rng*/) {}
  void keys(Keys& keys) {
    keys.groups({.name = "groups",
                 .what = "Two or more groups that cannot reach each other. \"*\" matches every node that is in no "
                         "other group, including clients that have a rack. A node in no group can reach all nodes.",
                 .accepts_clients = true},
                groups);
    keys.groups({.name = "links", .what = "Pairs of nodes that cannot reach each other.", .accepts_clients = true},
                links);
    keys.targets({.name = "isolate",
                  .what = "Isolates these nodes, as a group, from all other nodes and from clients that have a rack.",
                  .accepts_clients = true},
                 isolate);
    keys.targets({.name = "bridge", .what = "Splits the coordinators into two random halves that are connected only "
                                            "through these nodes."}, bridge);
    keys.targets({.name = "majorities_ring",
                  .what = "Arranges these nodes in a random ring. Each reaches just enough neighbours for a majority, "
                          "and no two reach the same majority. Requires at least four nodes."},
                 majorities_ring);  // Jepsen's nemesis
    keys.targets({.name = "random", .what = "Assigns each of these nodes to one of two sides at random."}, random);
    keys.span(kForOrToTheEnd, length);
    keys.one_of({"groups", "links", "isolate", "bridge", "majorities_ring", "random"});
  }
  [[nodiscard]] std::vector<ValidationError> mistakes() const;
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string told(const Telling& of) const;
  [[nodiscard]] std::string over(const Telling&) const { return "the network partition heals"; }
  void settle(FaultContext& context);
  void strike(FaultContext& context) const;
  friend bool operator==(const PartitionFault&, const PartitionFault&) = default;
};

// ---- links between two sets of nodes ----

template <class LinkFault>
void keys_of_ends(LinkFault& fault, Keys& keys, Key from, Key to) {
  from.accepts_clients = to.accepts_clients = true;
  keys.targets(from, fault.from);
  keys.targets(to, fault.to);
  keys.flag({.name = "both", .what = "Also applies to the opposite direction."}, fault.both);
}
inline constexpr Key kLostFrom{
    .name = "from",
    .what = "The nodes whose messages are dropped. \"*\" drops all traffic to `to`, including that of all clients.",
    .required = true};
inline constexpr Key kLostTo{.name = "to", .what = "The destinations of the dropped messages.", .required = true};

template <class LinkFault>
std::string text_of_ends(const LinkFault& fault) {
  return line(fault.from) + (fault.both ? " <-> " : " -> ") + line(fault.to);
}

/// The links from one set to the other, each once. The smaller set is struck.
[[nodiscard]] std::vector<DirectedLink> links_between(FaultContext& context, const std::vector<Target>& from,
                                                      const std::vector<Target>& to, bool both);
/// Cuts them.
void cut_between(FaultContext& context, const std::vector<Target>& from, const std::vector<Target>& to, bool both);

struct CutFault {
  std::vector<Target> from{};
  std::vector<Target> to{};
  bool both = false;
  Span length{};

  static constexpr FaultInfo kInfo{.name = "cut",
                                   .what = "Drops messages from one set of nodes to another, in one or both "
                                           "directions.",
                                   .example = R"({"from": "active_controller", "to": "brokers", "for": "20s"})"};
  static constexpr FaultUse kUse{UseLevel::kExploreDefault, /*position=*/5, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kLinks, Mechanism::kCut, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  void randomize(kraft::Rng& rng);
  void keys(Keys& keys) {
    keys_of_ends(*this, keys, kLostFrom, kLostTo);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const { return "cut " + text_of_ends(*this); }
  [[nodiscard]] std::string told(const Telling& of) const;
  [[nodiscard]] std::string over(const Telling&) const { return "the network link is restored"; }
  void strike(FaultContext& context) const;
  friend bool operator==(const CutFault&, const CutFault&) = default;
};

struct BlockPortFault {
  Targets node{};
  std::vector<Target> from{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "block_port",
      .what = "Drops all packets to a node's listeners, as a firewall does, also on established connections. Unlike "
              "with `cut`, the connections that the node opens keep working.",
      .example = R"({"node": "broker:1", "from": "brokers", "for": "1m"})"};
  static constexpr FaultUse kUse{UseLevel::kOnRequest, /*position=*/12, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kProcess, Mechanism::kCut, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  static void randomize(kraft::Rng& /*rng*/) {}
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.targets({.name = "from",
                  .what = "The blocked hosts: `clients` for the client listener, or `brokers` for the inter-broker "
                          "listener. Defaults to all.",
                  .accepts_clients = true},
                 from);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const {
    return "block port of " + line(node) + (from.empty() ? "" : " from " + line(from));
  }
  [[nodiscard]] std::string told(const Telling& of) const;
  [[nodiscard]] std::string over(const Telling&) const { return "the port is reachable again"; }
  void strike(FaultContext& context) const;
  void end(ControlPlane& plane, const AppliedFault& applied) const;
  friend bool operator==(const BlockPortFault&, const BlockPortFault&) = default;
};

/// It begins with `down`.
struct FlakyFault {
  std::vector<Target> from{};
  std::vector<Target> to{};
  bool both = false;
  Duration down{};
  Duration up{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "flaky",
      .what = "Repeatedly cuts and restores links.",
      .example = R"({"from": "controller:1", "to": "*", "both": true, "down": "2s", "up": "5s", "for": "1m"})"};
  static constexpr FaultUse kUse{UseLevel::kSwarmDefault, /*position=*/6, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kLinks, Mechanism::kCut, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  void randomize(kraft::Rng& rng);
  void keys(Keys& keys) {
    keys_of_ends(*this, keys, kLostFrom, kLostTo);
    keys.duration({.name = "down", .what = "Duration of each outage.", .required = true, .min = 1}, down);
    keys.duration({.name = "up", .what = "Time between outages.", .required = true, .min = 1}, up);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const {
    return "flaky " + text_of_ends(*this) + ", " + kraft::line(down) + " down, " + kraft::line(up) + " up";
  }
  [[nodiscard]] std::string told(const Telling& of) const {
    return "the network " + of.between(from, to, both) + " fails intermittently";
  }
  [[nodiscard]] std::string over(const Telling&) const { return "the network link is stable again"; }
  [[nodiscard]] Duration stays(bool whole) const { return whole ? up : down; }
  void strike(FaultContext& context) const;
  friend bool operator==(const FlakyFault&, const FlakyFault&) = default;
};

struct BadLinkFault {
  std::vector<Target> from{};
  std::vector<Target> to{};
  bool both = false;
  world::LinkDamage damage{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "bad_link",
      .what = "Degrades links. The values are added to those of the links. Because of TCP, a process sees only delays, "
              "never lost, duplicated or reordered messages.",
      .example = R"({"from": "coordinators", "to": "coordinators", "loss": 0.05, "for": "1m"})"};
  static constexpr FaultUse kUse{UseLevel::kSwarmDefault, /*position=*/7, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kLinks, Mechanism::kLinkDamage, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  void randomize(kraft::Rng& rng);
  void keys(Keys& keys) {
    keys_of_ends(*this, keys, {.name = "from", .what = "The sending nodes.", .required = true},
                 {.name = "to", .what = "The receiving nodes.", .required = true});
    keys.latency({.name = "latency", .what = "Additional one-way latency per message."}, damage.latency);
    keys.rate({.name = "bandwidth", .what = "Bandwidth limit per direction of a link."}, damage.bandwidth_bytes_per_s);
    keys.share({.name = "loss", .what = "Fraction of segments lost, including connection attempts. Must be below 1."},
               damage.loss_millionths);
    keys.share({.name = "duplicate", .what = "Fraction of segments that are duplicated."}, damage.duplicate_millionths);
    keys.share({.name = "reorder", .what = "Fraction of segments that are reordered."}, damage.reorder_millionths);
    keys.latency({.name = "connect", .what = "Additional time to establish a connection."}, damage.connect);
    keys.flag({.name = "unreachable", .what = "Connection attempts get no response. Established connections are not "
                                              "affected."},
              damage.unreachable);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::vector<ValidationError> mistakes() const;
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string told(const Telling& of) const;
  [[nodiscard]] std::string over(const Telling&) const { return "the network link recovers"; }
  void strike(FaultContext& context) const;
  friend bool operator==(const BadLinkFault&, const BadLinkFault&) = default;
};

}  // namespace kraftsim::cluster
