// The conditions under which invariants treat a node on an external engine differently. Each test also shows that the
// invariant still detects the error on such a node, and that it is unchanged for a native node.
#include <doctest/doctest.h>

#include <chrono>

#include "sim/observe/check/detail/metadata/images.hpp"
#include "sim/observe/check/detail/raft/agreement.hpp"
#include "sim/observe/check/detail/raft/commits.hpp"
#include "sim/observe/check/detail/raft/fetches.hpp"
#include "sim/observe/check/detail/raft/log.hpp"
#include "sim/observe/check/detail/raft/no_fatal_fault.hpp"
#include "sim/observe/check/detail/raft/roles.hpp"
#include "sim/observe/check/detail/raft/timers.hpp"
#include "sim/observe/check/detail/raft/votes.hpp"
#include "tests/sim/observe/check/history.hpp"

namespace kraftsim::check::external_nodes_test {

using namespace std::chrono_literals;
namespace raft = kraft::raft;
using cluster::Engine;
using raft::Role;

TEST_CASE("NoFatalFault reports the exception") {
  History<NoFatalFault> h;
  CHECK_FALSE(h.broken(1, {.busy_loop = ""}));
  CHECK(h.look(1, {.fatal_fault = "java.lang.IllegalStateException"}) == "n1 halted: java.lang.IllegalStateException");
}

TEST_CASE("ElectionTimeoutsRandomised needs more equal waits of Kafka, which draws whole milliseconds") {
  const auto waits_until_violation = [](Engine engine, kraft::Duration timeout) {
    History<ElectionTimeoutsRandomised> h;
    h[1].view.engine = engine;
    h.config().election = raft::Config::kafka_policy(timeout, 2s);
    for (int waits = 1; waits < 100; ++waits) {
      h.be(1, Role::kProspective, 1);
      REQUIRE_FALSE(h.broken(1));
      h.pass(timeout);
      h.be(1, Role::kFollower, 1);
      if (h.broken(1, {.timer = true})) return waits;
    }
    return 0;
  };
  CHECK(waits_until_violation(Engine::kNative, 1s) == 3);
  CHECK(waits_until_violation(Engine::kKafka, 1s) == 5);
  CHECK(waits_until_violation(Engine::kKafka, 10ms) == 13);
  CHECK(waits_until_violation(Engine::kKafka, 1ms) == 0);
}

TEST_CASE("VoteNotForgotten lets only Kafka without pre-vote replace a vote by the leader") {
  const auto fires = [](Engine engine, bool pre_vote, std::optional<NodeId> leader) {
    History<VoteNotForgotten> h;
    h[1].view.engine = engine;
    h.config().election.pre_vote = pre_vote;
    h[1].view.disk_state = {.leader_epoch = Epoch(3), .voted_key = raft::ReplicaKey{NodeId(2), {}}};
    REQUIRE_FALSE(h.broken(1));
    h[1].view.disk_state = {.leader_epoch = Epoch(3), .leader_id = leader};
    return h.broken(1);
  };
  CHECK_FALSE(fires(Engine::kKafka, false, NodeId(2)));
  CHECK(fires(Engine::kKafka, false, std::nullopt));
  CHECK(fires(Engine::kKafka, true, NodeId(2)));
  CHECK(fires(Engine::kNative, false, NodeId(2)));
}

TEST_CASE("FetchWakesOnCommit lets a deposed Kafka leader hold a request until it expires or the node follows") {
  const auto deposed = [](History<FetchWakesOnCommit>& h, Engine engine, Role role) {
    h[1].view.engine = engine;
    h.lead(1, 1);
    raft::FetchRequest request{};
    request.max_wait = 500ms;
    REQUIRE_FALSE(h.broken(1, {.received = Message{NodeId(2), NodeId(1), kraft::CorrelationId(1), request}}));
    h.be(1, role, 2);
    return h.broken(1);
  };
  History<FetchWakesOnCommit> native;
  CHECK(deposed(native, Engine::kNative, Role::kUnattached));
  History<FetchWakesOnCommit> resigned;
  CHECK(deposed(resigned, Engine::kKafka, Role::kResigned));
  History<FetchWakesOnCommit> expires;
  CHECK_FALSE(deposed(expires, Engine::kKafka, Role::kUnattached));
  expires.pass(501ms);
  CHECK(expires.broken(1, {.timer = true}));
  History<FetchWakesOnCommit> follows;
  CHECK_FALSE(deposed(follows, Engine::kKafka, Role::kUnattached));
  follows.be(1, Role::kFollower, 2);
  CHECK(follows.broken(1));
}

TEST_CASE("VoteNotForgotten lets Kafka add or drop the directory of a vote, but not change it") {
  const auto fires = [](Engine engine, std::uint64_t from, std::uint64_t to) {
    History<VoteNotForgotten> h;
    h[1].view.engine = engine;
    h[1].view.disk_state.voted_key = raft::ReplicaKey{NodeId(2), {0, from}};
    REQUIRE_FALSE(h.broken(1));
    h[1].view.disk_state.voted_key = raft::ReplicaKey{NodeId(2), {0, to}};
    return h.broken(1);
  };
  CHECK_FALSE(fires(Engine::kKafka, 0, 7));
  CHECK_FALSE(fires(Engine::kKafka, 7, 0));
  CHECK(fires(Engine::kKafka, 7, 8));
  CHECK(fires(Engine::kNative, 0, 7));
}

TEST_CASE("OneFetchInFlight lets Kafka fetch again once its own request timeout has expired") {
  const auto fires = [](Engine engine, kraft::Duration wait) {
    History<OneFetchInFlight> h;
    h[1].view.engine = engine;
    REQUIRE_FALSE(
        h.broken(1, {.sent = {Message{NodeId(1), NodeId(2), kraft::CorrelationId(1), raft::FetchRequest{}}}}));
    h.pass(wait);
    return h.broken(1, {.sent = {Message{NodeId(1), NodeId(3), kraft::CorrelationId(2), raft::FetchRequest{}}}});
  };
  CHECK_FALSE(fires(Engine::kKafka, 1999001us));
  CHECK(fires(Engine::kKafka, 1999ms));
  CHECK(fires(Engine::kNative, 2s));
}

TEST_CASE("MajorityKeepsLeader lets Kafka's timer expire less than a millisecond early") {
  const auto fires = [](Engine engine, kraft::Duration silence) {
    History<MajorityKeepsLeader> h;
    h[1].view.engine = engine;
    h.store(1, batch(0, 1));
    h.lead(1, 1);
    const raft::FetchRequest request{.current_leader_epoch = Epoch(1),
                                     .replica = {NodeId(2), {}},
                                     .fetch_offset = Offset(1),
                                     .last_fetched_epoch = Epoch(1)};
    REQUIRE_FALSE(h.broken(1, {.received = Message{NodeId(2), NodeId(1), kraft::CorrelationId(1), request}}));
    h.pass(silence);
    h.be(1, Role::kResigned, 1);
    return h.broken(1, {.timer = true});
  };
  CHECK_FALSE(fires(Engine::kKafka, 2999001us));
  CHECK(fires(Engine::kKafka, 2998999us));
  CHECK(fires(Engine::kNative, 2999001us));
}

TEST_CASE("LiveFollowerDeniesPreVote lets Kafka's timer expire less than a millisecond early") {
  const auto fires = [](Engine engine, kraft::Duration silence) {
    History<LiveFollowerDeniesPreVote> h;
    h[1].view.engine = engine;
    h[1].view.leader_id = NodeId(2);
    REQUIRE_FALSE(h.broken(1));
    h[1].view.high_watermark = Offset(1);
    REQUIRE_FALSE(h.broken(1, {.received = Message{NodeId(2), NodeId(1), {}, raft::FetchResponse{}}}));
    h.pass(silence);
    const raft::VoteResponse granted{.vote_granted = true, .pre_vote = true};
    return h.broken(1, {.sent = {Message{NodeId(1), NodeId(3), {}, granted}}});
  };
  CHECK_FALSE(fires(Engine::kKafka, 1999001us));
  CHECK(fires(Engine::kKafka, 1998999us));
  CHECK(fires(Engine::kNative, 1999001us));
}

TEST_CASE("a Kafka leader may append, and commit as the only voter, in the step that deposes it") {
  const auto fires = []<class Invariant>(History<Invariant> h, Engine engine, int epoch) {
    h[1].view.engine = engine;
    h.lead(1, 1);
    REQUIRE_FALSE(h.broken(1));
    h.store(1, batch(0, epoch));
    h[1].view.high_watermark = Offset(1);
    h.be(1, Role::kUnattached, 2);
    return h.broken(1);
  };
  CHECK_FALSE(fires(History<RecordsComeFromTheirLeader>(), Engine::kKafka, 1));
  CHECK(fires(History<RecordsComeFromTheirLeader>(), Engine::kKafka, 2));
  CHECK(fires(History<RecordsComeFromTheirLeader>(), Engine::kNative, 1));
  History<CommitsComeFromLeaders> quorum;
  CHECK(fires(quorum, Engine::kKafka, 1));
  quorum.voters() = raft::VoterSet(std::vector<raft::ReplicaKey>{{NodeId(1), {}}});
  CHECK_FALSE(fires(quorum, Engine::kKafka, 1));
  CHECK(fires(quorum, Engine::kNative, 1));
}

TEST_CASE("ActiveControllerLeads lets Kafka's controller be ahead only while the Raft client is about to append") {
  const auto fires = [](Engine engine, int decided_end, kraft::Duration wait) {
    History<ActiveControllerLeads> h;
    h.lead(1, 1);
    NodeView& view = h[1].view;
    view.engine = engine;
    view.active = true;
    view.image_end = Offset(1);
    view.next_append = Offset(5);
    view.ahead_end = Offset(decided_end);
    view.wake_at = h.now() + wait;
    return h.broken(1);
  };
  CHECK_FALSE(fires(Engine::kKafka, 6, 0ms));
  CHECK(fires(Engine::kKafka, 6, 1ms));
  CHECK(fires(Engine::kKafka, 4, 0ms));
  CHECK(fires(Engine::kKafkaRaft, 6, 0ms));
}

TEST_CASE("ActiveControllerLeads lets Kafka's controller lag only behind control records") {
  const auto fires = [](Engine engine, const auto& records) {
    History<ActiveControllerLeads> h;
    h.lead(1, 1);
    for (const int offset : {0, 1}) h.store(1, kraft::records::make_batch(Offset(offset), Epoch(1), Time{}, records));
    NodeView& view = h[1].view;
    view.engine = engine;
    view.active = true;
    view.image_end = view.ahead_end = Offset(1);
    view.next_append = Offset(2);
    return h.broken(1);
  };
  const kraft::records::ControlRecords voter_change{kraft::records::VotersRecord{}};
  CHECK_FALSE(fires(Engine::kKafka, voter_change));
  CHECK(fires(Engine::kKafkaRaft, voter_change));
  CHECK(fires(Engine::kKafka, kraft::records::MetadataRecords{kraft::records::NoOpRecord{}}));
}

TEST_CASE("VoteNotForgotten lets Kafka forget a leader only if it keeps its vote for itself") {
  const auto fires = [](Engine engine, int voted) {
    History<VoteNotForgotten> h;
    h[1].view.engine = engine;
    h[1].view.disk_state = {Epoch(3), NodeId(2), raft::ReplicaKey{NodeId(voted), {}}};
    REQUIRE_FALSE(h.broken(1));
    h[1].view.disk_state.leader_id.reset();
    return h.broken(1);
  };
  CHECK_FALSE(fires(Engine::kKafka, 1));
  CHECK(fires(Engine::kKafka, 2));
  CHECK(fires(Engine::kNative, 1));
}

TEST_CASE("StaleResponseIgnored lets Kafka append the records that its controller has queued") {
  const auto fires = [](Engine engine, bool settled) {
    History<StaleResponseIgnored> h;
    h[1].view.engine = engine;
    h[1].view.settled = settled;
    h.lead(1, 1);
    REQUIRE_FALSE(h.broken(1));
    h.store(1, batch(0, 1));
    return h.broken(1, {.received = Message{NodeId(2), NodeId(1), {}, raft::VoteResponse{}}});
  };
  CHECK_FALSE(fires(Engine::kKafka, false));
  CHECK(fires(Engine::kKafka, true));
  CHECK(fires(Engine::kKafkaRaft, false));
}

TEST_CASE("RemovedLeaderResigns lets Kafka resign at a poll that is due") {
  const auto fires = [](Engine engine, kraft::Duration wait) {
    History<RemovedLeaderResigns> h;
    h[1].voters.emplace(h.voters().without({NodeId(1), {}}));
    h.lead(1, 1);
    h[1].view.engine = engine;
    h[1].view.high_watermark = Offset(1);
    h[1].view.wake_at = h.now() + wait;
    return h.broken(1);
  };
  CHECK_FALSE(fires(Engine::kKafka, 0ms));
  CHECK(fires(Engine::kKafka, 1ms));
  CHECK(fires(Engine::kNative, 0ms));
}

}  // namespace kraftsim::check::external_nodes_test
