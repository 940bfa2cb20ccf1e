// Entries of the event narrative about the metadata of replicas: registrations, ISR changes, leader elections and the
// loss of committed metadata.
#pragma once

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

void add_metadata_losses(Narrative& narrative);
void add_failed_registrations(Narrative& narrative);
void add_isr_changes(Narrative& narrative);
void add_leader_elections(Narrative& narrative);

/// Why these brokers could not register in an interval.
[[nodiscard]] std::vector<Reason> registration_reasons(const Facts& facts, const std::vector<NodeId>& brokers,
                                                       Time from, Time to);
/// "all metadata", or how many topics and partitions were lost.
[[nodiscard]] std::string lost_metadata_text(const MetadataLoss& loss);

}  // namespace kraftsim::measure
