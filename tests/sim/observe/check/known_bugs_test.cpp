// The table of known Kafka bugs, and each signature against a constructed history: it matches on an affected release,
// and not on a fixed release, a native node or a similar history with another cause.
#include "sim/observe/check/known_bugs.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/observe/check/detail/metadata/images.hpp"
#include "sim/observe/check/detail/raft/commits.hpp"
#include "sim/observe/check/detail/raft/log.hpp"
#include "sim/observe/check/detail/raft/no_fatal_fault.hpp"
#include "sim/observe/check/detail/raft/timers.hpp"
#include "sim/observe/check/known_bugs/detector.hpp"
#include "sim/observe/check/metadata/linearizability.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check::known_bugs_test {
namespace {

using namespace std::chrono_literals;
namespace raft = kraft::raft;
namespace records = kraft::records;
using cluster::Engine;
using raft::Role;

constexpr const char* kElectionTimer = "UnattachedState.electionTimer";
constexpr const char* kFetchTimer = "FollowerState.fetchTimer";
constexpr const char* kUpdateTimer = "FollowerState.updateVoterSetPeriodTimer";

/// The invariants that detect known bugs, combined with the detector as in Checker.
struct Detecting {
  static constexpr Facets kLooksAt = ~Facets{0};

  Broken check(const Step& step, const CommittedHistory& committed) {
    if (step.after->is_external()) detector.observe(step);
    detector.observe_deletion(deletion, step, committed);
    history = committed;
    Broken first;
    const auto ask = [&]<class Invariant>(Invariant& invariant, const auto&... facts) {
      if (first || !step.is_about(Invariant::kLooksAt)) return;
      const Broken broken = invariant.check(step, facts...);
      if (!broken) return;
      Violation violation{Invariant::kInfo.name, *broken};
      if (!detector.tolerates(violation, step, committed)) first = violation.detail;
    };
    ask(no_fatal_fault);
    ask(no_busy_loop);
    ask(snapshot_tells_voters);
    ask(voters_match_log);
    ask(removed_leader_resigns);
    ask(committed_is_durable, committed);
    Violation violation{reported, "detail"};
    if (!reported.empty() && !detector.tolerates(violation, step, committed)) first = violation.detail;
    return first;
  }

