// An outage ends when the last partition that the clients had reported recovers. Later reports never reopen it.
#include "sim/measure/data_flow.hpp"

#include <algorithm>
#include <set>

namespace kraftsim::measure {

void DataFlow::stands(const cluster::PartitionStands& what) {
  Client& client = clients_[what.client];
  if (client.open.empty()) client.outages.emplace_back();
  client.open.try_emplace(what.partition, what.since);
}

void DataFlow::flows(const cluster::PartitionFlows& what, Time at) {
  Client& client = clients_[what.client];
  if (client.open.empty() && client.recovered != at) client.outages.emplace_back();
  const auto open = client.open.extract(what.partition);
  // Records that were given up meanwhile (delivery.timeout.ms) had waited before the one that got through.
  const Time from = open.empty() ? what.since : std::min(what.since, open.mapped());
  client.outages.back().push_back({.from = from, .to = at, .partition = what.partition});
  client.recovered = at;
}

std::vector<DataStandstill> DataFlow::standstills(Time began, Time end) const {
  std::vector<DataStandstill> standstills;
  for (auto [index, client] : clients_) {
    for (const auto& [partition, since] : client.open) {
      client.outages.back().push_back({.from = since, .to = end, .over = false, .partition = partition});
    }
    for (std::vector<PartitionWait>& waits : client.outages) {
      DataStandstill outage{.client = index, .from = end};
      std::set<std::int32_t> partitions;
      for (PartitionWait wait : waits) {
        wait.from = std::max(wait.from, began);
        if (wait.to <= wait.from) continue;
        outage.from = std::min(outage.from, wait.from);
        outage.to = std::max(outage.to, wait.to);
        outage.longest = std::max(outage.longest, wait.length());
        outage.over = outage.over && wait.over;
        outage.waits.push_back(wait);
        partitions.insert(wait.partition);
      }
      outage.partitions = std::ssize(partitions);
      if (!partitions.empty()) standstills.push_back(std::move(outage));
    }
  }
  std::ranges::stable_sort(standstills, {}, &DataStandstill::from);
  return standstills;
}

std::string who(const std::vector<cluster::DataClients>& clients, std::int32_t client) {
  const cluster::DataClients& these = clients.at(static_cast<std::size_t>(client));
  if (these.reads) return "consumers";
  const auto differs = [&](const cluster::DataClients& other) { return !other.reads && other.acks != these.acks; };
  return std::ranges::any_of(clients, differs) ? "producers with acks=" + line(these.acks) : "producers";
}

}  // namespace kraftsim::measure
