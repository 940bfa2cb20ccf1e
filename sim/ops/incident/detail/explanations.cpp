// Isolation comes before a partial partition, because a timeout shows only the links that were in use.
#include "sim/ops/incident/detail/explanations.hpp"

#include "core/base/check.hpp"

namespace kraftsim::incident {

using enum FaultType;

void add_explanations(const Logs& logs, const Inference::Symptoms& symptoms, InferredFault& fault) {
  using enum Explanation::Links;
  const NodeLog& log = logs.nodes.at(fault.node);
  bool has_other_symptom = false;
  for (const Symptom* const symptom : symptoms) {
    const Node peer = symptom->subject == fault.node ? symptom->observer() : symptom->subject;
    // In ZooKeeper mode, the controller is a broker too.
    const bool is_between_brokers =
        symptom->is_of_replication() || (!symptom->is_session_expiry() && !is_coordinator(logs, fault.node) &&
                                         peer.is_known() && !is_coordinator(logs, peer));
    if (is_between_brokers) fault.broker_peers.insert(peer);
    has_other_symptom |= !is_between_brokers;
  }
  // A combined node reaches the controllers and the brokers at the same addresses.
  const Explanation::Links some = !fault.broker_peers.empty()     ? kBrokers
                                  : log.is_voter && log.is_broker ? kAll
                                                                  : kCoordinators;
  const bool has_both = some == kBrokers && has_other_symptom;
  const bool may_be_stalled =
      fault.types.front() == kPause && std::ranges::any_of(symptoms, &Symptom::is_of_replication);
  for (const FaultType type : fault.types) {
    fault.explanations.push_back({.type = type});
    if (type == kPartition && some != kAll) fault.explanations.push_back({.type = kPartition, .links = some});
  }
  fault.explanations.push_back({.type = kBadLink, .links = has_both ? kAll : some});
  if (may_be_stalled) fault.explanations.push_back({.type = kStalledDisk});
  keep_remaining_types(fault);
}

void keep_remaining_types(InferredFault& fault) {
  fault.types.clear();
  for (const Explanation& each : fault.explanations) {
    if (!each.contradiction && std::ranges::count(fault.types, each.type) == 0) fault.types.push_back(each.type);
  }
  ENSURE(!fault.types.empty());
}

}  // namespace kraftsim::incident