  std::string reported;                       // another invariant, which reports a violation at every step
  kraft::node::DeleteTopicsRequest deletion;  // that the node handles at every step
  CommittedHistory history;
  KnownBugDetector detector;
  NoFatalFault no_fatal_fault;
  NoBusyLoop no_busy_loop;
  SnapshotHasVoterSet snapshot_tells_voters;
  VotersMatchLog voters_match_log;
  RemovedLeaderResigns removed_leader_resigns;
  CommittedIsDurable committed_is_durable;
};

raft::VoterSet voter_set(const std::vector<int>& ids) {
  std::vector<raft::ReplicaKey> keys;
  keys.reserve(ids.size());
  for (const int id : ids) keys.push_back({NodeId(id), {}});
  return raft::VoterSet(keys);
}

records::BatchRef voters_batch(int offset, int epoch, const std::vector<int>& ids) {
  return records::make_batch(Offset(offset), Epoch(epoch), Time{}, records::ControlRecords{to_record(voter_set(ids))});
}

/// Node 1 runs the engine.
struct Cluster : History<Detecting> {
  explicit Cluster(const std::string& release, Engine engine = Engine::kKafka) {
    for (std::size_t node = 0; node < 3; ++node) invariant().detector.set_build(node, release);
    node().view.engine = engine;
  }
  Node& node() { return (*this)[1]; }
  KnownBugDetector& detector() { return invariant().detector; }
  /// The names of the bugs that were hit.
  std::string hits() {
    std::string names;
    for (const KnownBugHit& hit : detector().hits()) names += (names.empty() ? "" : " ") + hit.name;
    return names;
  }
  Broken start(Role role, const std::vector<int>& voter_ids) {
    voters() = voter_set(voter_ids);
    node().voters.reset();
    be(1, role, 1);
    if (role == Role::kFollower) node().view.leader_id = NodeId(2);
    ++node().view.incarnation;
    return look(1);
  }
  /// Shows node 1 with the voter history of its log, and with these voters in its engine.
  Broken look_with(const std::vector<int>& engine_voters) {
    node().voters.emplace(voters(), node().view.snapshot, node().log);
    node().engine_voters = voter_set(engine_voters);
    node().view.kraft_version = 1;
    return look(1);
  }
  /// Starts node 1 with the voters 1, 2 and 3 in a log that ends at offset 5.
  void start_dynamic_quorum() {
    node().log.append(records::make_batch(Offset(0), Epoch(1), Time{},
                                          records::ControlRecords{records::KRaftVersionRecord{.kraft_version = 1}}));
    node().log.append(voters_batch(1, 1, {1, 2, 3}));
    for (int offset = 2; offset < 5; ++offset) node().log.append(batch(offset, 1));
    ++node().view.incarnation;
    REQUIRE_FALSE(look_with({1, 2, 3}));
  }
  void take_snapshot(int end, const std::vector<int>& ids) {
    snapshot = records::make_snapshot(
        {.end_offset = Offset(end), .epoch = Epoch(2), .kraft_version = 1, .voters = to_record(voter_set(ids))}, {});
    node().view.snapshot = snapshot.get();
  }
  void send_fetch(int to, bool as_bootstrap) {
    const Message fetch{NodeId(1), NodeId(to), kraft::CorrelationId(1), raft::FetchRequest{}, as_bootstrap};
    REQUIRE_FALSE(look(1, {.sent = {fetch}}));
  }
  /// Returns the known bug that explains the exception.
  std::string halts(const Message& message, const std::string& exception, const std::string& frames) {
    const std::string fault = "java.lang." + exception + ": text (at " + frames + ", KafkaRaftClient.poll)";
    const bool unexplained = broken(1, {.received = message, .fatal_fault = fault});
    CHECK(unexplained == hits().empty());
    return hits();
  }
  bool spins_unexplained(const char* expired_timer) { return broken(1, {.busy_loop = expired_timer}); }

  records::SnapshotRef snapshot;
};

/// Truncates the log to offset 3 and then appends a new voter set at `offset`.
Broken grow_after_truncation(Cluster& cluster, int offset, const std::vector<int>& engine_voters) {
  cluster.start_dynamic_quorum();
  cluster.node().log.truncate_to(Offset(3));
  REQUIRE_FALSE(cluster.look_with({1, 2, 3}));
  for (int filler = 3; filler < offset; ++filler) cluster.node().log.append(batch(filler, 2));
  cluster.node().log.append(voters_batch(offset, 2, {1, 2, 3, 4}));
  return cluster.look_with(engine_voters);
}

Broken commit_before_sync(Cluster& cluster, const std::vector<int>& voter_ids, bool writing = true) {
  REQUIRE_FALSE(cluster.start(Role::kLeader, voter_ids));
  cluster.node().log.append(batch(0, 1));
  cluster.node().view.high_watermark = Offset(1);
  cluster.node().view.writing = writing;
  return cluster.look(1);
}

}  // namespace

TEST_CASE("a safety finding is listed as a bug of Kafka's only if more than simulation shows it") {
  for (const KnownBug& bug : known_bugs()) {
    INFO(bug.name);
    CHECK((!bug.affects_safety || bug.evidence != BugEvidence::kSimulationOnly));
  }
}

