// The sentence claims that clients were unaffected only if the whole run was observed and the model covers it.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/observe/measure/gaps/model_gaps.hpp"
#include "sim/observe/measure/waves.hpp"
#include "sim/observe/narrative/availability_effects.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace {

constexpr std::size_t kMostEffects = 3;  // losses are never left out, even if there are more

/// "producers and consumers", or those of them that there are.
std::string kinds_of(const std::vector<cluster::DataClients>& clients) {
  const auto reads = std::ranges::count(clients, true, &cluster::DataClients::reads);
  return reads == 0 ? "producers" : reads == std::ssize(clients) ? "consumers" : "producers and consumers";
}

std::vector<std::string> losses(const RunInputs& seen, const Episodes& episodes, const Measures& measures) {
  std::vector<std::string> parts;
  const auto size = [](const Episode& loss) { return std::pair(loss.count, loss.as<cluster::MetadataLost>().records); };
  if (const EpisodeList lost = episodes.of(Kind::kMetadataLost); !lost.empty()) {
    parts.push_back("the cluster lost " + lost_metadata_text(std::ranges::max(lost, {}, size)));
  }
  const EpisodeList deletions = episodes.of(Kind::kTopicsDeleted);
  for (const EpisodeGroup& gone : group_episodes(deletions, &EpisodeGroup::is_continued_on_its_nodes)) {
    parts.push_back(topics_text(std::ssize(gone.members), gone.count) + " disappeared from ZooKeeper");
  }
  if (measures.topics_lost > 0) {
    parts.push_back(fmt::format("{} created by clients {} lost in the rollback",
                                plural(measures.topics_lost, "topic", "topics"),
                                measures.topics_lost == 1 ? "was" : "were"));
  }
  if (measures.data.lost > 0) {
    parts.push_back(plural(measures.data.lost, "acknowledged record was", "acknowledged records were") + " lost");
  } else if (!measures.data.has(/*readers=*/false) && !episodes.of(Kind::kUncleanElection).empty()) {
    parts.emplace_back("an unclean leader election can lose acknowledged records");
  }
  std::int64_t destroyed = 0;
  for (const Episode& change : last_copies_destroyed(seen, episodes))
    destroyed = std::min(destroyed + change.as<IsrDetails>().last_in_sync, change.total);
  if (destroyed > 0) {
    parts.push_back(plural(destroyed, "partition", "partitions") +
                    " lost the disk of the last in-sync replica, so acknowledged records may be lost");
  }
  return parts;
}

/// What to say if producers and consumers had no outage. `quiet`: there was no other impact either.
std::string absence_of_impact(const RunInputs& seen, const Measures& measures, bool quiet) {
  const std::vector<NotModelled>& gaps = measures.not_modelled;
  if (hidden_by(measures, Subject::kClients)) {
    return "the effect on producers and consumers is not modelled";
  }
  if (measures.unfinished.recent_fault) return "the run ended before the last fault could affect clients";
  const bool asked = measures.operations.ok + measures.operations.failed > 0;
  if (quiet && hidden_by(measures, Subject::kController)) return "the effect on the controller is not modelled";
  if (seen.clients.empty() && (!quiet || !asked)) return quiet ? "no outage; no client requests were simulated" : "";
  if (measures.unfinished.records_at_risk) return "acknowledged records may still be lost after the end of the run";
  if (!seen.clients.empty() && hidden_by(measures, Subject::kRecords)) {
    return kinds_of(seen.clients) + " had no outage, but it is unknown whether records were lost";
  }
  if (!seen.clients.empty() && !acks_all_effects(measures).empty()) {
    const bool readers = covered_partitions(measures, true) > covered_partitions(measures, false);
    const std::string coverage = partial_coverage(measures, readers);
    return kinds_of(seen.clients) + " had no outage" + (coverage.empty() ? "" : ", but use only " + coverage);
  }
  if (!gaps.empty()) {
    return fmt::format("{} had no outage in the simulation, but part of the scenario is not modelled",
                       quiet ? "clients" : kinds_of(seen.clients));
  }
  return quiet ? "no client-visible impact" : kinds_of(seen.clients) + " were unaffected";
}

}  // namespace

std::string summary_sentence(const Narrative& narrative, const std::string& migration) {
  const RunInputs& seen = narrative.seen();
  const Measures& measures = narrative.measures();
  std::vector<std::string> parts = losses(seen, narrative.episodes(), measures);
  const bool lost = !parts.empty();
  if (!migration.empty()) parts.push_back(migration);
  for (const RollResult& roll : measures.rolls) {
    if (roll.outcome == RollResult::Outcome::kCompleted) continue;
    parts.push_back("the rolling restart " + outcome_text(roll, seen.naming()));
  }
  const bool was_refused = measures.admin_changes_failed > 0;
  if (was_refused) {
    parts.push_back(plural(measures.admin_changes_failed, "action", "actions") + " of an operator did not succeed");
  }
  const std::vector<std::string> outages = availability_effects(measures);
  std::string caveat;
  if (measures.cut_short) {
    caveat = fmt::format("the run ended early, after {}, so later effects are unknown",
                         about(std::max(Duration{}, measures.end.time_since_epoch())));
  } else if (!lost && !has_client_impact(measures)) {
    caveat = absence_of_impact(seen, measures, outages.empty() && !was_refused);
  }
  for (const std::string& outage : outages) {
    if (parts.size() + (caveat.empty() ? 0U : 1U) < kMostEffects) parts.push_back(outage);
  }
  if (!caveat.empty()) parts.push_back(caveat);
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace kraftsim::measure
