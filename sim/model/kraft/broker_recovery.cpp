// The start of a KRaft broker (BrokerServer.startup). The broker loads its logs as soon as it has read the metadata
// log, whether or not it is registered, and asks to stay fenced until that is done.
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
    take_up_roles(host, kMainThread, feed_.read_all(*data_, host.id, *host.image()));
  }
}

/// MetadataLoader publishes once it has caught up, so the fetchers start while the former session keeps the broker in
/// its ISRs.
void KraftCluster::follow_unregistered(Host& host) {
  if (nodes_.is_gone(host) || host.beside_zookeeper || host.replicas || host.process.logs < Host::Logs::kLoaded) return;
  if (!host.process.follows_unregistered) {
    const auto committed = host.replica()->high_watermark();
    const auto* const former = host.image()->brokers.find(host.id);
    if (!committed || host.image()->end_offset < *committed || former == nullptr || !former->active()) return;
    host.process.follows_unregistered = true;
  }
  data::News followed = feed_.read_all(*data_, host.id, *host.image());
  std::erase_if(followed, [&](const auto& partition) { return partition.second.now.leader == host.id; });
  take_up_roles(host, kLoaderThread, std::move(followed));
}

void KraftCluster::advance_recovery() {
  data::RecoveryStep step = data_->advance_recovery(*this);
  for (auto& [broker, fact] : step.facts) nodes_.emit_and_trace(broker, std::move(fact));
  for (const NodeId broker : step.loaded) logs_loaded(broker);
}

void KraftCluster::logs_loaded(NodeId broker) {
  Host& host = *nodes_.find(broker);
  if (host.broker() == nullptr) return;
  nodes_.touch(broker);
  host.process.logs = Host::Logs::kLoaded;
  data_->started(*world_, broker);
  if (host.broker()->state() == kraft::node::BrokerState::kStarting) follow_unregistered(host);
  tell_main(host, kMainThread, kraft::node::Tick{});
}

}  // namespace kraftsim::kraft_host
