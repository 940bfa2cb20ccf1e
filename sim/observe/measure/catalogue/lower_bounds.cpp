// Only the last failover can be unfinished: an earlier one that lacks a phase was superseded by the next.
#include "sim/observe/measure/catalogue/lower_bounds.hpp"

#include <algorithm>

#include "sim/model/spec/write_size.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"

namespace kraftsim::measure::so_far {
namespace {

Bound measured_if(bool open) { return open ? Bound(0) : Bound(); }
Bound bound_of(const std::optional<Duration>& length) { return length ? Bound(length->count()) : Bound(); }

bool is_last(const Measures& measures, std::size_t failover) { return failover + 1 == measures.failovers.size(); }

bool is_electing(const Measures& measures, std::size_t failover) {
  return is_last(measures, failover) && !measures.failovers[failover].at(Phase::kElected);
}

bool awaits(const Measures& measures, const Failover& failover, Phase phase) {
  const bool elected = failover.at(Phase::kElected).has_value();
  const bool active = failover.at(Phase::kActive).has_value();
  switch (phase) {
    case Phase::kDetected:
    case Phase::kPreVote: return !elected && !failover.at(Phase::kCandidate);  // a handover skips both
    case Phase::kSessionExpired: return !elected && !failover.at(Phase::kEphemeralDeleted);
    case Phase::kCandidate:
    case Phase::kEphemeralDeleted:
    case Phase::kElected: return !elected;
    case Phase::kWritable:
    case Phase::kStateLoaded:
    case Phase::kActive: return !active;
    case Phase::kEstablished: return !active || measures.unfinished.established;
    case Phase::kLastBrokerTold:
    case Phase::kBrokersServed: return !active || !measures.unfinished.brokers.empty();
  }
  return false;
}

/// Clients report an outage only after it has lasted a while.
Bound client_outage(const Measures& measures, Missed::What what) {
  return measured_if(measures.data.has(what == Missed::What::kReading) &&
                     (measures.is_open(what) || measures.unfinished.recent_fault));
}

Bound pending_records(const Measures& measures, std::size_t client, bool of_readers) {
  const ClientImpact& impact = measures.data.impacts[client];
  return measured_if(measures.data.clients[client].reads == of_readers && impact.records > 0 &&
                     (impact.pending > 0 || measures.unfinished.recent_fault));
}

}  // namespace

Bound pending_writes(const Measures& measures, std::size_t client) { return pending_records(measures, client, false); }

/// The socket of an acks=0 producer never fills. A real one that does holds back the records of other brokers too.
Bound late_writes(const Measures& measures, std::size_t client) {
  const cluster::DataClients& clients = measures.data.clients[client];
  const std::int64_t unread = cluster::scaled(clients.rate / clients.count,
                                              measures.data.impacts[client].longest.count(), cluster::kNanosPerSecond);
  const bool may_block =
      !clients.reads && clients.acks == cluster::Acks::kNone && unread > cluster::kProducerSocketBytes;
  return may_block ? Bound(0) : pending_writes(measures, client);
}

Bound consumer_lag(const Measures& measures, std::size_t client) {
  // Records that time out in skipped time may have been appended all the same, and would have added to the backlog.
  const ClientImpact& impact = measures.data.impacts[client];
  if (measures.skipped_data > Duration{} && impact.undelivered > 0 && impact.peak_lag > 0) return impact.peak_lag;
  return pending_records(measures, client, true);
}

Bound phase(const Measures& measures, std::size_t failover, Phase phase) {
  const Failover& last = measures.failovers[failover];
  if (!is_last(measures, failover) || last.at(phase) || !awaits(measures, last, phase)) return {};
  return (measures.end - last.fault_at).count();
}

Bound election(const Measures& measures, std::size_t failover) {
  if (!is_electing(measures, failover)) return {};
  const Failover& last = measures.failovers[failover];
  const auto& detected = last.at(Phase::kDetected);
  return detected ? (measures.end - last.fault_at - *detected).count() : 0;
}

Bound epochs(const Measures& measures, std::size_t failover) { return measured_if(is_electing(measures, failover)); }

Bound split_votes(const Measures& measures, std::size_t failover) {
  return measured_if(is_electing(measures, failover) && measures.failovers[failover].elections < 2);
}

Bound heartbeats(const Measures& measures, std::size_t broker) {
  const auto [failover, turned] = turned_at(measures, broker);
  const bool waits = std::ranges::count(measures.unfinished.brokers, turned->broker) > 0;
  if (turned->heartbeats || !waits || !is_last(measures, failover)) return {};
  // The broker may have switched already, with its first heartbeat still to come. It cannot have before the election.
  return bound_of(measures.failovers[failover].at(Phase::kElected));
}

Bound unfenced(const Measures& measures, std::size_t fencing) {
  const Fenced& fenced = measures.fencings[fencing];
  if (fenced.to || fenced.asked || !fenced.after) return {};
  return (measures.end - fenced.from + *fenced.after).count();
}

Bound propagation(const Measures& measures, std::size_t change) {
  return measured_if(measures.propagations[change].pending);
}

Bound operation(const Measures& measures, std::size_t operation) {
  // If nothing succeeded, quick errors must neither meet a limit nor win a comparison.
  return measured_if(!measures.operations.asked[operation].answered || measures.operations.ok == 0);
}

Bound controller(const Measures& measures, std::size_t) {
  return measured_if(measures.is_open(Missed::What::kController));
}

Bound changes(const Measures& measures, std::size_t) {
  return measured_if(!measures.operations.asked.empty() &&
                     (measures.is_open(Missed::What::kChanges) || measures.is_open(Missed::What::kController) ||
                      measures.unfinished.recent_fault));
}

Bound partitions(const Measures& measures, std::size_t run) {
  return measured_if(measures.is_open(Missed::What::kPartitions) || recent_partitions(measures, run));
}

Bound recent_partitions(const Measures& measures, std::size_t) {
  return measured_if(measures.is_open(Missed::What::kAcksAll) && measures.availability->longest() < kNoticed);
}

Bound partitions_with_loss(const Measures& measures, std::size_t run) {
  return measured_if(acks_all(measures, run) || records_lost(measures, run));
}

Bound acks_all(const Measures& measures, std::size_t) {
  return measured_if(measures.is_open(Missed::What::kAcksAll) ||
                     (measures.availability && measures.availability->longest_at_least));
}

Bound writing(const Measures& measures, std::size_t) { return client_outage(measures, Missed::What::kWriting); }

Bound reading(const Measures& measures, std::size_t) { return client_outage(measures, Missed::What::kReading); }

/// A group that cannot read or commit may still rebalance, and then reads its uncommitted records again.
Bound groups(const Measures& measures, std::size_t) {
  return measured_if(measures.unfinished.recent_fault || measures.is_open(Missed::What::kReading) ||
                     std::ranges::any_of(measures.data.impacts, &ClientImpact::commits_open));
}

/// The next automatic commit may be the first to meet a failed broker.
Bound offset_commits(const Measures& measures, std::size_t) {
  return measured_if(measures.unfinished.recent_fault || measures.unfinished.silent_broker ||
                     std::ranges::any_of(measures.data.impacts, &ClientImpact::commits_open));
}

Bound reassignment(const Measures& measures, std::size_t) {
  const auto is_open = [](const Entry& entry) { return entry.kind == Kind::kReassignment && entry.open; };
  return measured_if(std::ranges::any_of(measures.events, is_open));
}

/// The next leader's log decides which records survive, so the loss of a partition without a leader is not known yet.
Bound records_lost(const Measures& measures, std::size_t) {
  return measured_if(measures.unfinished.records_at_risk ||
                     (measures.is_open(Missed::What::kPartitions) && measures.is_open(Missed::What::kWriting)));
}

Bound fencings(const Measures& measures, std::size_t) { return measured_if(measures.unfinished.silent_broker); }

Bound zookeeper_behind(const Measures& measures, std::size_t) {
  return measured_if(measures.unfinished.zookeeper_lags);
}

Bound log_recovery(const Measures& measures, std::size_t) { return measured_if(measures.recovery.log_recovery_open); }

/// A broker that is still loading its logs has its catch-up ahead of it.
Bound catch_up(const Measures& measures, std::size_t) {
  return measured_if(measures.recovery.catch_up_open || measures.recovery.log_recovery_open);
}

Bound shutdown(const Measures& measures, std::size_t) { return bound_of(measures.unfinished.shutdown); }

Bound ensemble_failover(const Measures& measures, std::size_t) {
  return bound_of(measures.unfinished.ensemble_failover);
}

Bound zookeeper_write(const Measures& measures, std::size_t) { return bound_of(measures.unfinished.zookeeper_write); }

}  // namespace kraftsim::measure::so_far
