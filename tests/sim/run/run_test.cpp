// How runs end that never get as far as their faults, are not let finish, or miss what is expected of them.
#include "sim/run/run.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include "sim/scenario/reader.hpp"

using namespace kraftsim::scenario;
using kraft::Time;

namespace {

RunResult run_with(const std::string& more, Coordination coordination, const RunOptions& options = {}) {
  const Scenario scenario = read_text(R"({"version": 1, "description": "d", "duration": "1h",
    "coordination": ["kraft", "zookeeper"], )" + more + "}", "run.json");
  return run(scenario, coordination, 1, options);
}

}  // namespace

TEST_CASE("a cluster that is never ready is inconclusive, whatever is demanded of it") {
  for (const char* more : {R"("network": {"latency": "30s"})",
                           R"("network": {"latency": "30s"}, "expect": [{"verdict": "live", "within": "5s"}])"}) {
    for (const Coordination coordination : {Coordination::kKraft, Coordination::kZookeeper}) {
      CHECK(run_with(more, coordination).verdict == Verdict::kInconclusive);
    }
  }
  const RunResult done = run_with(R"("network": {"latency": "30s"}, "liveness": {})", Coordination::kZookeeper);
  CHECK(done.verdict == Verdict::kInconclusive);
  CHECK(done.detail == "the cluster was not ready within 600s");
}

TEST_CASE("a scenario can demand that no record is lost") {
  // The only replica's disk is wiped: what it had acknowledged is gone.
  const auto verdict = [](std::string_view faults) {
    const Scenario scenario = read_text(
        R"({"version": 1, "description": "d", "duration": "30s", "cluster": {"brokers": {"count": 1},
            "topics": [{"count": 1, "replication": 1}]}, "workload": [{"clients": {"producers": 1, "consumers": 1}}],
            "expect": [{"metric": "records_lost", "most": 0}], "faults": )" +
            std::string(faults) + "}",
        "x.json");
    return run(scenario, Coordination::kKraft, 1, {}).verdict;
  };
  CHECK(verdict("[]") == Verdict::kHeld);
  CHECK(verdict(R"([{"at": "5s", "crash": {"node": "broker:1", "restart_after": "5s", "wipe": true}}])") ==
        Verdict::kViolated);
}

TEST_CASE("a run that is interrupted breaks no expectation") {
  const RunResult done = run_with(R"("workload": [{"create_topics": {"every": "100ms"}}],
    "expect": [{"metric": "commit_latency", "max": {"below": "1us"}}])",
                                  Coordination::kKraft,
                                  {.shuffle_ties = false, .trace = false, .keep_going = [](auto, Time now) {
                                     return now < Time(std::chrono::minutes(1));
                                   }});
  CHECK(done.verdict == Verdict::kInconclusive);
  CHECK(done.detail.starts_with("interrupted after "));
  CHECK_FALSE(done.invariant);
}

TEST_CASE("an alert that would have fired fails the run, which says when and for how long") {
  Scenario scenario = read_file("scenarios/alerts_controller_killed.json");
  CHECK(run(scenario, Coordination::kKraft, 1, {}).verdict == Verdict::kHeld);
  scenario.expect.at(0).no_alert->lasts = std::chrono::seconds(1);
  const RunResult done = run(scenario, Coordination::kKraft, 1, {});
  CHECK(done.verdict == Verdict::kViolated);
  CHECK(
      done.detail ==
      "expected no alert ActiveControllerCount != 1 for 1s, fired at 11 s and stayed active for 1 s; the value was 0");
}
