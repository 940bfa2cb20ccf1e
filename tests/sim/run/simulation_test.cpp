// A simulation that is driven by hand is an ordinary run of the scenario that it leaves behind.
#include "sim/run/simulation.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/scenario/fault_text.hpp"
#include "sim/support/document.hpp"
#include "sim/analysis/swarm/draw.hpp"

using namespace kraftsim::scenario;

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

/// With whatever else a test says of it.
Simulation::Source source(std::string_view more = {}) {
  return {R"({"version": 1, "description": "d", "duration": "30s", "coordination": ["kraft", "zookeeper"],
    "cluster": {"brokers": {"count": 2}, "topics": [{"count": 1, "partitions": 2, "replication": 2}]},
    "workload": [{"create_topics": {"every": "500ms"}}])" +
              std::string(more) + "}",
          "simulation.json", {}};
}

std::string carried_out(const RunResult& run) {
  std::string text;
  for (const auto& fault : run.faults) text += to_json(fault) + "\n";
  return text;
}

void check_made_again(Simulation& simulation, std::uint64_t seed) {
  const Simulation::Source& left = simulation.source();
  const Scenario scenario = read_text(left.text, left.path, {.overrides = left.overrides, .only = {}});
  const RunResult live = simulation.finish();
  const RunResult again = run(scenario, simulation.coordination(), seed, {});
  CHECK(again.digest == live.digest);
  CHECK(again.events == live.events);
  CHECK(line(again.verdict) == line(live.verdict));
  CHECK(carried_out(again) == carried_out(live));
}

/// False: the run was over, or its cluster has no such node.
bool takes(Simulation& simulation, const std::string& fault) {
  try {
    simulation.inject(fault);
    return true;
  } catch (const ScenarioError&) {
    return false;
  }
}

}  // namespace

TEST_CASE("whatever is put in and whenever, the scenario that is left makes the same run") {
  std::size_t put_in = 0;
  for (std::uint64_t seed = 1; seed <= 80; ++seed) {
    // The swarm's faults: half of them are in the scenario from the start, the others are put in while it runs.
    Document drawn = draw_scenario(seed);
    std::vector<Document> faults;
    Document kept = Document::array();
    for (std::size_t i = 0; i < drawn["faults"].size(); ++i) {
      const Document& fault = drawn["faults"][i];
      i % 2 == 0 ? faults.push_back(fault) : kept.push_back(fault);
    }
    for (const bool kraft : {true, false}) {
      CAPTURE(seed);
      CAPTURE(kraft);
      Simulation::Source from = source();
      if (kraft) {
        drawn["faults"] = kept;
        from = {text_of(drawn), "drawn.json", {}};
      }
      kraft::Rng rng(seed);
      Simulation simulation(from, seed, kraft ? "kraft" : "zookeeper");
      for (Document fault : faults) {
        simulation.run_until(simulation.time_ns() + static_cast<std::int64_t>(rng.below(3 * kSecond)));
        for (std::uint64_t steps = rng.below(30); steps > 0; --steps) simulation.step();
        fault.erase("at");
        if (rng.chance(1, 4)) {
          fault["at"] = duration_value(kraft::Duration(simulation.time_ns()) + rng.between(kraft::Duration(1),
                                                                                           kraft::Duration(kSecond)));
        }
        if (takes(simulation, fault.dump())) ++put_in;
        if (rng.chance(1, 8)) {
          Simulation copy = simulation;
          if (takes(copy, R"({"pause": {"node": "coordinators", "for": "1s"}})")) check_made_again(copy, seed);
        }
      }
      check_made_again(simulation, seed);
    }
  }
  CHECK(put_in > 500);
}