TEST_CASE("the table of known bugs is in the order of its IDs and names supported releases and invariants") {
  std::set<std::string_view> names;
  const std::vector<InvariantInfo> infos = all_invariants();
  for (const KnownBug& bug : known_bugs()) {
    CAPTURE(bug.name);
    CHECK(&known_bug(bug.id) == &bug);
    CHECK(names.insert(bug.name).second);
    CHECK(std::ranges::any_of(infos, [&](const InvariantInfo& info) { return info.name == bug.invariant; }));
    for (const ReleaseRange& range : bug.releases) {
      const bool precedes_engine =
          external::release_numbers(range.first) < external::release_numbers(external::kReleases.front());
      CHECK((precedes_engine || std::ranges::count(external::kReleases, range.first) == 1));
      CHECK((range.last.empty() || std::ranges::count(external::kReleases, range.last) == 1));
    }
  }
}

TEST_CASE("an unknown release or a snapshot build has only the bugs without a fix") {
  const KnownBug& fixed = known_bug(KnownBugId::kUpdateVoterBusyLoop);
  CHECK(affected_releases(fixed) == "4.1.0 to 4.1.2");
  for (const char* release : {"4.1.0", "4.1.2"}) CHECK(affects(fixed, release));
  for (const char* release : {"4.0.2", "4.2.0", "4.1.1-SNAPSHOT", "5.0.0"}) CHECK_FALSE(affects(fixed, release));
  const KnownBug& open = known_bug(KnownBugId::kStaleVoterSet);
  CHECK(affected_releases(open) == "3.9.0 and later");
  for (const char* release : {"3.9.0", "4.4.0", "4.5.0-SNAPSHOT", "5.0.0"}) CHECK(affects(open, release));
  CHECK(affected_releases(known_bug(KnownBugId::kVoterIgnoresBootstrapServers)) == "3.9.0");
}

TEST_CASE("stale_voter_set is a violation that names the bug") {
  Cluster cluster("4.4.0");
  CHECK(grow_after_truncation(cluster, 4, {1, 2, 3}).value_or("").ends_with("(known Kafka bug stale_voter_set)"));
  CHECK(cluster.hits() == "stale_voter_set");
  CHECK(cluster.detector().hits().front().affects_safety);
}

TEST_CASE("stale_voter_set does not explain a record beyond the former log end, or another voter set") {
  Cluster beyond("4.4.0");
  CHECK(grow_after_truncation(beyond, 5, {1, 2, 3}));
  CHECK(beyond.hits().empty());
  Cluster other("4.4.0");
  CHECK(grow_after_truncation(other, 4, {1, 2}));
  CHECK(other.hits().empty());
  Cluster correct("4.4.0");
  CHECK_FALSE(grow_after_truncation(correct, 4, {1, 2, 3, 4}));
}

TEST_CASE("stale_voter_set explains a snapshot that lists a voter set from before the missed one") {
  Cluster cluster("4.4.0");
  cluster.start_dynamic_quorum();
  cluster.node().log.truncate_to(Offset(3));
  REQUIRE_FALSE(cluster.look_with({1, 2, 3}));
  for (const auto& next : {voters_batch(3, 2, {1, 2, 3, 4}), batch(4, 2), voters_batch(5, 2, {1, 2, 4})}) {
    cluster.node().log.append(next);
  }
  REQUIRE_FALSE(cluster.look_with({1, 2, 4}));
  cluster.take_snapshot(5, {1, 2, 3});
  CHECK(cluster.broken(1));
  CHECK(cluster.hits() == "stale_voter_set");
}

TEST_CASE("stale_voter_set_after_snapshot needs a snapshot that does not end beyond the former log") {
  for (const int end : {4, 5, 6}) {
    Cluster cluster("4.4.0");
    cluster.start_dynamic_quorum();
    cluster.take_snapshot(end, {1, 2, 3, 4});
    cluster.node().log.reset_to({Offset(end), Epoch(2)});
    const Broken broken = cluster.look_with({1, 2, 3});
    REQUIRE(broken);
    CHECK(broken->ends_with("(known Kafka bug stale_voter_set_after_snapshot)") == (end <= 5));
    CHECK(cluster.hits() == (end <= 5 ? "stale_voter_set_after_snapshot" : ""));
  }
}

