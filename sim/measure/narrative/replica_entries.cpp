// A controller commits one change in many batches. Changes that follow each other closely are reported as one.
#include "sim/measure/narrative/replica_entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/measure/narrative/reason_text.hpp"

namespace kraftsim::measure {
namespace {

constexpr Duration kOneChange = std::chrono::seconds(2);
// Longer than the pause between two registration attempts, which wait for at most a connection or request timeout.
constexpr Duration kRetryPause = std::chrono::seconds(40);
constexpr Duration kRoutineRetries = std::chrono::seconds(1);

bool is_failed_registration(const Reason& reason) {
  return reason.request == "BrokerRegistration" && reason.kind != Reason::Kind::kExit && !expired_unsent(reason);
}

/// When the broker next was unfenced or its process ended.
std::optional<Time> registration_ended(const Narrative& narrative, NodeId broker, Time after) {
  std::optional<Time> ended;
  const auto consider = [&](Time at) {
    if (at >= after) ended = std::min(ended.value_or(at), at);
  };
  for (const auto& [node, at] : narrative.seen().unfenced) {
    if (node == broker) consider(at);
  }
  for (const Restart& restart : narrative.seen().restarts) {
    if (restart.node == broker) consider(restart.stopped);
  }
  if (const auto down = narrative.seen().down.find(broker); down != narrative.seen().down.end()) {
    consider(down->second.stopped);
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

/// ISR changes of one or more brokers that are reported together.
struct IsrEpisode {
  bool joined = false;
  Time from{};
  Time to{};
  std::map<NodeId, cluster::IsrChanged> brokers{};
  std::int64_t total = 0;  // the most partitions that the cluster had meanwhile
  std::int64_t unreplicated = 0;
  std::vector<NodeId> out_of_sync{};  // other brokers that had left an ISR and not rejoined it
};

std::vector<IsrEpisode> isr_episodes(const Chronicle& seen) {
  std::vector<IsrEpisode> episodes;
  std::map<bool, std::size_t> latest;
  std::map<NodeId, std::int64_t> missing;  // replicas outside their ISR
  for (const IsrChange& change : seen.isr_changes) {
    const cluster::IsrChanged& what = change.what;
    const auto known = latest.find(what.joined);
    const bool continues = known != latest.end() && change.at - episodes[known->second].to <= kOneChange &&
                           (change.at - episodes[known->second].from <= kOneChange ||
                            episodes[known->second].brokers.contains(change.broker));
    if (!continues) {
      latest[what.joined] = episodes.size();
      episodes.push_back({.joined = what.joined, .from = change.at});
    }
    IsrEpisode& episode = episodes[latest[what.joined]];
    episode.to = change.at;
    episode.total = std::max(episode.total, change.total);
    episode.unreplicated = std::max(episode.unreplicated, change.unreplicated);
    episode.brokers[change.broker].partitions += what.partitions;
    episode.brokers[change.broker].last_in_sync += what.last_in_sync;
    std::int64_t& outside = missing[change.broker];
    outside = std::max<std::int64_t>(0, outside + (what.joined ? -what.partitions : what.partitions));
    if (what.last_in_sync == 0) continue;
    for (const auto& [broker, replicas] : missing) {
      if (replicas > 0 && broker != change.broker) episode.out_of_sync.push_back(broker);
    }
  }
  return episodes;
}

std::string offline_text(const Narrative& narrative, const IsrEpisode& episode) {
  std::vector<NodeId> last;
  std::int64_t offline = 0;
  for (const auto& [broker, change] : episode.brokers) {
    offline += change.last_in_sync;
    if (change.last_in_sync > 0) last.push_back(broker);
  }
  if (offline == 0) return {};
  std::string text =
      fmt::format("; {} {} the last in-sync replica of {}, which {} offline", narrative.names(last),
                  last.size() == 1 ? "was" : "were",
                  plural(std::min(offline, episode.total), "partition", "partitions"), offline == 1 ? "goes" : "go");
  std::vector<NodeId> behind = ascending(episode.out_of_sync);
  std::erase_if(behind, [&](NodeId broker) { return episode.brokers.contains(broker); });
  if (!behind.empty()) {
    text += fmt::format("; {} {} not caught up", narrative.names(behind), behind.size() == 1 ? "has" : "have");
  }
  if (const std::int64_t single = episode.unreplicated; single > 0) {
    text += fmt::format("; {} in the cluster {} a replication factor of 1", plural(single, "partition", "partitions"),
                        single == 1 ? "has" : "have");
  }
  return text;
}

/// The timeouts after which a broker is removed from ISRs: its session, or the lag limit of a leader.
std::vector<Reason> shrink_reasons(const Facts& facts, const IsrEpisode& episode) {
  return facts.reasons.distinct(episode.from - kOneChange, episode.from, [&](NodeId node, const Reason& reason) {
    if (is_session_expiry(reason)) return episode.brokers.contains(node);
    return reason.key == "replica.lag.time.max.ms" && episode.brokers.contains(reason.peer.value_or(node));
  });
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

std::string lost_metadata_text(const MetadataLoss& loss) {
  const cluster::MetadataLost& what = loss.what;
  std::string records = plural(what.records, "committed metadata record", "committed metadata records");
  if (what.topics == 0 && what.partitions == 0) return records;
  if (what.topics == 0) return records + ", including " + plural(what.partitions, "partition", "partitions");
  const std::string topics = topics_text(what.topics, what.partitions);
  return what.topics >= loss.topics ? "the metadata of all topics (" + topics + ")" : "the metadata of " + topics;
}

void add_metadata_losses(Narrative& narrative) {
  for (const MetadataLoss& loss : narrative.seen().metadata_losses) {
    narrative.add({.at = loss.at,
                   .kind = Kind::kMetadataLost,
                   .nodes = {loss.node},
                   .text = fmt::format("metadata loss: {} continues without {}", narrative.name(loss.node),
                                       lost_metadata_text(loss)),
                   .count = loss.what.topics,
                   .total = std::max(loss.topics, loss.what.topics)});
  }
}

void add_failed_registrations(Narrative& narrative) {
  const Facts& facts = narrative.facts();
  for (const FailedRegistration& failure : failed_registrations(narrative)) {
    const Duration length = failure.to - failure.from;
    std::vector<Reason> reasons = registration_reasons(facts, {failure.broker}, failure.from, failure.to);
    // A KRaft broker registers once, when it starts. Attempts before time 0 are not recorded.
    const bool since_warm_up = narrative.seen().coordination == cluster::Coordination::kKraft &&
                               cluster::is_broker(failure.broker) &&
                               std::ranges::none_of(narrative.seen().restarts, [&](const Restart& restart) {
                                 return restart.node == failure.broker && restart.stopped <= failure.from;
                               });
    const std::string closed =
        since_warm_up ? "for at least " + about(length) + " (it started before time 0)" : "for " + about(length);
    narrative.add({.at = failure.from,
                   .kind = Kind::kRegistrationFailed,
                   .nodes = {failure.broker},
                   .text = fmt::format("{} cannot register {}{}", narrative.name(failure.broker),
                                       failure.open ? until_the_end(narrative.seen(), length) : closed,
                                       because(reasons, narrative.seen().coordination)),
                   .duration = length,
                   .reasons = std::move(reasons),
                   .open = failure.open},
                  narrative.causes().behind_session(failure.broker, failure.from, failure.to));
  }
}

void add_isr_changes(Narrative& narrative) {
  for (const IsrEpisode& episode : isr_episodes(narrative.seen())) {
    std::vector<NodeId> brokers;
    std::int64_t most = 0;
    for (const auto& [broker, change] : episode.brokers) {
      brokers.push_back(broker);
      most = std::max(most, std::min(change.partitions, episode.total));  // a replica can leave twice
    }
    const Kind kind = episode.joined ? Kind::kIsrExpanded : Kind::kIsrShrunk;
    Causes changes = narrative.episodes().between(kind, brokers, episode.from, episode.to);
    for (const NodeId broker : brokers) merge(changes, narrative.episodes().latest(kind, broker, episode.to));
    const bool one = brokers.size() == 1;
    std::vector<Reason> reasons = episode.joined ? std::vector<Reason>{} : shrink_reasons(narrative.facts(), episode);
    narrative.add({.at = episode.from,
                   .kind = kind,
                   .nodes = brokers,
                   .text = fmt::format("{} {}{} the ISR of {}{}{}{}{}", narrative.names(brokers),
                                       episode.joined ? "rejoin" : "leave", one ? "s" : "", one ? "" : "up to ",
                                       plural(most, "partition", "partitions"), one ? "" : " each", setting_of(reasons),
                                       offline_text(narrative, episode)),
                   .reasons = std::move(reasons),
                   .count = most,
                   .total = episode.total},
                  changes);
  }
}

void add_leader_elections(Narrative& narrative) {
  using Type = cluster::LeadersElected::Type;
  for (const Type type : {Type::kPreferred, Type::kUnclean}) {
    std::vector<LeaderElection> rounds;
    for (const LeaderElection& each : narrative.seen().elections) {
      if (each.what.type != type) continue;
      if (rounds.empty() || each.at - rounds.back().last > kOneChange) {
        rounds.push_back(each);
        continue;
      }
      LeaderElection& round = rounds.back();
      round.last = each.at;
      round.total = std::max(round.total, each.total);
      round.what.partitions += each.what.partitions;
      round.what.leaders.insert(round.what.leaders.end(), each.what.leaders.begin(), each.what.leaders.end());
    }
    for (const LeaderElection& round : rounds) {
      const bool unclean = type == Type::kUnclean;
      const std::int64_t count = std::min(round.what.partitions, round.total);
      const std::string moved =
          fmt::format("{} {}", plural(count, "partition", "partitions"), count == 1 ? "moves" : "move");
      const std::string leaders = narrative.names(round.what.leaders);
      narrative.add({.at = round.at,
                     .kind = unclean ? Kind::kUncleanElection : Kind::kPreferredElection,
                     .nodes = round.what.leaders,
                     .text = unclean ? fmt::format("unclean leader election: {} to {}, outside the ISR", moved, leaders)
                                     : fmt::format("preferred leader election: {} back to {}", moved, leaders),
                     .duration = round.last - round.at,
                     .count = count,
                     .total = round.total},
                    round.last);
    }
  }
}

}  // namespace kraftsim::measure