TEST_CASE("nobody who only looks changes the run, and it is as far as it says") {
  for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
    Simulation simulation(source(), 3, line(coordination));
    CHECK(simulation.time_ns() == 0);
    CHECK(simulation.active_controller().has_value());
    simulation.run_until(5 * kSecond);
    CHECK(simulation.time_ns() == 5 * kSecond);
    CHECK_FALSE(simulation.step().empty());
    const Document state = Document::parse(simulation.state());
    CHECK(state["nodes"].size() == 5);
    const Document& broker = state["nodes"]["broker 1"];
    CHECK(broker["process"] == "up");
    CHECK(broker["fenced"] == false);
    CHECK(broker["controller"] == state["active_controller"]);
    CHECK(simulation.finish().digest == run(read_text(source().text, "x.json"), coordination, 3, {}).digest);
    CHECK(simulation.is_over());
    CHECK(simulation.step().empty());
  }
}

TEST_CASE("a fault strikes at the time that the simulation has come to, and is told as the story has it") {
  Simulation simulation(source(), 7, "kraft");
  simulation.run_until(4 * kSecond);
  const std::string leader = *simulation.active_controller();
  CHECK(simulation.inject(R"({"crash": {"node": "active_controller", "restart_after": "10s"}})") ==
        leader + " is killed and restarts after 10 s");
  CHECK_FALSE(simulation.active_controller());
  CHECK(simulation.inject(R"({"at": "20s", "pause": {"node": "broker:1", "for": "1s"}})") ==
        "at 20s: pause broker:1 for 1s");
  CHECK(simulation.source().overrides.size() == 2);
  const RunResult run = simulation.finish();
  CHECK(run.faults.front().at == kraft::Time(kraft::Duration(4 * kSecond)));
  CHECK(run.faults.size() == 2);
  check_made_again(simulation, 7);
}

TEST_CASE("a run that would end with its last fault goes on, and its scenario says so") {
  Simulation simulation(source(R"(, "liveness": {"after": "last_fault"})"), 2, "kraft");
  simulation.run_until(10 * kSecond);
  CHECK_FALSE(simulation.is_over());
  simulation.inject(R"({"crash": {"node": "majority"}})");
  const RunResult run = simulation.finish();
  CHECK(run.liveness->began == kraft::Time(kraft::Duration(30 * kSecond)));
  check_made_again(simulation, 2);
}

TEST_CASE("what cannot strike is a mistake in the fault, and changes nothing") {
  Simulation simulation(source(), 1, "kraft");
  simulation.run_until(2 * kSecond);
  const auto mistake = [&](const std::string& fault) -> std::string {
    try {
      simulation.inject(fault);
    } catch (const ScenarioError& error) {
      return error.what();
    }
    return "none";
  };
  CHECK(mistake(R"({"crash": {"nodes": "active_controller"}})") ==
        "<fault>: error: /crash: missing required key 'node': The target nodes.\n"
        "<fault>: error: /crash/nodes: unknown key 'nodes'; expected one of node, restart_after, machine, wipe, "
        "unsynced, subset, torn_at (did you mean 'node'?)");
  CHECK(mistake(R"({"at": "1s", "crash": {"node": "broker:1"}})") ==
        "<fault>: error: /at: 1s is in the past; the current time is 2s");
  CHECK(mistake(R"({"at": "31s", "crash": {"node": "broker:1"}})") ==
        "<fault>: error: /at: expected a time before the end of the run, got 31s; the run lasts 30s");
  CHECK(mistake(R"({"between": ["3s", "4s"], "start": {"node": "broker:1"}})").starts_with("<fault>: error: /between"));
  CHECK(mistake("{") == "<fault>: error: expected a fault in JSON, got invalid JSON");
  CHECK(mistake("7") == "<fault>: error: expected an object {…}, got the number 7");
  CHECK(simulation.time_ns() == 2 * kSecond);
  CHECK(simulation.source().overrides.empty());
  CHECK(simulation.finish().digest == run(read_text(source().text, "x.json"), Coordination::kKraft, 1, {}).digest);
  CHECK(mistake(R"({"crash": {"node": "broker:1"}})") ==
        "<fault>: error: cannot inject a fault: the run has ended");
}
