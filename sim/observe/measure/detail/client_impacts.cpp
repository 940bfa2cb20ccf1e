// A rebalance counts from the loss of the assignment, so one that is still in progress counts too.
#include "sim/observe/measure/detail/client_impacts.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kraftsim::measure {

void measure_client_impacts(const std::vector<DataStandstill>& standstills, const std::vector<GroupOutage>& groups,
                            const CauseTracker& causes, Time began, Time end, Data& data) {
  data.impacts.resize(data.clients.size());
  std::set<std::pair<std::int32_t, std::int32_t>> stalled;  // clients and partitions
  for (const DataStandstill& standstill : standstills) {
    ClientImpact& impact = data.impacts.at(static_cast<std::size_t>(standstill.client));
    impact.longest = std::max(impact.longest, standstill.longest);
    impact.open = impact.open || !standstill.over;
    for (const PartitionWait& wait : standstill.waits) {
      if (wait.length() < kNoticed) continue;
      if (stalled.emplace(standstill.client, wait.partition).second) impact.partitions += wait.partitions;
      data.stalls.push_back({.client = standstill.client,
                             .partition = wait.partition,
                             .leader = causes.leader_at(wait.partition, wait.from),
                             .from = wait.from - began.time_since_epoch(),
                             .length = wait.length(),
                             .open = !wait.over});
    }
  }
  for (const GroupOutage& outage : groups) {
    ClientImpact& impact = data.impacts.at(static_cast<std::size_t>(outage.client));
    if (outage.kind == GroupOutage::Kind::kRebalance) {
      ++impact.rebalances;
      impact.reread += outage.reread;
    } else {
      impact.commits_longest = std::max(impact.commits_longest, outage.to.value_or(end) - outage.from);
      impact.commits_open = impact.commits_open || !outage.to;
    }
  }
}

}  // namespace kraftsim::measure
