// Narrative entries for nodes that cannot connect to a peer because of DNS.
// They are added before the outages, which can name them as their cause.
#pragma once

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

/// Extends the pair's latest episode, or starts a new one.
void note_name_failure(Chronicle& chronicle, const world::NameFailure& failure);

void add_name_failures(Narrative& narrative);

/// The DNS settings that kept these nodes from each other for a noticeable part of the interval.
[[nodiscard]] std::vector<cluster::Reason> name_failure_reasons(const Chronicle& seen,
                                                                const std::vector<NodeId>& servers, Time from, Time to);

/// "; the DNS cache of the clients holds the old address of broker 1 (...)", if that explains a client outage.
[[nodiscard]] std::string client_name_failure_text(const Narrative& narrative, Time from, Time to);

}  // namespace kraftsim::measure
