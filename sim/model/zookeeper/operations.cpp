// Turns operations into the requests of ZooKeeper mode, and delivers dynamic configurations to the brokers.
// A broker that is connected to ZooKeeper learns of a change at once, and any other when it hears from a server again.
#include "sim/model/zookeeper/cluster.hpp"
#include "sim/model/zookeeper/detail/topic_config.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"

namespace kraftsim::zookeeper {
namespace {

AdminRequest administration(const cluster::Operation& operation, std::int32_t initial_topics) {
  using Requests = cluster::AdministrationLoad::Requests;
  kraft::Rng rng(operation.draw);
  const Requests wanted = operation.load.requests;
  if (wanted == Requests::kAcls || (wanted == Requests::kAll && rng.chance(1, 2))) {
    return {.operation = operation.id, .kind = AdminRequest::Kind::kAcl};
  }
  if (initial_topics == 0) return {.operation = operation.id, .kind = AdminRequest::Kind::kBrokerConfig};
  const auto topic = static_cast<std::int32_t>(rng.below(static_cast<std::uint64_t>(initial_topics)));
  return {.operation = operation.id, .kind = AdminRequest::Kind::kTopicConfig, .topic = TopicNumber(topic + 1)};
}

AdminRequest::Kind request_kind(const cluster::Operation& operation) {
  using From = cluster::Operation::Kind;
  using enum AdminRequest::Kind;
  switch (operation.kind) {
    case From::kCreateTopic: return kCreateTopic;
    case From::kDeleteTopic: return kDeleteTopic;
    case From::kReassign: return kReassign;
    case From::kElectPreferredLeaders: return kElectLeaders;
    case From::kElectUncleanLeaders: return kElectUncleanLeaders;
    case From::kAlterConfig: return operation.topic.empty() ? kBrokerConfig : kTopicConfig;
    case From::kChangeQuorum:
    case From::kAdminister: break;
  }
  ENSURE(false, "ZooKeeper mode has no such request");
  return {};
}

}  // namespace

TopicNumber ZookeeperCluster::number_of(const std::string& topic) {
  return key_of({.topic = data_->topic(topic)}).topic;
}

void ZookeeperCluster::submit(const cluster::Operation& operation) {
  AdminRequest request{.operation = operation.id};
  if (operation.kind == cluster::Operation::Kind::kAdminister) {
    request = administration(operation, count_topics(spec_->topics));
  } else {
    request.kind = request_kind(operation);
  }
  for (const auto& [topic, index, replicas] : operation.assignments)
    request.assignments[{number_of(topic), index}] = replicas;
  if (!operation.assignments.empty()) data_->submitted(operation);
  if (!operation.topic.empty()) {
    request.topic = number_of(operation.topic);
    request.partitions = operation.partitions;
    request.replication = operation.replication;
  }
  if (!operation.config.empty()) request.config = std::make_shared<const cluster::DynamicConfig>(operation.config);
  if (operation.kind == cluster::Operation::Kind::kAlterConfig) has_dynamic_config_ = true;
  Effects fx;
  admin_.submit(*world_, request, fx);
  carry_out(cluster::kClientNode, fx);
}

void ZookeeperCluster::config_changed(NodeId server) {
  data::PartitionUpdates updates;
  updates.is_reconfigured = true;
  if (owns_partitions_) data_->decided(*world_, truth_.controller().value_or(server), updates, min_insync());
  for (const auto& [node, broker] : brokers_) with_stale_config_.insert(node);
  world_->schedule(world_->now(), kDueConfigs, 0);
}

void ZookeeperCluster::deliver_configs() {
  const Znode* const defaults = truth_.tree().find(path(Path::Kind::kBrokerDefaults));
  const std::optional<bool> unclean = defaults == nullptr ? std::nullopt : own_unclean_election(defaults->data);
  for (auto& [node, broker] : brokers_) {
    const std::optional<NodeId> server = broker.session_server();
    const bool is_connected =
        server && world_->process(node) == world::ProcessState::kUp && world_->reaches(node, *server);
    if (!is_connected || with_stale_config_.erase(node) == 0) continue;
    Effects fx;
    broker.reconfigured(world_->local_now(node), unclean, spec_of(node).release, fx);
    carry_out(node, fx);
    data_->set_min_insync(*world_, node, min_insync());
  }
}

}  // namespace kraftsim::zookeeper
