// The part of Recorder that follows faults, processes and links.
#include "sim/observe/measure/recorder.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/observe/measure/detail/availability/tracker.hpp"
#include "sim/observe/measure/detail/gaps/severe_delay.hpp"

namespace kraftsim::measure {

Recorder::Recorder(const cluster::ClusterSpec& spec)
    : command_(spec), failovers_(spec), availability_(std::in_place, spec), causes_(spec),
      knows_disks_(spec.kraft_version > 0) {
  inputs_.coordination = spec.coordination;
  inputs_.clients = spec.workload.data_clients;
  std::int64_t rate = 0;
  for (const cluster::DataClients& each : inputs_.clients) rate += each.reads ? 0 : each.rate;
  inputs_.clients_carry_rate = spec.recovery->produce_rate == rate;
  for (const auto* const nodes : {&spec.coordinators, &spec.brokers}) {
    inputs_.runs_kafka_servers |= std::ranges::count(*nodes, cluster::Engine::kKafka, &cluster::NodeSpec::engine) > 0;
  }
  inputs_.has_auto_join = std::ranges::any_of(spec.coordinators, [](const cluster::NodeSpec& node) {
    return keys::kQuorumAutoJoinEnable.enabled(node.config);
  });
  inputs_.dns = spec.connection.dns;
  inputs_.has_topics = !spec.topics.empty() || !spec.workload.create_topics.empty();
  const auto is_supervised = [](const cluster::NodeSpec& node) { return node.supervision != nullptr; };
  inputs_.ids = spec.ids;
  inputs_.is_supervised =
      std::ranges::any_of(spec.coordinators, is_supervised) || std::ranges::any_of(spec.brokers, is_supervised);
  for (const cluster::NodeSpec& node : spec.coordinators) {
    const bool server = spec.coordination == cluster::Coordination::kZookeeper || cluster::is_of_ensemble(node.id);
    if (!server) inputs_.controllers.push_back(node.id);
    if (server && node.disk_size > 0) inputs_.has_zookeeper_disk_size = true;
    const auto flag = node.config.find(keys::kMigrationEnable.name);
    if (flag != node.config.end() && flag->second == 0) inputs_.without_flag.push_back(node.id);
  }
  for (const cluster::NodeSpec& broker : spec.brokers) {
    brokers_.push_back(broker.id);
    if (inputs_.controllers.empty() && broker.disk_size > 0) inputs_.has_zookeeper_disk_size = true;
    const auto partner = cluster::partner_of(spec, broker.id);
    if (partner) inputs_.partners.insert({{broker.id, *partner}, {*partner, broker.id}});
  }
  note_slow_configuration(spec);
  not_added_.insert(brokers_.end() - spec.added_brokers, brokers_.end());
  for (const NodeId broker : not_added_) process(broker, ProcessState::kDown, Time{});
}

void Recorder::note_slow_configuration(const cluster::ClusterSpec& spec) {
  inputs_.has_slow_quorum_network =
      delays_severely(spec.link) && spec.coordinators.size() > 1 && !command_.measures_commits();
  for (const auto& [from, to, link] : spec.links) {
    if (delays_severely(link)) presence_.set_slow({from, to}, true);
  }
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (delays_severely(node.disk)) presence_.set_slow(node.id, true);
    }
  }
  for (const cluster::NodeSpec& broker : spec.brokers) {
    if (limits_severely(broker.disk.bandwidth_bytes_per_s)) inputs_.with_slow_disks.push_back(broker.id);
  }
}

void Recorder::begin(Time at) {
  began_ = at;
  measures_ = {};
  failovers_.begin(at);
  ensemble_.begin(at);
  availability_->begin(at);
  episodes().begin(at);
  inputs_.release_gaps.clear();
}

// ---- faults, processes, links ----

