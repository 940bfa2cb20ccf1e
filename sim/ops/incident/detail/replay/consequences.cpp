// Only a leader logs the removal of a follower from an ISR, so the removals that a fencing causes are left out.
#include "sim/ops/incident/detail/replay/consequences.hpp"

#include <span>

namespace kraftsim::incident {
namespace {

using cluster::Phase;

constexpr kraft::Duration kSimultaneous = std::chrono::seconds(1);

/// A leader removed this broker from an ISR.
struct Removal {
  cluster::NodeId broker;
  kraft::Time at;
};

class ConsequenceFinder {
 public:
  ConsequenceFinder(const measure::Measures& measures, kraft::Duration horizon)
      : measures_(measures), horizon_(horizon) {
    for (const measure::Struck& fault : measures.faults) {
      for (const cluster::NodeId node : fault.nodes) faults_of_[node].push_back(&fault);
    }
  }

  Consequences find(const std::vector<Removal>& removals) && {
    add_failovers(measures_.failovers, Quantity::kElected);
    add_failovers(measures_.ensemble, Quantity::kEnsembleElected);
    for (const measure::Fenced& fenced : measures_.fencings)
      note(last_fault_of(fenced.broker, fenced.from), Quantity::kFenced, fenced.from);
    for (const auto& [broker, at] : removals) {
      const measure::Struck* const own = last_fault_of(broker, at);
      const std::span<const measure::Struck> earlier = faults_until(at);
      const bool is_own = own != nullptr && (own == &earlier.back() || at <= own->to.value_or(at));
      if (!earlier.empty())
        note(is_own ? own : &earlier.back(), is_own ? Quantity::kLeftIsr : Quantity::kPeerLeftIsr, at);
    }
    return std::move(found_);
  }

 private:
  [[nodiscard]] std::span<const measure::Struck> faults_until(kraft::Time at) const {
    return {measures_.faults.begin(), std::ranges::upper_bound(measures_.faults, at, {}, &measure::Struck::at)};
  }

  [[nodiscard]] const measure::Struck* last_fault_of(cluster::NodeId node, kraft::Time at) {
    const std::vector<const measure::Struck*>& own = faults_of_[node];
    const auto next = std::ranges::upper_bound(own, at, {}, &measure::Struck::at);
    return next == own.begin() ? nullptr : *std::prev(next);
  }

  void note(const measure::Struck* fault, Quantity quantity, kraft::Time at) {
    if (fault != nullptr && fault->planned && at <= measures_.faults.front().at + horizon_)
      found_.try_emplace({*fault->planned, quantity}, (at - fault->at).count());
  }

  /// A failover belongs to the first of the simultaneous faults that last preceded its start.
  void add_failovers(const std::vector<measure::Failover>& failovers, Quantity election) {
    for (const measure::Failover& failover : failovers) {
      const std::span<const measure::Struck> earlier = faults_until(failover.fault_at + kSimultaneous);
      if (earlier.empty()) continue;
      const measure::Struck* const cause =
          &*std::ranges::lower_bound(earlier, earlier.back().at - kSimultaneous, {}, &measure::Struck::at);
      const auto& detected = failover.at(Phase::kDetected);
      const auto& elected = failover.at(Phase::kElected);
      if (detected && measures_.coordination == cluster::Coordination::kKraft)
        note(cause, Quantity::kDetected, failover.fault_at + *detected);
      if (elected) note(cause, election, failover.fault_at + *elected);
    }
  }

  const measure::Measures& measures_;
  kraft::Duration horizon_;
  std::map<cluster::NodeId, std::vector<const measure::Struck*>> faults_of_;
  Consequences found_;
};

}  // namespace

Consequences logged_consequences(const Incident& incident, kraft::Duration horizon) {
  std::vector<Removal> removals;
  for (const Event& event : incident.logs.events) {
    if (!is(event, EventType::kIsrShrunk)) continue;
    if (const auto broker = incident.nodes.broker(event.peer()))
      removals.push_back({*broker, incident.observed.time(event.at)});
  }
  return ConsequenceFinder(incident.observed.measures, horizon).find(removals);
}

Consequences simulated_consequences(const measure::Measures& run, kraft::Duration horizon) {
  std::vector<Removal> removals;
  for (const measure::Entry& entry : run.events) {
    if (entry.kind != measure::Kind::kIsrShrunk) continue;
    for (const cluster::NodeId broker : entry.nodes) {
      const auto is_cause = [&](const measure::Fenced& fenced) {
        return fenced.broker == broker && fenced.from - kSimultaneous <= entry.at &&
               entry.at <= fenced.to.value_or(entry.at) + kSimultaneous;
      };
      const auto is_stop = [&](const measure::Struck& fault) {
        return std::ranges::count(fault.nodes, broker) > 0 && entry.at < fault.at + 2 * kSimultaneous &&
               fault.at <= entry.at;
      };
      if (std::ranges::none_of(run.fencings, is_cause) && std::ranges::none_of(run.faults, is_stop))
        removals.push_back({broker, entry.at});
    }
  }
  return ConsequenceFinder(run, horizon).find(removals);
}

bool would_be_logged(const Incident& incident, const InferredFault& fault, Quantity quantity) {
  const Logs& logs = incident.logs;
  // A follower leaves an ISR only if its partition has writes, which the logs do not show.
  if (quantity == Quantity::kLeftIsr || quantity == Quantity::kPeerLeftIsr || !logs.skipped_lines.empty()) return false;
  const bool is_kraft = incident.nodes.mode() == cluster::Coordination::kKraft;
  const auto is_witness = [&](const auto& each) {
    const auto& [node, log] = each;
    if (quantity == Quantity::kEnsembleElected) return node.is_zookeeper && is_covered(logs, node, fault.latest);
    if (quantity != Quantity::kFenced && is_kraft) return log.is_voter && is_covered(logs, node, fault.latest);
    return log.controller_log_from.value_or(kNever) <= fault.latest &&
           (is_kraft || node == incident.history.controller_at(kNever));
  };
  return std::ranges::any_of(logs.nodes, [&](const auto& each) {
    const bool is_only_controller =
        quantity == Quantity::kFenced && each.first == incident.history.controller_at(kNever);
    return (each.first != fault.node || is_only_controller) && is_witness(each);
  });
}

bool has_same_role(const Incident& incident, const InferredFault& fault, const measure::Struck& struck) {
  const bool was_controller = incident.history.controller_at(fault.at) == fault.node;
  const Explanation simulated = fault.likeliest();
  const bool is_of_broker_role =
      incident.nodes.mode() == cluster::Coordination::kKraft &&
      (simulated.links == Explanation::Links::kBrokers || simulated.type == FaultType::kStalledDisk);
  return !struck.controller || is_of_broker_role ||
         was_controller == (std::ranges::count(struck.nodes, *struck.controller) > 0);
}

}  // namespace kraftsim::incident
