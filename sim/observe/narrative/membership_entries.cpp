// Entries for the changes of the voter set and of the features. The timeline shows those that no successful request
// accounts for: the cluster made them by itself, or a request took effect although it failed.
#include <algorithm>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/observe/narrative/detail/entries.hpp"

namespace kraftsim::measure {
namespace {

/// Whether a successful request that matches was in progress at that time.
template <class Matches> bool was_requested(const Narrative& narrative, Time at, Matches matches) {
  return std::ranges::any_of(narrative.episodes().all({Kind::kVotersChange, Kind::kAdminChange}),
                             [&](const Episode& request) {
                               return has_succeeded(request) && request.at <= at && at <= request.to &&
                                      matches(request.as<AdminRequest>().change);
                             });
}

}  // namespace

void add_voter_sets(Narrative& narrative) {
  using Change = cluster::QuorumChange::Kind;
  const auto& sets = narrative.seen().voter_sets;
  for (std::size_t i = 1; i < sets.size(); ++i) {
    const auto& [at, voters] = sets[i];
    std::vector<NodeId> changed;
    std::ranges::set_symmetric_difference(sets[i - 1].second, voters, std::back_inserter(changed));
    if (at < narrative.began() || changed.empty()) continue;
    const bool has_grown = voters.size() > sets[i - 1].second.size();
    std::string text = "the voters are now " + narrative.names(voters);
    if (changed.size() == 1 && has_grown && narrative.seen().has_auto_join) {
      text = fmt::format("{} adds itself to the voter set ({}); {}", narrative.names(changed),
                         keys::kQuorumAutoJoinEnable.name, text);
    }
    Entry entry{.at = at, .kind = Kind::kVoterSet, .nodes = voters, .text = std::move(text)};
    const auto asks_for_it = [&](const cluster::QuorumChange& change) {
      return change.kind == (has_grown ? Change::kAddVoter : Change::kRemoveVoter) &&
             changed == std::vector{change.controller};
    };
    if (was_requested(narrative, at, asks_for_it)) entry.visibility.state = Visibility::State::kHidden;
    narrative.add(std::move(entry));
  }
}

void add_feature_changes(Narrative& narrative) {
  for (const Episode& episode : narrative.episodes().of(Kind::kFeatureChange)) {
    const auto& changed = episode.as<cluster::FeatureChanged>();
    Entry entry{.at = episode.at, .kind = Kind::kFeatureChange, .text = changed.feature + " is now " + changed.level};
    const auto asks_for_it = [&](const cluster::QuorumChange& change) {
      if (changed.feature == cluster::kKraftVersionFeature) return change.kraft_version > 0;
      return changed.feature != keys::kEligibleLeaderReplicasVersion.name && !change.metadata_version.empty();
    };
    if (was_requested(narrative, episode.at, asks_for_it)) entry.visibility.state = Visibility::State::kHidden;
    narrative.add(std::move(entry));
    if (changed.min_isr_after >= changed.min_isr_before) continue;
    narrative.add(
        {.at = episode.at,
         .kind = Kind::kMinIsrLowered,
         .text = fmt::format("min.insync.replicas falls from {} to {} for topics without a value of their own: "
                             "with ELR, the controller's value overrides the brokers'",
                             changed.min_isr_before, changed.min_isr_after)});
  }
}

}  // namespace kraftsim::measure
