// The members of KraftCluster that host Kafka's code: its incidents, its replication, and requests from its schemas.
#include <algorithm>

#include "sim/model/host/upgrade_event.hpp"
#include "sim/model/kafka_engine/generated_request.hpp"
#include "sim/model/kafka_engine/session.hpp"
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/kraft/kraft_payload.hpp"

namespace kraftsim::kraft_host {
namespace {

/// The simple name of the first exception class in an engine's description of a fault.
std::string exception_in(std::string_view fault) {
  constexpr std::string_view kSuffix = "Exception";
  const std::size_t end = fault.find(kSuffix);
  if (end == std::string_view::npos) return "a fatal fault";
  const std::size_t begin = fault.find_last_of(". ", end) + 1;
  return std::string(fault.substr(begin, end + kSuffix.size() - begin));
}

}  // namespace

void KraftCluster::lose_external_connection(Host& host, external::Connection connection) {
  world_->occupy({host.id, kRaftThread}, host.service.sample(Service::kTimer));
  begin_raft_step(host);
  host.replica()->external_client()->lose_connection(world_->local_now(host.id), connection, raft_effects_);
  settle_raft(host);
}

/// Returns false if the step halted the process, in which case its effects are discarded.
bool KraftCluster::settle_incidents(Host& host) {
  external::Incidents incidents = engine_.take_incidents(host);
  if (incidents.fatal_fault) {
    world_->note(host.id, "fatal fault: " + *incidents.fatal_fault);
    if (auto unsupported = releases_.unsupported_by_kafka(*host.spec)) {
      unsupported->halts = true;  // a broker halts if its Raft client cannot read a record
      releases_.halt_on_level(host, *std::move(unsupported));
      return false;
    }
    nodes_.report(host.id,
                  cluster::Reason{.kind = cluster::Reason::Kind::kExit, .error = exception_in(*incidents.fatal_fault)});
    engine_.note_halt(*std::move(incidents.fatal_fault));
    // Halting the JVM of a combined node ends both roles.
    cluster::partner_of(spec(), host.id) ? world_->crash(host.id) : world_->stop(host.id);
    if (host.replicas) data_->ended(*world_, host.id);
    return false;
  }
  for (const external::Connection& connection : incidents.timed_out) {
    close_timed_out(host, connection.peer,
                    connection.bootstrap ? cluster::channel::kRaftBootstrap : cluster::channel::kRaft);
  }
  return true;
}

void KraftCluster::attach_kafka_replicas() {
  KafkaReplicas::Names names;
  for (const data::Place place : data_->partitions()) {
    names.emplace_back(data_->classes().name(place.topic), kraft::PartitionId(place.partition));
  }
  for (Host& host : nodes_.hosts()) {
    if (!cluster::is_broker(host.id)) continue;
    host.replicas = std::make_shared<KafkaReplicas>(engine_.session(), host.id, names, spec().workload);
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
  for (Host& host : nodes_.hosts()) {
    if (!host.replicas || !host.replicas->take_stepped()) continue;
    if (!settle_incidents(host)) nodes_.touch(host.id);
    if (nodes_.is_gone(host)) continue;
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

/// The requests for a broker reach it as those of a client on its own side of any network partition would.
std::optional<kraft::node::Body> KraftCluster::generate_from_schemas(std::uint64_t seed) {
  kraft::Rng rng(seed);
  std::vector<NodeId> controllers;
  for (const Host& host : nodes_.hosts()) {
    if (nodes_.is_gone(host)) continue;
    if (host.controller() != nullptr) controllers.push_back(host.id);
    if (!host.replicas || !host.replicas->is_open()) continue;
    host.replicas->administer(rng.next());
    data_->wake(*world_, host.id);
  }
  if (controllers.empty()) return std::nullopt;
  const NodeId controller = controllers[rng.below(controllers.size())];
  return external::generate_request(*engine_.session(), controller, world_->local_now(controller), rng.next());
}

}  // namespace kraftsim::kraft_host
