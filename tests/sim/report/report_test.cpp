// Golden results of the small sweep in fixture.hpp: text, JSON and CSV as files beside this test, and what must be true
// of them whatever they look like. KRAFTSIM_REWRITE=1 writes the files anew; read the difference before committing it.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "sim/report/data/csv.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/sweep/trade_offs.hpp"
#include "sim/support/layout.hpp"
#include "tests/sim/report/fixture.hpp"

namespace {

using namespace kraftsim;
using namespace kraftsim::report;
using nlohmann::ordered_json;

constexpr std::uint64_t kSeeds = 20;

std::string read(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

/// The file says what we say, or is made to.
void check_golden(const std::string& path, const std::string& text) {
  CAPTURE(path);
  if (std::getenv("KRAFTSIM_REWRITE") != nullptr) std::ofstream(path, std::ios::binary) << text;
  CHECK(read(path) == text);
}

std::string golden(const std::string& name) { return "tests/sim/report/golden/" + name; }

struct Swept {
  scenario::Scenario scenario = fixture::scenario();
  scenario::SweepResult result = fixture::sweep(kSeeds);
  std::vector<Side> sides;
  std::vector<Summary> summaries;

  void summarise_all() {
    sides = sides_of(scenario, result);
    for (const Side& side : sides) summaries.push_back(summarise(side));
  }
};

std::string comparison_text(const Swept& swept, const SweepFacts& facts) {
  const Comparison comparison = compare(swept.summaries, {});
  return fixture::text(sweep_result(facts, swept.summaries, &comparison));
}

/// The default text, and then the whole.
std::string both_texts(const Result& result) {
  return fixture::text(result) + "\n---- with --verbose ----\n\n" + fixture::verbose(result);
}

/// Without the build, which a golden file must not depend on.
std::string json_of(const Result& result) {
  ordered_json json = result.json();
  json.erase("kraftsim");
  return scenario::text_of(json);
}

std::string csv_of(const Result& result) {
  const Layout layout = result.layout();
  const std::vector<Frame> tables = tables_of(layout, result.json());
  return csv(*std::ranges::find(tables, layout.main_table, &Frame::name));
}

TEST_CASE("golden: one run, held and violated") {
  const scenario::Scenario scenario = fixture::scenario();
  std::vector<scenario::RunResult> runs{fixture::run(cluster::Coordination::kKraft, 4),
                                        fixture::run(cluster::Coordination::kZookeeper, 4)};
  check_golden(golden("run.txt"), both_texts(run_result(scenario, runs)));
  check_golden(golden("run.json"), json_of(run_result(scenario, runs)));

  runs[0].verdict = scenario::Verdict::kViolated;
  runs[0].invariant = "ElectionSafety";
  runs[0].detail = "two leaders in epoch 4: n1 and n3";
  runs[0].violated_at = kraft::Time(std::chrono::microseconds(3'214'906));
  runs[0].measures.failovers[0].at(cluster::Phase::kActive).reset();
  runs[1].verdict = scenario::Verdict::kInconclusive;
  runs[1].expect = {{.text = "commit_latency p99 below 1s", .observed_ns = {}, .held = {}},
                    {.text = "controller_failover p50 below 9s", .observed_ns = 7'504'000'000, .held = true}};
  check_golden(golden("run_failed.txt"), both_texts(run_result(scenario, runs)));
  check_golden(golden("run_failed.json"), json_of(run_result(scenario, runs)));
}

TEST_CASE("golden: a sweep and a comparison") {
  Swept swept;
  swept.result.runs[6].verdict = scenario::Verdict::kViolated;
  swept.result.runs[6].invariant = "VoteOnce";
  swept.result.runs[6].detail = "n2 voted twice in epoch 2";
  swept.summarise_all();
  const SweepFacts facts = fixture::facts(kSeeds);
  check_golden(golden("sweep.txt"), both_texts(sweep_result(facts, swept.summaries)));
  const Comparison comparison = compare(swept.summaries, {});
  check_golden(golden("compare.txt"), both_texts(sweep_result(facts, swept.summaries, &comparison)));
  check_golden(golden("compare.json"), json_of(sweep_result(facts, swept.summaries, &comparison)));
  check_golden(golden("sweep.csv"), csv_of(sweep_result(facts, swept.summaries)));
  check_golden(golden("compare.csv"), csv_of(sweep_result(facts, swept.summaries, &comparison)));
}

TEST_CASE("golden: a sweep with every sample") {
  Swept swept;
  swept.result = fixture::sweep(3);
  swept.summarise_all();
  SweepFacts facts = fixture::facts(3);
  facts.samples = true;
  check_golden(golden("sweep_samples.json"), json_of(sweep_result(facts, swept.summaries)));
}

TEST_CASE("text fits the page and is plain ASCII") {
  Swept swept;
  swept.summarise_all();
  const SweepFacts facts = fixture::facts(kSeeds);
  for (const std::string& page : {comparison_text(swept, facts), fixture::text(sweep_result(facts, swept.summaries))}) {
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) {
      CAPTURE(line);
      CHECK(line.size() <= kPageWidth);
      CHECK(std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~'; }));
      CHECK_FALSE(line.ends_with(' '));
    }
  }
}

TEST_CASE("a configuration has the metrics of its metadata mode") {
  Swept swept;
  swept.summarise_all();
  const SweepFacts facts = fixture::facts(kSeeds);
  const Result result = sweep_result(facts, swept.summaries);
  const ordered_json json = result.json();
  const std::string table = csv_of(result);
  for (std::size_t i = 0; i < 2; ++i) {
    const Side& side = swept.sides[i];
    for (const measure::Metric& metric : measure::metrics()) {
      const bool has = !metric.only || *metric.only == side.coordination;
      const std::string row = "\n" + side.label + "," + line(side.coordination) + "," + std::string(metric.name) + ",";
      CHECK(table.contains(row) == has);
      CHECK(json["configurations"][i]["metrics"].contains(metric.name) == has);
    }
  }
}

TEST_CASE("seeds beyond 2^53 survive as strings; what did not happen is null") {
  const auto run = fixture::run(cluster::Coordination::kZookeeper, 18'446'744'073'709'551'557U % 1000);
  scenario::RunResult big = run;
  big.seed = 18'446'744'073'709'551'557U;
  big.measures = {};
  const auto json = run_result(fixture::scenario(), {big}).json();
  CHECK(json["seeds"] == "18446744073709551557");
  CHECK(json["runs"][0]["invariant"].is_null());
  CHECK(json["runs"][0]["latencies"]["commit_latency"]["p50"].is_null());
  CHECK(json["runs"][0]["latencies"]["commit_latency"]["count"] == 0);
  CHECK(json["runs"][0]["failovers"].empty());
}

TEST_CASE("pairs are made by seed, also when one side lacks some") {
  Swept swept;
  std::erase_if(swept.result.runs, [](const scenario::RunResult& run) {
    return run.coordination == cluster::Coordination::kKraft ? run.seed % 2 == 0 : run.seed > 10;
  });
  swept.summarise_all();
  const auto d = difference(swept.summaries[0], swept.summaries[1], *measure::find_metric("controller_failover"));
  CHECK(d.pairs == 5);  // 1, 3, 5, 7, 9: none of them split
  REQUIRE(d.mean);
  CHECK(d.mean->mean == 5'450'000'000.0);
  CHECK(d.mean->low == 5'450'000'000.0);
  CHECK(d.ks == 1.0);
}

TEST_CASE("no failover is an outcome; one that the run's end cut short counts until then") {
  Swept swept;
  for (scenario::RunResult& run : swept.result.runs) {
    if (run.coordination == cluster::Coordination::kZookeeper) continue;
    if (run.seed <= 5) run.measures.failovers.clear();
    if (run.seed == 6) run.measures.failovers.back().at(cluster::Phase::kActive).reset();
  }
  swept.summarise_all();
  const measure::Metric& failover = *measure::find_metric("controller_failover");
  const Comparison comparison = compare(swept.summaries, {.metrics = {&failover}});
  CHECK(comparison.outcomes[0].none == 5);
  CHECK(comparison.outcomes[0].unfinished == 1);
  CHECK(comparison.outcomes[0].failovers == 14);
  CHECK(comparison.versus.at(0).judged.pairs == 15);
  // The run lasts 60 s, and the controller was killed at 30 s.
  CHECK(compared_on(swept.sides[0], failover).max() == measure::Sample{30'000'000'000, true});
  const SweepFacts facts = fixture::facts(kSeeds);
  const Result result = sweep_result(facts, swept.summaries, &comparison);
  CHECK(fixture::text(result).contains("Runs with a failover: KRaft: 15 of 20 (1 unfinished"));
  CHECK(fixture::verbose(result).contains(">= 30 s"));
}

TEST_CASE("what a design does to nodes that live makes it no better, and is named") {
  using namespace kraft::literals;
  Swept usual;
  Swept hasty;
  for (Swept* swept : {&usual, &hasty}) {
    for (scenario::RunResult& run : swept->result.runs) {
      run.measures.faults = {{.fault = "crash controller:1", .nodes = {}, .at = kraft::Time(30s), .to = {}}};
    }
  }
  for (scenario::RunResult& run : hasty.result.runs) {
    measure::Failover without_fault = run.measures.failovers.front();
    without_fault.fault.clear();
    without_fault.is_of_a_fault = false;
    without_fault.at(cluster::Phase::kActive) = 10ms;
    for (int i = 0; i < 3; ++i) run.measures.failovers.push_back(without_fault);
    for (const int broker : {1, 2}) {
      run.measures.fencings.push_back(
          {.broker = cluster::broker_id(broker), .from = kraft::Time(40s), .to = {}, .after = {}, .back = {}});
    }
    run.measures.processes = {
        {.node = cluster::broker_id(2), .what = "down", .epoch = {}, .from = kraft::Time(35s), .to = {}}};
  }
  hasty.scenario.clusters[0].coordinators.resize(5);
  const std::array racks{"a", "b", "c", "a", "b"};
  for (std::size_t i = 0; i < racks.size(); ++i) hasty.scenario.clusters[0].coordinators[i].rack = racks[i];
  usual.summarise_all();
  hasty.summarise_all();
  const std::vector<Summary> sides{usual.summaries[0], hasty.summaries[0]};
  const measure::Metric& failover = *measure::find_metric("controller_failover");
  const Comparison comparison = compare(sides, {.metrics = {&failover}});
  REQUIRE(comparison.versus.at(0).judged.difference);
  CHECK(comparison.versus[0].judged.difference->mean == 0);
  CHECK(difference(sides[0], sides[1], failover).mean->mean == 0);
  CHECK(to_be_weighed(sides, {"baseline", "hasty"}) ==
        std::vector<std::string>{"hasty tolerates the loss of 2 of 5 voters; the baseline tolerates 1 of 3.",
                                 "After losing rack a or b, hasty cannot tolerate another voter failure.",
                                 "hasty averages 4.0 failovers per run (the baseline: 1.0).",
                                 "hasty fences an average of 1.0 running brokers per run (the baseline: 0.0)."});
  const std::vector<WorstRun> worst = worst_runs(sides, comparison);
  REQUIRE(worst.size() == 2);
  CHECK(worst[1].seed == 20);  // split, and the last
}

TEST_CASE("a limit is kept, broken or open") {
  Swept swept;
  swept.summarise_all();
  const measure::Metric& lost = *measure::find_metric("unavailable_controller");
  const Comparison comparison =
      compare(swept.summaries,
              {.limits = {{.metric = &lost, .share = 0.1, .text = "a"}, {.metric = &lost, .share = 9.0, .text = "b"}}});
  CHECK(comparison.limits.at(0).held == false);
  CHECK(comparison.limits.at(1).held == true);
}

TEST_CASE("the sweep's digest depends on every run's") {
  Swept swept;
  swept.summarise_all();
  Swept other;
  other.result.runs.back().digest ^= 1U;
  other.summarise_all();
  CHECK(swept.summaries[0].digest == other.summaries[0].digest);
  CHECK(swept.summaries[1].digest != other.summaries[1].digest);
}

TEST_CASE("failovers of several faults are told apart by the moment of their fault") {
  Swept swept;
  swept.scenario.faults.push_back(swept.scenario.faults[0]);
  swept.scenario.faults[1].at = kraft::Time(std::chrono::seconds(50));
  measure::Failover second = swept.result.runs[0].measures.failovers[0];
  second.fault_at = kraft::Time(std::chrono::seconds(50));
  swept.result.runs[0].measures.failovers.push_back(second);
  swept.summarise_all();
  const std::string text = fixture::verbose(sweep_result(fixture::facts(kSeeds), swept.summaries));
  CHECK(text.find("crash active_controller at 30s; 20 failovers)") != std::string::npos);
  CHECK(text.find("crash active_controller at 50s; 1 failover)") != std::string::npos);
}

TEST_CASE("a long name of a side is in the title of its table, and not above a column") {
  Swept swept;
  swept.summarise_all();
  swept.sides[0].label = "baseline";
  swept.sides[1].label = "--set /cluster/controllers/config/controller.quorum.fetch.timeout.ms=500";
  const std::string page = comparison_text(swept, fixture::facts(kSeeds));
  CHECK(page.contains("\n" + swept.sides[1].label + " compared with the baseline"));
  CHECK(page.contains(" baseline  variant  "));
}

TEST_CASE("the line that reproduces a run has what the command line said of its scenario") {
  scenario::Scenario scenario = fixture::scenario();
  scenario.arguments = " --set /duration=10s";
  CHECK(reproduce_line(scenario, fixture::run(cluster::Coordination::kKraft, 7)) ==
        "kraftsim run scenarios/leader_killed.json --coordination kraft --seed 7 --set /duration=10s");
}

TEST_CASE("CSV quotes what must be quoted") {
  Swept swept;
  swept.result = fixture::sweep(1);
  swept.sides = sides_of(swept.scenario, swept.result);
  swept.sides[0].label = "kraft, \"fast\"";
  const std::string csv = samples_csv(swept.sides);
  CHECK(csv.find("\"kraft, \"\"fast\"\"\",kraft,1,elected,ns,2011000000\n") != std::string::npos);
}

TEST_CASE("nothing to chart, nobody to pair: empty sides still make a page and an object") {
  Swept swept;
  swept.result.runs.clear();
  swept.summarise_all();
  const SweepFacts facts{
      .seeds = {.first = 1, .last = 20}, .rule = {.ending = scenario::Ending::kInterrupted}, .samples = true};
  const std::string page = comparison_text(swept, facts);
  CHECK(page.find("No run completed.") != std::string::npos);
  CHECK(page.starts_with("INCONCLUSIVE"));
  const Comparison comparison = compare(swept.summaries, {.metrics = {measure::find_metric("controller_failover")}});
  const auto json = sweep_result(facts, swept.summaries, &comparison).json();
  CHECK(json["findings"].at(0)["difference"].is_null());
  CHECK(json["interrupted"] == true);
}

}  // namespace
