// The admin client's choice of a broker and its retries, against brokers that only answer Metadata requests.
#include "sim/model/host/admin_client.hpp"

#include <set>

#include "sim/model/host/channels.hpp"
#include "sim/model/host/connections.hpp"
#include "sim/model/data/config.hpp"
#include "tests/sim/model/world/lab.hpp"

namespace kraftsim::cluster {
namespace {

using namespace std::chrono_literals;
using Route = AdminClient::Route;
using world::at;

const NodeId a{101};
const NodeId b{102};
const NodeId c{103};

ClusterSpec three_brokers() {
  ClusterSpec spec;
  spec.link = world::plain_options().link;
  for (const NodeId id : {a, b, c}) spec.brokers.emplace_back().id = id;
  return spec;
}

AdminClient::Settings settings_in(const char* release) {
  ClusterSpec spec;
  spec.release = release;
  return data::admin_settings(spec);
}

struct Rig {
  struct Sent {
    Time at;
    NodeId broker;
  };
  world::Channel channel;
  world::World world;
  AdminClient client;
  ClusterMetadata metadata{.brokers = {a, b, c}, .controller = b};
  std::vector<Sent> sent;
  std::vector<Time> failed;
  std::vector<kraft::Error> errors;

  explicit Rig(world::Channel on, std::uint64_t seed = 1, const AdminClient::Settings& settings = {{100ms, 1s}})
      : channel(on),
        world(with_network({.seed = seed}, three_brokers())),
        client(three_brokers(), on, settings, seed) {
    for (const NodeId node : {kClientNode, a, b, c}) {
      world.add_node(node, {});
      world.start(node);
    }
    while (world.advance(Time{}) != nullptr) {
    }
  }

  void run(Duration until) {
    poll();
    while (const world::Happening* happening = world.advance(at(until))) {
      const world::What what = happening->what;
      if (const auto* arrived = get_if<world::Arrived>(&what)) receive(*arrived);
      const auto* lost = get_if<world::ConnectionLost>(&what);
      if (lost != nullptr && lost->as_client) client.connection_lost(world.now(), *lost);
      poll();
    }
  }
  /// Submits a call, lets 1 s pass and ends it. Returns its last attempt.
  Sent call(Route route) {
    client.submit(world.now(), 1, route);
    run(world.now() - Time{} + 1s);
    client.end(1);
    return sent.back();
  }

 private:
  void receive(const world::Arrived& arrived) {
    const MetadataMessage* message = metadata_message(arrived);
    if (message == nullptr) return;
    if (!message->response()) return answer_metadata_request(world, arrived, metadata);
    client.receive(world, arrived.from, *message->response());
  }
  void poll() {
    const AdminClient::Due due = client.poll(world);
    for (const auto& [call, broker] : due.send) {
      sent.push_back({world.now(), broker});
      world.request(kClientNode, broker, world::text("call"), channel);
    }
    for (const auto& [call, error] : due.failed) {
      errors.push_back(error);
      failed.push_back(world.now());
      client.end(call);
    }
    world.set_timer(kClientNode, client.wake_at());
  }
};

TEST_CASE("in ZooKeeper mode, every call goes straight to the controller of the last Metadata response") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rig rig(channel::kZookeeperAdmin, seed);
    CHECK(rig.call(Route::kController).broker == b);
    const Time submitted = rig.world.now();
    const Rig::Sent second = rig.call(Route::kController);
    CHECK(second.broker == b);
    CHECK(second.at == submitted);
    CHECK(rig.sent.size() == 2);
  }
}

TEST_CASE("after NOT_CONTROLLER, the client refreshes its metadata and retries at the new controller") {
  Rig rig(channel::kZookeeperAdmin);
  rig.client.submit(at(0s), 1, Route::kController);
  rig.run(1s);
  rig.metadata.controller = c;
  rig.client.retry(at(1s), 1);
  rig.run(2s);
  REQUIRE(rig.sent.size() == 2);
  CHECK(rig.sent[1].broker == c);
  CHECK(rig.sent[1].at >= at(1080ms));
  CHECK(rig.sent[1].at <= at(1120ms));
}

TEST_CASE("in KRaft mode, a client keeps the random broker that was named to it as the controller") {
  std::set<NodeId> chosen;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rig rig(channel::kKraftAdmin, seed);
    const NodeId first = rig.call(Route::kController).broker;
    for (int i = 0; i < 5; ++i) CHECK(rig.call(Route::kController).broker == first);
    chosen.insert(first);
  }
  CHECK(chosen == std::set{a, b, c});
}

