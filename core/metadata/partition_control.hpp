// Decisions about partitions: what a broker's coming or going does to them, what a leader may make of its ISR, and who
// is elected because somebody asked or too many partitions are led by others than they should (Kafka's
// ReplicationControlManager). Pure.
#pragma once

#include <cstdint>

#include "core/metadata/image.hpp"
#include "core/metadata/partition_change.hpp"
#include "core/metadata/request.hpp"

namespace kraft::metadata {

/// Takes whoever leaves out of every ISR that can spare it and moves its leaderships.
void append_changes_without(const Image& image, const BrokerShift& shift, records::MetadataRecords& records,
                            const ElectionRules& rules = {});
/// Elects leaders for the partitions that have none, now that `broker` is back.
void append_changes_with(const Image& image, NodeId broker, records::MetadataRecords& records,
                         const ElectionRules& rules = {});

[[nodiscard]] Decision<AlterPartitionResponse> decide(const Image& image, const AlterPartitionRequest& request,
                                                      const ElectionRules& rules = {});

/// What an ElectLeadersRequest wants (ElectionType): preferred leaders where others lead, or any where nobody does.
enum class ElectionType : std::int8_t { kPreferred, kUnclean };
/// Asked for all partitions, it tells of those only that needed it.
[[nodiscard]] Decision<ElectLeadersResponse> decide(const Image& image, const ElectLeadersRequest& request,
                                                    const ElectionRules& rules = {});

/// As many partitions as are moved to their preferred leaders at a time (MAX_ELECTIONS_PER_IMBALANCE).
inline constexpr std::size_t kElectionsAtATime = 1000;
/// Moves partitions to their preferred leaders, those that may lead (auto.leader.rebalance.enable). Kafka's KRaft
/// controllers do not look at leader.imbalance.per.broker.percentage.
[[nodiscard]] records::MetadataRecords balance_leaders(const Image& image, const ElectionRules& rules = {});
/// Elects leaders for offline partitions whose topics have unclean.leader.election.enable, as many at a time.
[[nodiscard]] records::MetadataRecords elect_unclean_leaders(const Image& image, const ElectionRules& rules);

}  // namespace kraft::metadata
