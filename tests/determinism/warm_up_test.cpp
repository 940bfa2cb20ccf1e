// A run that continues a shared warm-up has the same digest and result as a run from its seed.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/analysis/experiment/sweep_plan.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/run/runner.hpp"
#include "sim/run/sweep.hpp"
#include "sim/run/variants.hpp"
#include "sim/run/warm_up_cache.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/workers.hpp"

namespace kraftsim::scenario::warm_up_test {
namespace {

constexpr const char* kCluster = R"({"version": 1, "description": "d", "duration": "12s", "warm_up": "1s",
    "coordination": ["kraft", "zookeeper"],
    "cluster": {"brokers": {"count": 3}, "topics": [{"count": 2, "partitions": 3, "replication": 3}]},
    "workload": [{"create_topics": {"every": "1s", "replication": 2, "keep": 3}}],
    "faults": [{"at": "2s", "crash": {"node": "active_controller", "restart_after": "3s"}}]})";

/// The first list has the earliest fault. Faults at whole seconds coincide with requests of the workload.
constexpr const char* kFaultLists[] = {
    R"([{"at": "2s", "crash": {"node": "broker:1", "restart_after": "3s"}}])",
    R"([{"at": "2s", "pause": {"node": "broker:2", "for": "2s"}},
        {"at": "2s", "crash": {"node": "active_controller"}}])",
    R"([{"between": ["3s", "5s"], "partition": {"isolate": "broker:3", "for": "2s"}}])",
    R"([{"at": "4s", "every": "2s", "times": 2, "pause": {"node": "broker:any", "for": "500ms"}}])",
    R"([{"at": "3s", "rolling_restart": {"node": "brokers"}}])",
};

Scenario read(const std::string& text, std::vector<Override> overrides = {}) {
  return read_text(text, "warm_up.json", {.overrides = std::move(overrides), .only = {}});
}

std::vector<Scenario> variants_of(const std::string& text, const std::vector<Override>& settings) {
  std::vector<Scenario> variants;
  for (const char* faults : kFaultLists) {
    std::vector<Override> overrides = settings;
    overrides.push_back({"/faults", faults});
    overrides.push_back({"/duration", std::to_string(8 + variants.size()) + "s"});
    variants.push_back(read(text, std::move(overrides)));
  }
  return variants;
}

std::string whole_result(const Scenario& scenario, RunResult result) {
  result.wall = {};
  return report::run_result(scenario, {std::move(result)}).json_text();
}

/// Returns the result of the run that uses the cache.
RunResult check_run(WarmUpCache& cache, const Scenario& scenario, Coordination mode, std::uint64_t seed,
                    RunOptions options = {}) {
  const RunResult fresh = run(scenario, mode, seed, options);
  options.warm_ups = &cache;
  RunResult shared = run(scenario, mode, seed, options);
  CHECK(shared.digest == fresh.digest);
  CHECK(whole_result(scenario, shared) == whole_result(scenario, fresh));
  return shared;
}

/// Returns the number of runs that started from a stored warm-up.
std::uint64_t check_variants(const std::vector<Scenario>& variants, const RunOptions& options = {}) {
  WarmUpCache cache;
  for (const Scenario& variant : variants) {
    for (const Coordination mode : variant.coordination) check_run(cache, variant, mode, 7, options);
  }
  return cache.hits();
}

}  // namespace

TEST_CASE("variants that share a warm-up have the results of fresh runs") {
  const std::vector<std::vector<Override>> settings{
      {},
      {{"/jmx", "500ms"}, {"/availability", "true"}},
      {{"/warm_up", R"({"uniform": ["0s", "2s"]})"}, {"/stop_at_first_failover", "true"}},
      {{"/recovery", R"({"process_start": "1s"})"},
       {"/cluster/supervision", R"({"manager": "kubernetes", "liveness_probe": {"period": "1s"}})"}},
      {{"/workload", R"([{"clients": {"producers": 1, "consumers": 1}}])"}, {"/liveness", "{}"}},
  };
  for (const std::vector<Override>& each : settings) CHECK(check_variants(variants_of(kCluster, each)) == 8);
  CHECK(check_variants(variants_of(scenario_text("migration_plain"), {})) == 4);
}

TEST_CASE("stopping a warm-up during GC pauses does not change the run") {
  const std::vector<Scenario> variants =
      variants_of(kCluster, {{"/pauses", R"({"after": ["40ms", "70ms"], "for": ["5ms", "20ms"]})"}});
  WarmUpCache cache;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    for (const std::size_t index : {0U, 2U}) check_run(cache, variants[index], Coordination::kKraft, seed);
  }
  CHECK(cache.hits() > 0);
}

TEST_CASE("a warm-up that violates an invariant is not shared") {
  WarmUpCache cache;
  for (const Scenario& variant : variants_of(scenario_text("mistake_each_votes_alone"), {})) {
    const RunResult result = check_run(cache, variant, Coordination::kKraft, 1);
    CHECK(result.detail.contains("ElectionSafety"));
    CHECK(result.faults.empty());
  }
  CHECK(cache.size() == 0);
}

