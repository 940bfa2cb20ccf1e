// An explanation names what was needed, and nothing else; the run that it looks at is the one that is asked about.
#include "sim/analysis/explain/explain.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "sim/analysis/explain/in_common.hpp"
#include "sim/analysis/explain/reruns.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;

namespace {

constexpr std::string_view kHead = R"({"version": 1, "description": "d", "duration": "45s", "coordination": "kraft",
  "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3},
              "topics": [{"count": 2, "partitions": 3, "replication": 3}]},
  "workload": [{"create_topics": {"every": "2s", "replication": 3}}], "faults": )";

Document document(std::string_view faults) {
  return Document::parse(std::string(kHead) + std::string(faults) + "}");
}

Explanation explained(const Document& document, const Question& question = {}) {
  ExplainOptions options;
  options.seed = 3;
  options.forks = 0;
  return explain(document, "explained.json", question, options);
}

bool contains(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }
bool has_step(const Explanation& explanation, std::string_view text) {
  return std::ranges::any_of(explanation.steps, [&](const Step& step) { return contains(step.text, text); });
}

}  // namespace

TEST_CASE("a rerun ends once the cluster has settled, with the outage of the whole run") {
  Document paused = document(R"([{"at": "5s", "pause": {"node": "active_controller", "for": "9s"}}])");
  paused.erase("workload");
  paused["duration"] = "5m";
  const Scenario scenario = read_text(paused.dump(), "paused.json");
  const auto whole = [&](std::uint64_t seed) { return run(scenario, scenario.coordination.front(), seed, {}); };
  const auto effect = choose_effect(scenario, whole(1), {.kind = kraftsim::measure::Kind::kControllerLost});
  REQUIRE(effect);
  const ExplainOptions options;
  Series series{.scenario = &scenario};
  Reruns(*effect, options).extend({{.series = &series, .size = 5}});
  for (std::uint64_t i = 0; i < 5; ++i) {
    const RunResult expected = whole(options.other_seed(i));
    CHECK(series.reruns.at(i).value == measure_effect(*effect, scenario, expected).value);
    CHECK(series.reruns.at(i).work < work_of(expected) / 3);
  }
}
TEST_CASE("of several faults the one that was needed is named, with the silence that it led to") {
  const Explanation told = explained(document(R"([
    {"at": "8s", "slow_disk": {"node": "broker:1", "fsync": "20ms", "for": "9s"}},
    {"at": "12s", "pause": {"node": "broker:2", "for": "1s"}},
    {"at": "20s", "pause": {"node": "active_controller", "for": "9s"}}])"),
                                     {.kind = kraftsim::measure::Kind::kControllerLost});
  REQUIRE(told.tried.size() == 3);
  CHECK(told.tried[0].faults == std::vector<std::size_t>{2});
  CHECK(line(told.tried[0].verdict) == "necessary");
  CHECK(told.tried[0].still == 0);
  CHECK(told.luck.still == told.luck.runs);
  CHECK(line(told.tried[1].verdict) == "no_effect");
  CHECK(line(told.tried[2].verdict) == "no_effect");
  CHECK(has_step(told, "(fetch timeout), because"));
  CHECK(has_step(told, ", because controller "));
  CHECK(has_step(told, "starts an election to replace controller "));
  CHECK(has_step(told, "wins the election"));
  CHECK(told.steps.size() <= 10);
  for (const Step& step : told.steps) CHECK(step.event > 0);
}

TEST_CASE("a time-out that makes it long is named beside the fault; one that does not is not") {
  Document scenario = document(R"([{"at": "20s", "crash": {"node": "active_controller"}}])");
  scenario["cluster"]["controllers"]["config"] = {{"controller.quorum.fetch.timeout.ms", 9000},
                                                  {"controller.quorum.fetch.max.bytes", 2097152}};
  const Explanation told = explained(scenario, {.kind = kraftsim::measure::Kind::kControllerLost});
  REQUIRE(told.tried.size() == 3);
  CHECK(contains(told.answer, "is killed"));
  CHECK(contains(told.answer, "controller.quorum.fetch.timeout.ms = 9000"));
  CHECK(!contains(told.answer, "max.bytes"));
}

TEST_CASE("an older release that makes it long is named with the ticket that it lacks") {
  Document scenario = document(R"([{"at": "20s", "crash": {"node": "active_controller"}}])");
  scenario["kafka"] = "3.9";
  const Explanation told = explained(scenario, {.kind = kraftsim::measure::Kind::kControllerLost});
  CHECK(contains(told.answer, "is killed"));
  CHECK(contains(told.answer, "kafka = 3.9, without KIP-996 (adds "));
}

