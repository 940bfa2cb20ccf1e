// What producers and consumers rely on, judged by what the data plane tells of it, under either coordination.
//
// AcknowledgedIsKept and ReadIsKept: what was acknowledged with acks=all, or read, is in the log of every later leader,
// unless brokers' disks have lost what nobody had synced. OneLeaderInAnEpoch is why.
#pragma once

#include <fmt/format.h>

#include <map>
#include <optional>
#include <utility>

#include "sim/check/card.hpp"
#include "sim/cluster/observation.hpp"

namespace kraftsim::check {

class DataPromises {
 public:
  static constexpr Card kAcknowledged{
      "AcknowledgedIsKept", "A record acknowledged with acks=all is in the log of every later partition leader.",
      "Apache Kafka documentation, Replication; KIP-497", PromiseKind::kHistory};
  static constexpr Card kRead{"ReadIsKept",
                              "A record that a consumer has read is in the log of every later partition leader.",
                              "Apache Kafka documentation, Replication", PromiseKind::kHistory};
  static constexpr Card kOneLeader{"OneLeaderInAnEpoch", "A partition has at most one leader in each leader epoch.",
                                   "KIP-101", PromiseKind::kHistory};

  [[nodiscard]] std::optional<Violation> judge(const cluster::Fact& fact) {
    if (const auto* lost = get_if<cluster::RecordsLost>(&fact)) return judge(*lost);
    if (const auto* led = get_if<cluster::PartitionLed>(&fact)) return judge(*led);
    return std::nullopt;
  }

 private:
  static std::optional<Violation> judge(const cluster::RecordsLost& lost) {
    if (lost.disks_forgot || lost.acks == cluster::Acks::kLeader) return std::nullopt;
    return Violation{
        lost.acks ? kAcknowledged.name : kRead.name,
        fmt::format("{} records of partition {} were lost in a leader change", lost.records, lost.partition)};
  }
  std::optional<Violation> judge(const cluster::PartitionLed& led) {
    const auto [first, fresh] = leaders_.try_emplace({led.partition, led.epoch}, led.broker);
    if (fresh || first->second == led.broker) return std::nullopt;
    return Violation{kOneLeader.name, fmt::format("n{} and n{} both lead partition {} in epoch {}",
                                                  first->second.value(), led.broker.value(), led.partition, led.epoch)};
  }

  std::map<std::pair<std::int32_t, std::int64_t>, kraft::NodeId> leaders_;  // by partition and epoch
};

}  // namespace kraftsim::check
