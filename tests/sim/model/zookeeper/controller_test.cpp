// The controller against a ZooKeeper that answers at once: how many requests each event costs, and that a deposed
// controller writes nothing.
#include "sim/model/zookeeper/controller.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"
#include "tests/sim/model/zookeeper/harness.hpp"

using namespace kraftsim::zookeeper;
using namespace std::chrono_literals;
using Kind = Path::Kind;
using kraftsim::zookeeper::testing::nothing;

namespace {

constexpr SessionId kSession{1};
constexpr std::int32_t kBrokers = 5;
constexpr std::int32_t kTopics = 10;
constexpr std::int32_t kPartitions = 10;  // of each topic; three replicas

Racks racks() {
  Racks result;
  for (std::int32_t i = 0; i < kBrokers; ++i) result[NodeId(101 + i)] = i;
  return result;
}

/// Broker 101's controller, the znodes, and brokers that answer whatever they are told.
struct PlayedController {
  ZnodeTree tree{make_initial_tree({{.count = kTopics, .partitions = kPartitions, .replication = 3}}, racks())};
  Controller controller{NodeId(101), racks(), ServiceCosts({}, kraft::Rng(1))};
  Zxid zxid = first_zxid(1);
  Time now{};
  int reads = 0;
  int writes = 0;
  std::vector<std::pair<NodeId, ControllerRequest>> told;
  std::vector<Packet> replies;

  PlayedController() {
    controller.configure({.request_timeout = std::chrono::seconds(30)});
    for (const auto& [broker, rack] : racks()) apply(Changes{Create{broker_path(broker), nothing(), true}}, broker);
    Controller::Output out;
    controller.elect(now, kSession, out);
    settle(out);
  }
  /// Each broker's session has its id; the controller's has kSession.
  void apply(Txn::Body body, NodeId session) { apply(std::move(body), SessionId(session.value())); }
  void apply(Txn::Body body, SessionId session) {
    TouchedPaths touched;
    zxid += 1;
    tree.apply(Txn(zxid, session, 0, std::move(body)), touched);
  }
  Result answer(const Request& request) {
    if (const auto* read = get_if<Read>(&request)) {
      ++reads;
      return tree.read(*read);
    }
    ++writes;
    const Changes& changes = get<Write>(request).changes;
    const Refused refused = tree.refuse(changes);
    if (refused.error != Error::kNone) return {.error = refused.error, .failed = refused.failed};
    apply(changes, kSession);
    return {.created = zxid};
  }
  /// Until the controller wants nothing more.
  void settle(Controller::Output& out) {
    for (;;) {
      auto sends = std::move(out.replies);
      Effects fx;
      controller.flush(now, fx);
      for (const Act& act : fx.acts) {
        if (const auto* send = get_if<SendRequest>(&act)) sends.emplace_back(send->to, send->message);
      }
      const auto group = std::move(out.group);
      const bool computes = out.compute.has_value();
      out = {};
      for (const auto& [to, message] : sends) {
        const Packet& packet = message->packet;
        const auto* request = get_if<ControllerRequest>(&packet);
        if (request == nullptr) {
          replies.push_back(packet);
          continue;
        }
        told.emplace_back(to, *request);
        controller.broker_replied(now, to, {.number = request->number}, out);
      }
      if (!group.empty()) {
        std::vector<Result> results;
        for (const Request& request : group) results.push_back(answer(request));
        controller.results(now, results, out);
      } else if (computes) {
        controller.computed(now, out);
      } else if (sends.empty()) {
        if (controller.wake_at() == kraft::kNever) return;
        now = std::max(now, controller.wake_at());
        controller.timer(now, out);
      }
    }
  }
  void forget() {
    reads = writes = 0;
    told.clear();
    replies.clear();
  }
  void watch(WatchKind kind, Kind of) {
    Controller::Output out;
    controller.watch_fired(now, {kind, path(of)}, out);
    settle(out);
  }
  PartitionState state(std::int32_t topic, std::int32_t partition) const {
    return as<PartitionState>(tree.find(state_path({TopicNumber(topic), partition}))->data);
  }
  template <class Predicate>
  int count(Predicate predicate) const {
    int n = 0;
    for (std::int32_t t = 1; t <= kTopics; ++t) {
      for (std::int32_t p = 0; p < kPartitions; ++p) n += predicate(state(t, p)) ? 1 : 0;
    }
    return n;
  }
  /// Requests of one kind, and the partitions in them.
  template <class Body>
  std::pair<int, std::int64_t> sum(NodeId broker) const {
    std::pair<int, std::int64_t> total;
    for (const auto& [to, request] : told) {
      const auto* body = get_if<Body>(&request.body);
      if (to != broker || body == nullptr) continue;
      ++total.first;
      total.second += body->partitions;
    }
    return total;
  }
};

bool in_isr(const PartitionState& state, NodeId broker) {
  return std::ranges::find(state.isr, broker) != state.isr.end();
}
/// At the start every replica is in sync.
int replicas_on(const PlayedController& played, NodeId broker) {
  return played.count([&](const PartitionState& s) { return in_isr(s, broker); });
}

}  // namespace

