// What producers and consumers rely on, judged by what the data plane tells of it, under either coordination.
//
// AcknowledgedRecordsDurable and ConsumedRecordsDurable: what was acknowledged with acks=all, or read, is in the log of
// every later leader, unless a broker lost unflushed records or an election was unclean. OneLeaderPerEpoch is why.
#pragma once

#include <fmt/format.h>

#include <array>
#include <map>
#include <optional>
#include <utility>

#include "sim/model/cluster.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/observe/check/data/unclean_elections.hpp"
#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {

class DataInvariants {
 public:
  static constexpr InvariantInfo kAcknowledged{
      "AcknowledgedRecordsDurable",
      "A record acknowledged with acks=all is in the log of every later partition leader.",
      "Apache Kafka documentation, Replication; KIP-497", InvariantKind::kHistory, assumes::kCompleteLeaders};
  static constexpr InvariantInfo kRead{
      "ConsumedRecordsDurable", "A record that a consumer has read is in the log of every later partition leader.",
      "Apache Kafka documentation, Replication", InvariantKind::kHistory, assumes::kCompleteLeaders};
  static constexpr InvariantInfo kOneLeader{"OneLeaderPerEpoch",
                                            "A partition has at most one leader in each leader epoch.", "KIP-101",
                                            InvariantKind::kHistory, assumes::kContinuousMetadata};
  static constexpr std::array kInvariants{kOneLeader, kAcknowledged, kRead};

  [[nodiscard]] std::optional<Violation> judge(const cluster::Fact& fact, const model::Cluster& cluster,
                                               const cluster::ClusterSpec& spec) {
    if (const auto* elected = get_if<cluster::LeadersElected>(&fact)) unclean_.observe(*elected, cluster, spec);
    if (const auto* lost = get_if<cluster::RecordsLost>(&fact)) {
      if (lost->returned_leader && lost->disks_forgot) returned_leader_ = lost->returned_leader;
      return check(*lost, cluster, spec);
    }
    if (const auto* led = get_if<cluster::PartitionLed>(&fact)) return check(*led);
    return std::nullopt;
  }

  /// The latest broker that lost records with its power, and then led again in the same leader epoch.
  [[nodiscard]] std::optional<kraft::NodeId> returned_leader() const { return returned_leader_; }

 private:
  std::optional<Violation> check(const cluster::RecordsLost& lost, const model::Cluster& cluster,
                                 const cluster::ClusterSpec& spec) const {
    if (lost.acks == cluster::Acks::kLeader) return std::nullopt;
    Violation violation = violation_of(
        lost.acks ? kAcknowledged : kRead,
        fmt::format("{} records of partition {} were lost in a leader change", lost.records, lost.partition));
    if (lost.disks_forgot) violation.broken_locally.push_back({Assumption::kDurableReplicas});
    if (unclean_.explain(lost, cluster, spec)) violation.broken_locally.push_back({Assumption::kCleanElections});
    return violation;
  }
  std::optional<Violation> check(const cluster::PartitionLed& led) {
    const auto [first, fresh] = leaders_.try_emplace({led.partition, led.epoch}, led.broker);
    if (fresh || first->second == led.broker) return std::nullopt;
    return violation_of(kOneLeader, fmt::format("n{} and n{} both lead partition {} in epoch {}", first->second.value(),
                                                led.broker.value(), led.partition, led.epoch));
  }

  UncleanElections unclean_;
  std::optional<kraft::NodeId> returned_leader_;
  std::map<std::pair<std::int32_t, std::int64_t>, kraft::NodeId> leaders_;  // by partition and epoch
};

}  // namespace kraftsim::check