std::size_t Recorder::fault_started(const cluster::Injected& fault, Time at, std::optional<std::size_t> planned) {
  const auto hits = [&](const std::optional<NodeId>& node) {
    return node && std::ranges::count(fault.nodes, *node) > 0;
  };
  inputs_.faults.push_back({.text = fault.text,
                               .action = fault.action,
                               .nodes = fault.nodes,
                               .at = at,
                               .ended = {},
                               .lasts = cluster::length(fault.action) > Duration{},
                               .controller = command_.active(),
                               .ensemble_leader = ensemble_.leader(),
                               .struck_leader = hits(failovers_.leader()) || hits(command_.active()),
                               .planned = planned,
                               .clients = fault.clients,
                               .reachable = fault.reachable});
  causes_.fault_started(fault, at);
  command_.fault_started(at);
  if (const cluster::NodeChange* const change = cluster::node_change(fault.action)) command_.configured(change->config);
  if (inputs_.faults.back().is_of_roll()) inputs_.faults.back().lasts = true;
  const cluster::FaultTraits traits = cluster::traits(fault.action);
  if (cluster::wipes_disks(fault.action) && !inputs_.faults.back().is_of_roll()) {
    disks_erased(fault.nodes, at);
  } else if (traits.loss == cluster::LostData::kPageCache) {
    for (const NodeId node : fault.nodes) {
      if (cluster::is_broker(node)) availability_->power_lost(node, presence_.last_working(node, at), at);
    }
  }
  if (inputs_.faults.back().lasts || traits.persistence == cluster::Persistence::kDegradation) ++standing_;
  return inputs_.faults.size() - 1;
}

void Recorder::disks_erased(const std::vector<NodeId>& nodes, Time at) {
  for (const NodeId node : nodes) {
    if (knows_disks_) command_.disk_replaced(node, presence_, at);
    if (cluster::is_broker(node)) availability_->disk_erased(node, at);
  }
}

void Recorder::cold_start(Time at) {
  cluster::Injected start;
  start.text = "cold start";
  fault_started(start, at);
  causes_.cold_start();
}

void Recorder::fault_ended(std::size_t fault, Time at) {
  ENSURE_LT(fault, inputs_.faults.size());
  causes_.fault_ended(fault, at);
  const FaultSeen& over = inputs_.faults[fault];
  if (over.action && traits(*over.action).is_graceful()) killed_while_stopping(over.nodes, at);
  inputs_.faults[fault].ended = at;
  --standing_;
}

void Recorder::killed_while_stopping(const std::vector<NodeId>& nodes, Time at) {
  for (const NodeId node : nodes) causes_.killed_while_stopping(node, at);
}

void Recorder::planned(const std::vector<cluster::Fault>& faults) {
  for (const cluster::Fault& fault : faults) {
    if (fault.when.empty()) continue;
    inputs_.waiting.push_back(
        {.fault = cluster::line(fault.action), .state = fault.when, .after = fault.at.time_since_epoch()});
  }
}

void Recorder::process(NodeId node, ProcessState state, Time at) {
  const ProcessState before = presence_.state(node);
  if (state == before) return;
  presence_.set(node, state);
  causes_.process(node, before, state, at);
  if (state == ProcessState::kUp) {
    processes_.leave(node, at);
  } else {
    processes_.enter(node, state == ProcessState::kDown ? Stretch::kDown : "paused", std::nullopt, at);
  }
  if (state == ProcessState::kDown) {
    roles_.leave(node, at);
    failovers_.down(node);
    if (cluster::is_broker(node)) not_ready_.insert(node);
  } else if (before == ProcessState::kDown) {
    failovers_.up(node);
    if (inputs_.start_delay == Duration{}) note_restart(node, at);
  }
  if (state == ProcessState::kDown && command_.active() == node) command_.set_active(std::nullopt, presence_, at);
  look_at_command(at);
  look_at_broker(node, at);
}

void Recorder::launched(NodeId node, Duration start_delay, Time at) {
  inputs_.start_delay = start_delay;
  if (start_delay > Duration{}) note_restart(node, at);
}

void Recorder::note_restart(NodeId node, Time at) {
  const auto found = inputs_.partners.find(node);
  const NodeId partner = found == inputs_.partners.end() ? node : found->second;
  for (FaultSeen& fault : inputs_.faults) {
    const auto struck = [&](NodeId each) { return each == node || each == partner; };
    if (fault.ended == at && std::ranges::any_of(fault.nodes, struck)) fault.started.push_back(node);
  }
}