TEST_CASE("a failover reads each topic and each partition once, and each broker twice") {
  PlayedController played;
  CHECK(played.controller.is_ready());
  CHECK(played.controller.epoch() == 1);
  CHECK(played.writes == 1);  // /controller and its epoch
  // exists and get /controller, get the epoch; five small znodes; three listings.
  CHECK(played.reads == kTopics + kTopics * kPartitions + 2 * kBrokers + 11);
  for (const auto& [broker, rack] : racks()) {
    CHECK(played.sum<LeaderAndIsr>(broker) == std::pair{1, std::int64_t{replicas_on(played, broker)}});
    CHECK(played.sum<UpdateMetadata>(broker) == std::pair{2, std::int64_t{kTopics * kPartitions}});
  }
}

TEST_CASE("a dead broker that led L and followed F partitions costs 2L + F reads and L + F writes") {
  PlayedController played;
  const NodeId dead(103);
  const int led = played.count([&](const PartitionState& s) { return s.leader == dead; });
  const int followed = played.count([&](const PartitionState& s) { return s.leader != dead && in_isr(s, dead); });
  REQUIRE(led > 0);
  REQUIRE(followed > 0);
  played.forget();
  played.apply(EndSession{}, dead);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.reads == 1 + (kBrokers - 1) + 2 * led + followed);
  CHECK(played.writes == led + followed);
  CHECK(played.count([&](const PartitionState& s) { return s.leader == dead || in_isr(s, dead); }) == 0);
  CHECK(played.count([](const PartitionState& s) { return s.leader == kNoLeader; }) == 0);
  // The live brokers, the new leaders and the new ISRs.
  CHECK(played.sum<UpdateMetadata>(NodeId(102)) == std::pair{3, std::int64_t{led + followed}});
  CHECK(played.sum<LeaderAndIsr>(dead).first == 0);
}

TEST_CASE("the preferred order decides who leads next, among those in sync") {
  PlayedController played;
  const PartitionState before = played.state(1, 0);
  played.apply(EndSession{}, before.leader);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.state(1, 0).leader == before.isr[1]);
  CHECK(played.state(1, 0).leader_epoch == before.leader_epoch + 1);
  CHECK(played.state(1, 0).isr == Replicas(before.isr.begin() + 1, before.isr.end()));
}

TEST_CASE("the last in-sync replica stays in the ISR of a leaderless partition, and leads again when it returns") {
  PlayedController played;
  const Replicas isr = played.state(1, 0).isr;
  for (const NodeId dead : isr) {
    played.apply(EndSession{}, dead);
    played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  }
  CHECK(played.state(1, 0).leader == kNoLeader);
  CHECK(played.state(1, 0).isr == Replicas{isr.back()});
  played.apply(Changes{Create{broker_path(isr.front()), nothing(), true}}, isr.front());
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.state(1, 0).leader == kNoLeader);  // no unclean election
  played.apply(Changes{Create{broker_path(isr.back()), nothing(), true}}, isr.back());
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.state(1, 0).leader == isr.back());
}

TEST_CASE("a bounced broker, the same id with a newer znode, is failed and started") {
  PlayedController played;
  const NodeId bounced(104);
  const int held = played.count([&](const PartitionState& s) { return in_isr(s, bounced); });
  played.apply(EndSession{}, bounced);
  played.apply(Changes{Create{broker_path(bounced), nothing(), true}}, bounced);
  played.forget();
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.writes == held);
  CHECK(played.count([&](const PartitionState& s) { return in_isr(s, bounced); }) == 0);
  CHECK(played.sum<LeaderAndIsr>(bounced) == std::pair{1, std::int64_t{held}});
  CHECK(played.sum<UpdateMetadata>(bounced) == std::pair{1, std::int64_t{kTopics * kPartitions}});
}

TEST_CASE("a leader's request puts a caught-up follower back, and nobody else's does") {
  PlayedController played;
  const NodeId gone(103);
  played.apply(EndSession{}, gone);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  played.apply(Changes{Create{broker_path(gone), nothing(), true}}, gone);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  PartitionKey key{TopicNumber(1), 0};
  for (std::int32_t p = 0; p < kPartitions && played.state(1, p).isr.size() == 3; ++p) key.partition = p + 1;
  const NodeId leader = played.state(1, key.partition).leader;
  const std::int32_t epoch = played.state(1, key.partition).leader_epoch;
  const auto ask = [&](NodeId from, std::int32_t leader_epoch) {
    Controller::Output out;
    const AlterPartition request{
        .changes = {{.key = key, .replica = gone, .leader_epoch = leader_epoch, .joins = true}}};
    played.controller.alter_partition(played.now, from, request, out);
    played.settle(out);
  };
  ask(gone, epoch);
  CHECK(played.state(1, key.partition).isr.size() == 2);
  ask(leader, epoch - 1);
  CHECK(played.state(1, key.partition).isr.size() == 2);
  ask(leader, epoch);
  CHECK(played.state(1, key.partition).isr.size() == 3);
  CHECK(played.state(1, key.partition).isr.back() == gone);
}