TEST_CASE("commit_before_fsync lets the run continue if the fsync completes") {
  Cluster cluster("4.4.0");
  CHECK_FALSE(commit_before_sync(cluster, {1}));
  cluster[2].view.up = false;
  CHECK_FALSE(cluster.broken(2));
  cluster.node().disk.append(cluster.node().log.batches().back());
  cluster.node().view.synced_end = Offset(1);
  cluster.node().view.writing = false;
  CHECK_FALSE(cluster.broken(1));
  cluster.node().view.up = false;
  CHECK_FALSE(cluster.broken(1));
  REQUIRE(cluster.hits() == "commit_before_fsync");
  CHECK(cluster.detector().hits().front().count == 1);
  CHECK_FALSE(cluster.detector().hits().front().affects_safety);
}

TEST_CASE("commit_before_fsync is a violation if a crash loses the records") {
  Cluster cluster("4.4.0");
  CHECK_FALSE(commit_before_sync(cluster, {1}));
  cluster.node().view.up = false;
  CHECK(cluster.look(1).value_or("").contains("commit_before_fsync"));
  CHECK(cluster.detector().hits().front().affects_safety);
}

TEST_CASE("commit_before_fsync does not explain several voters, a missing fsync or a native node") {
  Cluster several("4.4.0");
  CHECK(commit_before_sync(several, {1, 2}));
  Cluster unsynced("4.4.0");
  CHECK(commit_before_sync(unsynced, {1}, false));
  Cluster native("4.4.0", Engine::kNative);
  CHECK(commit_before_sync(native, {1}));
  for (Cluster* cluster : {&several, &unsynced, &native}) CHECK(cluster->hits().empty());
}

TEST_CASE("observer_busy_loop needs an observer whose election timer has expired") {
  Cluster cluster("4.4.0");
  REQUIRE_FALSE(cluster.start(Role::kUnattached, {2, 3}));
  CHECK(cluster.spins_unexplained(kElectionTimer));
  cluster.pass(1s);
  CHECK(cluster.spins_unexplained(""));  // the client would spin without that timer too
  CHECK_FALSE(cluster.spins_unexplained(kElectionTimer));
  CHECK(cluster.hits() == "observer_busy_loop");
  cluster.be(1, Role::kUnattached, 2);  // without a timer
  REQUIRE_FALSE(cluster.broken(1));
  cluster.pass(2s);
  CHECK(cluster.spins_unexplained(kElectionTimer));
  REQUIRE_FALSE(cluster.start(Role::kUnattached, {1, 2, 3}));
  cluster.pass(2s);
  CHECK(cluster.spins_unexplained(kElectionTimer));
}

TEST_CASE("a known busy loop does not hide another violation in the same step") {
  Cluster cluster("4.4.0");
  REQUIRE_FALSE(cluster.start(Role::kUnattached, {2, 3}));
  cluster.pass(1s);
  cluster.node().log.append(batch(0, 1));
  cluster.node().engine_voters = voter_set({2});
  CHECK(cluster.look(1, {.busy_loop = kElectionTimer}).value_or("").starts_with("n1 has the voters [2]"));
  CHECK(cluster.hits() == "observer_busy_loop");
}

TEST_CASE("the busy loops of a follower depend on the release, the voter set and the fetch timeout") {
  const auto bug_of = [](const char* release, const std::vector<int>& voter_ids, kraft::Duration wait,
                         Engine engine = Engine::kKafkaRaft) {
    Cluster cluster(release, engine);
    REQUIRE_FALSE(cluster.start(Role::kFollower, voter_ids));
    cluster.pass(wait);
    const bool unexplained = cluster.spins_unexplained(voter_ids.front() == 1 ? kUpdateTimer : kFetchTimer);
    CHECK(unexplained == cluster.hits().empty());
    return cluster.hits();
  };
  CHECK(bug_of("4.1.1", {1, 2, 3}, 2s) == "KAFKA-19605");
  CHECK(bug_of("4.2.0", {1, 2, 3}, 2s).empty());
  CHECK(bug_of("4.1.1", {1, 2, 3}, 1s).empty());
  CHECK(bug_of("4.1.1", {1, 2, 3}, 2s, Engine::kNative).empty());
  CHECK(bug_of("4.4.0", {2, 3}, 2s) == "fetch_timeout_busy_loop");
  CHECK(bug_of("4.4.0", {2, 3}, 1s).empty());
  CHECK(bug_of("4.1.1", {2, 3}, 2s).empty());
}

