// The parts of KraftCluster for brokers that replicate with Kafka's code, and for requests from Kafka's schemas.
#include <algorithm>
#include <iterator>

#include "sim/external/generated_request.hpp"
#include "sim/external/session.hpp"
#include "sim/kraft/kraft_cluster.hpp"
#include "sim/kraft/kraft_payload.hpp"
#include "sim/kraft/replication/kafka_replicas.hpp"

namespace kraftsim::kraft_host {

void KraftCluster::attach_kafka_replicas() {
  for (Host& host : hosts_) {
    if (!cluster::is_broker(host.id)) continue;
    host.replicas = std::make_shared<KafkaReplicas>(engine_.shared(), host.id, in_use_.names(), spec_->workload);
    data_->attach(host.id, host.replicas);
  }
}

bool KraftCluster::close_kafka_replicas(Host& host) {
  world_->set_listening(host.id, false);
  world_->stop_serving({host.id, data::DataPlane::kThread});
  host.replicas->shut_down(world_->local_now(host.id));
  return settle_incidents(host);
}

void KraftCluster::settle_kafka_replicas() {
  for (Host& host : hosts_) {
    if (!host.replicas || !host.replicas->take_stepped()) continue;
    if (!settle_incidents(host)) touch(host.id);
    if (is_gone(host)) continue;
    kraft::node::Effects effects = host.replicas->take_for_controller();
    for (const kraft::node::HangUp& hang_up : effects.hang_ups) {
      world_->give_up(host.id, hang_up.peer, on(hang_up.channel), hang_up.waited);
    }
    for (kraft::node::Outgoing& sent : effects.requests) {
      const NodeId to = sent.rpc.to;
      request(host, to, kraft::share<KraftPayload>(std::move(sent.rpc)), on(sent.channel));
    }
  }
}

void KraftCluster::collect_replica_updates() {
  for (const Host& host : hosts_) {
    if (host.replicas) std::ranges::move(host.replicas->take_updates(), std::back_inserter(replica_updates_));
  }
}

/// The requests for a broker reach it as those of a client on its own side of any network partition would.
std::optional<kraft::node::Body> KraftCluster::generate_from_schemas(std::uint64_t seed) {
  kraft::Rng rng(seed);
  std::vector<NodeId> controllers;
  for (const Host& host : hosts_) {
    if (is_gone(host)) continue;
    if (host.controller() != nullptr) controllers.push_back(host.id);
    if (!host.replicas || !host.replicas->is_open()) continue;
    host.replicas->administer(rng.next());
    data_->wake(*world_, host.id);
  }
  if (controllers.empty()) return std::nullopt;
  const NodeId controller = controllers[rng.below(controllers.size())];
  return external::generate_request(*engine_.shared(), controller, world_->local_now(controller), rng.next());
}

const std::map<std::string, bool>& KraftCluster::schema_inputs() const { return engine_->inputs(); }

}  // namespace kraftsim::kraft_host
