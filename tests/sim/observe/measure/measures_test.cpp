// Measures that mean what they say: for each, a run in which a simpler way of counting is wrong.
#include <doctest/doctest.h>

#include <map>
#include <string>

#include "sim/observe/measure/detail/availability/tracker.hpp"
#include "sim/observe/measure/data_flow.hpp"
#include "sim/observe/measure/changes.hpp"
#include "sim/observe/measure/command.hpp"
#include "sim/observe/measure/final_state.hpp"
#include "tests/sim/observe/measure/spec.hpp"

namespace {

using namespace kraft::literals;
using namespace kraftsim;
using namespace kraftsim::measure;

// ---- who can commit ----

/// Controller 1 leads from second 1 on.
struct Commanded {
  Presence presence;
  Command command;

  explicit Commanded(cluster::Coordination coordination = cluster::Coordination::kKraft) : command(spec(coordination)) {
    if (coordination == cluster::Coordination::kZookeeper) command.set_ensemble_leader(NodeId(3), presence, Time(1s));
    command.set_active(coordination == cluster::Coordination::kKraft ? NodeId(1) : NodeId(101), presence, Time(1s));
    command.committed(presence, Time(1s));
  }
  void set(int node, ProcessState state, Time at) {
    presence.set(NodeId(node), state);
    command.look(presence, at);
  }
  void cut(int a, int b, bool is_cut, Time at) {
    presence.set_cut({NodeId(a), NodeId(b)}, is_cut);
    command.look(presence, at);
  }
};

TEST_CASE("an outage is as long as it is, whatever producers have given up meanwhile") {
  using std::chrono::seconds;
  DataFlow flow;
  const auto at = [](int s) { return Time(seconds(s)); };
  flow.stands({.client = 0, .partition = 3, .since = at(10)});
  flow.flows({.client = 0, .partition = 3, .since = at(290)}, at(410));  // the record that got through is 2 min old
  const auto found = flow.standstills(at(0), at(500));
  REQUIRE(found.size() == 1);
  CHECK(found.front().longest == seconds(400));
}

TEST_CASE("an outage of clients is open until its last partition recovers") {
  using std::chrono::seconds;
  DataFlow flow;
  const auto at = [](int s) { return Time(seconds(s)); };
  for (const int partition : {1, 2, 3}) flow.stands({.client = 0, .partition = partition, .since = at(10)});
  for (const int partition : {1, 2}) flow.flows({.client = 0, .partition = partition, .since = at(10)}, at(12));
  const auto found = flow.standstills(at(0), at(60));
  REQUIRE(found.size() == 1);
  CHECK((!found[0].over && found[0].partitions == 3 && found[0].longest == seconds(50)));
  const auto recovered = [](const PartitionWait& wait) { return wait.over && wait.length() == seconds(2); };
  CHECK(std::ranges::count_if(found[0].waits, recovered) == 2);
}

TEST_CASE("a leader that a partition cuts off from its majority commands nothing from that moment") {
  Commanded story;
  story.cut(2, 1, true, Time(10s));
  CHECK_FALSE(story.command.lost_since());  // controller 3 is enough
  story.cut(1, 3, true, Time(11s));
  CHECK(story.command.lost_since() == Time(11s));
  story.command.set_active(std::nullopt, story.presence, Time(13s));  // it resigns
  story.command.set_active(NodeId(2), story.presence, Time(14s));
  REQUIRE(story.command.outages().size() == 2);  // the first is the start
  CHECK(story.command.outages()[1].from == Time(11s));
  CHECK(story.command.outages()[1].to == Time(14s));
  CHECK(story.command.outages()[1].before == NodeId(1));
}

TEST_CASE("a leader that wakes up and resigns was no controller in between; one that commits was") {
  Commanded story;
  story.set(1, ProcessState::kPaused, Time(10s));
  story.set(1, ProcessState::kUp, Time(13s));
  SUBCASE("it has been replaced") {
    story.command.set_active(NodeId(2), story.presence, Time(13100ms));
    REQUIRE(story.command.outages().size() == 2);
    CHECK(story.command.outages()[1].to == Time(13100ms));
  }
  SUBCASE("it goes on") {
    story.command.committed(story.presence, Time(13s));
    story.command.set_active(std::nullopt, story.presence, Time(60s));
    REQUIRE(story.command.outages().size() == 3);
    CHECK(story.command.outages()[1].to == Time(13s));
    CHECK(story.command.outages()[2].from == Time(60s));
  }
}

using Reasons = std::map<std::string, Duration>;

TEST_CASE("who keeps a majority from coming about is said: the dead, the paused, those that cannot reach each other") {
  Commanded story;
  SUBCASE("dead and paused") {
    story.set(1, ProcessState::kDown, Time(10s));
    story.set(2, ProcessState::kPaused, Time(11s));
    story.set(2, ProcessState::kUp, Time(14s));
    story.command.finish(Time(20s));  // the rest is an election
    CHECK(story.command.outages().back().why == Reasons{{"controller 1 is down; controller 2 is paused", 3s}});
  }
  SUBCASE("all apart") {
    for (const auto& [a, b] : {std::pair(1, 2), {1, 3}, {2, 3}}) story.cut(a, b, true, Time(10s));
    story.command.finish(Time(20s));
    CHECK(story.command.outages().back().why == Reasons{{"controllers 1 to 3 cannot reach each other", 10s}});
  }
  SUBCASE("a majority is there, and elects nobody for other reasons") {
    story.set(1, ProcessState::kDown, Time(10s));
    story.command.finish(Time(20s));
    CHECK(story.command.outages().back().why.empty());
  }
}

TEST_CASE("connections that stand outlive a network that takes no new ones, until a process ends") {
  Commanded story;
  for (const auto& [a, b] : {std::pair(1, 2), {2, 1}, {1, 3}, {3, 1}}) {
    story.presence.set_unreachable({NodeId(a), NodeId(b)}, true);
  }
  story.command.look(story.presence, Time(10s));
  CHECK_FALSE(story.command.lost_since());
  story.set(1, ProcessState::kDown, Time(11s));
  story.set(1, ProcessState::kUp, Time(12s));
  CHECK(story.command.lost_since() == Time(11s));
  CHECK_FALSE(story.presence.linked(NodeId(1), NodeId(2)));
}

TEST_CASE("ZooKeeper: the controller needs an ensemble that has a leader") {
  Commanded story(cluster::Coordination::kZookeeper);
  CHECK_FALSE(story.command.lost_since());
  story.set(3, ProcessState::kPaused, Time(10s));
  CHECK(story.command.lost_since() == Time(10s));
  story.command.set_ensemble_leader(NodeId(2), story.presence, Time(12s));
  CHECK_FALSE(story.command.lost_since());
  CHECK(story.command.outages().back().why == Reasons{{"the ZooKeeper ensemble has no available leader", 2s}});
}

TEST_CASE("who waits for its disk does not lead a quorum, but an ensemble whose others acknowledge") {
  const auto lost = [](cluster::Coordination coordination, std::vector<int> stalled) {
    Commanded story(coordination);
    for (const int node : stalled) story.presence.set_stalled(NodeId(node), Time(10s));
    story.command.look(story.presence, Time(10s));
    return story.command.lost_since().has_value();
  };
  CHECK(lost(cluster::Coordination::kKraft, {1}));
  CHECK_FALSE(lost(cluster::Coordination::kKraft, {2}));
  CHECK(lost(cluster::Coordination::kKraft, {2, 3}));
  CHECK_FALSE(lost(cluster::Coordination::kZookeeper, {3}));  // the leader
  CHECK(lost(cluster::Coordination::kZookeeper, {1, 2}));
}

TEST_CASE("ZooKeeper: a server that led the ensemble and died does not lead it when it is back") {
  Commanded story(cluster::Coordination::kZookeeper);
  story.set(3, ProcessState::kDown, Time(10s));
  story.set(3, ProcessState::kUp, Time(11s));
  CHECK(story.command.lost_since() == Time(10s));
  story.command.set_ensemble_leader(NodeId(2), story.presence, Time(12s));
  CHECK(story.command.outages().back().to == Time(12s));
}

TEST_CASE("ZooKeeper: a controller that is cut off is not the ensemble's fault") {
  Commanded story(cluster::Coordination::kZookeeper);
  for (int server = 1; server <= 3; ++server) story.cut(101, server, true, Time(10s));
  story.command.set_active(std::nullopt, story.presence, Time(16s));
  story.command.set_active(NodeId(102), story.presence, Time(17s));
  CHECK(story.command.outages().back().why ==
        Reasons{{"broker 1, the controller, cannot reach ZooKeeper", 6s}});
}

// ---- partitions without a leader that serves ----

/// Brokers 101 to 103 lead `each` partitions, and measuring begins at second 2.
struct LedPartitions : Leaders {
  AvailabilityTracker tracker{spec(cluster::Coordination::kKraft)};

