// The events of a run are complete, whatever its timeline shows.
// Their counts are compared with the injected faults and with the metrics.
#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "sim/analysis/experiment/kept_runs.hpp"
#include "sim/observe/narrative/timeline.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/run/page.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/properties/generator.hpp"

namespace kraftsim::properties::events_test {
namespace {

using measure::Kind;

std::int64_t occurrences(const measure::Measures& measures, Kind kind) { return tally(measures.events, kind).entries; }

measure::Measures run_text(const char* text) {
  return scenario::run(scenario::read_text(text, "events.json"), Coordination::kKraft, 1, {}).measures;
}

std::vector<std::pair<std::string, std::optional<std::size_t>>> lines_of(const std::vector<measure::Entry>& entries) {
  std::vector<std::pair<std::string, std::optional<std::size_t>>> lines;
  lines.reserve(entries.size());
  for (const measure::Entry& entry : entries) lines.emplace_back(entry.text, entry.cause);
  return lines;
}

std::string without_spaces(std::string text) {
  std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
  return text;
}

}  // namespace

TEST_CASE("a crash loop keeps an event for each restart and each failed probe") {
  const measure::Measures measures = run_text(R"({"version": 1, "description": "d", "duration": "300s",
    "cluster": {"topics": [{"partitions": 6, "replication": 3}],
                "supervision": {"liveness_probe": {"initial_delay": "20s", "period": "10s", "failure_threshold": 3}}},
    "recovery": {"log_recovery": "90s"}, "faults": [{"at": "20s", "crash": {"node": "broker:1"}}]})");
  CHECK(occurrences(measures, Kind::kSupervisorRestart) == 5);
  CHECK(occurrences(measures, Kind::kProbeFailed) == 4);
  CHECK(std::ranges::count(measures.story, Kind::kCrashLoop, &measure::Entry::kind) == 1);
  CHECK(std::ranges::count(measures.story, Kind::kProbeFailed, &measure::Entry::kind) == 0);
}

TEST_CASE("many brief faults are all events") {
  const measure::Measures measures = run_text(R"({"version": 1, "description": "d", "duration": "40s",
    "faults": [{"at": "1s", "every": "1s", "times": 21, "pause": {"node": "broker:1", "for": "100ms"}}]})");
  CHECK(occurrences(measures, Kind::kFault) == 21);
  REQUIRE(measures.story.size() == 1);
  CHECK(measures.story.front().text.ends_with(" [20 more like this between 2.0 s and 21.0 s]"));
}

TEST_CASE("the numbers of fault, restart and probe events equal the injected faults and the metrics") {
  std::int64_t restarts = 0;
  std::int64_t probes = 0;
  for_each_case(20, supervised_scenario, [&](const Document& document, Coordination mode, std::uint64_t seed) {
    const scenario::RunResult run = scenario::run(read(document), mode, seed, {});
    const measure::Measures& measures = run.measures;
    const auto is_injected = [](const measure::Entry& event) {
      return event.kind == Kind::kFault && !event.nodes.empty();
    };
    CHECK(std::ranges::count_if(measures.events, is_injected) == std::ssize(run.faults));
    CHECK(occurrences(measures, Kind::kFault) == std::ssize(measures.faults));
    CHECK(occurrences(measures, Kind::kSupervisorRestart) == measures.supervisor_restarts.value_or(0));
    CHECK(occurrences(measures, Kind::kProbeFailed) == measures.probe_kills.value_or(0));
    restarts += measures.supervisor_restarts.value_or(0);
    probes += measures.probe_kills.value_or(0);

    const measure::Measures saved = report::parse_run(report::saved_run(run)).measures;
    CHECK(lines_of(saved.events) == lines_of(measures.events));
    CHECK(lines_of(saved.story) == lines_of(measures.story));
  });
  CHECK(restarts > 0);
  CHECK(probes > 0);
}

TEST_CASE("every fault of a scenario with at most ten is in the whole timeline, and so is every new controller") {
  const auto generate = [](std::uint64_t seed, Coordination mode) {
    if (seed % 2 == 0) return supervised_scenario(seed, mode);
    Document scenario = faulty_scenario(seed, mode);
    const Document more = faulty_scenario(seed + (std::uint64_t{1} << 40U), mode)["faults"];
    scenario["cluster"]["brokers"]["count"] = 5;  // every broker that a generated fault can name
    for (const Document& fault : more) scenario["faults"].push_back(fault);
    return scenario;
  };
  for_each_case(20, generate, [](const Document& document, Coordination mode, std::uint64_t seed) {
    const measure::Measures measures = scenario::run(read(document), mode, seed, {}).measures;
    const std::string timeline = as_text(report::timeline_viewer(measures, 0).events);
    const std::string text = without_spaces(timeline);
    INFO(timeline);
    std::set<std::optional<std::size_t>> planned;
    for (const measure::Entry& event : measures.events) {
      const bool is_first = event.kind == Kind::kFault && planned.insert(event.planned).second;
      const bool is_one_of_few =
          (event.kind == Kind::kFault || event.kind == Kind::kController) && occurrences(measures, event.kind) <= 10;
      if (!is_first && !is_one_of_few) continue;
      INFO(event.text);
      CHECK(text.contains(without_spaces(measure::moment(event.at) + event.text)));
    }
  });
}

}  // namespace kraftsim::properties::events_test
