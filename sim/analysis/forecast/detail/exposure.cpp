// A node counts as affected from the start of its failure until the cluster would have settled after that one alone.
#include "sim/analysis/forecast/detail/exposure.hpp"

#include <algorithm>
#include <cmath>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::forecast {

void ExposureFinder::Reach::add(const Reach& other) {
  brokers |= other.brokers;
  voters |= other.voters;
  erased_brokers |= other.erased_brokers;
  erased_voters |= other.erased_voters;
}

ExposureFinder::ExposureFinder(const Model& model, const Configuration& configuration, const std::vector<Pilot>& pilots)
    : pilots_(&pilots) {
  const cluster::ClusterSpec& spec = configuration.spec();
  std::map<std::optional<std::string>, std::size_t> racks;
  for (const cluster::NodeSpec& broker : spec.brokers) racks.emplace(broker.rack, racks.size());
  bool is_rack_aware = !racks.contains(std::nullopt);
  std::int64_t default_min_isr = 1;
  for (const auto* const nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes)
      default_min_isr = std::max(default_min_isr, keys::kMinInsyncReplicas.number(node.config));
  }
  for (const cluster::TopicSpec& topics : spec.topics) {
    const std::int64_t min_isr = topics.min_insync > 0 ? topics.min_insync : default_min_isr;
    replicas_ = std::min(replicas_, static_cast<std::size_t>(topics.replication));
    spare_replicas_ =
        std::min(spare_replicas_, static_cast<std::size_t>(std::max<std::int64_t>(0, topics.replication - min_isr)));
    is_rack_aware = is_rack_aware && topics.replicas.empty() && topics.replication <= std::ssize(racks);
  }
  for (const auto* const nodes : {&spec.coordinators, &spec.brokers}) {
    for (std::size_t position = 0; const cluster::NodeSpec& node : *nodes) {
      domains_[node.id] =
          (is_rack_aware && cluster::is_broker(node.id) ? racks.at(node.rack) : position++) % (Domains().size() - 1);
      elects_unclean_ = elects_unclean_ || keys::kUncleanLeaderElectionEnable.enabled(node.config);
    }
  }
  spare_voters_ = (spec.coordinators.size() - static_cast<std::size_t>(spec.observers) - 1) / 2;
  acknowledges_early_ = std::ranges::any_of(spec.workload.data_clients, [](const cluster::DataClients& clients) {
    return !clients.reads && clients.acks == cluster::Acks::kLeader;
  });
  for (std::size_t source = 0; source < model.sources.size(); ++source) {
    std::vector<Reach>& reaches = reaches_.emplace_back();
    for (const Unit& unit : configuration.units[source]) reaches.push_back(reach_of(model.sources[source], unit, spec));
  }
}

/// The last domain stands for a node that only the run determines, such as the present one of a rolling restart.
ExposureFinder::Reach ExposureFinder::reach_of(const Source& source, const Unit& unit,
                                               const cluster::ClusterSpec& spec) const {
  const cluster::FaultAction& action = source.rate.action;
  const bool loses_power = traits(action).scope == cluster::FaultScope::kMachine;
  Reach reach;
  const auto add = [&](kraft::NodeId node) {
    (cluster::is_broker(node) ? reach.brokers : reach.voters)
        .set(source.is_roll() ? Domains().size() - 1 : domains_.at(node));
  };
  for (const cluster::Target& target : scenario::first_targets(scenario::with_targets(action, unit))) {
    const auto nodes = fixed_nodes(target, spec);
    if (!nodes) reach.voters |= reach.brokers.set(Domains().size() - 1);
    for (const kraft::NodeId node : nodes.value_or(std::vector<kraft::NodeId>())) {
      if (!domains_.contains(node)) continue;
      add(node);
      if (const auto partner = partner_of(spec, node)) add(*partner);
      for (const cluster::MachineSpec& machine : spec.machines) {
        if (loses_power && std::ranges::count(machine.nodes, node) > 0) std::ranges::for_each(machine.nodes, add);
      }
    }
  }
  if (loses_power || cluster::wipes_disks(action)) reach.erased_brokers = reach.brokers;
  if (cluster::wipes_disks(action)) reach.erased_voters = reach.voters;
  return reach;
}

Hazard ExposureFinder::hazard_of(const Reach& reach) const {
  const bool has_all_replicas = reach.brokers.count() >= replicas_;
  const bool lacks_quorum = reach.voters.count() > spare_voters_;
  if (has_all_replicas && (reach.erased_brokers.any() || elects_unclean_)) return Hazard::kLoss;
  const bool has_all_voters = reach.voters.count() > 2 * spare_voters_;
  if (reach.erased_voters.count() > (has_all_voters ? 0 : spare_voters_)) return Hazard::kLoss;
  if (acknowledges_early_ && reach.brokers.any()) return Hazard::kLoss;
  if (has_all_replicas) return Hazard::kAllReplicas;
  return lacks_quorum || reach.brokers.count() > spare_replicas_ ? Hazard::kOutage : Hazard::kNone;
}

Exposure ExposureFinder::find(const Episode& episode) const {
  std::vector<std::pair<double, const Failure*>> changes;  // the start and the end of each failure
  for (const Failure& failure : episode.failures) {
    if (failure.unit >= reaches_[failure.source].size()) continue;
    changes.emplace_back(in_seconds(failure.at), &failure);
    changes.emplace_back(in_seconds(failure.at) + (*pilots_)[failure.source].settled_after(in_seconds(failure.length)),
                         &failure);
  }
  std::ranges::sort(changes);
  Exposure exposure;
  std::vector<const Failure*> active;
  double quorum_lost_at = HUGE_VAL;
  std::pair<Hazard, double> worst{Hazard::kNone, -1};
  for (std::size_t i = 0; i + 1 < changes.size(); ++i) {
    if (std::erase(active, changes[i].second) == 0) active.push_back(changes[i].second);
    Reach reach;
    for (const Failure* const failure : active) reach.add(reaches_[failure->source][failure->unit]);
    const double length = changes[i + 1].first - changes[i].first;
    const bool lacks_quorum = reach.voters.count() > spare_voters_;
    if (lacks_quorum) exposure.without_quorum += length;
    if (reach.brokers.count() > (lacks_quorum ? 0 : spare_replicas_)) exposure.without_writes += length;
    // A broker that loses data while there is no quorum stays in the ISR, and can become its last member.
    quorum_lost_at = lacks_quorum ? std::min(quorum_lost_at, changes[i].first) : HUGE_VAL;
    const auto stays_in_isr = [&](const Failure* failure) {
      return reaches_[failure->source][failure->unit].erased_brokers.any() && quorum_lost_at <= in_seconds(failure->at);
    };
    const Hazard hazard = std::ranges::any_of(active, stays_in_isr) ? Hazard::kLoss : hazard_of(reach);
    if (hazard == Hazard::kLoss)
      exposure.erased = std::clamp(static_cast<int>(reach.erased_brokers.count()), exposure.erased, 3);
    if (active.empty() || std::pair(hazard, length) <= worst) continue;
    worst = {hazard, length};
    exposure.hazard = hazard;
    exposure.sources.clear();
    for (const Failure* const failure : active) exposure.sources.push_back(failure->source);
  }
  return exposure;
}

}  // namespace kraftsim::forecast