  explicit LedPartitions(int each = 10) {
    for (int i = 0; i < 3; ++i) commit(led_by(101 + i, i * each, each), Time(1s));
    tracker.begin(Time(2s));
  }
  void commit(const cluster::ClassesChanged& changed, Time at) { tracker.classes_changed(changed, at); }
  void serves(NodeId broker, bool is_up, Time at) {
    tracker.broker_changed(broker, {.can_lead = is_up, .can_follow = is_up}, at);
  }
};

TEST_CASE("partitions of a dead broker are not served from its death on, not from when the controller notices") {
  LedPartitions run;
  run.serves(NodeId(101), false, Time(5s));
  run.commit(run.led_by(102, 0, 5), Time(14s));  // it is fenced: the others take over, in one commit
  run.commit(run.led_by(103, 5, 4), Time(14s));
  run.commit(run.led_by(-1, 9, 1), Time(14s));  // no follower was in sync
  run.commit(run.led_by(102, 9, 1), Time(20s));
  const AvailabilityResult result = run.tracker.finish(Time(60s));
  REQUIRE(result.unserved.size() == 1);
  const UnservedStretch& stretch = result.unserved[0];
  CHECK(stretch.from == Time(5s));
  CHECK(stretch.to == Time(20s));
  CHECK(stretch.most == 10);
  const Wave wave = waves_of(stretch.waits).at(0);
  CHECK(wave.peak().partitions == 10);
  CHECK(stretch.total_at(wave.peak().at) == 30);
  CHECK(wave.median() == 9s);
  CHECK(stretch.longest == 15s);  // the one without a follower: 9 s with a dead leader, 6 s with none
  CHECK(result.unserved_sum == 96s);
}

TEST_CASE("a partition that gets no leader has waited since its broker died, however slowly leaders are written") {
  LedPartitions run;
  run.serves(NodeId(101), false, Time(5s));
  for (int written = 1; written <= 8; ++written) {  // by ZooKeeper's controller, one znode after the other
    const Time at = Time(20s + written * 100ms);
    run.commit(run.led_by(written <= 2 ? -1 : 102, written, 1), at);
  }
  run.serves(NodeId(101), true, Time(50s));
  run.commit(run.led_by(101, 1, 2), Time(50s));
  const AvailabilityResult result = run.tracker.finish(Time(60s));
  REQUIRE(result.unserved.size() == 1);
  CHECK(result.unserved[0].longest == 45s);
  CHECK(waves_of(result.unserved[0].waits).at(0).median() == 15700ms);
}

TEST_CASE("the hiccups of healthy brokers are no part of the outage beside them") {
  LedPartitions run;
  run.serves(NodeId(102), false, Time(4990ms));
  run.serves(NodeId(101), false, Time(5s));
  run.serves(NodeId(102), true, Time(5040ms));
  for (Duration at = 6s; at < 9s; at += 1s) {
    run.serves(NodeId(103), false, Time(at));
    run.serves(NodeId(103), true, Time(at + 80ms));
  }
  run.serves(NodeId(101), true, Time(13s));
  const AvailabilityResult result = run.tracker.finish(Time(60s));
  REQUIRE(result.unserved.size() == 1);
  const UnservedStretch& stretch = result.unserved[0];
  CHECK(stretch.from == Time(4990ms));
  CHECK(stretch.most == 20);
  const std::vector<Wave> waves = waves_of(stretch.waits);
  REQUIRE(waves.size() == 1);
  CHECK(waves[0].from() == Time(5s));
  CHECK(waves[0].peak().partitions == 10);
  CHECK(waves[0].median() == 8s);
}

TEST_CASE("each offline partition keeps the start of its own wait") {
  LedPartitions run(1);
  const auto go_offline = [&](int broker, Time at) {
    run.serves(NodeId(broker), false, at);
    run.commit(run.led_by(-1, broker - 101, 1), at + 9s);
  };
  go_offline(101, Time(10s));
  go_offline(102, Time(25s));
  const auto longest_after_deleting = [&](int broker) {
    LedPartitions copy = run;
    copy.commit(copy.deletion(static_cast<std::size_t>(broker - 101)), Time(40s));
    return copy.tracker.finish(Time(60s)).unserved.at(0).longest;
  };
  CHECK(longest_after_deleting(101) == 35s);
  CHECK(longest_after_deleting(102) == 50s);
}

TEST_CASE("a controlled shutdown hands its partitions over: none is ever without a leader") {
  LedPartitions run;
  run.commit(run.led_by(-1, 0, 10), Time(5s));
  run.commit(run.led_by(102, 0, 10), Time(5s));
  run.serves(NodeId(101), false, Time(6s));
  const AvailabilityResult result = run.tracker.finish(Time(60s));
  CHECK(result.unserved.empty());
}

// ---- changes of the metadata ----

constexpr Duration kFloor = 100ms;

cluster::OperationDone done(Duration submitted, std::string error = {}) {
  return {.operation = 0, .submitted = Time(submitted), .ok = error.empty(), .error = std::move(error)};
}

TEST_CASE("changes stand while somebody waits and nothing gets done, however long a single client hangs") {
  Changes changes;
  changes.asked(Time(1s));
  changes.done(done(1s), Time(1030ms));
  for (Duration at = 2s; at < 5s; at += 100ms) changes.asked(Time(at));
  changes.done(done(4900ms), Time(5200ms));  // the new controller is there
  changes.done(done(2100ms), Time(5900ms));  // who asked earlier had longer to wait until its next attempt
  for (Duration at = 6s; at < 32s; at += 1s) changes.done(done(at), Time(at + 130ms));  // as long as under ZooKeeper
  changes.done(done(2s, "REQUEST_TIMED_OUT"), Time(32s));  // through a broker that hung on a dead connection
  changes.finish(Time(60s), 520ms);
  REQUIRE(changes.standstills().size() == 1);
  CHECK(changes.standstills()[0].from == Time(2s));
  CHECK(changes.standstills()[0].to == Time(5200ms));
  REQUIRE(changes.hangs().size() == 1);
  CHECK(changes.hangs()[0].changes == 1);
  CHECK(changes.hangs()[0].longest == 26800ms);  // less what nobody got done
}

TEST_CASE("one change in many that hangs does not make a standstill of the silence until the next is asked for") {
  Changes changes;
  changes.done(done(10s), Time(10030ms));
  changes.asked(Time(12s));
  changes.asked(Time(14s));
  changes.done(done(14s), Time(14030ms));
  changes.done(done(16s), Time(16030ms));
  changes.done(done(12s), Time(42s));
  changes.finish(Time(60s), kFloor);
  CHECK(changes.standstills().empty());
  REQUIRE(changes.hangs().size() == 1);
  CHECK(changes.hangs()[0].from == Time(12s));
}

TEST_CASE("few who ask during a standstill are served together when it is over") {
  Changes changes;
  changes.done(done(10s), Time(10030ms));
  for (Duration at = 12s; at < 16s; at += 1s) changes.asked(Time(at));
  changes.done(done(15s), Time(15500ms));
  changes.done(done(12s), Time(16200ms));  // it had waited longer before its next attempt
  changes.finish(Time(60s), kFloor);
  REQUIRE(changes.standstills().size() == 1);
  CHECK(changes.standstills()[0].from == Time(12s));
  CHECK(changes.standstills()[0].to == Time(15500ms));
  CHECK(changes.hangs().empty());
}

TEST_CASE("who asked first during a standstill may be served after those who ask when it is over") {
  Changes changes;
  changes.done(done(4750ms), Time(4777ms));
  for (Duration at = 5s; at < 7250ms; at += 250ms) changes.asked(Time(at));
  changes.done(done(6750ms), Time(7234ms));
  changes.done(done(7s), Time(7261ms));
  changes.asked(Time(7250ms));
  changes.done(done(7250ms), Time(7288ms));
  for (Duration at = 5s; at < 6750ms; at += 250ms) changes.done(done(at), Time(7450ms));
  changes.finish(Time(20s), kFloor);
  REQUIRE(changes.standstills().size() == 1);
  CHECK(changes.standstills()[0].from == Time(5s));
  CHECK(changes.standstills()[0].to == Time(7234ms));
}

TEST_CASE("a standstill is one although the next follows soon, in which most changes have to wait, too") {
  Changes changes;
  for (Duration at = 1s; at < 10s; at += 250ms) {
    changes.asked(Time(at));
    const bool waits = (at >= 5s && at < 5750ms) || (at >= 6s && at < 6750ms);
    changes.done(done(at), Time(waits ? (at < 6s ? 5750ms : 6750ms) : at + 30ms));
  }
  changes.finish(Time(20s), kFloor);
  REQUIRE(changes.standstills().size() == 2);
  CHECK(changes.standstills()[0].length() == 750ms);
  CHECK(changes.standstills()[1].length() == 750ms);
}

TEST_CASE("where every change takes a third of a second, none of them is a standstill; a second and a half is") {
  Changes changes;
  for (Duration at = 1s; at < 31s; at += 1s) {
    const Duration took = at < 10s ? 40ms : at == 25s ? 1500ms : 330ms;
    changes.asked(Time(at));
    changes.done(done(at), Time(at + took));
  }
  changes.finish(Time(60s), 200ms);
  REQUIRE(changes.standstills().size() == 1);
  CHECK(changes.standstills()[0].from == Time(25s));
}

TEST_CASE("an idle cluster stands in nobody's way, and who is refused goes on waiting") {
  Changes changes;
  changes.asked(Time(1s));
  changes.done(done(1s), Time(1030ms));
  changes.asked(Time(100s));
  changes.done(done(100s, "NOT_CONTROLLER"), Time(100010ms));
  changes.asked(Time(102s));
  changes.done(done(102s), Time(102500ms));
  changes.asked(Time(199s));
  changes.finish(Time(200s), kFloor);
  REQUIRE(changes.standstills().size() == 2);
  CHECK(changes.standstills()[0].length() == 2500ms);
  CHECK(changes.standstills()[0].failed == 1);
  CHECK_FALSE(changes.standstills()[1].over);
  CHECK(changes.standstills()[1].length() == 1s);
  CHECK(changes.gap() == 101470ms);  // what a client that writes once in a while sees
}

TEST_CASE("that a topic exists already is an answer: somebody decided it") {
  Changes changes;
  changes.asked(Time(1s));
  changes.done(done(1s, "TOPIC_ALREADY_EXISTS"), Time(1020ms));
  changes.finish(Time(60s), kFloor);
  CHECK(changes.standstills().empty());
}

TEST_CASE("that a topic to be deleted was never created ends no standstill, and begins none") {
  Changes changes;
  for (Duration at = 10s; at < 20s; at += 1s) {
    changes.asked(Time(at));
    changes.done(done(at, "INVALID_REPLICATION_FACTOR"), Time(at + 10ms));
    changes.asked(Time(at + 500ms));
    changes.done(done(at + 500ms, "UNKNOWN_TOPIC_OR_PARTITION"), Time(at + 510ms));
  }
  changes.asked(Time(20s));
  changes.done(done(20s), Time(20030ms));
  changes.asked(Time(30s));
  changes.done(done(30s, "UNKNOWN_TOPIC_OR_PARTITION"), Time(30010ms));
  changes.finish(Time(60s), kFloor);
  REQUIRE(changes.standstills().size() == 1);
  CHECK(changes.standstills()[0].length() == 10030ms);
  CHECK(changes.standstills()[0].failed == 10);
}

TEST_CASE("the final state counts the partitions that their first replica does not lead") {
  const std::vector replicas{NodeId(101), NodeId(102)};
  FinalState state;
  state.partitions.sets = {{.leader = NodeId(101), .replicas = replicas},
                           {.leader = NodeId(102), .replicas = replicas},
                           {.replicas = replicas}};
  state.partitions.ranges = {{.topic = "a", .sets = {0, 1, 1}}, {.topic = "b", .sets = {0, 2}, .first_row = 3}};
  CHECK(state.without_preferred_leader() == 3);
}

}  // namespace
