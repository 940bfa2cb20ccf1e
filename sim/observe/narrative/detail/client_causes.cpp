// A stall spreads to other partitions through a producer's full buffer, and through a consumer's group coordinator.
#include "sim/observe/narrative/detail/client_causes.hpp"

#include <algorithm>

namespace kraftsim::measure {
namespace {

using SharedCauses = CauseTracker::SharedCauses;

/// What delayed the partition, and the faults with which the clients lost power.
Causes direct_causes(const Narrative& narrative, std::int32_t client, const PartitionWait& wait, SharedCauses& shared) {
  const RunInputs& seen = narrative.seen();
  const NodeId host = cluster::data_client_id(client);
  const cluster::DataClients& clients = seen.clients[static_cast<std::size_t>(client)];
  Causes causes = narrative.causes().behind_client_stall(wait, clients, host, shared);
  for (std::size_t i = 0; i < seen.faults.size(); ++i) {
    const FaultSeen& fault = seen.faults[i];
    const bool overlaps = fault.at <= wait.to && fault.ended.value_or(wait.to) >= wait.from;
    if (overlaps && std::ranges::count(fault.clients, host) > 0) merge(causes, {narrative.causes().of_fault(i)});
  }
  return causes;
}

/// The causes of the stalls whose records filled the buffer that blocked this write.
Causes behind_full_buffer(const Narrative& narrative, std::int32_t client, const PartitionWait& wait,
                          SharedCauses& shared) {
  const auto is_blocked = [&](NodeId, const Reason& reason) {
    return reason.kind == Reason::Kind::kBlocked && reason.client == client && reason.partition == wait.partition;
  };
  Causes causes;
  if (narrative.facts().reasons.between(wait.from - Duration(1), wait.to, is_blocked).empty()) return causes;
  for (const DataStandstill& outage : narrative.facts().data) {
    if (outage.client != client) continue;
    for (const PartitionWait& other : outage.waits) {
      if (other.from < wait.from && other.to > wait.from)
        merge(causes, direct_causes(narrative, client, other, shared));
    }
  }
  return causes;
}

Causes behind_stall(const Narrative& narrative, std::int32_t client, const PartitionWait& wait, SharedCauses& shared) {
  const cluster::DataClients& clients = narrative.seen().clients[static_cast<std::size_t>(client)];
  Causes causes = direct_causes(narrative, client, wait, shared);
  if (!clients.reads && causes.empty()) return behind_full_buffer(narrative, client, wait, shared);
  for (const GroupOutage& outage : narrative.facts().groups) {
    const bool stops_reading =
        outage.kind == GroupOutage::Kind::kRebalance || clients.commit == cluster::OffsetCommit::kSync;
    const bool overlaps = outage.from < wait.to && outage.to.value_or(wait.to) > wait.from;
    if (outage.client == client && stops_reading && overlaps) merge(causes, causes_of(narrative, outage));
  }
  return causes;
}

}  // namespace

Causes causes_of(const Narrative& narrative, const GroupOutage& outage) {
  SharedCauses shared;
  return direct_causes(
      narrative, outage.client,
      {.from = outage.last_success, .to = outage.to.value_or(narrative.facts().end), .partition = outage.partition},
      shared);
}

Causes causes_of_stalls(const Narrative& narrative, std::int32_t client, const std::vector<PartitionWait>& waits) {
  SharedCauses shared;
  Causes causes;
  for (const PartitionWait& wait : waits) merge(causes, behind_stall(narrative, client, wait, shared));
  return causes;
}

}  // namespace kraftsim::measure
