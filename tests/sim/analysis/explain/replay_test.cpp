// Replaying from the seed, which the Kafka engine requires, gives the same reruns and explanations as forking.
#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "sim/analysis/explain/explain.hpp"
#include "sim/report/explanation.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario::replay_test {
namespace {

Document with_faults(const char* faults) {
  Document document = Document::parse(R"({"version": 1, "description": "d", "duration": "12s",
      "cluster": {"brokers": {"count": 2}}, "workload": [{"create_topics": {"every": "1s", "replication": 2}}]})");
  document["faults"] = Document::parse(faults);
  return document;
}

}  // namespace

TEST_CASE("an explanation and its forks are the same with replays") {
  const Document document = with_faults(R"([
      {"at": "2s", "pause": {"node": "controller:1", "for": "6s"}},
      {"at": "2s", "pause": {"node": "controller:2", "for": "6s"}},
      {"at": "2s", "pause": {"node": "controller:3", "for": "6s"}}])");
  std::uint64_t batches = 0;
  const auto explained = [&](bool always_replay) {
    const auto count = [&](std::uint64_t done, std::uint64_t of) { batches += done == of ? 1 : 0; };
    return explain(document, "replay.json", {},
                   {.lucks = 8, .forks = 8, .on_progress = count, .always_replay = always_replay});
  };
  const Explanation forked = explained(false);
  CHECK(batches > 1);
  REQUIRE(!forked.tried.empty());
  CHECK(forked.tried.front().enough_runs == 8);
  CHECK(forked.probability.points.size() > 2);
  const Scenario scenario = read_text(text_of(document), "replay.json");
  CHECK(report::explanation_result(scenario, explained(true), {"explain"}).json_text() ==
        report::explanation_result(scenario, forked, {"explain"}).json_text());
}

}  // namespace kraftsim::scenario::replay_test
