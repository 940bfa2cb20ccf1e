// A controller commits one change in many batches. Changes that follow each other closely are reported as one.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/observe/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

// Longer than the pause between two registration attempts, which wait for at most a connection or request timeout.
constexpr Duration kRetryPause = std::chrono::seconds(40);
constexpr Duration kRoutineRetries = std::chrono::seconds(1);

bool is_failed_registration(const Reason& reason) {
  return reason.request == "BrokerRegistration" && reason.kind != Reason::Kind::kExit && !expired_unsent(reason);
}

/// When the broker next was unfenced or its process ended.
std::optional<Time> registration_ended(const Narrative& narrative, NodeId broker, Time after) {
  std::optional<Time> ended;
  for (const Kind kind : {Kind::kBrokersBack, Kind::kProcessDown}) {
    const Causes later = narrative.episodes().between(kind, {broker}, after, ended.value_or(kraft::kNever));
    if (!later.empty()) ended = narrative.episodes()[later.front()].at;
  }
  return ended;
}

struct FailedRegistration {
  NodeId broker;
  Time from{};
  Time to{};
  bool open = false;
};

std::vector<FailedRegistration> failed_registrations(const Narrative& narrative) {
  const Facts& facts = narrative.facts();
  std::vector<FailedRegistration> failures;
  std::map<NodeId, std::pair<std::size_t, Time>> current;  // by broker: its place in `failures`, and when it must end
  const auto failed = [](NodeId, const Reason& reason) { return is_failed_registration(reason); };
  for (const ReasonLog::Occurrence& each : facts.reasons.between(narrative.began(), facts.end, failed)) {
    auto known = current.find(each.node);
    if (known == current.end() || each.at > known->second.second ||
        each.at - failures[known->second.first].to > kRetryPause) {
      const Time limit = registration_ended(narrative, each.node, each.at).value_or(kraft::kNever);
      known = current.insert_or_assign(each.node, std::pair(failures.size(), limit)).first;
      failures.push_back({.broker = each.node, .from = each.at});
    }
    FailedRegistration& failure = failures[known->second.first];
    failure.to = each.at;
    failure.open = known->second.second == kraft::kNever && facts.end - each.at < kRetryPause;
  }
  std::erase_if(failures,
                [](const FailedRegistration& failure) { return failure.to - failure.from < kRoutineRetries; });
  return failures;
}

/// The other brokers that had left an ISR and not rejoined it when these did.
std::vector<NodeId> others_out_of_sync(const Episodes& episodes, const EpisodeGroup& group) {
  std::map<NodeId, std::int64_t> missing;
  for (const Episode& change : episodes.all({Kind::kIsrShrunk, Kind::kIsrExpanded})) {
    if (change.to > group.last || group.has(change.node)) continue;
    std::int64_t& replicas = missing[change.node];
    replicas += change.kind == Kind::kIsrShrunk ? change.count : -std::min(replicas, change.count);
  }
  std::vector<NodeId> brokers;
  for (const auto& [broker, replicas] : missing) {
    if (replicas > 0) brokers.push_back(broker);
  }
  return brokers;
}

std::string offline_text(const Narrative& narrative, const EpisodeGroup& group) {
  std::vector<NodeId> last;
  std::int64_t offline = 0;
  for (const Episode& change : group.members) {
    offline += change.as<IsrDetails>().last_in_sync;
    if (change.as<IsrDetails>().last_in_sync > 0) last.push_back(change.node);
  }
  if (offline == 0) return {};
  std::string text =
      fmt::format("; {} {} the last in-sync replica of {}, which {} offline", narrative.names(last),
                  ascending(last).size() == 1 ? "was" : "were",
                  plural(std::min(offline, group.total), "partition", "partitions"), offline == 1 ? "goes" : "go");
  const std::vector<NodeId> behind = others_out_of_sync(narrative.episodes(), group);
  if (!behind.empty()) {
    text += fmt::format("; {} {} not caught up", narrative.names(behind), behind.size() == 1 ? "has" : "have");
  }
  if (const std::int64_t single = group.members.back().get().as<IsrDetails>().unreplicated; single > 0) {
    text += fmt::format("; {} in the cluster {} a replication factor of 1", plural(single, "partition", "partitions"),
                        single == 1 ? "has" : "have");
  }
  return text;
}

}  // namespace

std::vector<Reason> registration_reasons(const Facts& facts, const std::vector<NodeId>& brokers, Time from, Time to) {
  const auto is_theirs = [&](NodeId node) { return std::ranges::count(brokers, node) > 0; };
  std::vector<Reason> reasons = facts.reasons.behind(
      from, to, [&](NodeId node, const Reason& reason) { return is_theirs(node) && is_failed_registration(reason); });
  if (reasons.empty() || reasons.front().peer) return reasons;
  // A broker finds the active controller by fetching the metadata log.
  const std::vector<Reason> fetches = facts.reasons.distinct(from, to, [&](NodeId node, const Reason& reason) {
    const bool to_controller = reason.peer && cluster::is_coordinator(*reason.peer);
    return is_theirs(node) && to_controller && reason.request == "Fetch" &&
           (reason.kind == Reason::Kind::kUnreachable || reason.key == "cluster.id");
  });
  if (!fetches.empty()) reasons.insert(reasons.begin() + 1, fetches.front());
  return reasons;
}

