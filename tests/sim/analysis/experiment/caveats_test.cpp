// What reports of many runs state beside their figures, and lower bounds in the report of tune.
#include <doctest/doctest.h>

#include "sim/analysis/experiment/kept_runs.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/tuning.hpp"
#include "tests/sim/report/fixture.hpp"

namespace kraftsim::report {
namespace {

TEST_CASE("the default report begins with lost metadata, and has it before what is not modelled, also after saving") {
  const scenario::Scenario scenario = fixture::scenario();
  scenario::SweepResult result = fixture::sweep(3);
  result.runs[0].measures.not_modelled = {
      {.mechanism = measure::GapId::kLogRecovery, .text = "log recovery takes no time"}};
  result.runs[1].measures.metadata_lost = 2;
  result.runs[5].measures.metadata_lost = 7;
  for (scenario::RunResult& run : result.runs) run = parse_run(saved_run(run));
  const std::vector<Side> sides = sides_of(scenario, result);
  const std::vector<Summary> summaries{summarise(sides[0]), summarise(sides[1])};
  const SweepFacts facts = fixture::facts(3);
  const std::string lost = "ZooKeeper: committed metadata lost in 2 of 3 runs, up to 7 (seed 3).";
  const std::string gap = "KRaft, not modelled in 1 of 3 runs: log recovery takes no time.";
  const Comparison comparison = compare(summaries, {});
  for (const Result& each : {sweep_result(facts, summaries), sweep_result(facts, summaries, &comparison)}) {
    CHECK(fixture::text(each).starts_with("DATA LOSS"));
    for (const std::string& text : {fixture::text(each), as_html(each.page())}) {
      CAPTURE(text);
      CHECK(text.contains(gap));
      CHECK(text.find(lost) < text.find(gap));
    }
  }
  const auto json = sweep_result(facts, summaries).json();
  CHECK(json["configurations"][0]["not_modelled"][0]["mechanism"] == "log_recovery");
  CHECK(json["configurations"][1]["losses"][0]["max"] == 7);
}

TEST_CASE("equal caveats of several configurations share a sentence, which names nodes only if they are the same") {
  const auto gap = [](const std::string& broker) {
    return Caveat{.name = "log_recovery", .text = "recovery of " + broker, .general_text = "recovery of a broker"};
  };
  const auto loss = [](std::int64_t amount) {
    return Caveat{.is_loss = true, .name = "records_lost", .text = "records were lost", .amount = amount, .seed = 1};
  };
  using Sides = std::vector<SideCaveats>;
  using Texts = std::vector<std::string>;
  CHECK(caveat_texts(Sides{{"A", 2, {gap("broker 1")}}, {"B", 2, {gap("broker 1")}}, {"C", 2, {}}}) ==
        Texts{"A and B, not modelled in 2 of 4 runs: recovery of broker 1."});
  CHECK(caveat_texts(Sides{{"A", 1, {gap("broker 1")}}, {"B", 1, {gap("broker 2")}}, {"C", 1, {gap("broker 1")}}}) ==
        Texts{"all 3 configurations, not modelled in 3 of 3 runs: recovery of a broker."});
  CHECK(summarise_caveats(std::vector{gap("broker 1"), gap("broker 2")}).at(0).text == "recovery of a broker");
  CHECK(caveat_texts(Sides{{"A", 1, {loss(3)}}, {"B", 1, {loss(4)}}, {"C", 1, {loss(3)}}}) ==
        Texts{"A and C: records were lost in 1 of 1 run each, up to 3 (seed 1).",
              "B: records were lost in 1 of 1 run, up to 4 (seed 1)."});
  const Caveat other{.name = "log_recovery", .text = "something else"};
  CHECK(caveat_texts(Sides{{"A", 1, {gap("broker 1")}}, {"B", 1, {other}}}).size() == 2);
}

TEST_CASE("the report of a run in two modes states an equal caveat once") {
  std::vector<scenario::RunResult> runs = fixture::sweep(1).runs;
  for (scenario::RunResult& run : runs) run.measures.not_modelled = {{measure::GapId::kLogRecovery, "a shared gap"}};
  const std::string text = fixture::text(run_result(fixture::scenario(), runs));
  CHECK(text.contains("a shared gap"));
  CHECK(text.find("a shared gap") == text.rfind("a shared gap"));
}

TEST_CASE("tune shows a failover that did not end as a lower bound") {
  const std::vector<measure::Sample> samples{{1'000'000'000, false}, {90'000'000'000, true}};
  scenario::Tuned tuned;
  tuned.curve.push_back({.runs = 2, .back = measure::Censored(samples)});
  const scenario::TuneOptions how{.metric = measure::find_metric("active"), .keep_going = {}, .tell = {}};
  CHECK(fixture::text(tuning_result(fixture::scenario(), tuned, how, {})).contains("1 s, >= 90 s"));
  const auto replaced = tuning_result(fixture::scenario(), tuned, how, {}).json()["curve"][0]["failover_ns"];
  CHECK(replaced["p50"] == 1'000'000'000);
  CHECK(replaced["p99"].is_null());
  CHECK(replaced["p99_at_least"] == 90'000'000'000);
}

}  // namespace
}  // namespace kraftsim::report
