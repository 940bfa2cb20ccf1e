// Entries of the event narrative about upgrades and static voters: feature levels that are finalized or refused,
// brokers that are unregistered, and nodes whose release or voter list does not fit the cluster.
#pragma once

#include <string>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

/// Before the entries about processes, whose exits they cause.
void add_incompatible_nodes(Narrative& narrative);
/// ": broker 4 is down but still registered ..."; empty if the controller gave no reason.
[[nodiscard]] std::string why_refused(const Chronicle& seen, const VotersChange& change);
/// For the summary of the run; empty if nothing was refused or incompatible.
[[nodiscard]] std::string upgrade_headline(const Chronicle& seen);

}  // namespace kraftsim::measure