TEST_CASE("what the machines do is tried, too: packets that are lost, recorded pauses") {
  const Question slowest{.metric = "operation_latency"};
  Document lossy = document("[]");
  lossy["network"] = {{"loss", 0.1}};
  CHECK(contains(explained(lossy, slowest).answer, "10 % packet loss"));
  Document pausing = document("[]");
  pausing["pauses"] = {{"after", Document::array({"3s"})}, {"for", Document::array({"1s"})}};
  CHECK(contains(explained(pausing, slowest).answer, "GC pauses recorded"));
}

TEST_CASE("a step of a migration is named where no fault explains an outage") {
  const Document moving = Document::parse(R"({"version": 1, "description": "d", "duration": "40s",
    "coordination": "migration", "cluster": {"brokers": {"count": 3}, "topics": [{"count": 1}]},
    "workload": [{"create_topics": {"every": "100ms"}}], "faults": []})");
  const Explanation explanation = explained(moving, {.kind = kraftsim::measure::Kind::kChangesStood});
  REQUIRE(explanation.effect);
  CHECK(contains(explanation.doubt, "restarts"));
}

TEST_CASE("a move that stands still is explained by whom its controller waits for, and why") {
  const Document moving = Document::parse(R"({"version": 1, "description": "d", "duration": "60s",
    "coordination": "migration", "cluster": {"brokers": {"count": 3}, "topics": [{"count": 1}]},
    "faults": [{"at": "7s", "restart": {"node": "controller:2", "restart_after": "2s",
                                        "config": {"zookeeper.metadata.migration.enable": 0}}}]})");
  const Question any;
  const Question then{.at = kraft::Time(std::chrono::seconds(50))};
  const Question move{.kind = kraftsim::measure::Kind::kMove};
  for (const Question& question : {any, then, move}) {
    const Explanation told = explained(moving, question);
    REQUIRE(told.effect);
    REQUIRE(told.effect->entry);
    CHECK(told.effect->entry->kind == kraftsim::measure::Kind::kMoveStood);
    CHECK(contains(told.effect->text, "waiting for controller 2 to register as migration-ready"));
    CHECK(std::ranges::any_of(told.causes, [](const std::string& cause) {
      return contains(cause, "controller 2") && contains(cause, "zookeeper.metadata.migration.enable=0");
    }));
  }
}

TEST_CASE("nothing happens, and nothing is explained") {
  const Explanation told = explained(document("[]"));
  CHECK(!told.effect);
  CHECK_THROWS_AS(explained(document("[]"), {.at = kraft::Time{}}), std::invalid_argument);
}

TEST_CASE("the worst runs of a sweep share the long pauses") {
  const Document drawn = document(R"([{"at": "10s", "pause": {"node": "majority",
                                                              "for": {"p0": "1s", "p100": "9s"}}}])");
  const Scenario scenario = read_text(text_of(drawn), "drawn.json");
  const SweepResult sweep = kraftsim::scenario::sweep(scenario, {1, 40}, 1);
  std::vector<const RunResult*> runs;
  for (const RunResult& run : sweep.runs) runs.push_back(&run);
  const auto* metric = kraftsim::measure::find_metric("unavailable_controller_longest");
  const InCommon found = in_common(runs, *metric, 100);
  REQUIRE(found.worst.size() == 4);
  REQUIRE(!found.traits.empty());
  CHECK(std::ranges::any_of(found.traits, [](const Trait& trait) {
    return trait.text.starts_with("the pause lasts at least") && trait.worst == 4 && trait.rest < 4;
  }));
}

TEST_CASE("where no fault is needed because there were too many, the fewest that are enough are named together") {
  const Explanation told = explained(document(R"([
    {"at": "20s", "crash": {"node": "controller:1", "restart_after": "20s"}},
    {"at": "20s", "crash": {"node": "controller:2", "restart_after": "20s"}},
    {"at": "20s", "crash": {"node": "controller:3", "restart_after": "20s"}}])"),
                                     {.kind = kraftsim::measure::Kind::kControllerLost});
  REQUIRE(told.tried.size() == 3);
  CHECK(std::ranges::count(told.tried, Tried::Verdict::kTogether, &Tried::verdict) == 2);
  CHECK(told.tried.back().verdict == Tried::Verdict::kIrrelevant);
  CHECK(told.tried.front().enough_still >= 5);
  CHECK(contains(told.answer, "only in combination"));
}
