// A host that does anything it may, at random, to a small world: what must hold whatever happens, and that a copy of
// the world taken at any point ends where the original ends.
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "core/base/overloaded.hpp"
#include "core/base/rng.hpp"
#include "sim/model/world/world.hpp"

using namespace kraftsim::world;
using namespace std::chrono_literals;
using kraft::overloaded;
using kraft::Rng;
using kraftsim::engine::Quantiles;

namespace {

constexpr int kNodes = 4;

/// Carries a number that grows with every message between the same two nodes in the same direction of a connection.
class Numbered : public Payload {
 public:
  Numbered(std::uint64_t number, bool to_server) : number_(number), to_server_(to_server) {}
  [[nodiscard]] std::string text() const override { return std::to_string(number_); }
  [[nodiscard]] std::int64_t size_bytes() const override { return 100 + static_cast<std::int64_t>(number_ % 7) * 300; }
  [[nodiscard]] std::uint64_t fingerprint() const override { return number_ * 2 + (to_server_ ? 1 : 0); }
  [[nodiscard]] std::uint64_t number() const { return number_; }
  [[nodiscard]] bool to_server() const { return to_server_; }

 private:
  std::uint64_t number_;
  bool to_server_;
};

WorldOptions rough_options(std::uint64_t seed, bool shuffle_ties) {
  return {.seed = seed,
          .shuffle_ties = shuffle_ties,
          .link = {.latency = Quantiles::uniform(1ms, 4ms),
                   .bandwidth_bytes_per_s = 1'000'000,
                   .loss_millionths = 20'000},
          .connection = {.negotiation = Quantiles::uniform(0ms, 3ms), .limits = {.setup_timeout = {500ms, 500ms}}}};
}

/// World and host in one value: copying it forks both.
struct Chaos {
  World world;
  Rng rng;
  std::uint64_t numbers = 0;
  std::array<std::array<std::array<std::uint64_t, 2>, kNodes>, kNodes> last{};  // [node][from][to_server]
  std::array<Time, kNodes> busy_until{};
  std::array<bool, kNodes> writing{};
  std::array<bool, kNodes> running{};
  std::array<bool, kNodes> lost_power{};  // since the last Crashed
  std::array<std::array<int, kNodes>, kNodes> cuts{};
  std::uint64_t told = 0;

  Chaos(std::uint64_t seed, bool shuffle_ties)
      : world(rough_options(seed, shuffle_ties)), rng(Rng::stream(seed, -1, "chaos")) {
    for (int i = 0; i < kNodes; ++i) {
      world.add_node(NodeId{i}, {.write = Quantiles(1ms), .fsync = Quantiles::uniform(1ms, 9ms)});
      world.start(NodeId{i});
    }
    world.schedule(Time(10ms), 0, 0);
  }

  static std::size_t index(NodeId node) { return static_cast<std::size_t>(node.value()); }
  NodeId any_node() { return NodeId{static_cast<int>(rng.below(kNodes))}; }
  Duration up_to(Duration most) { return rng.between(0ms, most); }

  bool step(Time until) {
    const Happening* happening = world.advance(until);
    if (happening == nullptr) return false;
    ++told;
    const What what = happening->what;
    visit(overloaded{
                   [&](const Arrived& e) {
                     concerns(e.node);
                     const auto& payload = static_cast<const Numbered&>(*e.payload);
                     // In order and at most once, across breaks and new connections too.
                     auto& newest = last[index(e.node)][index(e.from)][payload.to_server() ? 1 : 0];
                     RC_ASSERT(payload.number() > newest);
                     newest = payload.number();
                     act(e.node, e.from);
                   },
                   [&](const TimerFired& e) { concerns(e.node), act(e.node, any_node()); },
                   [&](const WriteDone& e) {
                     writing[index(e.node)] = false;
                     concerns(e.node);
                     act(e.node, any_node());
                   },
                   [&](const ConnectionLost& e) { concerns(e.node), act(e.node, e.peer); },
                   [&](const HandedOver& e) { concerns(e.node), act(e.node, any_node()); },
                   [&](const Crashed& e) {
                     const bool loses_page_cache = std::exchange(lost_power[index(e.node)], false);
                     RC_ASSERT(running[index(e.node)] || loses_page_cache);
                     running[index(e.node)] = false;
                     writing[index(e.node)] = false;
                     busy_until[index(e.node)] = {};
                   },
                   [&](const Started& e) {
                     RC_ASSERT(!running[index(e.node)]);
                     running[index(e.node)] = true;
                     act(e.node, any_node());
                   },
                   [&](const Due&) {
                     break_something();
                     world.schedule(world.now() + 1ms + up_to(8ms), 0, 0);
                   },
               },
               what);
    return true;
  }

  /// Only a process that runs, has time and is not blocked is told anything.
  void concerns(NodeId node) {
    RC_ASSERT(world.process(node) == ProcessState::kUp);
    RC_ASSERT(running[index(node)]);
    RC_ASSERT(!writing[index(node)]);
    RC_ASSERT(busy_until[index(node)] <= world.now());
  }

  void act(NodeId node, NodeId peer) {
    for (std::uint64_t actions = 1 + rng.below(2); actions > 0; --actions) {
      switch (rng.below(8)) {
        case 0:
        case 1: world.request(node, peer, kraft::share<Numbered>(++numbers, true)); break;
        case 2:
        case 3: world.respond(node, peer, kraft::share<Numbered>(++numbers, false)); break;
        case 4: {
          const Duration cpu = up_to(2ms);
          world.occupy(node, cpu);
          busy_until[index(node)] = std::max(busy_until[index(node)], world.now()) + cpu;
          break;
        }
        case 5:
          if (!writing[index(node)]) world.write(node, 1000, rng.chance(1, 2));
          writing[index(node)] = true;
          break;
        case 6: world.set_timer(node, world.now() + up_to(20ms)); break;
        case 7:
          if (rng.chance(1, 4)) world.disconnect(node, peer);
          break;
      }
    }
  }

  void break_something() {
    const NodeId node = any_node();
    const NodeId peer = any_node();
    switch (rng.below(8)) {
      case 0: {
        const bool machine = rng.chance(1, 2);
        lost_power[index(node)] |= machine;
        world.crash(node, machine);
        break;
      }
      case 1:
        if (world.process(node) != ProcessState::kDown) {
          world.stop(node);
          running[index(node)] = writing[index(node)] = false;  // as nobody will tell
          busy_until[index(node)] = {};
        }
        break;
      case 2: world.pause(node, up_to(60ms)); break;
      case 3: world.cut(node, peer), ++cuts[index(node)][index(peer)]; break;
      case 4:
      case 5:
        if (cuts[index(node)][index(peer)] > 0) world.heal(node, peer), --cuts[index(node)][index(peer)];
        break;
      case 6:
      case 7: break;
    }
    // Whatever is down comes back sooner or later, and has something to do.
    const NodeId lucky = any_node();
    world.start(lucky);
    if (world.process(lucky) == ProcessState::kUp) world.set_timer(lucky, world.now());
  }

  /// Mends everything, lets the dust settle, then has every node ask every other. Returns how many of the questions
  /// arrived.
  int questions_heard_in_peace() {
    for (int from = 0; from < kNodes; ++from) {
      for (int to = 0; to < kNodes; ++to) {
        while (cuts[index(NodeId{from})][index(NodeId{to})]-- > 0) world.heal(NodeId{from}, NodeId{to});
      }
      world.start(NodeId{from});
    }
    const Time settled = world.now() + 60s;
    while (world.advance(settled) != nullptr) continue;

    const std::uint64_t old = numbers;
    const auto ask = [this](NodeId from, NodeId to) {
      world.request(from, to, kraft::share<Numbered>(++numbers, true));
    };
    for (int from = 0; from < kNodes; ++from) {
      for (int to = 0; to < kNodes; ++to) ask(NodeId{from}, NodeId{to});
    }
    int heard = 0;
    while (const Happening* happening = world.advance(settled + 60s)) {
      const What what = happening->what;
      if (const auto* lost = get_if<ConnectionLost>(&what); lost != nullptr && lost->as_client) {
        ask(lost->node, lost->peer);
      }
      const auto* arrived = get_if<Arrived>(&what);
      if (arrived != nullptr && static_cast<const Numbered&>(*arrived->payload).number() > old) ++heard;
    }
    return heard;
  }
};

struct End {
  std::uint64_t digest;
  std::uint64_t events;
  std::uint64_t told;
  friend bool operator==(const End&, const End&) = default;
};

End run(Chaos& chaos, Time until) {
  while (chaos.step(until)) continue;
  return {chaos.world.digest(), chaos.world.events(), chaos.told};
}

constexpr Time kEnd{2s};

}  // namespace

TEST_CASE("whatever happens: turns are kept, order is kept, and a fork at any point ends in its parent's digest") {
  const bool ok = rc::check("chaos", [](std::uint64_t seed, bool shuffle_ties) {
    Chaos original(seed, shuffle_ties);
    const auto steps = *rc::gen::inRange(0, 1000);
    for (int i = 0; i < steps; ++i) original.step(kEnd);
    Chaos fork = original;
    const End end = run(original, kEnd);
    RC_ASSERT(run(fork, kEnd) == end);
    Chaos again(seed, shuffle_ties);
    RC_ASSERT(run(again, kEnd) == end);
    Chaos other(seed + 1, shuffle_ties);
    RC_ASSERT(run(other, kEnd).digest != end.digest);
    RC_ASSERT(end.told > 100U);
  });
  CHECK(ok);
}

TEST_CASE("a fork that is treated differently ends differently and leaves the original alone") {
  Chaos original(5, false);
  for (int i = 0; i < 100; ++i) original.step(kEnd);
  Chaos fork = original;
  Chaos untouched = original;
  fork.world.note_digest(1);
  const End other = run(fork, kEnd);
  const End end = run(original, kEnd);
  CHECK(other.events == end.events);
  CHECK(other.digest != end.digest);
  CHECK(run(untouched, kEnd) == end);
}

TEST_CASE("nothing stays wedged: once all is mended, every question arrives") {
  const bool ok = rc::check("peace", [](std::uint64_t seed, bool shuffle_ties) {
    Chaos chaos(seed, shuffle_ties);
    run(chaos, kEnd);
    RC_ASSERT(chaos.questions_heard_in_peace() == kNodes * kNodes);
  });
  CHECK(ok);
}

TEST_CASE("what is written while the head of a connection is missing does not overtake what is in flight behind it") {
  // Found by the property above: 402 was in flight behind a lost 401 when 426 was written.
  Chaos chaos(1811827, true);
  CHECK_NOTHROW(run(chaos, kEnd));
}