void Recorder::impairments_changed(const world::Impairments& changes, Time at) {
  bool affects_availability = !changes.reachability.empty();  // a delay alone does not
  for (const auto& [from, to, is_cut, is_blocked] : changes.reachability) {
    presence_.set_cut({from, to}, is_cut);
    presence_.set_blocked({from, to}, is_blocked);
    causes_.link_changed({from, to}, is_cut || is_blocked, at);
  }
  for (const auto& [from, to, own, damages] : changes.quality) {
    const auto is_severe = [](const world::LinkDamage& damage) { return delays_severely(damage); };
    presence_.set_slow({from, to}, delays_severely(own) || std::ranges::any_of(damages, is_severe));
    affects_availability |=
        presence_.set_unreachable({from, to}, std::ranges::any_of(damages, &world::LinkDamage::unreachable));
  }
  for (const auto& [node, own, slowdown, stalled_since] : changes.disks) {
    presence_.set_slow(node, delays_severely(own) || delays_severely(slowdown));
    affects_availability |= presence_.set_stalled(node, stalled_since);
  }
  if (affects_availability) return look_at_everybody(at);
  if (presence_.has_slow_parts()) command_.look(presence_, at);
}

void Recorder::look_at_everybody(Time at) {
  look_at_command(at);
  for (const NodeId broker : brokers_) look_at_broker(broker, at);
}

void Recorder::look_at_command(Time at) {
  command_.look(presence_, at);
  causes_.command_changed(command_, at);
  if (command_.lost_since() != at) return;
  for (auto fault = inputs_.faults.rbegin(); fault != inputs_.faults.rend() && fault->at == at; ++fault) {
    fault->struck_leader = true;
  }
}

bool Recorder::serves(NodeId broker) const {
  if (!presence_.runs(broker) || not_ready_.contains(broker)) return false;
  if (has_blocked_appends(broker)) return false;
  return presence_.linked(cluster::kClientNode, broker);
}

void Recorder::look_at_broker(NodeId broker, Time at) {
  if (!cluster::is_broker(broker)) return;
  const bool is_serving = serves(broker);
  causes_.serves(broker, is_serving, at);
  BrokerHealth health{
      .can_lead = is_serving,
      .can_follow = presence_.runs(broker) && !not_ready_.contains(broker) && !has_blocked_appends(broker),
      .has_metadata = !not_ready_.contains(broker)};
  for (const auto* nodes : {&brokers_, &inputs_.controllers}) {
    if (!presence_.has_broken_links()) break;
    for (const NodeId other : *nodes) {
      if (!presence_.linked(broker, other)) health.cut_off.insert(other);
    }
  }
  availability_->broker_changed(broker, std::move(health), at);
}

void Recorder::name_failure(const world::NameFailure& failure) {
  causes_.name_failed(failure);
  const NodeId client = cluster::is_client(failure.client) ? cluster::kClientNode : failure.client;
  availability_->link_blocked(client, failure.server, failure.at, failure.until);
}

std::vector<UnservedStretch> Recorder::unserved(Time end) const { return availability_->finish(end).unserved; }

void Recorder::voters_change_asked(std::uint64_t operation, const cluster::QuorumChange& change, Time at) {
  using Change = cluster::QuorumChange::Kind;
  std::string who = cluster::name(change.controller, inputs_.naming());
  if (change.controller == command_.active()) who += ", the active controller,";
  std::string what;
  switch (change.kind) {
    case Change::kAddVoter: what = "added to the voter set"; break;
    case Change::kRemoveVoter: what = "removed from the voter set"; break;
    case Change::kFinalizeVersion:
      who = "kraft.version";
      what = "set to " + std::to_string(change.kraft_version);
      break;
    case Change::kFinalizeMetadataVersion:
      who = "metadata.version";
      what = "set to " + change.metadata_version;
      break;
    case Change::kUnregisterBroker:
      who = cluster::name(change.broker, inputs_.naming());
      what = "unregistered";
      break;
  }
  const NodeId other = change.kind == Change::kUnregisterBroker ? change.broker : kWholeCluster;
  const EpisodeId id = episodes().add({.kind = change.is_for_raft() ? Kind::kVotersChange : Kind::kAdminChange,
                                       .node = change.is_for_raft() ? change.controller : other,
                                       .at = at,
                                       .payload = AdminRequest{change, who, what}});
  admin_requests_[operation] = id;
  if (change.kind == Change::kRemoveVoter) causes_.voter_removed(change.controller, id);
}

}  // namespace kraftsim::measure