TEST_CASE("wiped_leader_halts needs the exception, and an epoch that the node led on an earlier disk") {
  const auto bug_of = [](const std::string& method, std::uint64_t disk, int named_epoch) {
    Cluster cluster("4.4.0");
    REQUIRE_FALSE(cluster.start(Role::kLeader, {1, 2, 3}));
    cluster.node().view.disk_number = disk;
    REQUIRE_FALSE(cluster.start(Role::kUnattached, {}));
    const raft::FetchResponse response{.leader = {NodeId(1), Epoch(named_epoch)}};
    return cluster.halts({NodeId(2), NodeId(1), {}, response}, "IllegalStateException", "KafkaRaftClient." + method);
  };
  CHECK(bug_of("maybeTransition", 1, 1) == "wiped_leader_halts");
  CHECK(bug_of("maybeTransition", 0, 1).empty());
  CHECK(bug_of("maybeTransition", 1, 2).empty());
  CHECK(bug_of("handleFetchResponse", 1, 1).empty());
}

TEST_CASE("unknown_leader_endpoint_halts needs a leader outside the voter set, in a message without its endpoint") {
  const auto bug_of = [](const std::vector<int>& voter_ids, int sender, const raft::Body& body) {
    Cluster cluster("4.4.0");
    REQUIRE_FALSE(cluster.start(Role::kUnattached, voter_ids));
    return cluster.halts({NodeId(sender), NodeId(1), {}, body}, "IllegalArgumentException",
                         "KafkaRaftClient.transitionToFollower, KafkaRaftClient.maybeTransition");
  };
  raft::EndQuorumEpochRequest end{};
  end.leader_id = NodeId(2);
  const raft::FetchResponse response{.leader = {NodeId(2), Epoch(1)}};
  CHECK(bug_of({}, 2, end) == "unknown_leader_endpoint_halts");
  CHECK(bug_of({3}, 3, response) == "unknown_leader_endpoint_halts");
  CHECK(bug_of({2, 3}, 2, end).empty());
  CHECK(bug_of({3}, 2, response).empty());
}

TEST_CASE("removed_voter_ack_halts needs a response from a voter that the leader was asked to remove") {
  const auto bug_of = [](int removed, Engine engine = Engine::kKafka) {
    Cluster cluster("4.4.0", engine);
    REQUIRE_FALSE(cluster.start(Role::kLeader, {1, 2, 3}));
    const raft::RemoveRaftVoterRequest removal{.voter = {NodeId(removed), {}}};
    REQUIRE_FALSE(cluster.broken(1, {.received = Message{NodeId(100), NodeId(1), {}, removal}}));
    return cluster.halts({NodeId(2), NodeId(1), {}, raft::BeginQuorumEpochResponse{}}, "IllegalArgumentException",
                         "LeaderState.ensureValidVoter, LeaderState.addAcknowledgementFrom");
  };
  CHECK(bug_of(2) == "removed_voter_ack_halts");
  CHECK(bug_of(3).empty());
  CHECK(bug_of(2, Engine::kNative).empty());
}