TEST_CASE("a deposed controller writes nothing, notices, and stands back") {
  PlayedController played;
  // Another broker became controller while this one was away.
  const Path epoch = path(Kind::kControllerEpoch);
  const auto other = kraft::share<Data>(ControllerData{NodeId(102)});
  played.apply(Changes{SetData{epoch, kraft::share<Data>(ControllerEpochData{2})},
                       SetData{path(Kind::kController), other}},
               NodeId(102));
  const NodeId dead(105);
  const int led = played.count([&](const PartitionState& s) { return s.leader == dead; });
  played.apply(EndSession{}, dead);
  played.forget();
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.writes == led);  // all refused
  CHECK(played.count([&](const PartitionState& s) { return s.leader == dead; }) == led);
  CHECK(!played.controller.is_active());
  CHECK(played.sum<LeaderAndIsr>(NodeId(102)).first == 0);
}

TEST_CASE("who finds /controller taken watches it, and runs when it is gone") {
  PlayedController first;
  Controller second(NodeId(102), racks(), ServiceCosts({}, kraft::Rng(2)));
  second.configure({.request_timeout = std::chrono::seconds(30)});
  std::swap(first.controller, second);
  Controller::Output out;
  first.controller.elect(first.now, SessionId(2), out);
  first.settle(out);
  CHECK(!first.controller.is_active());
  first.apply(EndSession{}, kSession);
  first.watch(WatchKind::kNode, Kind::kController);
  CHECK(first.controller.is_ready());
  CHECK(first.controller.epoch() == 2);
}

TEST_CASE("a controlled shutdown moves leaders, then ISRs, then answers") {
  PlayedController played;
  const NodeId leaving(102);
  const int replicas = replicas_on(played, leaving);
  played.forget();
  Controller::Output out;
  played.controller.shutdown_requested(played.now, leaving, played.tree.find(broker_path(leaving))->created, out);
  played.settle(out);
  REQUIRE(played.replies.size() == 1);
  CHECK(get<ControlledShutdownReply>(played.replies.front()).done);
  CHECK(played.count([&](const PartitionState& s) { return s.leader == leaving || in_isr(s, leaving); }) == 0);
  CHECK(played.sum<StopReplica>(leaving).second == replicas);
  CHECK(std::ranges::none_of(played.controller.assign(TopicNumber(99), 20, 3), [&](const Replicas& assigned) {
    return std::ranges::find(assigned, leaving) != assigned.end();
  }));
}

TEST_CASE("a new partition has no state until one of its replicas is alive") {
  PlayedController played;
  const NodeId dead(103);
  const TopicNumber topic(kTopics + 1);
  played.apply(EndSession{}, dead);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  const auto assignment = kraft::share<Data>(AssignmentData{{{dead}, {dead, NodeId(102)}}});
  played.apply(Changes{Create{topic_path(topic), assignment}}, kSession);
  played.watch(WatchKind::kChildren, Kind::kTopics);
  CHECK(played.tree.find(state_path({topic, 0})) == nullptr);
  CHECK(played.state(topic.value(), 1).isr == Replicas{NodeId(102)});

  played.apply(Changes{Create{broker_path(dead), nothing(), true}}, dead);
  played.watch(WatchKind::kChildren, Kind::kBrokerIds);
  CHECK(played.state(topic.value(), 0).leader == dead);
  CHECK(played.state(topic.value(), 0).isr == Replicas{dead});
}

TEST_CASE("a topic's unclean.leader.election.enable overrides the broker's") {
  for (const bool of_topic : {false, true}) {
    PlayedController played;
    played.controller.configure({.unclean_election = !of_topic});
    const TopicNumber topic(kTopics + 1);
    const NodeId behind(102);
    const NodeId last(103);
    const auto change = [&](Txn::Body body, NodeId broker) {
      played.apply(std::move(body), broker);
      played.watch(WatchKind::kChildren, Kind::kBrokerIds);
    };
    change(EndSession{}, behind);
    const auto config = kraft::share<Data>(
        SettingData{{{kraftsim::keys::kUncleanLeaderElectionEnable.name, of_topic ? "true" : "false"}}});
    played.apply(Changes{Create{topic_path(Kind::kTopicConfig, topic), config},
                         Create{topic_path(topic), kraft::share<Data>(AssignmentData{{{last, behind}}})}},
                 kSession);
    played.watch(WatchKind::kChildren, Kind::kTopics);
    change(EndSession{}, last);
    change(Changes{Create{broker_path(behind), nothing(), true}}, behind);
    CHECK(played.state(topic.value(), 0).leader == (of_topic ? behind : kNoLeader));
    CHECK(played.state(topic.value(), 0).isr == Replicas{of_topic ? behind : last});
  }
}
