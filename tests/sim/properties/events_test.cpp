// The events of a run are complete, whatever its timeline shows.
// Their counts are compared with the injected faults and with the metrics.
#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/experiment/kept_runs.hpp"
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

    const measure::Measures saved = report::kept_run(report::kept_text(run), 2).measures;
    CHECK(lines_of(saved.events) == lines_of(measures.events));
    CHECK(lines_of(saved.story) == lines_of(measures.story));
  });
  CHECK(restarts > 0);
  CHECK(probes > 0);
}

}  // namespace kraftsim::properties::events_test