TEST_CASE("removed_voter_cannot_start needs a lost election on disk, and exempts the node until it starts") {
  const auto bug_of = [](const char* release, const std::vector<int>& voter_ids, int voted) {
    Cluster cluster(release);
    cluster.node().view.disk_state = {Epoch(1), NodeId(2), raft::ReplicaKey{NodeId(voted), {}}};
    REQUIRE_FALSE(cluster.start(Role::kUnattached, voter_ids));
    std::string bug = cluster.halts({}, "IllegalArgumentException", "CandidateState.<init>, QuorumState.initialize");
    CHECK(cluster.detector().cannot_start(0) == !bug.empty());
    REQUIRE_FALSE(cluster.start(Role::kUnattached, voter_ids));
    CHECK_FALSE(cluster.detector().cannot_start(0));
    return bug;
  };
  CHECK(bug_of("4.0.0", {2, 3}, 1) == "removed_voter_cannot_start");
  CHECK(bug_of("3.9.2", {2, 3}, 1).empty());
  CHECK(bug_of("4.0.0", {1, 2, 3}, 1).empty());
  CHECK(bug_of("4.0.0", {2, 3}, 2).empty());
}

TEST_CASE("removed_leader_keeps_leading needs a removal that timed out") {
  const auto bug_of = [](kraft::Error error, Engine engine = Engine::kKafka) {
    Cluster cluster("4.4.0", engine);
    REQUIRE_FALSE(cluster.start(Role::kLeader, {2, 3}));
    const Message response{NodeId(1), NodeId(100), {}, raft::RemoveRaftVoterResponse{.error = error}};
    REQUIRE_FALSE(cluster.broken(1, {.sent = {response}}));
    cluster.node().view.high_watermark = Offset(0);
    const bool unexplained = cluster.broken(1);
    CHECK(unexplained == cluster.hits().empty());
    return cluster.hits();
  };
  CHECK(bug_of(kraft::Error::kRequestTimedOut) == "removed_leader_keeps_leading");
  CHECK(bug_of(kraft::Error::kNone).empty());
  CHECK(bug_of(kraft::Error::kRequestTimedOut, Engine::kNative).empty());
}

TEST_CASE("stale_topic_deletion needs a Kafka controller that has not applied the creation of the topic") {
  const auto bug_of = [](Engine engine, int image_end, const char* deletion_error) {
    Cluster cluster("4.4.0", engine);
    const records::MetadataRecords creation{records::TopicRecord{.name = "t", .topic_id = {0, 7}}};
    for (const auto& committed : {records::make_batch(Offset(0), Epoch(1), Time{}, creation), batch(1, 1)}) {
      for (const int id : {2, 3}) cluster.store(id, committed);
    }
    cluster[2].view.high_watermark = Offset(2);
    REQUIRE_FALSE(cluster.broken(2));
    cluster.invariant().deletion.topics = {{.name = "t"}};
    cluster.node().view.image_end = Offset(image_end);
    REQUIRE_FALSE(cluster.broken(1, {.timer = true}));

    using Kind = cluster::Operation::Kind;
    ClientHistory clients;
    clients.call({.id = 1, .kind = Kind::kCreateTopic, .topic = "t"}, Time(1s));
    REQUIRE_FALSE(clients.answer(1, "", Time(2s), CommittedHistory()));
    clients.call({.id = 2, .kind = Kind::kDeleteTopic, .topic = "t"}, Time(3s));
    REQUIRE_FALSE(clients.answer(2, deletion_error, Time(4s), CommittedHistory()));
    const auto violation = clients.judge(cluster.invariant().history, [&](const auto& topic, const auto& found) {
      return cluster.detector().tolerates_rejected_deletion(topic, found);
    });
    CHECK(violation.has_value() == cluster.hits().empty());
    return cluster.hits();
  };
  CHECK(bug_of(Engine::kKafka, 0, "UNKNOWN_TOPIC_OR_PARTITION") == "stale_topic_deletion");
  CHECK(bug_of(Engine::kKafka, 1, "UNKNOWN_TOPIC_OR_PARTITION").empty());
  CHECK(bug_of(Engine::kKafkaRaft, 0, "UNKNOWN_TOPIC_OR_PARTITION").empty());
  CHECK(bug_of(Engine::kKafka, 0, "").empty());
}

