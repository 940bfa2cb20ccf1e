// One row per metric, in the order in which they are listed. Rows are constants: the table is data, not code, and what
// a row extracts it takes from the Measures of one run only.
#include "sim/measure/metrics.hpp"

#include <algorithm>
#include <array>

#include "core/base/check.hpp"
#include "sim/measure/lower_bounds.hpp"
#include "sim/measure/tables.hpp"

namespace kraftsim::measure {
namespace {

using Value = std::optional<std::int64_t>;
using Samples = std::vector<std::int64_t>;

Value nanoseconds(const std::optional<Duration>& duration) { return duration ? Value(duration->count()) : Value(); }

template <Phase kPhase>
Value phase(const Measures& measures, std::size_t failover) {
  return nanoseconds(measures.failovers[failover].at(kPhase));
}

template <Phase kPhase>
Value phase_so_far(const Measures& measures, std::size_t failover) {
  return so_far::phase(measures, failover, kPhase);
}

/// From the first voter that gave its leader up to the leadership that lasted.
Value election_latency(const Measures& measures, std::size_t failover) {
  const auto& detected = measures.failovers[failover].at(Phase::kDetected);
  const auto& elected = measures.failovers[failover].at(Phase::kElected);
  return detected && elected ? Value((*elected - *detected).count()) : Value();
}

template <std::optional<Duration> Turned::*kWith>
Value turned(const Measures& measures, std::size_t broker) {
  return nanoseconds(turned_at(measures, broker).second->*kWith);
}

/// Of a broker that had asked for it, being fenced is no harm done.
template <std::optional<Duration> Fenced::*kWhat>
Value fenced(const Measures& measures, std::size_t which) {
  const Fenced& fencing = measures.fencings[which];
  return fencing.asked ? Value() : nanoseconds(fencing.*kWhat);
}

Value longest(const Samples& samples) { return samples.empty() ? Value() : Value(std::ranges::max(samples)); }

template <When kWhen>
Value commit_median(const Measures& measures, std::size_t) {
  return commit_latency(measures, kWhen).quantile(500'000);
}

Value ensemble_failover(const Measures& measures, std::size_t) {
  Samples samples;
  for (const Failover& failover : measures.ensemble) {
    if (const auto& served = failover.at(Phase::kEstablished)) samples.push_back(served->count());
  }
  return longest(samples);
}

constexpr auto kKraft = cluster::Coordination::kKraft;
constexpr auto kZookeeper = cluster::Coordination::kZookeeper;

constexpr Metric kUnavailableController =
    Metric{"unavailable_controller", Unit::kNanoseconds, "run",
           "time without a controller that could commit: there was none, or it was paused or without a majority",
           "kafka.controller:type=KafkaController,name=ActiveControllerCount",
           [](const Measures& m, std::size_t) { return Value(m.unavailable.controller.count()); }}
        .open_if(so_far::controller);

constexpr std::array kMetrics{
    // After the fault, until ...
    Metric{"controller_failover", Unit::kNanoseconds, "failover",
           "a controller could act again; the same as active", "",
           phase<Phase::kActive>}.open_if(phase_so_far<Phase::kActive>),
    Metric{"detected", Unit::kNanoseconds, "failover", "the first voter gave up on the old leader", "",
           phase<Phase::kDetected>, kKraft}.open_if(phase_so_far<Phase::kDetected>),
    Metric{"pre_vote", Unit::kNanoseconds, "failover", "the first voter asked for pre-votes", "",
           phase<Phase::kPreVote>, kKraft}.open_if(phase_so_far<Phase::kPreVote>),
    Metric{"candidate", Unit::kNanoseconds, "failover", "the first voter asked for votes", "",
           phase<Phase::kCandidate>, kKraft}.open_if(phase_so_far<Phase::kCandidate>),
    Metric{"session_expired", Unit::kNanoseconds, "failover", "the old controller's session expired", "",
           phase<Phase::kSessionExpired>, kZookeeper}.open_if(phase_so_far<Phase::kSessionExpired>),
    Metric{"ephemeral_deleted", Unit::kNanoseconds, "failover", "/controller was deleted", "",
           phase<Phase::kEphemeralDeleted>, kZookeeper}.open_if(phase_so_far<Phase::kEphemeralDeleted>),
    Metric{"elected", Unit::kNanoseconds, "failover", "the new controller won its election", "",
           phase<Phase::kElected>}.open_if(phase_so_far<Phase::kElected>),
    Metric{"established", Unit::kNanoseconds, "failover", "every reachable voter followed it", "",
           phase<Phase::kEstablished>, kKraft}.open_if(phase_so_far<Phase::kEstablished>),
    Metric{"writable", Unit::kNanoseconds, "failover", "the first commit of the new epoch", "",
           phase<Phase::kWritable>, kKraft}.open_if(phase_so_far<Phase::kWritable>),
    Metric{"state_loaded", Unit::kNanoseconds, "failover", "the new controller had read its state", "",
           phase<Phase::kStateLoaded>, kZookeeper}.open_if(phase_so_far<Phase::kStateLoaded>),
    Metric{"active", Unit::kNanoseconds, "failover", "a controller could act again", "", phase<Phase::kActive>}
        .open_if(phase_so_far<Phase::kActive>),
    Metric{"last_broker_told", Unit::kNanoseconds, "failover", "all live brokers were told", "",
           phase<Phase::kLastBrokerTold>, kZookeeper}.open_if(phase_so_far<Phase::kLastBrokerTold>),
    Metric{"brokers_served", Unit::kNanoseconds, "failover", "it had answered all brokers that were up", "",
           phase<Phase::kBrokersServed>}.open_if(phase_so_far<Phase::kBrokersServed>),
    Metric{"election_latency", Unit::kNanoseconds, "failover",
           "from detected to elected, all rounds together (Kafka's metric starts anew with every round)",
           "kafka.server:type=raft-metrics election-latency-avg, election-latency-max", election_latency, kKraft}
        .open_if(so_far::election),
    Metric{"epochs", Unit::kCount, "failover", "epochs used up, by elections and by leaders that resigned",
           "", [](const Measures& m, std::size_t i) { return Value(m.failovers[i].epochs); }}.open_if(so_far::epochs),
    Metric{"split_votes", Unit::kCount, "failover",
           "1 if more than one election was needed, else 0; the mean is the share of such failovers", "",
           [](const Measures& m, std::size_t i) { return Value(m.failovers[i].elections > 1 ? 1 : 0); }, kKraft}
        .open_if(so_far::split_votes),
    Metric{"failovers", Unit::kCount, "run", "failovers, finished or not",
           "kafka.controller:type=KafkaController,name=NewActiveControllersCount",
           [](const Measures& m, std::size_t) { return Value(static_cast<std::int64_t>(m.failovers.size())); }},
    Metric{"commit_latency", Unit::kNanoseconds, "batch",
           "from queued to committed, per batch (Kafka's divides by the number of records)",
           "kafka.server:type=raft-metrics commit-latency-avg, commit-latency-max",
           [](const Measures& m, std::size_t i) { return Value(m.commit.total_ns[i]); }},
    Metric{"commit_lingered", Unit::kNanoseconds, "batch", "waiting for more records, up to the append linger", "",
           [](const Measures& m, std::size_t i) { return Value(m.commit.lingered_ns[i]); }},
    Metric{"commit_leader_durable", Unit::kNanoseconds, "batch", "writing and syncing on the leader's disk", "",
           [](const Measures& m, std::size_t i) { return Value(m.commit.leader_durable_ns[i]); }},
    Metric{"commit_replicated", Unit::kNanoseconds, "batch", "fetched, synced and acknowledged by a majority", "",
           [](const Measures& m, std::size_t i) { return Value(m.commit.replicated_ns[i]); }},
    Metric{"operation_latency", Unit::kNanoseconds, "operation",
           "how long a client operation took that succeeded, or was waited for in vain",
           "kafka.network:type=RequestMetrics,name=TotalTimeMs",
           [](const Measures& m, std::size_t i) {
             const Asked& asked = m.operations.asked[i];
             return asked.tells_latency() ? Value(asked.took.count()) : Value();
           }}.open_if(so_far::operation),
    Metric{"operations_ok", Unit::kCount, "run", "client operations that succeeded", "",
           [](const Measures& m, std::size_t) { return Value(m.operations.ok); }, {}, /*more_is_better=*/true},
    Metric{"operations_failed", Unit::kCount, "run", "client operations that failed, or found nothing to do", "",
           [](const Measures& m, std::size_t) { return Value(m.operations.failed); }}.open_if(so_far::changes),
    Metric{"commit_latency_before", Unit::kNanoseconds, "run", "median of commit_latency before the first fault", "",
           commit_median<When::kBefore>},
    Metric{"commit_latency_during", Unit::kNanoseconds, "run",
           "median of commit_latency while a fault lasted or there was no active controller", "",
           commit_median<When::kDuring>},
    Metric{"commit_latency_after", Unit::kNanoseconds, "run",
           "median of commit_latency after the faults", "", commit_median<When::kAfter>},
    kUnavailableController,
    Metric{"unavailable_controller_longest", Unit::kNanoseconds, "run",
           "the longest time in one go without a controller that could commit", "",
           [](const Measures& m, std::size_t) { return Value(m.unavailable.controller_longest.count()); }}
        .open_if(so_far::controller),
    Metric{"unavailable_changes", Unit::kNanoseconds, "run",
           "time in which clients asked for metadata changes and none succeeded; stretches count from 200 ms on, or "
           "from four times the median operation before the first fault if that is longer; none if nobody asked",
           "",
           [](const Measures& m, std::size_t) {
             return m.operations.asked.empty() ? Value() : Value(m.unavailable.changes.count());
           }}.open_if(so_far::changes),
    Metric{"unavailable_changes_longest", Unit::kNanoseconds, "run",
           "the longest time in one go in which no metadata change succeeded", "",
           [](const Measures& m, std::size_t) {
             return m.operations.asked.empty() ? Value() : Value(m.unavailable.changes_longest.count());
           }}.open_if(so_far::changes),
    Metric{"write_gap", Unit::kNanoseconds, "run", "the longest time between two client operations that succeeded", "",
           [](const Measures& m, std::size_t) {
             return m.operations.asked.empty() ? Value() : Value(m.unavailable.write_gap.count());
           }}
        .open_if(so_far::changes),
    Metric{"unavailable_partitions", Unit::kPartitionNanoseconds, "run",
           "time without a working leader, summed over all partitions",
           "kafka.controller:type=KafkaController,name=OfflinePartitionsCount",
           [](const Measures& m, std::size_t) { return Value(m.unavailable.partitions.count()); }}
        .open_if(so_far::partitions),
    Metric{"unavailable_partitions_longest", Unit::kNanoseconds, "run",
           "the longest time that one partition had no working leader",
           "",
           [](const Measures& m, std::size_t) { return Value(m.unavailable.partitions_longest.count()); }}
        .open_if(so_far::partitions),
    Metric{"unavailable_partitions_most", Unit::kCount, "run",
           "the most partitions without a working leader at any moment", "",
           [](const Measures& m, std::size_t) { return Value(m.unavailable.partitions_most); }},
    Metric{"unavailable_writing_longest", Unit::kNanoseconds, "run",
           "the longest time that producers could not write to one of their partitions", "",
           [](const Measures& m, std::size_t) {
             return m.data.has(/*readers=*/false) ? Value(m.data.writing_longest.count()) : Value();
           }}.open_if(so_far::writing),
    Metric{"unavailable_reading_longest", Unit::kNanoseconds, "run",
           "the longest time that consumers could not read one of their partitions", "",
           [](const Measures& m, std::size_t) {
             return m.data.has(/*readers=*/true) ? Value(m.data.reading_longest.count()) : Value();
           }}.open_if(so_far::reading),
    Metric{"records_lost", Unit::kCount, "run", "records that are gone although a producer was told they are written",
           "", [](const Measures& m, std::size_t) {
             return m.data.has(/*readers=*/false) ? Value(m.data.lost) : Value();
           }}.open_if(so_far::records_lost),
    Metric{"records_failed", Unit::kCount, "run", "records that producers gave up (delivery.timeout.ms)",
           "kafka.producer:type=producer-metrics record-error-total",
           [](const Measures& m, std::size_t) {
             return m.data.has(/*readers=*/false) ? Value(m.data.failed) : Value();
           }}.open_if(so_far::writing),
    Metric{"brokers_fenced", Unit::kCount, "run",
           "how often a broker was fenced (ZooKeeper: taken for dead) without having asked for it",
           "kafka.controller:type=KafkaController,name=FencedBrokerCount",
           [](const Measures& m, std::size_t) { return Value(m.brokers_fenced()); }}.open_if(so_far::fencings),
    Metric{"heartbeats_found", Unit::kNanoseconds, "broker",
           "the broker switched to the new controller; its first heartbeat follows within broker.heartbeat.interval.ms",
           "", turned<&Turned::heartbeats>, kKraft}.open_if(so_far::heartbeats),
    Metric{"forwarding_found", Unit::kNanoseconds, "broker",
           "the broker sent its clients' requests to the new controller", "",
           turned<&Turned::forwarding>, kKraft},
    Metric{"fenced_after", Unit::kNanoseconds, "fencing",
           "from the fault until the broker was fenced (ZooKeeper: taken for dead)", "",
           fenced<&Fenced::after>},
    Metric{"back_after", Unit::kNanoseconds, "fencing",
           "from the fault until the broker could lead partitions again", "",
           fenced<&Fenced::back>}.open_if(so_far::unfenced),
    Metric{"shutdown", Unit::kNanoseconds, "run", "the longest clean stop, from SIGTERM to the end of the process", "",
           [](const Measures& m, std::size_t) { return longest(m.shutdown_ns); }}.open_if(so_far::shutdown),
    Metric{"voters_behind", Unit::kCount, "run", "voters that were up at the end but had not caught up", "",
           [](const Measures& m, std::size_t) { return Value(m.voters_behind); }, kKraft},
    Metric{"sessions_expired", Unit::kCount, "run", "ZooKeeper sessions that expired", "",
           [](const Measures& m, std::size_t) { return Value(m.sessions.expired); }, kZookeeper}
        .open_if(so_far::fencings),
    Metric{"connects_per_second", Unit::kCount, "run", "the most ZooKeeper clients that connected within a second", "",
           [](const Measures& m, std::size_t) { return Value(m.sessions.connects_most); }, kZookeeper},
    Metric{"zookeeper_writes", Unit::kCount, "run", "writes to ZooKeeper of clients that are no brokers", "",
           [](const Measures& m, std::size_t) { return Value(std::ssize(m.sessions.writes_ns)); }, kZookeeper},
    Metric{"zookeeper_write_latency", Unit::kNanoseconds, "run", "the median time that one of them took", "",
           [](const Measures& m, std::size_t) { return Sorted(m.sessions.writes_ns).quantile(500'000); }, kZookeeper},
    Metric{"zookeeper_write_gap", Unit::kNanoseconds, "run", "the longest time between two of their answers", "",
           [](const Measures& m, std::size_t) {
             return m.sessions.writes_ns.empty() ? Value() : Value(m.sessions.write_gap.count());
           },
           kZookeeper}.open_if(so_far::zookeeper_write),
    Metric{"ensemble_failover", Unit::kNanoseconds, "run",
           "the longest time from a fault until the ZooKeeper ensemble served clients under a new leader", "",
           ensemble_failover, kZookeeper}.open_if(so_far::ensemble_failover),
    Metric{"metadata_lost", Unit::kCount, "run",
           "committed metadata records (ZooKeeper: transactions) that were lost", "",
           [](const Measures& m, std::size_t) { return Value(m.metadata_lost); }},
    // While a cluster moves.
    Metric{"zookeeper_behind", Unit::kCount, "run",
           "the most records that KRaft had committed and ZooKeeper did not have yet, while both were written to; "
           "Kafka's metric is 0 when the writes have stopped for good",
           "kafka.controller:type=KafkaController,name=ZkWriteBehindLag",
           [](const Measures& m, std::size_t) { return Value(m.zookeeper_behind); }, cluster::Coordination::kMigration}
        .open_if(so_far::zookeeper_behind),
    Metric{"topics_lost", Unit::kCount, "run",
           "topics that clients had created and that a return to ZooKeeper lost, since ZooKeeper never got them", "",
           [](const Measures& m, std::size_t) { return Value(m.topics_lost); }, cluster::Coordination::kMigration},
    kUnavailableController.deprecated_as("unavailable_commits", "deprecated: the same as unavailable_controller"),
};

}  // namespace

std::string line(Unit unit) {
  switch (unit) {
    case Unit::kNone: return "";
    case Unit::kNanoseconds: return "ns";
    case Unit::kPartitionNanoseconds: return "partition ns";
    case Unit::kCount: return "count";
  }
  ENSURE(false, "a unit without a name");
  return {};
}

bool Metric::recorded(const Measures& measures) const { return std::ranges::count(measures.not_recorded, name) == 0; }

std::optional<Sample> Metric::sample(const Measures& measures, std::size_t which) const {
  if (!recorded(measures)) return std::nullopt;
  const Value measured = value(measures, which);
  const bool applies = so_far != nullptr && (measured || only.value_or(measures.coordination) == measures.coordination);
  if (const Value bound = applies ? so_far(measures, which) : Value()) {
    if (measured || *bound > 0 || per != "run") return Sample{std::max(*bound, measured.value_or(0)), true};
  }
  if (!measured) return std::nullopt;
  return Sample{.value = *measured, .open = applies && per == "run" && measures.is_incomplete()};
}

std::vector<Sample> Metric::observed(const Measures& measures) const {
  std::vector<Sample> samples;
  const std::size_t rows = table_per(per).rows(measures);
  for (std::size_t which = 0; which < rows; ++which) {
    if (const auto one = sample(measures, which)) samples.push_back(*one);
  }
  return samples;
}

std::vector<std::int64_t> Metric::samples(const Measures& measures) const {
  Samples samples;
  if (!recorded(measures)) return samples;
  const std::size_t rows = table_per(per).rows(measures);
  for (std::size_t which = 0; which < rows; ++which) {
    if (const Value one = value(measures, which)) samples.push_back(*one);
  }
  return samples;
}

bool is_compared(const Measures& measures, const Failover& failover) {
  return measures.faults.empty() || failover.is_of_a_fault();
}

std::vector<std::int64_t> Metric::compared(const Measures& measures) const {
  if (per != "failover") return samples(measures);
  Samples samples;
  for (std::size_t which = 0; which < measures.failovers.size(); ++which) {
    if (!is_compared(measures, measures.failovers[which])) continue;
    if (const Value one = value(measures, which)) samples.push_back(*one);
  }
  return samples;
}

std::span<const Metric> metrics() { return kMetrics; }

const Metric* find_metric(std::string_view name) {
  const auto found = std::ranges::find(kMetrics, name, &Metric::name);
  if (found == kMetrics.end()) return nullptr;
  return found->alias_of.empty() ? &*found : find_metric(found->alias_of);
}

Sorted commit_latency(const Measures& measures, When when) {
  const CommitStages& commit = measures.commit;
  Samples samples;
  for (std::size_t i = 0; i < commit.when.size(); ++i) {
    if (commit.when[i] == when) samples.push_back(commit.total_ns[i]);
  }
  return Sorted(std::move(samples));
}

const Metric& phase_metric(Phase phase) {
  const Metric* metric = find_metric(cluster::line(phase));
  ENSURE(metric != nullptr, "every phase is a metric");
  return *metric;
}

}  // namespace kraftsim::measure
