// The observers of a run agree: the clients with the availability of partitions, and reported losses with the logs.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "sim/model/migration/cluster.hpp"
#include "sim/run/runner.hpp"
#include "tests/sim/properties/generator.hpp"

namespace kraftsim::properties::observers {
namespace {

using namespace std::chrono_literals;
using kraft::Duration;
using kraft::Time;

/// Clients need this long to notice a change: a produce interval, a fetch backoff and a retry.
constexpr Duration kClientDelay = 1500ms;
constexpr int kPartitions = 4;

/// A scenario in which acks=all producers use every partition. A third of them have a power loss, which loses records.
Document fully_covered(std::uint64_t seed, Coordination mode) {
  Document document = faulty_scenario(seed, mode);
  Document topic = document["cluster"]["topics"][0];
  topic["count"] = 1;
  topic["partitions"] = kPartitions;
  document["cluster"]["topics"] = Document::array({topic});
  document["workload"] = Document::array({document["workload"][0]});
  document["workload"][0]["clients"]["acks"] = "all";
  if (seed % 3 != 0) return document;
  for (const char* const broker : {"broker:1", "broker:2"}) {
    const Document crash{{"node", broker}, {"machine", true}, {"unsynced", "lost"}, {"restart_after", "3s"}};
    document["faults"].push_back({{"at", "5s"}, {"crash", crash}});
  }
  return document;
}

/// Follows the logs of one partition's leaders, without the ledger that reports losses.
struct LogWitness {
  const data::PartitionLog* log = nullptr;  // of the leader in the latest epoch
  std::int64_t epoch = -1;
  std::map<kraft::LeaderEpoch, kraft::Offset> committed;  // the last such record of each epoch
  kraft::Offset high_watermark;
  bool is_missing = false;
  bool is_reported = false;

  void elected(std::int64_t new_epoch, const data::PartitionLog& new_log) {
    if (new_epoch < epoch) return;
    epoch = new_epoch;
    log = &new_log;
    for (const auto& [written_in, offset] : committed) is_missing = is_missing || !log->holds(written_in, offset);
  }

  void look() {
    if (log == nullptr || log->high_watermark() <= high_watermark) return;
    high_watermark = log->high_watermark();
    const kraft::Offset last(high_watermark.value() - 1);
    committed[log->read(last, high_watermark).front().epoch] = last;
  }
};

std::map<std::int32_t, LogWitness> witness_logs(scenario::Run& run) {
  std::map<std::int32_t, LogWitness> logs;
  while (run.step()) {
    for (const cluster::Observation& observation : run.observations()) {
      if (const auto* led = get_if<cluster::PartitionLed>(&observation.fact)) {
        const data::ReplicaManager& replicas = run.cluster().data().replicas(led->broker);
        logs[led->partition].elected(led->epoch, replicas.log(data::PartitionIndex(led->partition)));
      } else if (const auto* lost = get_if<cluster::RecordsLost>(&observation.fact)) {
        logs[lost->partition].is_reported = true;
      }
    }
    for (auto& [partition, witness] : logs) witness.look();
  }
  return logs;
}

void check_stalls_are_explained(const measure::Measures& measures) {
  for (const measure::Entry& stall : measures.events) {
    if (!stall.client || stall.duration.value_or(Duration{}) < kClientDelay) continue;
    const auto overlaps = [&](const measure::PartitionOutage& outage) {
      return outage.from <= stall.at + *stall.duration && stall.at <= outage.to + kClientDelay;
    };
    INFO(stall.text);
    CHECK((std::ranges::any_of(measures.availability->outages, overlaps) || stall.cause.has_value()));
  }
}

/// Waits of a partition without a gap are joined: an old batch was acknowledged, but later records went on waiting.
std::vector<measure::PartitionWait> producer_waits(const scenario::Run& run, const measure::Measures& measures) {
  std::vector<measure::PartitionWait> waits;
  const Time end = measures.end + run.began()->time_since_epoch();
  for (const measure::DataStandstill& stall : run.recorder().data_flow().standstills(*run.began(), end)) {
    if (measures.data.clients.at(static_cast<std::size_t>(stall.client)).reads) continue;
    for (const measure::PartitionWait& wait : stall.waits) {
      const auto earlier = std::ranges::find_if(waits, [&](const measure::PartitionWait& other) {
        // A canary has its own Fetch requests, so it can miss a recovery that is shorter than their back-off.
        return other.partition == wait.partition && wait.from <= other.to + 1s;
      });
      if (earlier == waits.end()) {
        waits.push_back(wait);
      } else {
        earlier->to = wait.to;
      }
    }
  }
  return waits;
}

void check_outages_stall_producers(const scenario::Run& run, const measure::Measures& measures) {
  const Duration zero = run.began()->time_since_epoch();
  const auto waits = producer_waits(run, measures);
  for (const measure::PartitionOutage& outage : measures.availability->outages) {
    if (outage.longest < 2 * kClientDelay) continue;
    const auto spans_outage = [&](const measure::PartitionWait& wait) {
      return wait.from - zero <= outage.from + kClientDelay && wait.to - zero >= outage.to - kClientDelay;
    };
    const std::int64_t stalled = std::ranges::count_if(waits, spans_outage);
    INFO(line(outage.condition), " from ", kraft::nanos(outage.from), " to ", kraft::nanos(outage.to));
    // The run must report it if a former leader keeps serving the clients that know it.
    const bool is_offline = outage.condition == measure::PartitionCondition::kNoLeader;
    CHECK(stalled + (is_offline ? measures.availability->served_while_offline : 0) >= outage.group.partitions);
  }
}

measure::Measures check_observers(const Document& document, Coordination mode, std::uint64_t seed) {
  INFO("seed ", seed, " of ", document.dump());
  const scenario::Scenario scenario = read(document);
  scenario::Run run(scenario, mode, seed, {});
  const auto logs = witness_logs(run);
  measure::Measures measures = run.result().measures;
  check_stalls_are_explained(measures);
  check_outages_stall_producers(run, measures);
  std::int64_t with_loss = 0;
  for (const auto& [partition, witness] : logs) {
    CHECK(witness.is_reported == witness.is_missing);
    if (witness.is_missing) ++with_loss;
  }
  CHECK(measures.availability->partitions_with_loss() >= with_loss);
  return measures;
}

Document with_faults(Coordination mode, int brokers, int replication, const char* faults) {
  Document document = Document::parse(R"({"version": 1, "description": "d", "duration": "50s",
    "workload": [{"clients": {"producers": 1, "consumers": 1, "acks": "all"}}]})");
  document["coordination"] = line(mode);
  // The faults are timed for processes that start at once, and have nothing to recover or to copy.
  document["recovery"] = {{"process_start", "0s"}, {"partition_size", "0B"}, {"produce_rate", "1kB/s"}};
  document["cluster"]["brokers"]["count"] = brokers;
  document["cluster"]["topics"].push_back({{"partitions", kPartitions}, {"replication", replication}});
  document["faults"] = Document::parse(faults);
  return document;
}

/// Checks runs up to the first one in which a broker serves a partition that the controller lists as offline.
bool reaches_stale_leader(Coordination mode, int brokers, int replication, const char* faults, bool on_xfs = false) {
  Document document = with_faults(mode, brokers, replication, faults);
  if (on_xfs) document["recovery"]["file_system"] = "xfs";
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    if (check_observers(document, mode, seed).availability->served_while_offline > 0) return true;
  }
  return false;
}

