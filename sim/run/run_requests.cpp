// The part of Run that carries out an operator's actions and changes of the quorum.
// Either can wait for a condition, as a fault does.
#include "sim/model/faults/fault_plan.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::scenario {

void Run::request_due(Due due, std::size_t number) {
  const std::size_t first = due == Due::kOperatorAction ? count_quorum_changes(spec_->workload) : 0;
  const cluster::OperatorRequest& request = spec_->workload.requests.at(first + number);
  const std::string name = std::visit([](const auto& change) { return line(change.kind); }, request.change);
  if (request.when && fault_schedule_.watchers().holds_back(due, number, *request.when, name, cluster_.world())) return;
  if (const auto* const action = std::get_if<cluster::OperatorAction>(&request.change)) {
    return carry_out(actions_.begin(*action, [this] { return load_.next_operation(); }, cluster_));
  }
  change_quorum(std::get<cluster::QuorumChange>(request.change));
}

std::uint64_t Run::change_quorum(const cluster::QuorumChange& change) {
  const cluster::Operation operation = load_.change_quorum(change);
  if (change.raises_all_features && kraft_host::release_enables_elr(change.metadata_version)) {
    release_upgrades_.insert(operation.id);
  }
  recorder_.voters_change_asked(operation.id, change, cluster_.world().now());
  cluster_.control().submit(operation);
  return operation.id;
}

/// Kafka's controller passes kraft.version on to its Raft client. Here it is a request of its own.
void Run::continue_release_upgrade(const cluster::OperationDone& done) {
  if (release_upgrades_.erase(done.operation) == 0 || !done.ok || cluster_.control().membership().has_dynamic_quorum())
    return;
  schedule(cluster_.world(), cluster_.world().now(), Due::kKraftVersion, 0);
}

void Run::carry_out(const OperatorActions::Steps& steps) {
  if (healing_.has_begun()) return;
  for (const cluster::Operation& operation : steps.operations) {
    recorder_.action_asked(operation.id, cluster_.world().now());
    cluster_.control().submit(operation);
  }
  for (const kraft::NodeId broker : steps.to_stop) {
    const cluster::Target target = cluster::target_of(broker, spec_->coordination);
    kraft::Rng unused(0);
    cluster::TargetLabels labels;
    const cluster::Injected stop = cluster::inject(cluster_.control(), cluster::StopFault{.node = target}, unused,
                                                   labels, Duration::max(), spec_->ids);
    if (!stop.nodes.empty()) recorder_.fault_started(stop, cluster_.world().now());
    supervisor_.fault_injected(stop, cluster_.world());
    cluster_.control().remove_member(broker);
  }
  for (const kraft::NodeId broker : steps.to_unregister) {
    change_quorum({.kind = cluster::QuorumChange::Kind::kUnregisterBroker, .broker = broker});
  }
}

}  // namespace kraftsim::scenario