std::string lost_metadata_text(const Episode& loss) {
  const auto& what = loss.as<cluster::MetadataLost>();
  std::string records = plural(what.records, "committed metadata record", "committed metadata records");
  if (what.topics == 0 && what.partitions == 0) {
    if (what.partition_states == 0) return records;
    return records + ", including the leader or ISR of " + plural(what.partition_states, "partition", "partitions");
  }
  if (what.topics == 0) return records + ", including " + plural(what.partitions, "partition", "partitions");
  const std::string topics = topics_text(what.topics, what.partitions);
  return what.topics >= loss.total ? "the metadata of all topics (" + topics + ")" : "the metadata of " + topics;
}

void add_metadata_losses(Narrative& narrative) {
  for (const Episode& loss : narrative.episodes().of(Kind::kMetadataLost)) {
    Entry& entry = narrative.show(
        loss, "metadata loss: " + narrative.name(loss.node) + " continues without " + lost_metadata_text(loss));
    std::tie(entry.count, entry.total) = std::pair(loss.count, loss.total);
  }
}

void add_failed_registrations(Narrative& narrative) {
  const Facts& facts = narrative.facts();
  for (const FailedRegistration& failure : failed_registrations(narrative)) {
    const Duration length = failure.to - failure.from;
    std::vector<Reason> reasons = registration_reasons(facts, {failure.broker}, failure.from, failure.to);
    // A KRaft broker registers once, when it starts. Attempts before time 0 are not recorded.
    const bool since_warm_up =
        narrative.seen().coordination == cluster::Coordination::kKraft && cluster::is_broker(failure.broker) &&
        narrative.episodes().between(Kind::kProcessDown, {failure.broker}, narrative.began(), failure.from).empty();
    const std::string closed =
        since_warm_up ? "for at least " + about(length) + " (it started before time 0)" : "for " + about(length);
    narrative.add({.at = failure.from,
                   .kind = Kind::kRegistrationFailed,
                   .nodes = {failure.broker},
                   .text = fmt::format("{} cannot register {}{}", narrative.name(failure.broker),
                                       failure.open ? narrative.lasting(length, /*open=*/true) : closed,
                                       because(reasons, narrative.seen().naming())),
                   .duration = length,
                   .reasons = std::move(reasons),
                   .open = failure.open},
                  narrative.causes().behind_session(failure.broker, failure.from, failure.to));
  }
}

void add_isr_changes(Narrative& narrative) {
  const Episode* refused = nullptr;  // only the latest group of a kind can continue
  const auto is_same_change = [&](const EpisodeGroup& group, const Episode& next) {
    if (group.first().kind != next.kind || std::exchange(refused, &next) == &next) return false;
    return group.began_with(next) || group.is_continued_on_its_nodes(next);
  };
  EpisodeList changes = narrative.episodes().of(Kind::kIsrShrunk);
  std::ranges::copy(narrative.episodes().of(Kind::kIsrExpanded), std::back_inserter(changes));
  std::ranges::sort(changes, {}, &Episode::id);
  for (const EpisodeGroup& group : group_episodes(changes, is_same_change)) {
    std::map<NodeId, std::int64_t> partitions;
    std::int64_t most = 0;
    for (const Episode& change : group.members) {
      partitions[change.node] += change.count;
      most = std::clamp(partitions[change.node], most, group.total);  // a replica can leave twice
    }
    const bool one = group.nodes.size() == 1;
    const std::string text =
        fmt::format("{} {}{} the ISR of {}{}{}", narrative.names(group.nodes),
                    group.first().kind == Kind::kIsrExpanded ? "rejoin" : "leave", one ? "s" : "", one ? "" : "up to ",
                    plural(most, "partition", "partitions"), one ? "" : " each");
    narrative.show(group, text + setting_of(group.reasons) + offline_text(narrative, group)).count = most;
  }
}

void add_leader_elections(Narrative& narrative) {
  for (const Kind kind : {Kind::kPreferredElection, Kind::kUncleanElection}) {
    for (const EpisodeGroup& round : group_episodes(narrative.episodes().of(kind), &EpisodeGroup::is_continued_by)) {
      const std::string moved = plural(std::min(round.count, round.total), "partition moves", "partitions move");
      const std::string leaders = narrative.names(round.nodes);
      const std::string target =
          kind == Kind::kUncleanElection ? "to " + leaders + ", outside the ISR" : "back to " + leaders;
      narrative.show(round, fmt::format("{}: {} {}", title(kind), moved, target)).duration =
          round.last - round.first().at;
    }
  }
}

}  // namespace kraftsim::measure