TEST_CASE("the observers agree on outages and on lost records") {
  for (const Coordination mode : {Coordination::kKraft, Coordination::kZookeeper, Coordination::kMigration}) {
    for (std::uint64_t seed = first_seed(); seed < first_seed() + seeds(20); ++seed) {
      check_observers(fully_covered(seed, mode), mode, seed);
    }
  }
}

TEST_CASE("the observers agree when a broker's metadata differ from the controller's") {
  // A controlled shutdown with a stalled metadata disk, while the page cache absorbs the appends.
  CHECK(reaches_stale_leader(Coordination::kKraft, 3, 1, R"([
    {"at": "5s", "stall_disk": {"node": "broker:1", "for": "27s"}},
    {"at": "19s", "crash": {"node": "coordinator:leader", "restart_after": "23s", "machine": true}},
    {"at": "20s", "stop": {"node": "broker:1", "restart_after": "26s"}}])",
                             /*on_xfs=*/true));
  // All ZooKeeper-mode brokers are fenced.
  CHECK(reaches_stale_leader(Coordination::kMigration, 3, 2, R"([
    {"at": "28782ms", "crash": {"node": "coordinator:leader", "restart_after": "9889ms", "machine": true}}])"));
  // An old request reaches a fenced broker.
  CHECK(reaches_stale_leader(Coordination::kMigration, 5, 1, R"([
    {"at": "20042ms", "stall_disk": {"node": "coordinator:leader", "for": "23308ms"}},
    {"at": "25080ms", "stall_disk": {"node": "broker:4", "for": "981ms"}},
    {"at": "33905ms", "crash": {"node": "broker:1", "restart_after": "20480ms", "machine": true}},
    {"at": "44718ms", "crash": {"node": "broker:5", "restart_after": "1673ms"}}])"));
  // A broker leads under its previous registration.
  CHECK(reaches_stale_leader(Coordination::kMigration, 3, 1, R"([
    {"at": "20969ms", "stop": {"node": "active_controller", "restart_after": "2984ms"}},
    {"at": "25834ms", "pause": {"node": "broker:3", "for": "5459ms"}},
    {"at": "44315ms", "cut": {"from": "broker:2", "to": "*", "both": true, "for": "16018ms"}}])"));
}

TEST_CASE("a fetch that a power loss left unanswered does not stall a partition that moves to that broker later") {
  Document document = with_faults(Coordination::kKraft, 3, 3, R"([
    {"at": "5s", "crash": {"node": "broker:1", "machine": true, "restart_after": "3s"}}])");
  // This is about replica fetchers. A consumer does wait for its own unanswered Fetch request.
  document["workload"][0]["clients"].erase("consumers");
  document["workload"].push_back(Document::parse(R"({"preferred_election": {"at": "22s"}})"));
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    bool has_moved = false;
    for (const measure::Entry& entry : check_observers(document, Coordination::kKraft, seed).events) {
      if (entry.at < Time(22s)) continue;
      INFO(entry.text);
      has_moved = has_moved || entry.text.contains("back to broker 1");
      if (entry.client) CHECK(entry.duration.value_or(Duration{}) < 2 * kClientDelay);
    }
    CHECK(has_moved);
  }
}

}  // namespace
}  // namespace kraftsim::properties::observers
