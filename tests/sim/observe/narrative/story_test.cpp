// The story of small runs, told by hand: what an operator reads, and what set it off.
#include <doctest/doctest.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/observe/measure/recorder.hpp"
#include "sim/observe/narrative/fault_words.hpp"
#include "sim/observe/narrative/narrate.hpp"
#include "tests/sim/observe/measure/spec.hpp"

namespace {

using namespace kraft::literals;
using namespace kraftsim;
using namespace kraftsim::measure;

struct Telling : Leaders {
  Recorder recorder;
  Time now{};

  explicit Telling(cluster::Coordination coordination) : recorder(spec(coordination)) {
    at(1s).tell(1, cluster::PhaseReached{Phase::kElected, 1, {}}).tell(1, cluster::ActiveControllerChanged{NodeId(1)});
    for (int broker = 101; broker <= 103; ++broker) tell(broker, cluster::PartitionsLed{10});
    tell(1, led_by(101, 0, 10)).tell(1, led_by(102, 10, 10)).tell(1, led_by(103, 20, 10));
    recorder.begin(Time(10s));
  }
  Telling& at(Duration time) {
    now = Time(time);
    return *this;
  }
  Telling& tell(int node, cluster::Fact fact) {
    recorder.observe({.at = now, .event = 0, .node = NodeId(node), .fact = std::move(fact)});
    return *this;
  }
  std::size_t strike(cluster::FaultAction action, std::vector<NodeId> nodes) {
    cluster::Injected fault;
    fault.text = "fault";
    fault.action = std::move(action);
    fault.nodes = std::move(nodes);
    return recorder.fault_started(fault, now);
  }
  [[nodiscard]] Measures finish(Time end, std::vector<NodeId> behind = {}, bool cut_short = false) const {
    return narrate(recorder.finish(end, std::move(behind), cut_short));
  }
  /// An operator's, who moves the cluster.
  Telling& act(std::string what, std::vector<NodeId> nodes = {}) {
    return tell(100, cluster::OperatorActed{.nodes = std::move(nodes), .what = std::move(what)});
  }
  /// It restarts within 2 s, and takes no part in the move any more.
  void forget_flag(int node) {
    const cluster::RestartFault restarts{.change = {.config = {{keys::kMigrationEnable.name, 0}}},
                                         .restart_after = 2s};
    const std::size_t restart = strike(restarts, {NodeId(node)});
    recorder.process(NodeId(node), ProcessState::kDown, now);
    at(now.time_since_epoch() + 2s);
    recorder.fault_ended(restart, now);
    recorder.process(NodeId(node), ProcessState::kUp, now);
  }
};

const Entry* find(const Measures& measures, Kind kind) {
  const auto found = std::ranges::find(measures.story, kind, &Entry::kind);
  return found == measures.story.end() ? nullptr : &*found;
}

bool contains(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

TEST_CASE("a broker dies and comes back: who was without what, for how long, and because of what") {
  Telling run(cluster::Coordination::kKraft);
  const std::size_t crash = run.at(15s).strike(cluster::CrashFault{.restart_after = 25s}, {NodeId(101)});
  run.recorder.process(NodeId(101), ProcessState::kDown, run.now);
  run.at(24s).tell(101, cluster::BrokerFenceChanged{true});
  run.tell(101, cluster::PartitionsLed{0}).tell(102, cluster::PartitionsLed{15}).tell(103, cluster::PartitionsLed{15});
  run.tell(1, run.led_by(102, 0, 5)).tell(1, run.led_by(103, 5, 5));
  run.at(40s).recorder.fault_ended(crash, run.now);
  run.recorder.process(NodeId(101), ProcessState::kUp, run.now);
  run.at(41s).tell(101, cluster::BrokerFenceChanged{false});

  const Measures measures = run.finish(Time(70s));
  std::string told;
  for (const Entry& entry : measures.story) {
    told += std::to_string(nanos(entry.at) / 1'000'000'000) + " " + entry.text + "\n";
  }
  CHECK(told ==
        "5 fault: broker 1 is killed and restarts after 25 s\n"
        "5 10 of 30 partitions have no available leader for up to 9 s\n"
        "14 broker 1 is fenced, 9 s after the fault\n"
        "30 broker 1 restarts\n"
        "31 broker 1 is unfenced, 17 s after it was fenced\n");
  CHECK(measures.story[1].cause == 0U);
  CHECK(measures.story[2].cause == 0U);
  CHECK(measures.story[4].cause == 2U);
  CHECK(measures.summary == "up to 10 of 30 partitions had no available leader (longest outage 9 s); "
                            "broker 1 was fenced");
  CHECK(measures.brokers_fenced() == 1);
}

TEST_CASE("of brokers that are thrown out those that run are told apart, with what they lack") {
  Telling run(cluster::Coordination::kKraft);
  run.at(15s).strike(cluster::CrashFault{.machine = true}, {NodeId(1), NodeId(101)});
  for (const int node : {1, 101}) run.recorder.process(NodeId(node), world::ProcessState::kDown, run.now);
  run.at(17s).tell(2, cluster::PhaseReached{Phase::kElected, 2, {}});
  run.tell(2, cluster::ActiveControllerChanged{NodeId(2)});
  run.at(18s).tell(102, cluster::BrokerServed{NodeId(2)});
  run.at(26s).tell(101, cluster::BrokerFenceChanged{true}).tell(103, cluster::BrokerFenceChanged{true});
  const Measures measures = run.finish(Time(70s));
  std::vector<std::string> told;
  for (const Entry& entry : measures.story) {
    if (entry.kind == Kind::kBrokersFenced) told.push_back(entry.text);
  }
  CHECK(told == std::vector<std::string>{
                    "broker 1 is fenced, 11 s after the fault",
                    "broker 3 is fenced although it is running: it has not yet discovered the new controller"});
}

TEST_CASE("a broker that was told to stop is not thrown out, and the length of its stop is known") {
  Telling run(cluster::Coordination::kKraft);
  run.at(15s).strike(cluster::StopFault{}, {NodeId(102)});
  run.at(16s)
      .tell(102, cluster::PartitionsLed{0})
      .tell(103, cluster::PartitionsLed{20})
      .tell(1, run.led_by(103, 10, 10));
  run.at(17s).tell(102, cluster::BrokerFenceChanged{true});
  run.at(17400ms).recorder.process(NodeId(102), ProcessState::kDown, run.now);
  const Measures measures = run.finish(Time(70s));
  CHECK(find(measures, Kind::kBrokersFenced) == nullptr);
  CHECK(measures.shutdown_ns == std::vector<std::int64_t>{2'400'000'000});
  REQUIRE(find(measures, Kind::kStopped) != nullptr);
  CHECK(find(measures, Kind::kStopped)->nodes == std::vector{NodeId(102)});
  CHECK(find(measures, Kind::kStopped)->duration == 2400ms);
  CHECK(contains(find(measures, Kind::kStopped)->text, "broker 2 completes its shutdown after 2.4 s"));
  CHECK(measures.summary == "no outage; no client requests were simulated");

  run.at(80s).recorder.process(NodeId(102), ProcessState::kUp, run.now);
  run.tell(102, cluster::BrokerFenceChanged{false});
  run.at(90s).strike(cluster::CrashFault{}, {NodeId(102)});
  run.recorder.process(NodeId(102), ProcessState::kDown, run.now);
  run.at(99s).tell(102, cluster::BrokerFenceChanged{true});
  CHECK(run.finish(Time(120s)).brokers_fenced() == 1);  // that it once was told to stop is long over
}

TEST_CASE("a failover counts from the end of the fault that killed the controller, not from a later fault") {
  Telling run(cluster::Coordination::kKraft);
  const std::size_t stop = run.at(15s).strike(cluster::StopFault{.restart_after = 5s}, {NodeId(2)});
  run.at(16s).tell(2, cluster::PhaseReached{Phase::kElected, 2, {}});
  run.tell(2, cluster::ActiveControllerChanged{NodeId(2)});
  run.at(20s).recorder.fault_ended(stop, run.now);
  run.recorder.process(NodeId(2), ProcessState::kDown, run.now);
  run.at(25s).strike(cluster::CrashFault{}, {NodeId(101)});
  run.at(30s).tell(3, cluster::PhaseReached{Phase::kElected, 3, {}});
  run.tell(3, cluster::ActiveControllerChanged{NodeId(3)});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(measures.failovers.size() == 2);
  CHECK(measures.failovers.back().at(Phase::kActive) == 10s);
}

TEST_CASE("sessions that expire together are one thing, brokers' among them; a storm's connects are counted") {
  Telling run(cluster::Coordination::kZookeeper);
  run.at(38s).tell(3, cluster::SessionsExpired{.expired = 200, .open = 281, .timeout = 6s, .brokers = {NodeId(101)}});
  run.at(40s).tell(3, cluster::SessionsExpired{.expired = 67, .open = 81, .timeout = 6s, .brokers = {NodeId(102)}});
  for (int i = 0; i < 267; ++i) run.at(40100ms + i * 10ms).tell(2, cluster::SessionConnected{.fresh = true});
  const Measures measures = run.finish(Time(70s));
  CHECK(measures.sessions.expired == 267);
  CHECK(measures.sessions.connects_most == 100);
  REQUIRE(find(measures, Kind::kSessionsExpired) != nullptr);
  CHECK(find(measures, Kind::kSessionsExpired)->text ==
        "ZooKeeper server 3 expires 267 of 281 sessions, including those of brokers 1 and 2, after 6 s without a "
        "heartbeat");
  REQUIRE(find(measures, Kind::kSessionsBack) != nullptr);
  CHECK(find(measures, Kind::kSessionsBack)->at == Time(32760ms));

  run.at(100s).tell(3, cluster::SessionsExpired{.expired = 10, .open = 281, .timeout = 6s, .brokers = {}});
  for (int i = 0; i < 10; ++i) run.at(101s + i * 500ms).tell(2, cluster::SessionConnected{.fresh = true});
  run.at(110s).tell(3, cluster::SessionsExpired{.expired = 3, .open = 281, .timeout = 6s, .brokers = {}});
  const Measures later = run.finish(Time(120s));
  CHECK(std::ranges::count(later.story, Kind::kSessionsExpired, &Entry::kind) == 2);  // three more are no news
  CHECK(later.story.back().kind == Kind::kSessionsBack);
  CHECK(contains(later.story.back().text, "up to 2 connections per second"));
}

TEST_CASE("the ensemble's own failover has a timeline, and is none of the controller's") {
  Telling run(cluster::Coordination::kZookeeper);
  run.at(11s).tell(3, cluster::EnsemblePhase{Phase::kElected}).tell(3, cluster::EnsemblePhase{Phase::kEstablished});
  run.at(20s).strike(cluster::CrashFault{}, {NodeId(3)});
  run.recorder.process(NodeId(3), ProcessState::kDown, run.now);
  run.at(20100ms).tell(1, cluster::EnsemblePhase{Phase::kDetected});
  run.at(20300ms).tell(2, cluster::EnsemblePhase{Phase::kElected});
  run.at(20400ms).tell(2, cluster::EnsemblePhase{Phase::kEstablished});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(measures.ensemble.size() == 2);
  const Failover& failover = measures.ensemble[1];
  CHECK(failover.fault == "fault");
  CHECK(failover.leader == NodeId(2));
  CHECK(failover.at(Phase::kDetected) == 100ms);
  CHECK(failover.at(Phase::kEstablished) == 400ms);
  CHECK(measures.failovers.empty());
}

TEST_CASE("each change of the voters is told with its end") {
  Telling run(cluster::Coordination::kKraft);
  using Change = cluster::QuorumChange;
  run.recorder.voters_change_asked(7, Change{.kind = Change::Kind::kRemoveVoter, .controller = NodeId(2)},
                                   Time(20s));
  run.recorder.voters_change_asked(8, Change{.kind = Change::Kind::kAddVoter, .controller = NodeId(2)},
                                   Time(30s));
  run.at(21s).tell(100, cluster::OperationDone{.operation = 7, .submitted = Time(20s), .ok = true, .error = {}});
  run.at(60s).tell(100, cluster::OperationDone{.operation = 8, .submitted = Time(30s), .ok = false, .error = "E"});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(measures.story.size() == 2);
  CHECK(measures.story[0].text == "controller 2 is removed from the voter set (completed in 1 s)");
  CHECK(measures.story[1].text ==
        "requested: controller 2 is added to the voter set; the request fails after 30 s (E)");
  CHECK(measures.operations.ok + measures.operations.failed == 0);  // no client's
}

TEST_CASE("commits are told apart by the faults: before, during, after") {
  Telling run(cluster::Coordination::kKraft);
  const auto commit = [&](Duration took) {
    run.tell(1, cluster::BatchCommitted{
                    .queued = run.now - took, .lingered = run.now, .leader_durable = run.now, .committed = run.now});
  };
  run.at(12s);
  commit(10ms);
  const std::size_t slow = run.at(20s).strike(cluster::SlowDiskFault{.length = 10s}, {NodeId(2)});
  run.at(25s);
  commit(50ms);
  run.at(30s).recorder.fault_ended(slow, run.now);
  run.at(31s);
  commit(12ms);
  const Measures measures = run.finish(Time(70s));
  CHECK(measures.commit.when == std::vector{When::kBefore, When::kDuring, When::kAfter});
  CHECK(measures.summary == "median commit latency rose from 10 ms to 50 ms during faults");
}

TEST_CASE("a controller whose disk completes nothing is no controller; a broker does not wait for its disk") {
  Telling run(cluster::Coordination::kKraft);
  const std::size_t stall = run.at(20s).strike(cluster::StallDiskFault{.length = 5s}, {NodeId(1), NodeId(101)});
  run.recorder.impairments_changed(
      {.disks = {{.node = NodeId(1), .stalled_since = run.now}, {.node = NodeId(101), .stalled_since = run.now}}},
      run.now);
  run.at(25s).recorder.fault_ended(stall, run.now);
  run.recorder.impairments_changed({.disks = {{.node = NodeId(1)}, {.node = NodeId(101)}}}, run.now);
  const Measures measures = run.finish(Time(70s));
  CHECK(measures.unavailable.controller == 5s);
  CHECK(measures.unavailable.partitions_most == 0);
}

TEST_CASE("whoever waits for half of a run does not make the wait usual") {
  Telling run(cluster::Coordination::kKraft);
  const auto ask = [&](Duration at, Duration answer, std::string error) {
    const bool ok = error.empty();
    run.recorder.operation_asked(Time(at));
    run.at(answer).tell(100, cluster::OperationDone{.submitted = Time(at), .ok = ok, .error = std::move(error)});
  };
  SUBCASE("with operations before the fault") { ask(12s, 12030ms, {}); }
  SUBCASE("without") {}
  run.at(15s).strike(cluster::CrashFault{}, {NodeId(1)});
  for (Duration at = 15s; at < 35s; at += 1s) run.recorder.operation_asked(Time(at));
  for (Duration at = 15s; at < 35s; at += 1s) {
    run.at(35s).tell(100, cluster::OperationDone{.submitted = Time(at), .ok = true, .error = {}});
  }
  for (Duration at = 36s; at < 40s; at += 1s) ask(at, at + 30ms, {});
  ask(40s, 40010ms, "INVALID_REPLICATION_FACTOR");
  ask(41s, 41010ms, "UNKNOWN_TOPIC_OR_PARTITION");
  ask(42s, 42030ms, {});
  const Measures measures = run.finish(Time(70s));
  CHECK(measures.unavailable.changes_longest == 20s);
  CHECK(contains(measures.summary,
                 "2 metadata operations were rejected (INVALID_REPLICATION_FACTOR, UNKNOWN_TOPIC_OR_PARTITION)"));
}

TEST_CASE("a reason that held for a part of an outage is told of that part") {
  Telling run(cluster::Coordination::kKraft);
  run.at(20s).recorder.process(NodeId(1), ProcessState::kDown, run.now);
  run.at(25s).recorder.process(NodeId(2), ProcessState::kPaused, run.now);
  run.at(28s).recorder.process(NodeId(2), ProcessState::kUp, run.now);
  run.at(40s).tell(2, cluster::ActiveControllerChanged{NodeId(2)});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(find(measures, Kind::kControllerLost) != nullptr);
  CHECK(find(measures, Kind::kControllerLost)->text ==
        "no active controller for 20 s; for 3 s of that time, controller 1 is down; controller 2 is paused");
}

TEST_CASE("links that took no new connections do again when the last such fault is over") {
  Telling run(cluster::Coordination::kKraft);
  const auto report = [&](std::size_t faults, Duration at) {
    world::Impairments changes;
    for (const auto& [a, b] : {std::pair(1, 2), {2, 1}, {1, 3}, {3, 1}}) {
      changes.quality.push_back(
          {.from = NodeId(a), .to = NodeId(b), .damages = std::vector(faults, world::LinkDamage{.unreachable = true})});
    }
    run.recorder.impairments_changed(changes, Time(at));
  };
  report(1, 20s);
  report(2, 22s);
  run.recorder.process(NodeId(1), ProcessState::kDown, Time(23s));
  run.recorder.process(NodeId(1), ProcessState::kUp, Time(24s));
  run.at(24s).tell(1, cluster::ActiveControllerChanged{NodeId(1)});
  report(1, 25s);
  report(0, 27s);
  CHECK(run.finish(Time(70s)).unavailable.controller == 4s);
}

TEST_CASE("who held an office is said of every fault that struck its holder") {
  const auto told = [](cluster::Coordination coordination, cluster::FaultAction action, std::vector<NodeId> nodes) {
    const FaultSeen fault{.text = "fault",
                          .action = std::move(action),
                          .nodes = std::move(nodes),
                          .at = {},
                          .ended = {},
                          .controller = coordination == cluster::Coordination::kKraft ? NodeId(1) : NodeId(102),
                          .ensemble_leader = {}};
    return words(fault, {coordination, cluster::NodeIds{}});
  };
  CHECK(told(cluster::Coordination::kZookeeper, cluster::CrashFault{.machine = true}, {NodeId(2), NodeId(102)}) ==
        "ZooKeeper server 2 and broker 2 lose power and are not restarted; broker 2 is the active controller");
  CHECK(told(cluster::Coordination::kKraft, cluster::CrashFault{}, {NodeId(1)}) ==
        "controller 1, the active controller, is killed and is not restarted");
  CHECK(told(cluster::Coordination::kKraft, cluster::ClockFault{.forward = 5s}, {NodeId(1)}) ==
        "the clock of controller 1, the active controller, is set forward by 5 s");
  CHECK(told(cluster::Coordination::kKraft,
             cluster::RestartFault{.change = {.config = {{"x.ms", 5}}}, .restart_after = 2s}, {NodeId(1)}) ==
        "controller 1, the active controller, receives SIGTERM, is reconfigured with x.ms=5 and restarts after 2 s");
}

TEST_CASE("of those that were to start again only who does is said to") {
  Telling run(cluster::Coordination::kKraft);
  const std::size_t crash = run.at(15s).strike(cluster::CrashFault{}, {NodeId(2), NodeId(3)});
  for (const int node : {2, 3}) run.recorder.process(NodeId(node), world::ProcessState::kDown, run.now);
  run.at(20s).recorder.fault_ended(crash, run.now);
  run.recorder.process(NodeId(3), world::ProcessState::kUp, run.now);
  const Measures measures = run.finish(Time(30s));
  REQUIRE(find(measures, Kind::kFaultOver) != nullptr);
  CHECK(find(measures, Kind::kFaultOver)->text == "controller 3 restarts");
}

TEST_CASE("a fault that obstructed nothing is not a cause, whether it is old or recent") {
  Telling run(cluster::Coordination::kKraft);
  const std::size_t old = run.at(15s).strike(cluster::PauseFault{.length = 5s}, {NodeId(101)});
  run.at(20s).recorder.fault_ended(old, run.now);
  run.at(300s).strike(cluster::PartitionFault{}, {NodeId(1)});
  run.at(310s).tell(101, cluster::BrokerFenceChanged{true});
  const Measures measures = run.finish(Time(320s));
  REQUIRE(find(measures, Kind::kBrokersFenced) != nullptr);
  CHECK_FALSE(find(measures, Kind::kBrokersFenced)->cause);
  CHECK_FALSE(measures.fencings.at(0).after);
}

// ---- a move from ZooKeeper to KRaft ----

/// Its controllers have started; 1 leads them.
Telling moving() {
  Telling run(cluster::Coordination::kMigration);
  run.at(11s).act("the KRaft controllers start");
  return run;
}

/// The text of an entry's cause; empty: it has none.
std::string why(const Measures& measures, const Entry& entry) {
  return entry.cause ? measures.story.at(*entry.cause).text : std::string();
}

TEST_CASE("a move that stands still says whom its controller waits for, why, and what helps") {
  Telling run = moving();
  run.at(12s).tell(1, cluster::MigrationEntered{"WAIT_FOR_CONTROLLER_QUORUM"});
  run.tell(1, cluster::MigrationAwaits{{NodeId(2), NodeId(3)}});
  run.at(13s).forget_flag(2);
  run.at(16s).tell(1, cluster::MigrationAwaits{{NodeId(2)}});
  run.at(20s).act("broker 1 restarts", {NodeId(101)});
  run.at(21s).tell(1, cluster::MigrationAwaits{});  // it looks again
  run.at(22s).tell(1, cluster::MigrationAwaits{{NodeId(2)}});
  const std::string waits = "controller 1 is waiting for controller 2 to register as migration-ready";

  const Measures open = run.finish(Time(100s));
  CHECK(std::ranges::count(open.story, Kind::kMoveStood, &Entry::kind) == 1);
  REQUIRE(find(open, Kind::kMoveStood) != nullptr);
  const Entry& stood = *find(open, Kind::kMoveStood);
  CHECK(stood.at == Time(6s));
  CHECK(stood.duration == 84s);
  CHECK(stood.text == "migration stalls until the end (at least 84 s): " + waits +
                          "; " + line(cluster::Advice(cluster::Remedy::kEnableMigration)));
  CHECK(why(open, stood) ==
        "fault: controller 2 receives SIGTERM, is reconfigured with zookeeper.metadata.migration.enable=0 and "
        "restarts after 2 s");
  CHECK(open.summary.starts_with("the migration was incomplete when the run ended: " + waits +
                                 "; the last step was \"broker 1 restarts\""));

  run.at(76s).tell(1, cluster::MigrationAwaits{});
  run.tell(1, cluster::MigrationEntered{"WAIT_FOR_BROKERS"});
  const Measures over = run.finish(Time(100s));
  REQUIRE(find(over, Kind::kMoveStood) != nullptr);
  CHECK(find(over, Kind::kMoveStood)->text == "migration stalls for 60 s: " + waits);
}

TEST_CASE("brokers that the operator restarts are not waited for in vain") {
  Telling run = moving();
  run.at(12s).tell(1, cluster::MigrationEntered{"WAIT_FOR_BROKERS"});
  run.tell(1, cluster::MigrationAwaits{{NodeId(101), NodeId(102), NodeId(103)}});
  run.at(13s).act("broker 1 restarts", {NodeId(101)});
  run.at(60s).tell(1, cluster::MigrationAwaits{{NodeId(102), NodeId(103)}});
  run.at(61s).act("broker 2 restarts", {NodeId(102)});
  const Measures measures = run.finish(Time(70s));
  CHECK(find(measures, Kind::kMoveStood) == nullptr);
  CHECK(measures.summary.starts_with(
      "the migration was incomplete when the run ended: the last step was \"broker 2 restarts\", and controller 1 "
      "is waiting for brokers 2 and 3 to register as migration-ready"));
}

TEST_CASE("a broker that is gone keeps the operator from going on") {
  Telling run = moving();
  run.at(12s).tell(1, cluster::MigrationEntered{"DUAL_WRITE"});
  run.at(20s).strike(cluster::CrashFault{}, {NodeId(102)});
  run.recorder.process(NodeId(102), ProcessState::kDown, run.now);
  const Measures measures = run.finish(Time(70s));
  REQUIRE(find(measures, Kind::kMoveStood) != nullptr);
  CHECK(find(measures, Kind::kMoveStood)->text ==
        "migration stalls until the end (at least 50 s): broker 2 is down, and the rolling restart waits "
        "until all replicas are in sync");
  CHECK(why(measures, *find(measures, Kind::kMoveStood)) == "fault: broker 2 is killed and is not restarted");
}

TEST_CASE("a controller that takes its own write for another's is stuck until another works") {
  Telling run = moving();
  run.at(12s).tell(1, cluster::MigrationEntered{"DUAL_WRITE"});
  run.at(30s).tell(1, cluster::MigrationStuck{.why = "it takes its own last write for another's"});
  run.at(31s).tell(2, cluster::MigrationEntered{"INACTIVE"});
  const Measures open = run.finish(Time(70s));
  REQUIRE(find(open, Kind::kMoveStuck) != nullptr);
  CHECK(find(open, Kind::kMoveStuck)->text ==
        "controller 1 cannot write to ZooKeeper until the end (at least 40 s): it takes its own last write for "
        "another's; " + line(cluster::Advice(cluster::Remedy::kRestartActiveController)));
  CHECK(contains(open.summary, "controller 1 could not write to ZooKeeper until the end (at least 40 s), so a rollback "
                               "would lose later changes"));

  run.at(50s).tell(2, cluster::MigrationEntered{"BECOME_CONTROLLER"});
  const Measures over = run.finish(Time(70s));
  REQUIRE(find(over, Kind::kMoveStuck) != nullptr);
  CHECK(find(over, Kind::kMoveStuck)->duration == 20s);
  CHECK(find(over, Kind::kMoveStuck)->text.find("ZooKeeper for 20 s: it takes") != std::string::npos);
}

TEST_CASE("a change that ZooKeeper never gets is told with whom else it does not reach") {
  Telling run = moving();
  run.at(12s).tell(1, cluster::MigrationEntered{"DUAL_WRITE"});
  const std::string why = "topic a is incomplete in ZooKeeper";
  run.at(30s).tell(1, cluster::MigrationStuck{.why = why, .topics = {"a"}, .left_out = 3});
  run.at(35s).tell(1, cluster::MigrationStuck{.why = why, .topics = {"b"}, .left_out = 42});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(find(measures, Kind::kMoveStuck) != nullptr);
  CHECK(find(measures, Kind::kMoveStuck)->duration == 40s);
  const std::string& text = find(measures, Kind::kMoveStuck)->text;
  CAPTURE(text);
  CHECK(text.starts_with("controller 1 drops an update of 42 partitions: " + why + "; "));
  CHECK(contains(text, "ZooKeeper-mode brokers do not receive"));
  CHECK(contains(text, "new leaders"));
  CHECK(contains(text, "until the end (at least 40 s)"));
  const cluster::Advice advice(cluster::Remedy::kRewriteIncompleteTopic, {"zookeeper-shell.sh SERVER", "TOPIC"});
  CHECK(text.ends_with("; incomplete in ZooKeeper: a, b; " + line(advice)));
  CHECK(contains(measures.summary, "controller 1 dropped an update of 42 partitions, which ZooKeeper and the "
                                   "ZooKeeper-mode brokers lacked until the end"));
}

TEST_CASE("a controller without the flag ends the move, however long ago it was restarted so") {
  Telling run = moving();
  run.at(20s).forget_flag(2);
  run.at(200s).strike(cluster::CrashFault{}, {NodeId(1)});
  run.at(202s).tell(2, cluster::MigrationEnded{{NodeId(101), NodeId(102), NodeId(103)}});
  const std::string ends =
      "controller 2 becomes active without zookeeper.metadata.migration.enable and finalises the migration; "
      "brokers 1 to 3 still need ZooKeeper; " + line(cluster::Advice(cluster::KafkaDocs::kMigration));
  const Measures open = run.finish(Time(300s));
  REQUIRE(find(open, Kind::kMoveEnded) != nullptr);
  CHECK(find(open, Kind::kMoveEnded)->text == ends);
  CHECK(find(open, Kind::kMoveEnded)->duration == 98s);
  REQUIRE(find(open, Kind::kMoveEnded)->cause);
  const Entry& cause = open.story.at(*find(open, Kind::kMoveEnded)->cause);
  CHECK(cause.kind == Kind::kFault);
  CHECK(cause.nodes == std::vector{NodeId(2)});
  CHECK(contains(cause.text, "zookeeper.metadata.migration.enable=0"));
  CHECK(open.summary.starts_with(ends));

  for (const int broker : {101, 102, 103}) run.at(210s).act("restarts with KRaft", {NodeId(broker)});
  CHECK(find(run.finish(Time(300s)), Kind::kMoveEnded)->duration == 8s);
}

TEST_CASE("the planned end of a move is no early one") {
  Telling run = moving();
  run.at(20s).tell(2, cluster::MigrationEnded{});
  run.tell(100, cluster::OperatorActed{.nodes = {}, .what = "the move is complete: nobody needs it", .done = true});
  const Measures measures = run.finish(Time(70s));
  CHECK(find(measures, Kind::kMoveEnded) == nullptr);
  CHECK(measures.summary.starts_with("the move is complete; "));
}

TEST_CASE("after a return nobody can act until /controller is deleted") {
  Telling run = moving();
  run.at(12s).tell(51, cluster::EnsemblePhase{Phase::kElected}).tell(51, cluster::EnsemblePhase{Phase::kEstablished});
  run.at(20s).act("the KRaft controllers are taken away", {NodeId(1), NodeId(2), NodeId(3)});
  for (const int node : {1, 2, 3}) run.recorder.process(NodeId(node), ProcessState::kDown, run.now);
  run.at(50s).act("/controller is deleted");
  run.at(50100ms).tell(101, cluster::ActiveControllerChanged{NodeId(101)});
  const Measures measures = run.finish(Time(70s));
  REQUIRE(find(measures, Kind::kControllerLost) != nullptr);
  CHECK(find(measures, Kind::kControllerLost)->text ==
        "no active controller for 30.1 s: the /controller znode has not been deleted");
  CHECK(why(measures, *find(measures, Kind::kControllerLost)) == "the KRaft controllers are taken away");
}

TEST_CASE("what an operator restarts is his doing, and not a fault's that struck another node") {
  Telling run = moving();
  run.at(15s).strike(cluster::StopFault{}, {NodeId(2)});
  run.recorder.process(NodeId(2), ProcessState::kDown, run.now);
  run.at(18s).act("broker 1 restarts", {NodeId(101)});
  run.at(19s).recorder.process(NodeId(101), ProcessState::kDown, run.now);
  const Measures measures = run.finish(Time(30s));
  const auto is_broker_shutdown = [](const Entry& entry) {
    return entry.kind == Kind::kStopped && entry.nodes == std::vector{NodeId(101)} && entry.duration == 1s;
  };
  for (const Entry& entry : measures.story) {
    const bool by_him = entry.kind == Kind::kPartitionsUnserved || is_broker_shutdown(entry);
    if (by_him) CHECK(why(measures, entry) == "broker 1 restarts");
  }
  CHECK(find(measures, Kind::kPartitionsUnserved) != nullptr);
  CHECK(std::ranges::count_if(measures.story, is_broker_shutdown) == 1);
}

TEST_CASE("a fault whose moment never came is told at the end") {
  Telling run = moving();
  const cluster::Target active{cluster::Target::Kind::kActiveController};
  run.recorder.planned({{.at = Time(5s), .action = cluster::CrashFault{.node = active}, .when = "DUAL_WRITE"}});
  const auto last = [&] { return run.finish(Time(70s)).story.back().text; };
  CHECK(last() == "'crash active_controller' is never injected: the migration does not reach DUAL_WRITE");
  CHECK(contains(run.finish(Time(70s)).summary, "'crash active_controller' was never injected"));
  SUBCASE("or came too late") {
    run.at(68s).tell(1, cluster::MigrationEntered{"DUAL_WRITE"});
    CHECK(last() == "'crash active_controller' is never injected: the run ends before it is due");
  }
  SUBCASE("but not of one that struck") {
    run.at(50s).tell(1, cluster::MigrationEntered{"DUAL_WRITE"});
    CHECK(find(run.finish(Time(70s)), Kind::kNeverStruck) == nullptr);
  }
}

TEST_CASE("what a broken promise cut short did not last until the end") {
  Telling run(cluster::Coordination::kKraft);
  run.at(20s).strike(cluster::CrashFault{}, {NodeId(1), NodeId(2)});
  for (const int node : {1, 2}) run.recorder.process(NodeId(node), ProcessState::kDown, run.now);
  const auto lost = [&](bool cut_short) {
    return find(run.finish(Time(70s), {}, cut_short), Kind::kControllerLost)->text;
  };
  CHECK(lost(false).starts_with("no active controller until the end"));
  CHECK(lost(true).starts_with("no active controller until the early end of the run"));
}

TEST_CASE("lengths as people say them") {
  CHECK(about(350us) == "350 us");
  CHECK(about(12ms) == "12 ms");
  CHECK(about(1849ms) == "1.8 s");
  CHECK(about(9960ms) == "10 s");
  CHECK(about(130s) == "2 min 10 s");
  CHECK(about(300s) == "5 min");
}

}  // namespace