TEST_CASE("KAFKA-19522 needs an unclean election by Kafka's controller with eligible leader replicas") {
  const auto bug_of = [](const char* release, Engine engine, bool has_elr, bool unclean) {
    Cluster cluster(release, engine);
    REQUIRE_FALSE(cluster.start(Role::kLeader, {1, 2, 3}));
    const kraft::TopicId topic{0, 7};
    const NodeId broker(101);
    records::RegisterBrokerRecord registration{};
    registration.broker_id = broker;
    registration.fenced = true;
    records::PartitionRecord partition{};
    partition.topic_id = topic;
    partition.partition_id = kraft::PartitionId(0);
    partition.replicas = partition.isr = {broker};
    partition.leader = broker;
    partition.leader_recovery_state = unclean ? 1 : 0;
    records::MetadataRecords written{registration, records::TopicRecord{.name = "t", .topic_id = topic}, partition};
    if (has_elr) {
      written.emplace_back(records::FeatureLevelRecord{.name = "eligible.leader.replicas.version", .feature_level = 1});
    }
    kraft::metadata::Image& image = cluster.image();
    for (const records::MetadataRecord& record : written) kraft::metadata::apply(image, record);
    image.epoch = Epoch(1);
    cluster.invariant().reported = FencedBrokerLeadsNothing::kInfo.name;
    CHECK(cluster.broken(1, {.timer = true}));
    return cluster.hits();
  };
  CHECK(bug_of("4.0.2", Engine::kKafka, true, true) == "KAFKA-19522");
  CHECK(bug_of("4.1.0", Engine::kKafka, true, true).empty());
  CHECK(bug_of("4.0.2", Engine::kKafkaRaft, true, true).empty());
  CHECK(bug_of("4.0.2", Engine::kKafka, false, true).empty());
  CHECK(bug_of("4.0.2", Engine::kKafka, true, false).empty());
}

TEST_CASE("fetch_timeout_busy_loop also follows the resignation of the leader") {
  Cluster cluster("4.4.0");
  REQUIRE_FALSE(cluster.start(Role::kFollower, {2, 3}));
  const Message end{NodeId(2), NodeId(1), {}, raft::EndQuorumEpochRequest{}};
  CHECK_FALSE(cluster.broken(1, {.received = end, .busy_loop = kFetchTimer}));
  cluster.send_fetch(2, false);
  cluster.node().view.writing = true;
  for (const int id : {7, 1}) {  // only a response to the last request resets the timer
    const Message response{NodeId(2), NodeId(1), kraft::CorrelationId(id), raft::FetchResponse{}};
    REQUIRE_FALSE(cluster.broken(1, {.received = response}));
    CHECK(cluster.spins_unexplained(kFetchTimer) == (id == 1));
  }
}

TEST_CASE("KAFKA-17030 needs a voter that became a candidate without asking a bootstrap server") {
  const auto explains = [](const char* release, bool asks, bool knows_no_voter) {
    Cluster cluster(release);
    REQUIRE_FALSE(cluster.start(Role::kUnattached, {1, 2, 3}));
    if (asks) cluster.send_fetch(4, true);
    CHECK_FALSE(cluster.detector().ignores_bootstrap_servers(0));
    cluster.be(1, Role::kCandidate, 2);
    REQUIRE_FALSE(cluster.broken(1, {.timer = true}));
    CHECK(cluster.detector().ignores_bootstrap_servers(0) == !asks);
    return cluster.detector().explain_lag(0, {NodeId(4), Epoch(1)}, knows_no_voter) ==
           KnownBugId::kVoterIgnoresBootstrapServers;
  };
  CHECK(explains("3.9.0", false, true));
  CHECK_FALSE(explains("3.9.1", false, true));
  CHECK_FALSE(explains("3.9.0", true, true));
  CHECK_FALSE(explains("3.9.0", false, false));
}

