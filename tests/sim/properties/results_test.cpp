// Invariants of what a run reports, checked on generated scenarios in all three modes.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <nlohmann/json.hpp>
#include <regex>
#include <tuple>
#include <utility>

#include "sim/analysis/swarm/draw.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "tests/sim/properties/generator.hpp"
#include "tests/sim/properties/naive_outages.hpp"

namespace kraftsim::properties {
namespace {

using kraft::Duration;
using kraft::Time;
using measure::Measures;
using measure::Missed;
using measure::Sample;

Measures measures_of(const Document& document, Coordination mode, std::uint64_t seed) {
  return scenario::run(read(document), mode, seed, {}).measures;
}

Sample metric(const Measures& measures, std::string_view name) {
  return measure::find_metric(name)->sample(measures, 0).value_or(Sample{});
}

void check_fractions(std::string text) {
  std::erase(text, ',');
  const std::regex fraction(R"((\d+) (?:more )?of (\d+) (partition|broker|session|controller|topic))");
  INFO(text);
  for (std::sregex_iterator match(text.begin(), text.end(), fraction), end; match != end; ++match) {
    CHECK(std::stoll((*match)[1]) <= std::stoll((*match)[2]));
  }
}

void check_narrative(const Measures& measures) {
  check_fractions(measures.summary);
  for (const measure::Entry& entry : measures.events) {
    INFO(entry.text);
    check_fractions(entry.text);
    if (entry.total) CHECK(entry.count <= entry.total);
    CHECK(entry.duration.value_or(Duration{}) >= Duration{});
    // A client outage is listed after its fault, which may be up to two write intervals later than its start.
    const Duration shift =
        entry.client || entry.kind == measure::Kind::kChangesStood ? 2 * measure::kNoticed : Duration{};
    CHECK(start_of(entry) + entry.duration.value_or(Duration{}) - shift <= measures.end);
    CHECK(entry.at >= Time{});
    CHECK(entry.at <= measures.end);
  }
}

void check_tables(const Measures& measures) {
  const std::int64_t end = kraft::nanos(measures.end);
  for (const measure::TableCard& table : measure::tables()) {
    for (const measure::ColumnCard& column : columns_of(table)) {
      const auto* const value = get_if<measure::NumberOf>(&column.value);
      if (value == nullptr || column.unit != measure::Unit::kNanoseconds) continue;
      // These can include a start before time 0, and a commit is timed by a clock that may jump.
      const bool may_exceed =
          table.name == "commits" || table.name == "operations" || column.name.starts_with("commit_");
      for (std::size_t row = 0; row < table.rows(measures); ++row) {
        INFO(table.name, ".", column.name, " in row ", row);
        const std::int64_t time = (*value)(measures, row).value_or(0);
        CHECK(time >= 0);
        if (!may_exceed) CHECK(time <= end);
      }
    }
  }
  for (const Missed& outage : measures.missed) CHECK(outage.from + outage.longest <= outage.to.value_or(measures.end));
}

void check_within_bounds(const Document& document, Coordination mode, std::uint64_t seed) {
  const scenario::RunResult run = scenario::run(read(document), mode, seed, {});
  if (!run.began || run.measures.end < Time{}) return;  // nothing was measured
  check_narrative(run.measures);
  check_tables(run.measures);
}

/// The outages that ended before `end`.
auto ended_outages(const Measures& measures) {
  std::vector<std::tuple<std::string, std::int64_t, std::int64_t, std::int64_t, std::int64_t>> rows;
  for (const Missed& outage : measures.missed) {
    if (!outage.to) continue;
    rows.emplace_back(line(outage.what), kraft::nanos(outage.from), kraft::nanos(*outage.to),
                      outage.partitions.value_or(0), outage.longest.count());
  }
  return rows;
}

}  // namespace

TEST_CASE("every count is within its total and every time within the run") {
  for_each_case(30, faulty_scenario, check_within_bounds);
  const auto draw = [](std::uint64_t seed, Coordination mode) { return scenario::draw_scenario(seed, mode); };
  for_each_case(8, draw, check_within_bounds);
}

TEST_CASE("outage figures equal a naive recomputation") {
  for_each_case(30, faulty_scenario, [](const Document& document, Coordination mode, std::uint64_t seed) {
    const scenario::Scenario scenario = read(document);
    scenario::Run run(scenario, mode, seed, {});
    NaiveOutages naive(scenario.spec(mode));
    naive.watch(run);
    const Measures measures = run.result().measures;

    CHECK(metric(measures, "unavailable_writing_longest").value == naive.writing.longest.count());
    CHECK(metric(measures, "unavailable_reading_longest").value == naive.reading.longest.count());
    CHECK(measures.is_open(Missed::What::kWriting) == naive.writing.open);
    CHECK(measures.is_open(Missed::What::kReading) == naive.reading.open);
    CHECK(metric(measures, "records_lost").value == naive.lost_records);
    CHECK(metric(measures, "unavailable_partitions").value == naive.partitions.total.count());
    CHECK(measures.is_open(Missed::What::kPartitions) == naive.partitions.open);
    const bool is_hidden = hidden_by(measures, measure::Subject::kPartitions).has_value();
    CHECK(metric(measures, "unavailable_partitions").open == (naive.partitions.open || is_hidden));
    CHECK(metric(measures, "unavailable_partitions_most").value == naive.most_partitions);
    CHECK(metric(measures, "unavailable_partitions_longest").value == naive.partitions.longest.count());

    Duration controller{};
    Duration changes{};
    for (const Missed& outage : measures.missed) {
      // Responses that were in flight at the fault still arrive.
      const auto during = [&](Time at) {
        return at > outage.from + measure::kNoticed && at < outage.from + outage.longest;
      };
      if (outage.what == Missed::What::kController) {
        controller += outage.longest;
        if (mode == Coordination::kKraft) CHECK(std::ranges::count_if(naive.commits, during) == 0);
      } else if (outage.what == Missed::What::kChanges) {
        changes += outage.longest;
        CHECK(std::ranges::count_if(naive.successes, during) == 0);
      }
    }
    CHECK(metric(measures, "unavailable_controller").value == controller.count());
    CHECK(controller >= naive.without_running_controller);
    CHECK(metric(measures, "unavailable_changes").value == changes.count());
  });
}

TEST_CASE("every metadata operation has a latency, and the impact table names every error") {
  for_each_case(30, faulty_scenario, [](const Document& document, Coordination mode, std::uint64_t seed) {
    const scenario::Scenario scenario = read(document);
    const Measures measures = scenario::run(scenario, mode, seed, {}).measures;
    const measure::Operations& operations = measures.operations;
    const measure::Censored latency(measure::find_metric("operation_latency")->observed(measures));
    CHECK(std::cmp_equal(latency.count(), operations.ok + operations.failed + operations.unanswered));
    CHECK(std::cmp_equal(latency.open(), operations.unanswered));
    std::string impact;
    for (const measure::ImpactRow& row : impact_table(measures, scenario.spec(mode))) {
      if (row.area == measure::ImpactArea::kMetadataOperations) impact = row.text;
    }
    INFO(impact);
    for (const auto& [error, count] : operations.errors) {
      CHECK(impact.contains(error == "REQUEST_TIMED_OUT" ? "timed out" : error));
    }
  });
}

TEST_CASE("extending a run changes no outage that had ended, and exceeds no lower bound") {
  for_each_case(15, faulty_scenario, [](Document document, Coordination mode, std::uint64_t seed) {
    document["duration"] = "90s";
    const scenario::Scenario scenario = read(document);
    scenario::Run run(scenario, mode, seed, {});
    std::vector<Measures> shorter;
    while (!run.began() && run.step()) {
    }
    for (Duration length{}; !run.is_over() && length < std::chrono::seconds(75);) {
      length += std::chrono::milliseconds(1'700);
      while (run.step_until(*run.began() + length)) {
      }
      shorter.push_back(run.result().measures);
    }
    const Measures whole = run.finish({}).measures;
    const auto all = ended_outages(whole);
    for (const Measures& part : shorter) {
      INFO("ended after ", kraft::line(part.end));
      for (const auto& outage : ended_outages(part)) {
        INFO(std::get<0>(outage), " from ", std::get<1>(outage), " to ", std::get<2>(outage));
        CHECK(std::ranges::count(all, outage) > 0);
      }
      for (const char* name : {"unavailable_controller", "unavailable_partitions", "unavailable_partitions_longest",
                               "unavailable_writing_longest", "unavailable_reading_longest", "records_lost"}) {
        INFO(std::string(name));
        CHECK(metric(part, name).value <= metric(whole, name).value);
      }
    }
  });
}

TEST_CASE("a fault-free cluster with default settings reports no outage") {
  for_each_case(12, healthy_scenario, [](Document document, Coordination mode, std::uint64_t seed) {
    // The restarts of a migration are faults of their own; before them the cluster is left alone.
    if (mode == Coordination::kMigration) document["migration"] = {{"last_step", "controllers"}};
    const Measures measures = measures_of(document, mode, seed);
    INFO(measures.summary);
    CHECK(measures.missed.empty());
    CHECK(measures.failovers.empty());
    CHECK(measures.not_modelled.empty());
    CHECK(measures.brokers_fenced() == 0);
    for (const measure::Metric& each : measure::metrics()) {
      INFO(each.name);
      CHECK(measure::Censored(each.observed(measures)).open() == 0);
    }
  });
}

}  // namespace kraftsim::properties