TEST_CASE("a scenario that differs before its first fault starts from its seed") {
  const Scenario base = read(kCluster);
  const std::vector<Override> changes{
      {"/faults", "[]"},
      {"/faults/0/at", "1s"},
      {"/faults/0/at", "0s"},
      {"/warm_up", "2s"},
      {"/jmx", "1s"},
      {"/recovery", R"({"process_start": "1s"})"},
      {"/cluster/brokers/count", "4"},
      {"/workload/0/create_topics/keep", "2"},
  };
  for (const Override& change : changes) CHECK(check_variants({base, read(kCluster, {change})}) == 0);
  CHECK(check_variants({base, base}, {.shuffle_ties = true, .keep_going = {}}) == 0);
  CHECK(check_variants({base, base}, {.trace = true, .keep_going = {}}) == 0);

  const auto with = [](const char* pointer, const char* value) { return read(kCluster, {{pointer, value}}); };
  CHECK(!are_variants(with("/recovery", "{}"), with("/recovery", R"({"process_start": "1s"})")));
  CHECK(!are_variants(with("/cluster/supervision", R"({"manager": "docker"})"),
                      with("/cluster/supervision", R"({"manager": "systemd"})")));
  CHECK(!first_fault_time(read(scenario_text("migration_ensemble_loses_leader"))));
  Scenario on_engine = base;
  on_engine.clusters.front().coordinators.front().engine = cluster::Engine::kKafka;
  CHECK(!has_shareable_warm_up(on_engine, Coordination::kKraft));
}

TEST_CASE("an observer receives the observations of a shared warm-up") {
  const std::vector<Scenario> variants = variants_of(kCluster, {});
  WarmUpCache cache;
  const auto observed = [&](const Scenario& variant, WarmUpCache* from) {
    std::vector<std::pair<Time, cluster::NodeId>> seen;
    const auto note = [&](const cluster::Observation& each) { seen.emplace_back(each.at, each.node); };
    Run run = from != nullptr ? from->start(variant, Coordination::kKraft, 3, {}, note)
                              : Run(variant, Coordination::kKraft, 3, {});
    while (!run.is_over()) {
      run.step();
      std::ranges::for_each(run.observations(), note);
    }
    return seen;
  };
  for (const std::size_t index : {0U, 1U})
    CHECK((observed(variants[index], &cache) == observed(variants[index], nullptr)));
  CHECK(cache.hits() == 1);
}

TEST_CASE("the number of stored warm-ups is bounded") {
  const Scenario scenario = read(kCluster, {{"/duration", "3s"}});
  cluster::ClusterSpec spec = scenario.spec(Coordination::kKraft);
  const std::size_t capacity = WarmUpCache::capacity(spec);
  WarmUpCache cache;
  for (std::uint64_t seed = 0; seed < capacity + 2; ++seed) {
    static_cast<void>(cache.start(scenario, Coordination::kKraft, seed, {}));
  }
  CHECK(cache.size() == capacity);
  spec.topics.front().partitions = 1'000'000;
  CHECK(WarmUpCache::capacity(spec) == 1);
}

TEST_CASE("threads continue the same warm-up at once") {
  const std::vector<Scenario> variants = variants_of(kCluster, {});
  for (const Coordination mode : variants.front().coordination) {
    WarmUpCache cache;
    check_run(cache, variants.front(), mode, 1);
    std::vector<std::uint64_t> digests(variants.size());
    Workers(variants.size(), {}).work(3, [&](std::uint64_t index) {
      digests[index] = run(variants[index], mode, 1, {.keep_going = {}, .warm_ups = &cache}).digest;
    });
    CHECK(cache.hits() == variants.size());
    for (std::size_t i = 0; i < variants.size(); ++i) CHECK(digests[i] == run(variants[i], mode, 1, {}).digest);
  }
}

TEST_CASE("a grid groups its variants, and their sweep has the results of separate sweeps") {
  report::Plan plan;
  plan.source.text = kCluster;
  plan.grid = {{"/faults/0/at", {"5s", "1s"}}, {"/cluster/brokers/count", {"3", "4"}}};
  plan.seeds = {1, 2};
  const std::vector<report::Point> points = report::points_of(plan);
  std::vector<const Scenario*> scenarios;
  scenarios.reserve(points.size());
  for (const report::Point& point : points) scenarios.push_back(&point.scenario);
  const auto groups = report::group_variants(report::shard_of(points.size(), 2), scenarios);
  REQUIRE(groups.size() == 2);
  REQUIRE(groups.front().size() == 2);
  CHECK(groups.front().back().point == 2);
  CHECK(report::group_variants({{0, 0, 2}, {2, 1, 2}}, scenarios).size() == 2);

  const std::vector<const Scenario*> variants{scenarios[0], scenarios[2]};
  const std::vector<SweepResult> together = sweep_variants(variants, plan.seeds.ranges(), 2);
  for (std::size_t variant = 0; variant < variants.size(); ++variant) {
    const Scenario& scenario = *variants[variant];
    const SweepResult alone = sweep(scenario, plan.seeds.ranges().front(), 1);
    REQUIRE(together[variant].whole == alone.runs.size());
    for (std::size_t i = 0; i < alone.runs.size(); ++i) {
      CHECK(whole_result(scenario, together[variant].runs[i]) == whole_result(scenario, alone.runs[i]));
    }
  }
}

}  // namespace kraftsim::scenario::warm_up_test
