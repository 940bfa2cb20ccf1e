// What an active controller promises: answers only after the commit, decisions on what runs ahead of it, and nothing
// left of that once the leadership is gone.
#include "core/node/controller.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "core/metadata/admin_control.hpp"
#include "core/metadata/apply.hpp"
#include "tests/core/metadata/fixtures.hpp"
#include "tests/core/node/harness.hpp"

namespace kraft::node {
namespace {

using namespace kraft::node::testing;
using metadata::testing::broken_invariant;

/// What replaying a controller's log up to its committed end gives.
Ref<metadata::Image> replayed(const Cluster& cluster, int controller) {
  Ref<metadata::Image> image = share<metadata::Image>();
  for (const auto& batch : cluster.replica(controller).log().batches()) {
    if (batch->end_offset() > cluster.controller(controller).committed_image()->end_offset) break;
    image = metadata::apply(image, *batch);
  }
  return image;
}

/// Three controllers and no brokers but registered ones that a test speaks for.
Cluster quorum() {
  Cluster cluster(3, 0);
  REQUIRE(cluster.run_until_true(10s, [&] { return cluster.active().has_value(); }));
  cluster.run_for(100ms);  // until the first records are committed
  return cluster;
}

BrokerRegistrationRequest registration(int id) {
  return {.broker_id = NodeId(id), .incarnation_id = {5, std::uint64_t(id)}, .rack = std::nullopt};
}

TEST_CASE("an answer leaves when its record is committed, not before") {
  Cluster cluster = quorum();
  const NodeId active(cluster.active().value());
  const Time begin = cluster.now();
  const auto id = cluster.request(active, registration(101));
  std::optional<Offset> wanted;
  bool early = false;
  REQUIRE(cluster.run_until_true(2s, [&] {
    const Controller& controller = cluster.controller(active.value());
    if (controller.latest_image()->brokers.contains(NodeId(101)) && !wanted) {
      wanted = controller.latest_image()->end_offset;
    }
    const bool committed = wanted && controller.committed_image()->end_offset >= *wanted;
    early = early || (cluster.answers.contains(id) && !committed);
    return cluster.answers.contains(id);
  }));
  CHECK_FALSE(early);
  CHECK(cluster.now() - begin >= 25ms);  // at least the linger
  const auto& response = get<BrokerRegistrationResponse>(cluster.answers.at(id).body);
  CHECK(response.broker_epoch == BrokerEpoch(wanted->value() - 1));
  CHECK(cluster.answers.at(id).controller_id == active);
}

TEST_CASE("decisions see what is not committed yet, and answers without records wait for it") {
  Cluster cluster = quorum();
  const NodeId active(cluster.active().value());
  const auto first = cluster.request(active, registration(101));
  cluster.run_for(100ms);
  const auto epoch = get<BrokerRegistrationResponse>(cluster.answers.at(first).body).broker_epoch;
  BrokerHeartbeatRequest heartbeat{
      .broker_id = NodeId(101), .broker_epoch = epoch, .current_metadata_offset = Offset(99)};
  heartbeat.want_fence = false;
  const auto unfence = cluster.request(active, heartbeat);
  const auto create = cluster.request(active, CreateTopicsRequest{{{"t", 2, 1}}});
  const auto again = cluster.request(active, CreateTopicsRequest{{{"t", 2, 1}}});
  const auto stale = cluster.request(active, BrokerHeartbeatRequest{NodeId(101), BrokerEpoch(999), Offset(0)});
  cluster.run_for(3ms);
  CHECK(cluster.answers.size() == 2);  // Kafka throws STALE_BROKER_EPOCH: that one does not wait
  CHECK(error_of(cluster.answers.at(stale).body) == Error::kStaleBrokerEpoch);
  CHECK(cluster.controller(active.value()).pending_replies() == 3);
  CHECK(cluster.controller(active.value()).latest_image()->topic("t") != nullptr);
  CHECK(cluster.controller(active.value()).committed_image()->topic("t") == nullptr);
  cluster.run_for(100ms);
  CHECK(error_of(cluster.answers.at(unfence).body) == Error::kNone);
  CHECK(error_of(cluster.answers.at(create).body) == Error::kNone);
  CHECK(error_of(cluster.answers.at(again).body) == Error::kTopicAlreadyExists);
}

TEST_CASE("with nothing on the way an answer without records is immediate") {
  Cluster cluster = quorum();
  const NodeId active(cluster.active().value());
  const auto idle = [&] {
    const Controller& controller = cluster.controller(active.value());
    return controller.latest_image() == controller.committed_image();
  };
  REQUIRE(cluster.run_until_true(2s, idle));
  const auto id = cluster.request(active, DeleteTopicsRequest{{{"none"}}});
  cluster.run_for(2 * kLatency);
  REQUIRE(cluster.answers.contains(id));
  CHECK(error_of(cluster.answers.at(id).body) == Error::kUnknownTopicOrPartition);
}

TEST_CASE("an administrator's call is decided on like any other, and too large a one is refused") {
  Cluster cluster = quorum();
  const NodeId active(cluster.active().value());
  const auto ask = [&](Body request) {
    const auto id = cluster.request(active, std::move(request));
    REQUIRE(cluster.run_until_true(2s, [&] { return cluster.answers.contains(id); }));
    return error_of(cluster.answers.at(id).body);
  };
  metadata::IncrementalAlterConfigsRequest group{
      .resources = {metadata::change_of({metadata::ResourceType::kGroup, "g"}, "consumer.session.timeout.ms", "5")},
      .validate_only = true};
  const auto configs = [&] { return cluster.controller(active.value()).committed_image()->settings.configs.size(); };
  const std::size_t at_activation = configs();  // the cluster-wide min.insync.replicas
  CHECK(ask(group) == Error::kNone);
  CHECK(configs() == at_activation);
  group.validate_only = false;
  CHECK(ask(group) == Error::kNone);
  CHECK(configs() == at_activation + 1);
  CHECK(ask(metadata::AllocateProducerIdsRequest{NodeId(7), BrokerEpoch(1)}) == Error::kStaleBrokerEpoch);
  metadata::CreateAclsRequest rules;
  for (int i = 0; i < 10'001; ++i) {
    rules.creations.push_back({.resource_type = 2,
                               .resource_name = std::to_string(i),
                               .resource_pattern_type = 3,
                               .principal = "User:a",
                               .host = "*",
                               .operation = 3,
                               .permission_type = 3});
  }
  CHECK(ask(rules) == Error::kPolicyViolation);
}

TEST_CASE("who is not active says so, and names the leader it knows") {
  Cluster cluster = quorum();
  const int active = cluster.active().value();
  const NodeId other(active % 3 + 1);
  for (const Body& body : std::vector<Body>{registration(101), BrokerHeartbeatRequest{},
                                            CreateTopicsRequest{{{"t", 1, 1}}}, DeleteTopicsRequest{{{"t"}}},
                                            AlterPartitionRequest{}}) {
    const auto id = cluster.request(other, body);
    cluster.run_for(10ms);
    REQUIRE(cluster.answers.contains(id));
    CHECK(error_of(cluster.answers.at(id).body) == Error::kNotController);
    CHECK(cluster.answers.at(id).controller_id == NodeId(active));
  }
}

TEST_CASE("renouncing drops what was ahead, fails what waited, and leaves the committed replay") {
  Cluster cluster = quorum();
  const int old = cluster.active().value();
  cluster.request(NodeId(old), registration(101));
  cluster.run_for(100ms);
  for (int id = 1; id <= 3; ++id) {
    if (id != old) cluster.cut(NodeId(id));  // it can append but not commit
  }
  const auto id = cluster.request(NodeId(old), registration(102));
  cluster.run_for(200ms);
  CHECK(cluster.controller(old).latest_image()->brokers.contains(NodeId(102)));
  CHECK_FALSE(cluster.answers.contains(id));
  REQUIRE(cluster.run_until_true(10s, [&] { return !cluster.controller(old).is_active(); }));  // check quorum: 3 s
  cluster.run_for(kLatency);
  REQUIRE(cluster.answers.contains(id));
  CHECK(error_of(cluster.answers.at(id).body) == Error::kNotController);
  CHECK(cluster.first_seen(std::to_string(old) + ": renounced") != kNever);
  CHECK_FALSE(cluster.controller(old).latest_image()->brokers.contains(NodeId(102)));
  CHECK(*cluster.controller(old).latest_image() == *replayed(cluster, old));

  for (int peer = 1; peer <= 3; ++peer) cluster.heal(NodeId(peer));
  cluster.run_for(10s);
  REQUIRE(cluster.active().has_value());
  CHECK(*cluster.controller(old).committed_image() == *replayed(cluster, old));
}

TEST_CASE("non-atomic writes are split into batches of at most the permitted size") {
  Cluster small(1, 1);
  small.controller_config.max_records_per_batch = 4;
  small.kill(NodeId(1));
  small.start(NodeId(1));
  REQUIRE(small.run_until_true(20s, [&] { return small.broker(101).state() == BrokerState::kRunning; }));
  const auto id = small.request(NodeId(1), CreateTopicsRequest{{{"t", 10, 1}}});
  small.run_for(200ms);
  REQUIRE(error_of(small.answers.at(id).body) == Error::kNone);
  CHECK(small.controller(1).committed_image()->topic("t")->partitions.size() == 10);
  small.kill(NodeId(101));
  small.run_for(12s);
  CHECK(small.controller(1).committed_image()->leaderless.size() == 10);
  CHECK(*small.controller(1).committed_image() == *replayed(small, 1));
}

TEST_CASE("who decides on more than fits into one batch of the log resigns, and nothing of it is written") {
  Cluster cluster(3, 1);
  cluster.controller_config.raft.max_batch_bytes = 2000;
  for (int id = 1; id <= 3; ++id) {
    cluster.kill(NodeId(id));
    cluster.start(NodeId(id));
  }
  REQUIRE(cluster.run_until_true(20s, [&] { return cluster.broker(101).state() == BrokerState::kRunning; }));
  const int asked = *cluster.active();
  const Epoch epoch = *cluster.controller(asked).active_epoch();
  const auto small = cluster.request(NodeId(asked), CreateTopicsRequest{{{"small", 3, 1}}});
  const auto large = cluster.request(NodeId(asked), CreateTopicsRequest{{{"large", 40, 1}}});
  cluster.run_for(10ms);
  CHECK(error_of(cluster.answers.at(large).body) == Error::kUnknownServerError);
  CHECK(error_of(cluster.answers.at(small).body) == Error::kNotController);  // it may have been committed
  CHECK_FALSE(cluster.controller(asked).is_active());
  REQUIRE(cluster.run_until_true(20s, [&] { return cluster.active().has_value(); }));
  CHECK(*cluster.controller(*cluster.active()).active_epoch() > epoch);
  // It is not active in the same epoch again.
  CHECK(cluster.last_seen("active e" + line(epoch)) < cluster.last_seen("batch too large"));
  cluster.run_for(5s);
  const int next = *cluster.active();
  CHECK(cluster.controller(next).committed_image()->topic("large") == nullptr);
  CHECK(*cluster.controller(next).committed_image() == *replayed(cluster, next));
}

TEST_CASE("a controller is a value: a copy goes on by itself and reaches the same state") {
  Cluster cluster = quorum();
  const int active = cluster.active().value();
  Controller a = cluster.controller(active);
  Controller b = a;
  metadata::ApplyCache cache_a;
  metadata::ApplyCache cache_b;
  Effects effects_a;
  Effects effects_b;
  const Rpc rpc{NodeId(101), NodeId(active), CorrelationId(1), registration(101), {}};
  a.step(cluster.now(), Receive{rpc, cluster.now()}, cache_a, effects_a);
  CHECK_FALSE(b.latest_image()->brokers.contains(NodeId(101)));
  b.step(cluster.now(), Receive{rpc, cluster.now()}, cache_b, effects_b);
  CHECK(line(effects_a) == line(effects_b));
  CHECK(*a.latest_image() == *b.latest_image());
}

TEST_CASE("what Raft writes itself comes between records that were decided and their place in the log") {
  Cluster cluster = quorum();
  const int active = cluster.active().value();
  Controller controller = cluster.controller(active);
  metadata::ApplyCache cache;
  Effects effects;
  const Offset end = controller.committed_image()->end_offset;
  controller.step(cluster.now(),
                  Receive{{NodeId(101), NodeId(active), CorrelationId(1), registration(101), {}}, cluster.now()}, cache,
                  effects);
  REQUIRE(effects.to_raft.size() == 1);
  const Epoch epoch = *controller.active_epoch();
  const auto hear = [&](const records::BatchRef& appended, const records::BatchRef& committed) {
    RaftNews news;
    news.leader = {NodeId(active), epoch};
    news.leads = true;
    if (appended != nullptr) news.appended.push_back(appended);
    if (committed != nullptr) news.committed.push_back(committed);
    effects.clear();
    controller.step(cluster.now(), std::move(news), cache, effects);
  };
  const auto voters = records::make_batch(end, epoch, cluster.now(), records::ControlRecords{records::VotersRecord{}});
  const auto decided =
      records::make_batch(voters->end_offset(), epoch, cluster.now(),
                          records::MetadataRecords(get<raft::Append>(effects.to_raft.front()).records));
  hear(voters, nullptr);
  CHECK(controller.latest_image()->end_offset == end + 2);
  hear(decided, voters);
  CHECK(effects.answers.empty());  // its record is not committed yet, though as many are as were decided
  hear(nullptr, decided);
  CHECK(effects.answers.size() == 1);
  CHECK(controller.latest_image() == controller.committed_image());
}

BrokerEpoch register_broker(Cluster& cluster, int broker) {
  const auto id = cluster.request(NodeId(cluster.active().value()), registration(broker));
  cluster.run_for(100ms);
  return get<BrokerRegistrationResponse>(cluster.answers.at(id).body).broker_epoch;
}

/// Sends a request to the active controller and returns the response.
template <class Request> typename Request::Response call(Cluster& cluster, const Request& request) {
  const auto id = cluster.request(NodeId(cluster.active().value()), request);
  cluster.run_for(100ms);
  return get<typename Request::Response>(cluster.answers.at(id).body);
}

/// Registers and unfences a broker, and returns its heartbeat.
BrokerHeartbeatRequest start_broker(Cluster& cluster, int broker) {
  const BrokerHeartbeatRequest beat{NodeId(broker), register_broker(cluster, broker), Offset(999)};
  REQUIRE_FALSE(call(cluster, beat).is_fenced);
  return beat;
}

TEST_CASE("a session starts with the first heartbeat, not with the registration") {
  Cluster cluster = quorum();
  register_broker(cluster, 101);
  BrokerRegistrationRequest next = registration(101);
  next.incarnation_id = {6, 6};
  const BrokerRegistrationResponse response = call(cluster, next);
  REQUIRE(response.error_code == Error::kNone);
  call(cluster, BrokerHeartbeatRequest{NodeId(101), response.broker_epoch});
  CHECK(call(cluster, registration(101)).error_code == Error::kDuplicateBrokerRegistration);
}

TEST_CASE("the session of an unregistered broker does not expire") {
  Cluster cluster = quorum();
  start_broker(cluster, 101);
  CHECK(call(cluster, metadata::UnregisterBrokerRequest{NodeId(101)}).error_code == Error::kNone);
  cluster.run_for(15s);
  CHECK(cluster.controller(cluster.active().value()).committed_image()->brokers.empty());
}

TEST_CASE("a controlled shutdown waits for a second heartbeat of a broker that was just unfenced") {
  Cluster cluster = quorum();
  BrokerHeartbeatRequest leaving = start_broker(cluster, 101);
  call(cluster, CreateTopicsRequest{{{"t", 1, 1}}});
  const BrokerHeartbeatRequest staying = start_broker(cluster, 102);
  leaving.want_shut_down = true;
  call(cluster, leaving);
  CHECK_FALSE(call(cluster, leaving).should_shut_down);
  call(cluster, staying);
  CHECK(call(cluster, leaving).should_shut_down);
}

TEST_CASE("elections follow the finalized level of eligible.leader.replicas.version") {
  Cluster cluster = quorum();
  BrokerHeartbeatRequest beat = start_broker(cluster, 101);
  const TopicId topic = call(cluster, CreateTopicsRequest{{{"t", 1, 1}}}).topics.at(0).topic_id;
  const metadata::UpdateFeaturesRequest disable{
      .feature_updates = {{.feature = "eligible.leader.replicas.version", .upgrade_type = 2}}};
  REQUIRE(call(cluster, disable).error_code == Error::kNone);
  beat.want_fence = true;
  call(cluster, beat);
  const auto& image = *cluster.controller(cluster.active().value()).committed_image();
  CHECK(image.partition({topic, PartitionId(0)})->leader == records::kNoLeader);
  CHECK(image.partition({topic, PartitionId(0)})->isr == metadata::Replicas{NodeId(101)});  // with ELR it is empty
}

TEST_CASE("a heartbeat that waited too long is not dealt with, and its broker counts as heard of all the same") {
  Cluster cluster = quorum();
  const int active = cluster.active().value();
  const BrokerEpoch epoch = register_broker(cluster, 101);
  Controller controller = cluster.controller(active);
  metadata::ApplyCache cache;
  Effects effects;
  BrokerHeartbeatRequest beat{.broker_id = NodeId(101), .broker_epoch = epoch, .current_metadata_offset = Offset(99)};
  beat.want_fence = false;
  const Rpc rpc{NodeId(101), NodeId(active), CorrelationId(2), beat, {}};
  const Time later = cluster.now() + 5s;
  controller.step(later, Receive{rpc, later - 1001ms}, cache, effects);
  REQUIRE(effects.answers.size() == 1);
  CHECK(error_of(effects.answers.front().body) == Error::kRequestTimedOut);
  CHECK_FALSE(controller.latest_image()->is_active(NodeId(101)));
  effects.clear();
  Rpc other{NodeId(101), NodeId(active), CorrelationId(3), registration(101), {}};
  get<BrokerRegistrationRequest>(other.body).incarnation_id = {6, 6};
  controller.step(later + 7s, Receive{other, later + 7s}, cache, effects);
  REQUIRE(effects.answers.size() == 1);
  CHECK(error_of(effects.answers.front().body) == Error::kDuplicateBrokerRegistration);
}

TEST_CASE("a heartbeat of an old registration does not keep the present one's session alive") {
  Cluster cluster = quorum();
  const int active = cluster.active().value();
  const BrokerEpoch epoch = register_broker(cluster, 101);
  Controller controller = cluster.controller(active);
  metadata::ApplyCache cache;
  Effects effects;
  const Time later = cluster.now() + 5s;
  const BrokerHeartbeatRequest old{
      .broker_id = NodeId(101), .broker_epoch = BrokerEpoch(epoch.value() - 1), .current_metadata_offset = Offset(9)};
  controller.step(later, Receive{{NodeId(101), NodeId(active), CorrelationId(2), old, {}}, later}, cache, effects);
  effects.clear();
  BrokerRegistrationRequest next = registration(101);
  next.incarnation_id = {6, 6};
  controller.step(later + 5s, Receive{{NodeId(101), NodeId(active), CorrelationId(3), next, {}}, later + 5s}, cache,
                  effects);
  CHECK(effects.answers.empty());  // accepted, and waits for its commit
}

TEST_CASE("a controller that was busy or paused takes nobody for silent whose heartbeats wait for it") {
  Cluster cluster(1, 3);
  const auto runs = [&](int id) { return cluster.broker(id).state() == BrokerState::kRunning; };
  REQUIRE(cluster.run_until_true(20s, [&] { return runs(101) && runs(102) && runs(103); }));
  Controller controller = cluster.controller(1);
  metadata::ApplyCache cache;
  Effects effects;
  std::vector<NodeId> fenced;
  const auto step = [&](Time now, Input&& input) {
    effects.clear();
    controller.step(now, std::move(input), cache, effects);
    for (const Notice& notice : effects.notices) {
      if (const auto* each = get_if<BrokerFenced>(&notice)) fenced.push_back(each->broker_id);
    }
  };
  const auto hear = [&](Time now, int id, Time came) {
    const BrokerHeartbeatRequest beat{.broker_id = NodeId(id),
                                      .broker_epoch = *cluster.broker(id).broker_epoch(),
                                      .current_metadata_offset = Offset(9),
                                      .want_fence = false};
    step(now, Receive{{NodeId(id), NodeId(1), CorrelationId(id), beat, {}}, came});
  };
  const Time back = cluster.now() + 20s;
  SUBCASE("busy: the timer waited before the heartbeats") {
    step(back, Tick{});
    for (const int id : {101, 102, 103}) hear(back, id, back - 500ms);
  }
  SUBCASE("paused: they all came at once") {
    for (const int id : {101, 102, 103}) hear(back, id, back);
  }
  CHECK(fenced.empty());
  // From now on only one of them is heard of.
  while (fenced.size() < 2 && controller.wake_at() < back + 30s) {
    const Time now = controller.wake_at();
    hear(now, 102, now);
    step(now, Tick{});
  }
  CHECK(fenced == std::vector{NodeId(101), NodeId(103)});
}

TEST_CASE("before ZooKeeper's metadata are copied nobody is fenced for its silence, and afterwards as ever") {
  Cluster cluster(1, 0);
  cluster.controller_config.migration = true;
  cluster.kill(NodeId(1));
  cluster.start(NodeId(1));
  REQUIRE(cluster.run_until_true(10s, [&] { return cluster.active().has_value(); }));
  cluster.run_for(100ms);
  BrokerRegistrationRequest request = registration(101);
  request.is_migrating_zk_broker = true;
  const auto registered = cluster.request(NodeId(1), request);
  cluster.run_for(100ms);
  const auto epoch = get<BrokerRegistrationResponse>(cluster.answers.at(registered).body).broker_epoch;
  const BrokerHeartbeatRequest beat{.broker_id = NodeId(101),
                                    .broker_epoch = epoch,
                                    .current_metadata_offset = Offset(99),
                                    .want_fence = false};
  cluster.request(NodeId(1), beat);
  cluster.run_for(100ms);
  const auto is_active = [&] { return cluster.controller(1).committed_image()->is_active(NodeId(101)); };
  REQUIRE(is_active());
  cluster.run_for(60s);
  CHECK(is_active());

  cluster.migrate(NodeId(1), {records::ZkMigrationStateRecord{std::int8_t(metadata::MigrationPhase::kUnderWay)}});
  cluster.run_for(3s);
  CHECK_FALSE(is_active());
}

TEST_CASE("whatever happens, every controller's committed image is the replay of its log") {
  const bool ok = rc::check("ahead and committed under faults", [] {
    Rng rng(*rc::gen::arbitrary<std::uint64_t>());
    Cluster cluster(3, 2, rng.next());
    std::string broken;
    cluster.after_controller_step = [&](NodeId node, const Controller& controller) {
      const metadata::Image& ahead = *controller.latest_image();
      const auto high_watermark = cluster.replica(node.value()).high_watermark();
      if (high_watermark && controller.committed_image()->end_offset > *high_watermark) broken = "applied too early";
      if (ahead.end_offset < controller.committed_image()->end_offset) broken = "the latest image is behind";
      if (ahead.end_offset == controller.committed_image()->end_offset && !(ahead == *controller.committed_image())) {
        broken = "same offset, different images";
      }
    };
    for (int step = 0; step < 25; ++step) {
      const NodeId controller(1 + static_cast<int>(rng.below(3)));
      const std::string name = "t" + std::to_string(rng.below(4));
      switch (rng.below(8)) {
        case 0:
          if (cluster.is_up(controller)) cluster.kill(controller);
          break;
        case 1:
        case 2:
          if (!cluster.is_up(controller)) cluster.start(controller);
          break;
        case 3: cluster.cut(controller); break;
        case 4:
          for (int id = 1; id <= 3; ++id) cluster.heal(NodeId(id));
          break;
        case 5:
          if (const auto active = cluster.active()) cluster.request(NodeId(*active), DeleteTopicsRequest{{{name}}});
          break;
        default:
          if (const auto active = cluster.active()) {
            cluster.request(NodeId(*active), CreateTopicsRequest{{{name, 3, 1}}});
          }
      }
      cluster.run_for(rng.between(1ms, 3s));
    }
    for (int id = 1; id <= 3; ++id) {
      cluster.heal(NodeId(id));
      if (!cluster.is_up(NodeId(id))) cluster.start(NodeId(id));
    }
    cluster.run_for(20s);
    RC_ASSERT(broken.empty());
    RC_ASSERT(cluster.active().has_value());
    for (int id = 1; id <= 3; ++id) {
      const Controller& controller = cluster.controller(id);
      RC_ASSERT(*controller.committed_image() == *replayed(cluster, id));
      const std::string invariant = broken_invariant(*controller.committed_image());
      if (!invariant.empty()) RC_FAIL(invariant);
    }
    const metadata::Image& one = *cluster.controller(1).committed_image();
    const metadata::Image& two = *cluster.controller(2).committed_image();
    RC_ASSERT(one.end_offset != two.end_offset || one == two);
  });
  CHECK(ok);
}

}  // namespace
}  // namespace kraft::node