TEST_CASE("KAFKA-19354 needs an observer that asks only bootstrap servers, none of which is its leader") {
  const auto explains = [](const char* release, int last_asked, int bootstrap_server, Engine engine = Engine::kKafka) {
    Cluster cluster(release, engine);
    cluster.config().bootstrap_servers = {NodeId(3), NodeId(bootstrap_server)};
    REQUIRE_FALSE(cluster.start(Role::kFollower, {2, 3, 4}));
    cluster.pass(2s);
    for (const int to : {3, 3, 3, last_asked}) cluster.send_fetch(to, to != 2);
    CHECK_FALSE(cluster.detector().explain_lag(0, {NodeId(2), Epoch(2)}, false));
    return cluster.detector().explain_lag(0, {NodeId(2), Epoch(1)}, false) == KnownBugId::kObserverIgnoresLeader;
  };
  CHECK(explains("4.1.2", 3, 4));
  CHECK_FALSE(explains("4.2.0", 3, 4));
  CHECK_FALSE(explains("4.1.2", 2, 4));
  CHECK_FALSE(explains("4.1.2", 3, 2));
  CHECK_FALSE(explains("4.1.2", 3, 4, Engine::kNative));
}

TEST_CASE("snapshot_fetch_stalls needs an observer whose FetchSnapshot requests keep failing with a generic error") {
  const auto explains = [](const std::vector<int>& voter_ids, kraft::Error last_error) {
    Cluster cluster("4.4.0");
    REQUIRE_FALSE(cluster.start(Role::kFollower, voter_ids));
    for (const kraft::Error error :
         {kraft::Error::kUnknownServerError, kraft::Error::kUnknownServerError, last_error}) {
      const Message response{NodeId(2), NodeId(1), {}, raft::FetchSnapshotResponse{.error = error}};
      REQUIRE_FALSE(cluster.look(1, {.received = response}));
    }
    return cluster.detector().explain_lag(0, {NodeId(2), Epoch(1)}, false) == KnownBugId::kSnapshotFetchStalls;
  };
  CHECK(explains({2, 3}, kraft::Error::kUnknownServerError));
  CHECK_FALSE(explains({2, 3}, kraft::Error::kNone));
  CHECK_FALSE(explains({1, 2, 3}, kraft::Error::kUnknownServerError));
}

TEST_CASE("auto_join_stalls needs an observer that asks a former leader to add it and does not fetch") {
  const auto explains = [](NodeId leader, bool fetches) {
    Cluster cluster("4.4.0");
    REQUIRE_FALSE(cluster.start(Role::kFollower, {2, 3}));
    const Message addition{NodeId(1), NodeId(2), {}, raft::AddRaftVoterRequest{}};
    for (int i = 0; i < 3; ++i) REQUIRE_FALSE(cluster.look(1, {.sent = {addition}}));
    const Message fetch{NodeId(1), NodeId(3), {}, raft::FetchRequest{}};
    if (fetches) REQUIRE_FALSE(cluster.look(1, {.sent = {fetch}}));
    return cluster.detector().explain_lag(0, {leader, Epoch(2)}, false) == KnownBugId::kAutoJoinStalls;
  };
  CHECK(explains(NodeId(3), false));
  CHECK_FALSE(explains(NodeId(3), true));
  CHECK_FALSE(explains(NodeId(2), false));
}

TEST_CASE("a bug that the build is declared to fix explains nothing") {
  Cluster cluster("4.4.0");
  for (std::size_t node = 0; node < 3; ++node) {
    cluster.detector().set_build(node, "4.4.0", {.fixed_bugs = {"observer_busy_loop"}});
  }
  REQUIRE_FALSE(cluster.start(Role::kUnattached, {2, 3}));
  cluster.pass(1s);
  CHECK(cluster.spins_unexplained(kElectionTimer));
  CHECK(cluster.detector().applies(KnownBugId::kStaleVoterSet));
}

}  // namespace kraftsim::check::known_bugs_test
