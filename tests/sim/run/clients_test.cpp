// What producers and consumers go through, under both coordinations: Kafka's own answers must come out.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <chrono>
#include <string_view>

#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;
using namespace std::chrono_literals;
using kraftsim::cluster::Coordination;
using kraftsim::measure::Data;

namespace {

constexpr std::string_view kAll = R"({"clients": {"producers": 10, "consumers": 10, "every": "100ms"}})";
constexpr std::string_view kOne = R"({"clients": {"producers": 10, "acks": "1", "every": "100ms"}})";

RunResult felt(Coordination coordination, std::string_view faults, std::string_view clients = kAll,
               std::string_view config = "", int min_insync_of_topics = 0) {
  const std::string text = fmt::format(R"({{"version": 1, "description": "d", "duration": "60s",
      "coordination": ["kraft", "zookeeper"],
      "cluster": {{"brokers": {{"count": 4, "config": {{{}}}}},
                   "topics": [{{"count": 4, "partitions": 6, "replication": 3, "min_insync_replicas": {}}}]}},
      "workload": [{}], "faults": [{}]}})",
                                       config, min_insync_of_topics, clients, faults);
  const Scenario scenario = read_text(text, "scenarios/clients.json");
  RunResult result = run(scenario, coordination, 7, {});
  CHECK(result.verdict == Verdict::kHeld);
  return result;
}

}  // namespace

TEST_CASE("without a controller, clients go on; without a leader they wait until somebody else leads") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    const std::string_view no_controller = R"({"at": "5s", "crash": {"node": "coordinators", "restart_after": "30s"}})";
    const Data without = felt(coordination, no_controller).measures.data;
    CHECK(without.writing_longest == 0s);
    CHECK(without.reading_longest == 0s);

    const Data dead = felt(coordination, R"({"at": "5s", "crash": {"node": "broker:1"}})").measures.data;
    const auto session = coordination == Coordination::kKraft ? 9s : 18s;  // of brokers, with their controller
    CHECK(dead.writing_longest > session - 6s);
    CHECK(dead.writing_longest < session + 5s);
    CHECK(dead.reading_longest > session - 6s);
    CHECK(dead.lost == 0);
  }
}

TEST_CASE("a clean stop costs clients little more than one replica.fetch.backoff.ms") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    const Data data =
        felt(coordination, R"({"at": "5s", "stop": {"node": "broker:1", "restart_after": "20s"}})").measures.data;
    CHECK(data.writing_longest < 1250ms);
    CHECK(data.reading_longest < 1250ms);
    CHECK(data.lost == 0);
  }
}

TEST_CASE("whoever wakes up after others have taken over loses what it takes with acks=1, and only that") {
  const std::string_view pause = R"({"at": "5s", "pause": {"node": "broker:1", "for": "15s"}})";
  CHECK(felt(Coordination::kKraft, pause, kOne).measures.data.lost > 0);
  CHECK(felt(Coordination::kKraft, pause, kAll).measures.data.lost == 0);
  // Of the session's 18 s up to 6 may have passed since the last ping.
  const std::string_view shorter = R"({"at": "5s", "pause": {"node": "broker:1", "for": "11s"}})";
  CHECK(felt(Coordination::kZookeeper, shorter, kOne).measures.data.lost == 0);
}

TEST_CASE("a follower that nobody hears but the controller leaves the ISR after replica.lag.time.max.ms") {
  // Cut off from the other brokers: those that lead wait for it with acks=all.
  const std::string_view cut = R"({"at": "5s", "partition": {"for": "45s",
      "groups": [["broker:1"], ["broker:2", "broker:3", "broker:4"]]}})";
  const std::string_view impatient = R"("replica.lag.time.max.ms": 5000)";
  const auto slow = felt(Coordination::kKraft, cut).measures.data.writing_longest;
  const auto quick = felt(Coordination::kKraft, cut, kAll, impatient).measures.data.writing_longest;
  CHECK(slow > 25s);
  CHECK(quick > 4s);
  CHECK(quick < 10s);
}

TEST_CASE("min.insync.replicas refuses what too few would hold") {
  const std::string_view two_dead = R"({"at": "5s", "crash": {"node": ["broker:1", "broker:2"]}})";
  const RunResult refused = felt(Coordination::kKraft, two_dead, kAll, R"("min.insync.replicas": 2)");
  CHECK(refused.measures.data.errors.contains("NOT_ENOUGH_REPLICAS"));
  CHECK(refused.measures.data.writing_longest > 40s);  // until the end
  CHECK(felt(Coordination::kKraft, two_dead).measures.data.writing_longest < 15s);
}

TEST_CASE("a topic's own min.insync.replicas comes before that of the brokers") {
  const std::string_view two_dead = R"({"at": "5s", "crash": {"node": ["broker:1", "broker:2"]}})";
  const auto refuses = [&](Coordination coordination, std::string_view brokers, std::int32_t own) {
    return felt(coordination, two_dead, kAll, brokers, own).measures.data.errors.contains("NOT_ENOUGH_REPLICAS");
  };
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    CHECK(refuses(coordination, "", 2));
    CHECK(!refuses(coordination, R"("min.insync.replicas": 2)", 1));
  }
}

TEST_CASE("who has no producers or consumers has no metrics of them") {
  const RunResult result = felt(Coordination::kKraft, "", R"({"create_topics": {"every": "1s"}})");
  CHECK(kraftsim::measure::find_metric("records_lost")->samples(result.measures).empty());
  CHECK(result.measures.data.clients.empty());
}
