// An outage ends when the last partition that the clients had reported recovers. Later reports never reopen it.
#include "sim/observe/measure/data_flow.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace kraftsim::measure {

void DataFlow::stands(const cluster::PartitionStands& what) {
  Client& client = clients_[what.client];
  if (client.open.empty()) client.outages.emplace_back();
  client.open.try_emplace(what.partition, what);
}

void DataFlow::flows(const cluster::PartitionFlows& what, Time at) {
  Client& client = clients_[what.client];
  if (client.open.empty() && client.recovered != at) client.outages.emplace_back();
  const auto open = client.open.extract(what.partition);
  // Records that were given up meanwhile (delivery.timeout.ms) had waited before the one that got through.
  const Time from = open.empty() ? what.since : std::min(what.since, open.mapped().since);
  client.outages.back().push_back({.from = from, .to = at, .partitions = what.weight, .partition = what.partition});
  client.recovered = at;
}

std::vector<DataStandstill> DataFlow::standstills(Time began, Time end) const {
  std::vector<DataStandstill> standstills;
  for (auto [index, client] : clients_) {
    for (const auto& [partition, stall] : client.open) {
      client.outages.back().push_back(
          {.from = stall.since, .to = end, .partitions = stall.weight, .over = false, .partition = partition});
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
        if (partitions.insert(wait.partition).second) outage.partitions += wait.partitions;
      }
      if (!partitions.empty()) standstills.push_back(std::move(outage));
    }
  }
  std::ranges::stable_sort(standstills, {}, &DataStandstill::from);
  return standstills;
}

namespace {

using cluster::DataClients;

/// The settings that reports use to tell clients apart; the first is that of `who`'s "with".
std::array<std::string, 4> traits(const DataClients& clients) {
  const std::string commit = clients.is_group() ? "commit=" + line(clients.commit) : "no group";
  return {clients.reads ? "" : "acks=" + line(clients.acks),
          clients.library == cluster::ClientLibrary::kJava ? "Java" : line(clients.library),
          clients.reads ? commit : "", clients.rack ? "rack " + *clients.rack : "no rack"};
}

}  // namespace

std::string distinction(const std::vector<DataClients>& clients, std::int32_t client) {
  const DataClients& these = clients.at(static_cast<std::size_t>(client));
  const auto own = traits(these);
  std::array<bool, std::tuple_size_v<decltype(own)>> differs{};
  bool has_others = false;
  bool has_twin = false;
  for (const DataClients& other : clients) {
    if (&other == &these || other.reads != these.reads) continue;
    const auto theirs = traits(other);
    for (std::size_t i = 0; i < own.size(); ++i) differs[i] = differs[i] || own[i] != theirs[i];
    has_others = true;
    has_twin = has_twin || own == theirs;
  }
  if (!has_others) return {};
  if (these.name.find_first_not_of("0123456789") != std::string::npos) return these.name;
  std::string text = has_twin && !these.name.empty() ? "entry " + these.name : "";
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (differs[i]) text += (text.empty() ? "" : ", ") + own[i];
  }
  return text;
}

std::string who(const std::vector<DataClients>& clients, std::int32_t client) {
  const DataClients& these = clients.at(static_cast<std::size_t>(client));
  const std::string role = these.reads ? "consumers" : "producers";
  const std::string text = distinction(clients, client);
  if (text.empty()) return role;
  return text == traits(these).front() ? role + " with " + text : role + " (" + text + ")";
}

}  // namespace kraftsim::measure
