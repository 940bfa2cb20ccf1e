// DataFlow: when producers could not write and consumers could not read, folded from what each partition went through
// into stretches that people would call one outage. What it was due to it must not know.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/waves.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::Time;

/// One set of clients could not write to, or read, at least one partition.
struct DataStandstill {
  std::int32_t client = 0;  // its place in Workload::data_clients
  Time from{};
  Time to{};
  std::int64_t partitions = 0;  // that stood at some time in it
  Duration longest{};           // that one of them stood
  bool over = true;             // not cut short by the end of the run
  std::vector<PartitionWait> waits{};
};

class DataFlow {
 public:
  void stands(const cluster::PartitionStands& what);
  void flows(const cluster::PartitionFlows& what, Time at);
  /// Those that touch the time from `began` to `end`, in order.
  [[nodiscard]] std::vector<DataStandstill> standstills(Time began, Time end) const;

 private:
  struct Client {
    std::map<std::int32_t, cluster::PartitionStands> open;        // by partition
    std::vector<std::vector<PartitionWait>> outages;  // the last one continues while `open` is not empty
    Time recovered = kraft::kNever;                   // when a partition last did
  };
  std::map<std::int32_t, Client> clients_;
};

/// What tells these producers or consumers from the others: their name, or else the settings in which they differ, as
/// in "acks=1" or "librdkafka, rack a". Empty if there are no others.
[[nodiscard]] std::string distinction(const std::vector<cluster::DataClients>& clients, std::int32_t client);
/// "producers", "producers with acks=1", "consumers (rack a)".
[[nodiscard]] std::string who(const std::vector<cluster::DataClients>& clients, std::int32_t client);

}  // namespace kraftsim::measure
