// The impact table distinguishes an impact, no impact, and an impact that was not observed.
#include "sim/observe/narrative/impact.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <optional>

#include "tests/sim/observe/measure/spec.hpp"

namespace kraftsim::measure {
namespace {

using namespace kraft::literals;

/// A minute without faults, with one group of producers and one of consumers.
struct ImpactRun {
  cluster::ClusterSpec cluster_spec = spec(cluster::Coordination::kKraft);
  Measures measures;

  ImpactRun() {
    cluster_spec.topics.emplace_back();
    measures.coordination = cluster_spec.coordination;
    measures.end = Time(60s);
    measures.data.clients = {{.reads = false, .count = 1, .partitions = 4},
                             {.reads = true, .count = 1, .partitions = 4}};
  }
  Entry& add(Kind kind) {
    Entry& entry = measures.events.emplace_back();
    entry.kind = kind;
    entry.text = "event";
    return entry;
  }
  [[nodiscard]] std::optional<ImpactRow> row(ImpactArea area) const {
    const std::vector<ImpactRow> rows = impact_table(measures, cluster_spec);
    const auto found = std::ranges::find(rows, area, &ImpactRow::area);
    return found == rows.end() ? std::nullopt : std::optional(*found);
  }
  /// The JSON name of the status, or "absent".
  [[nodiscard]] std::string status(ImpactArea area) const {
    const auto found = row(area);
    return found ? line(found->status) : "absent";
  }
  [[nodiscard]] bool is_lower_bound(ImpactArea area) const { return row(area).value().text.contains("at least"); }
};

TEST_CASE("impact: a run without faults has five unaffected rows") {
  const ImpactRun run;
  const std::vector<ImpactRow> rows = impact_table(run.measures, run.cluster_spec);
  CHECK(rows.size() == 5);
  for (const ImpactRow& row : rows) CHECK(line(row.status) == "ok");
}

TEST_CASE("impact: areas that the scenario lacks are not simulated") {
  ImpactRun run;
  run.cluster_spec.topics.clear();
  run.measures.data.clients.clear();
  CHECK(run.status(ImpactArea::kController) == "ok");
  for (const ImpactArea area :
       {ImpactArea::kPartitions, ImpactArea::kProducers, ImpactArea::kConsumers, ImpactArea::kDataLoss}) {
    CHECK(run.status(area) == "not_simulated");
  }
}

TEST_CASE("impact: an incomplete run rules nothing out") {
  ImpactRun run;
  SUBCASE("ended early") { run.measures.cut_short = true; }
  SUBCASE("a fault is pending") { run.measures.unfinished.pending_fault = true; }
  for (const ImpactRow& row : impact_table(run.measures, run.cluster_spec)) CHECK(line(row.status) == "not_simulated");
}

TEST_CASE("impact: client outages that could not be observed are not reported as absent") {
  ImpactRun run;
  SUBCASE("not modelled") { run.measures.not_modelled.push_back({.mechanism = GapId::kDataDisk, .text = "gap"}); }
  SUBCASE("a recent fault") { run.measures.unfinished.recent_fault = true; }
  SUBCASE("an older release") {
    run.measures.not_recorded = {"unavailable_writing_longest", "unavailable_reading_longest"};
  }
  CHECK(run.status(ImpactArea::kController) == "ok");
  CHECK(run.status(ImpactArea::kProducers) == "not_simulated");
  CHECK(run.status(ImpactArea::kConsumers) == "not_simulated");
}

TEST_CASE("impact: an outage affects its own area, and is a lower bound while it is open") {
  for (const bool open : {false, true}) {
    ImpactRun run;
    const auto to = open ? std::nullopt : std::optional(Time(55s));
    for (const Missed::What what : {Missed::What::kController, Missed::What::kChanges, Missed::What::kPartitions}) {
      run.measures.missed.push_back({.what = what, .from = Time(50s), .to = to, .partitions = 2, .longest = 5s});
    }
    Unavailable& unavailable = run.measures.unavailable;
    unavailable.controller = unavailable.controller_longest = 5s;
    unavailable.changes = unavailable.changes_longest = unavailable.partitions_longest = 5s;
    for (const std::int32_t client : {0, 1}) {
      CHECK(run.status(client == 0 ? ImpactArea::kProducers : ImpactArea::kConsumers) == "ok");
      Entry& entry = run.add(client == 0 ? Kind::kWritingStood : Kind::kReadingStood);
      entry.client = client;
      entry.count = 2;
      entry.duration = 5s;
      entry.open = open;
    }
    for (const ImpactArea area : {ImpactArea::kController, ImpactArea::kMetadataOperations, ImpactArea::kPartitions,
                                  ImpactArea::kProducers, ImpactArea::kConsumers}) {
      CHECK(run.status(area) == "affected");
      CHECK(run.is_lower_bound(area) == open);
    }
  }
}

TEST_CASE("impact: a controlled shutdown does not count as fencing") {
  ImpactRun run;
  Fenced& fencing = run.measures.fencings.emplace_back();
  fencing.broker = cluster::broker_id(1);
  CHECK(run.status(ImpactArea::kBrokers) == "affected");
  fencing.asked = true;
  CHECK(run.status(ImpactArea::kBrokers) == "absent");
}

TEST_CASE("impact: every kind of loss is reported") {
  ImpactRun run;
  SUBCASE("records") { run.measures.data.lost = 3; }
  SUBCASE("metadata") { run.measures.metadata_lost = 3; }
  SUBCASE("topics in a rollback") { run.measures.topics_lost = 3; }
  SUBCASE("topics deleted from ZooKeeper") { run.add(Kind::kTopicsDeleted); }
  SUBCASE("an unclean election without producers") {
    run.measures.data.clients.clear();
    run.add(Kind::kUncleanElection);
  }
  CHECK(run.status(ImpactArea::kDataLoss) == "affected");
}

TEST_CASE("impact: producers are affected by lost records even without an outage") {
  ImpactRun run;
  run.measures.data.lost = 3;
  CHECK(run.status(ImpactArea::kProducers) == "affected");
  CHECK(run.status(ImpactArea::kConsumers) == "ok");
}

TEST_CASE("impact: the exit of a broker is reported, that of a controller is not a broker's") {
  ImpactRun run;
  run.add(Kind::kProcessEnded).nodes = {NodeId(1)};
  CHECK(run.status(ImpactArea::kBrokers) == "absent");
  run.add(Kind::kProcessEnded).nodes = {cluster::broker_id(1)};
  CHECK(run.status(ImpactArea::kBrokers) == "affected");
}

TEST_CASE("impact: the peak of unavailable partitions has a total only if that is known") {
  ImpactRun run;
  run.measures.unavailable.partitions_longest = 5s;
  run.measures.missed.push_back(
      {.what = Missed::What::kPartitions, .from = Time(5s), .to = Time(10s), .partitions = 6, .longest = 5s});
  const auto add_wave = [&](std::int64_t count, std::int64_t total) {
    Entry& entry = run.add(Kind::kPartitionsUnserved);
    entry.count = count;
    entry.total = total;
  };
  const auto text = [&] { return run.row(ImpactArea::kPartitions).value().text; };
  add_wave(5, 15);
  CHECK(text() == "up to 6 of 15 partitions had no available leader (longest outage 5 s, some shorter than 200 ms)");
  add_wave(1, 17);
  CHECK(text() == "up to 6 partitions had no available leader (longest outage 5 s)");
  add_wave(6, 6);
  CHECK(text() == "all 6 partitions had no available leader (longest outage 5 s)");
}

TEST_CASE("impact: records at risk make the loss unknown or a lower bound") {
  ImpactRun run;
  run.measures.unfinished.records_at_risk = true;
  CHECK(run.status(ImpactArea::kDataLoss) == "not_simulated");
  run.measures.data.lost = 3;
  CHECK(run.is_lower_bound(ImpactArea::kDataLoss));
}

TEST_CASE("impact: a migration is affected if it stalls or is incomplete") {
  ImpactRun run;
  run.add(Kind::kMove);
  CHECK(run.status(ImpactArea::kMigration) == "ok");
  SUBCASE("incomplete") { run.measures.events.back().open = true; }
  SUBCASE("a skipped rollback step") {
    run.cluster_spec.migration.roll_back = 5s;
    run.cluster_spec.migration.forget_migration = true;
  }
  SUBCASE("stalled") { run.add(Kind::kMoveStood).duration = 40s; }
  CHECK(run.status(ImpactArea::kMigration) == "affected");
}

}  // namespace
}  // namespace kraftsim::measure
