// Topic deletions that wait for a replica, and calls that are pending when the controller changes.
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "tests/sim/model/zookeeper/harness.hpp"

namespace kraftsim::zookeeper::testing {
namespace {

using Call = cluster::Operation::Kind;

constexpr std::int32_t kReplicas = 3;  // one on every broker
constexpr TopicNumber kCreatedTopic{2};

Run ready_cluster() {
  Run run(Shape{.brokers = kReplicas, .topics = 1, .seed = *rc::gen::arbitrary<std::uint64_t>()});
  run.until_ready();
  run.for_(std::chrono::milliseconds(*rc::gen::inRange(0, 4000)));
  return run;
}

void submit(Run& run, std::uint64_t id, Call kind) {
  run.cluster.control().submit({.id = id, .kind = kind, .topic = "orders", .partitions = 4, .replication = kReplicas});
}

/// "ok" or the error; none while the call is pending.
std::optional<std::string> outcome(const Run& run, std::uint64_t id) {
  for (const cluster::Observation& observation : run.seen) {
    const auto* const done = get_if<cluster::OperationDone>(&observation.fact);
    if (done != nullptr && done->operation == id) return done->ok ? "ok" : done->error;
  }
  return std::nullopt;
}

std::string call(Run& run, std::uint64_t id, Call kind) {
  submit(run, id, kind);
  run.for_(300ms);
  return outcome(run, id).value_or("pending");
}

bool has_znode(const Run& run, const Path& path) {
  return run.cluster.zookeeper()->truth().tree().find(path) != nullptr;
}

NodeId other_than_controller(const Run& run) {
  return cluster::broker_id(run.who("active_controller") == cluster::broker_id(1) ? 2 : 1);
}

TEST_CASE("a deleted topic keeps its name until every replica has responded") {
  CHECK(rc::check([] {
    Run run = ready_cluster();
    RC_ASSERT(call(run, 1, Call::kCreateTopic) == "ok");
    // The longer pauses outlast the broker's session.
    const Duration pause = std::chrono::milliseconds(*rc::gen::inRange(1000, 15'000));
    const Time resumed = run.now() + pause;
    run.cluster.world().pause(other_than_controller(run), pause);
    RC_ASSERT(call(run, 2, Call::kDeleteTopic) == "ok");
    RC_ASSERT(call(run, 3, Call::kCreateTopic) == "TOPIC_ALREADY_EXISTS");
    run.until(resumed - 1ms);
    RC_ASSERT(has_znode(run, topic_path(kCreatedTopic)));
    RC_ASSERT(std::ranges::count(run.cluster.control().partitions(), "orders", &cluster::PartitionStatus::topic) == 0);
    run.for_(5s);
    RC_ASSERT(!has_znode(run, topic_path(Path::Kind::kDeleteTopic, kCreatedTopic)));
    RC_ASSERT(call(run, 4, Call::kCreateTopic) == "ok");
  }));
}

TEST_CASE("a new controller resumes a deletion that waits for a broker") {
  CHECK(rc::check([] {
    Run run = ready_cluster();
    RC_ASSERT(call(run, 1, Call::kCreateTopic) == "ok");
    const NodeId controller = run.who("active_controller");
    const NodeId replica = other_than_controller(run);
    run.cluster.world().crash(replica);
    RC_ASSERT(call(run, 2, Call::kDeleteTopic) == "ok");
    run.cluster.world().crash(controller);
    run.for_(12s);
    // The former controller had deleted its replicas, but its successor does not know that.
    for (const NodeId broker : {replica, controller}) {
      RC_ASSERT(has_znode(run, topic_path(kCreatedTopic)));
      run.cluster.world().start(broker);
      run.for_(3s);
    }
    RC_ASSERT(!has_znode(run, topic_path(kCreatedTopic)));
  }));
}

TEST_CASE("a creation that is pending when the controller's session expires succeeds with its successor's metadata") {
  CHECK(rc::check([] {
    Run run = ready_cluster();
    const NodeId controller = run.who("active_controller");
    submit(run, 1, Call::kCreateTopic);
    run.until([&] { return has_znode(run, topic_path(Path::Kind::kPartitions, kCreatedTopic)); });
    run.cluster.world().pause(controller, std::chrono::milliseconds(*rc::gen::inRange(10'000, 20'000)));
    run.for_(25s);
    RC_ASSERT(run.who("active_controller") != controller);
    RC_ASSERT(outcome(run, 1).value_or("pending") == "ok");
  }));
}

TEST_CASE("a pending creation gets no response after the client has timed out") {
  CHECK(rc::check([] {
    Run run = ready_cluster();
    submit(run, 1, Call::kCreateTopic);
    run.until([&] { return has_znode(run, topic_path(Path::Kind::kPartitions, kCreatedTopic)); });
    run.cluster.world().pause(run.who("active_controller"), 35s);
    run.for_(70s);
    RC_ASSERT(outcome(run, 1).value_or("pending") == "TOPIC_ALREADY_EXISTS");  // the result of its retry
  }));
}

}  // namespace
}  // namespace kraftsim::zookeeper::testing