TEST_CASE("in KRaft mode, later calls of a client follow a stalled one, and other clients use other brokers") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rig rig(channel::kKraftAdmin, seed);
    for (std::uint32_t call = 0; call < 12; ++call) {
      rig.client.submit(rig.world.now(), call, Route::kController, call % 3);
      rig.run(rig.world.now() - Time{} + 1s);
    }
    REQUIRE(rig.sent.size() == 12);
    CHECK(std::set{rig.sent[0].broker, rig.sent[1].broker, rig.sent[2].broker} == std::set{a, b, c});
    for (std::size_t i = 3; i < rig.sent.size(); ++i) CHECK(rig.sent[i].broker == rig.sent[i - 3].broker);
  }
}

TEST_CASE("before Kafka 2.5, a call fails at its sixth NOT_CONTROLLER") {
  for (const char* release : {"1.1", "2.4.1", "2.5"}) {
    Rig rig(channel::kZookeeperAdmin, 1, settings_in(release));
    rig.client.submit(at(0s), 1, Route::kController);
    for (Duration now = 1s; now <= 10s; now += 1s) {
      rig.run(now);
      rig.client.retry(at(now), 1);
    }
    const bool is_limited = std::string_view(release) != "2.5";
    CHECK(rig.sent.size() == (is_limited ? 6 : 10));
    CHECK(rig.errors == std::vector<kraft::Error>(is_limited ? 1 : 0, kraft::Error::kNotController));
  }
}

TEST_CASE("before Kafka 2.5, a request without a response fails after 120 s, and the next call finds the controller") {
  Rig rig(channel::kZookeeperAdmin, 1, settings_in("2.4"));
  rig.client.submit(at(0s), 1, Route::kController);
  rig.run(1s);
  rig.metadata.controller = c;
  rig.run(130s);
  CHECK(rig.sent.size() == 1);
  CHECK(rig.failed == std::vector{at(120s)});
  CHECK(rig.call(Route::kController).broker == c);
}

TEST_CASE("the least loaded broker is one with an idle connection, and never one that refuses connections") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rig rig(channel::kKraftAdmin, seed);
    const NodeId first = rig.call(Route::kLeastLoaded).broker;
    CHECK(rig.call(Route::kLeastLoaded).broker == first);
    rig.world.crash(first);
    CHECK(rig.call(Route::kLeastLoaded).broker != first);
  }
}

TEST_CASE("the retry backoff doubles up to its maximum; before KIP-580 it is constant") {
  const auto pauses = [](const char* release) {
    Rig rig(channel::kZookeeperAdmin, 1, settings_in(release));
    rig.client.submit(at(0s), 1, Route::kController);
    std::vector<Duration> found;
    for (Duration now = 2s; now <= 12s; now += 2s) {
      rig.run(now);
      rig.client.retry(at(now), 1);
      rig.run(now + 1500ms);
      found.push_back(rig.sent.back().at - at(now));
    }
    return found;
  };
  CHECK(pauses("3.6") == std::vector<Duration>(6, 100ms));
  const std::vector<Duration> nominal{100ms, 200ms, 400ms, 800ms, 1s, 1s};
  const std::vector<Duration> growing = pauses("3.7");
  for (std::size_t i = 0; i < nominal.size(); ++i) {
    CHECK(growing[i] >= nominal[i] * 4 / 5);
    CHECK(growing[i] <= std::min(nominal[i] * 6 / 5, Duration(1s)));
  }
}

TEST_CASE("a call that times out together with a metadata refresh still waits for its retry backoff") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rig rig(channel::kZookeeperAdmin, seed);
    rig.metadata = {.brokers = {a}, .controller = a};
    rig.call(Route::kController);
    const Time refresh = rig.client.wake_at();
    while (rig.world.advance(refresh) != nullptr) {
    }
    rig.world.pause(a, 60s);
    rig.client.submit(refresh, 2, Route::kController);
    rig.run(refresh - Time{} + 31s);
    REQUIRE(rig.sent.size() == 3);
    CHECK(rig.sent.back().at >= refresh + 30s + 80ms);
  }
}

TEST_CASE("a request without a response is retried after 30 s on a new connection, and the call fails after 60 s") {
  Rig rig(channel::kZookeeperAdmin);
  rig.client.submit(at(0s), 1, Route::kController);
  rig.run(29s);
  CHECK(rig.sent.size() == 1);
  rig.run(31s);
  CHECK(rig.sent.size() == 2);
  rig.run(100s);
  CHECK(rig.failed == std::vector{at(60s)});
}

}  // namespace
}  // namespace kraftsim::cluster
