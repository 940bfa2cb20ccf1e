// The start of a KRaft broker (BrokerServer.startup). Under the recovery model, the broker loads its logs as soon as it
// has read the metadata log, whether or not it is registered, and asks to stay fenced until that is done.
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"

namespace kraftsim::kraft_host {

/// Until a broker is first unfenced, connections to it are refused.
void KraftCluster::open_listeners(const Host& host) {
  if (host.broker() == nullptr || host.beside_zookeeper || !runs(host)) return;
  if (host.replicas && !host.replicas->open()) return;
  world_->set_listening(host.id, true);
  if (host.replicas) data_->wake(*world_, host.id);
}

void KraftCluster::continue_startup(Host& host) {
  if (nodes_.is_gone(host) || host.broker()->state() == kraft::node::BrokerState::kShuttingDown) return;
  const bool is_caught_up = host.broker()->state() != kraft::node::BrokerState::kStarting;
  if (host.process.logs == Host::Logs::kUnloaded) {
    const auto committed = host.replica()->high_watermark();
    if (!is_caught_up && (!committed || host.image()->end_offset < *committed)) return;
    host.process.logs = Host::Logs::kLoading;
    data_->load_logs(*world_, host.id, /*fetches_unregistered=*/true);
  } else if (host.process.logs == Host::Logs::kLoaded && is_caught_up) {
    host.process.logs = Host::Logs::kInUse;
    data_->started(*world_, host.id);
    if (!data_->exists()) return;
    lose_replicas(host);
    data_->learn(*world_, host.id, kMainThread, in_use_.all(*host.image()));
    settle_data();
  }
}

/// MetadataLoader publishes once it has caught up, so the fetchers start while the former session keeps the broker in
/// its ISRs. Under the recovery model they first copy a backlog, which that model accounts for.
void KraftCluster::follow_unregistered(Host& host) {
  if (nodes_.is_gone(host) || host.beside_zookeeper || host.process.logs != Host::Logs::kInUse) return;
  if (!host.process.follows_unregistered) {
    const auto committed = host.replica()->high_watermark();
    const auto* const former = host.image()->brokers.find(host.id);
    if (!committed || host.image()->end_offset < *committed || former == nullptr || !former->active()) return;
    host.process.follows_unregistered = true;
    nodes_.emit(host.id, cluster::FollowsUnregistered{});
  }
  if (!data_->exists() || host.replicas) return;
  data::DataPlane::News followed = in_use_.all(*host.image());
  std::erase_if(followed, [&](const auto& partition) { return partition.second.now.leader == host.id; });
  lose_replicas(host);
  data_->learn(*world_, host.id, kLoaderThread, std::move(followed));
  settle_data();
}

void KraftCluster::advance_recovery() {
  data::RecoveryStep step = data_->advance_recovery(*this);
  for (auto& [broker, fact] : step.facts) nodes_.emit_and_trace(broker, std::move(fact));
  for (const NodeId broker : step.loaded) logs_loaded(broker);
  for (const auto& [leader, requests] : step.isrs) request_isrs(leader, requests);
}

void KraftCluster::logs_loaded(NodeId broker) {
  Host& host = *nodes_.find(broker);
  if (host.broker() == nullptr) return;
  nodes_.touch(broker);
  host.process.logs = Host::Logs::kLoaded;
  tell_main(host, kMainThread, kraft::node::Tick{});
}

void KraftCluster::request_isrs(NodeId leader, const std::vector<data::IsrRequest>& requests) {
  Host& host = *nodes_.find(leader);
  if (host.broker() == nullptr) return;
  kraft::node::IsrsWanted wanted;
  for (const data::IsrRequest& request : requests) {
    const kraft::TopicId* const topic = host.image()->topics_by_name.find(std::string(request.topic_name));
    if (topic == nullptr) continue;
    wanted.partitions.emplace_back(kraft::metadata::TopicPartition{*topic, kraft::PartitionId(request.partition)},
                                   request.isr);
  }
  nodes_.touch(leader);
  tell_main(host, kMainThread, std::move(wanted));
}

bool KraftCluster::has_data(const Host& host, const kraft::metadata::TopicPartition& id) const {
  if (host.replicas || in_use_.find(id)) return true;
  if (!data_->has_recovery_model()) return false;
  const kraft::metadata::Topic* const topic = host.image()->topics.find(id.topic_id);
  return topic != nullptr && data_->models_catch_up(topic->name, id.partition_id.value());
}

}  // namespace kraftsim::kraft_host
