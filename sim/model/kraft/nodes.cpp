// Builds the nodes of a KRaft cluster, and throttles and collects their observations.
#include "sim/model/kraft/nodes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/model/host/machines.hpp"
#include "sim/model/host/upgrade_event.hpp"
#include "sim/model/kraft/metadata_disk.hpp"

namespace kraftsim::kraft_host {

namespace raft = kraft::raft;
using kraft::Duration;
using kraft::Rng;

namespace {

std::vector<raft::ReplicaKey> first_voters(const ClusterSpec& spec) {
  std::vector<raft::ReplicaKey> keys;
  keys.reserve(spec.coordinators.size());
  for (const auto& controller : spec.coordinators) keys.push_back(key_of(controller.id, 0));
  keys.resize(keys.size() - static_cast<std::size_t>(spec.observers));
  return keys;
}

/// "Different logs" of thesis §9.3: the first voters hold shorter logs than the rest, each one batch longer than the
/// one before, all written in epoch 1.
raft::Durable initial_disk(const ClusterSpec& spec, std::size_t index) {
  const std::vector<raft::ReplicaKey> voters = first_voters(spec);
  raft::Durable durable;
  if (spec.kraft_version > 0 && index < voters.size()) durable = raft::formatted_with(raft::VoterSet(voters));
  if (!spec.raft_paper || spec.raft_paper->shorter_logs == 0) return durable;
  const auto shorter = static_cast<std::size_t>(spec.raft_paper->shorter_logs);
  durable.quorum_state.leader_epoch = kraft::Epoch(1);
  for (std::size_t i = 0; i < std::min(index, shorter); ++i) {
    durable.log.append(kraft::records::make_batch(durable.log.end_offset(), kraft::Epoch(1), Time{},
                                                  kraft::records::MetadataRecords{kraft::records::NoOpRecord{}}));
  }
  return durable;
}

}  // namespace

Nodes::Nodes(const ClusterSpec& spec, std::uint64_t seed, world::World& world)
    : world_(&world), spec_(std::make_shared<const ClusterSpec>(spec)) {
  // Kafka's controller rejects a registration without a log directory.
  const bool has_kafka_controller = std::ranges::any_of(
      spec_->coordinators, [](const cluster::NodeSpec& node) { return node.engine == cluster::Engine::kKafka; });
  for (const auto* nodes : {&spec_->coordinators, &spec_->brokers}) {
    for (const cluster::NodeSpec& spec_of_node : *nodes) {
      Host host;
      host.id = spec_of_node.id;
      host.spec = &spec_of_node;
      host.service = ServiceTimer(spec_of_node.service, Rng::stream(seed, host.id.value(), "service"));
      host.start_rng = Rng::stream(seed, host.id.value(), "start");
      host.names_log_dir = is_migrating() || has_kafka_controller || spec_of_node.engine == cluster::Engine::kKafka;
      if (nodes == &spec_->coordinators) host.disk = StoredReplica(initial_disk(*spec_, hosts_.size()));
      world_->add_node(host.id, spec_of_node.disk);
      index_of_.resize(static_cast<std::size_t>(host.id.value()) + 1, kNone);
      index_of_.back() = hosts_.size();
      hosts_.push_back(std::move(host));
    }
  }
  world_->add_node(cluster::kClientNode, {});
}

Nodes::Nodes(const Nodes& other) = default;
Nodes::~Nodes() = default;

void Nodes::replace_spec(ClusterSpec spec, const cluster::NodeSpec& replacement) {
  ENSURE(spec.coordinators.size() + spec.brokers.size() == hosts_.size());
  auto changed = std::make_shared<ClusterSpec>(std::move(spec));
  for (auto* nodes : {&changed->coordinators, &changed->brokers}) {
    for (cluster::NodeSpec& node : *nodes) {
      if (node.id == replacement.id) node = replacement;
      find(node.id)->spec = &node;
    }
  }
  spec_ = std::move(changed);
}

void Nodes::format(NodeId controller) {
  Host& host = touch(controller);
  host.disk = StoredReplica(initial_disk(*spec_, index_of(controller)));
  host.space_is_replaced = true;
}

std::vector<NodeId> Nodes::initial_voters() const {
  std::vector<NodeId> voters;
  for (const raft::ReplicaKey& voter : first_voters(*spec_)) voters.push_back(voter.id);
  return voters;
}

void Nodes::set_clocks() {
  const auto differs = [](const cluster::NodeSpec& node) {
    return node.clock_skew != Duration{} || node.clock_drift_ppm != 0;
  };
  for (const Host& host : hosts_) {
    const auto partner = cluster::partner_of(*spec_, host.id);
    if (!differs(*host.spec) || (partner && cluster::is_broker(host.id) && differs(*find(*partner)->spec))) continue;
    world_->jump_clock(host.id, host.spec->clock_skew);
    world_->drift_clock(host.id, host.spec->clock_drift_ppm);
  }
}

raft::VoterSet Nodes::configured_voters() const {
  if (spec_->kraft_version > 0) return {};
  std::vector<raft::ReplicaKey> keys = first_voters(*spec_);
  for (raft::ReplicaKey& key : keys) key.directory_id = {};
  return raft::VoterSet(keys);
}

raft::VoterSet Nodes::configured_voters(const cluster::NodeSpec& node) const {
  if (!node.voters || spec_->kraft_version > 0) return configured_voters();
  std::vector<raft::ReplicaKey> keys;
  for (const cluster::VoterAddress& voter : *node.voters) keys.push_back({.id = voter.id, .directory_id = {}});
  return raft::VoterSet(keys);
}

Host& Nodes::touch(NodeId id) {
  const std::size_t index = index_of(id);
  if (touched_ == kNone) touched_ = index;
  if (index != touched_ && std::ranges::count(also_touched_, index) == 0) also_touched_.push_back(index);
  return hosts_[index];
}

bool Nodes::awaits_metadata(NodeId broker) const {
  const std::size_t index = index_of(broker);
  return index != kNone && hosts_[index].beside_zookeeper && !hosts_[index].process.obeys_kraft;
}

bool Nodes::lacks_metadata_log(const Host& host) const {
  const auto partner = cluster::partner_of(*spec_, host.id);
  return host.failed_log_dirs.contains(1) || (partner && hosts_[index_of(*partner)].failed_log_dirs.contains(1));
}

std::int64_t Nodes::unreadable_on(NodeId broker, const kraft::metadata::Image& image) const {
  const std::size_t index = index_of(broker);
  if (index == kNone || hosts_[index].failed_log_dirs.empty() || hosts_[index].broker() == nullptr) return 0;
  const Host& host = hosts_[index];
  return std::ranges::count_if(image.replicas_on(broker), [&](const kraft::metadata::TopicPartition& id) {
    const kraft::DirectoryId directory = host.broker()->directory_of(id, *host.image());
    return image.partition(id)->leader == broker &&
           std::ranges::any_of(host.failed_log_dirs, [&](std::int32_t n) { return host.log_dir(n) == directory; });
  });
}

void Nodes::emit(NodeId id, cluster::Fact&& fact) {
  observations_.emplace_back(world_->now(), world_->current_event(), id, std::move(fact));
}

void Nodes::emit_and_trace(NodeId id, cluster::Fact fact) {
  if (world_->trace().enabled()) world_->note(id, line(fact));
  emit(id, std::move(fact));
}

void Nodes::emit_upgrade(NodeId id, cluster::UpgradeEvent&& event) {
  emit(id, cluster::UpgradeObserved{std::make_shared<const cluster::UpgradeEvent>(std::move(event))});
}

void Nodes::report(NodeId id, std::optional<cluster::Reason> reason) {
  // A broker also forwards fuzzed registrations, whose failures would be taken for its own.
  if (reason && reason->request == "BrokerRegistration" &&
      std::ranges::any_of(spec_->workload.administration, &cluster::AdministrationLoad::is_fuzzing)) {
    return;
  }
  if (!reason || !throttle_.admits(world_->now(), id, *reason)) return;
  if (world_->trace().enabled()) world_->note(id, "reason: " + line(*reason));
  if (reason->kind == cluster::Reason::Kind::kExit) {
    if (const auto partner = cluster::partner_of(*spec_, id)) emit(*partner, *reason);
  }
  emit(id, *std::move(reason));
}

void Nodes::report_rejection(NodeId id, const Rejection& rejection) {
  if (rejection_throttle_.admits(world_->now(), id, rejection)) report(id, reason_for(rejection));
}

void Nodes::take_observations(std::vector<cluster::Observation>& out) {
  if (observations_.empty()) return;
  if (out.empty()) return out.swap(observations_);
  out.insert(out.end(), std::make_move_iterator(observations_.begin()), std::make_move_iterator(observations_.end()));
  observations_.clear();
}

}  // namespace kraftsim::kraft_host
