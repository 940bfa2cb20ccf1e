// An item's text is a clause in the present tense. What it waits for is a noun phrase that follows "waits for".
// Outages take their reasons from the events that are still open.
#include "sim/observe/narrative/final_state_text.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/ranges.h>

#include "sim/observe/narrative/narrative.hpp"

namespace kraftsim::measure {
namespace final_wording {
namespace {

using Nodes = std::vector<NodeId>;
using Obstacle = cluster::Obstacle::Kind;

struct Words {
  std::string text;
  std::string waits_for;
};

/// "2 partitions of orders and payments"
std::string partitions_text(const Pending& item) {
  std::vector<std::string> topics = item.topics;
  if (topics.size() > Pending::kMostTopics) topics.back() = "other topics";
  std::string text = plural(item.partitions, "partition", "partitions");
  for (std::size_t i = 0; i < topics.size(); ++i) {
    text += (i == 0 ? " of " : i + 1 == topics.size() ? " and " : ", ") + topics[i];
  }
  return text;
}

/// Words the items of one final state.
class Writer {
 public:
  Writer(const FinalState& state, const NodeWaits& waits, const Measures& measures)
      : state_(state), waits_(waits), measures_(measures) {}

  /// Also adds the reasons of the events that the item consists of.
  [[nodiscard]] Words words(Pending& item) const {
    using enum Pending::Kind;
    switch (item.kind) {
      case kFault: break;
      case kEmptyEnsemble: return empty_ensemble(item);
      case kNoController: return {"no controller is active", quorum_wait()};
      case kCommit:
        return {"the quorum has not recovered from the last fault", or_else(item.nodes, "the voters") + " to catch up"};
      case kQuorumChange:
        return {"a change of the voters, features or registrations is pending", "the controller's response"};
      case kDown: return down(item);
      case kLostVoter:
        return {they(item.nodes, "is", "are") + " not voting",
                "an operator to remove any former directory id from the voter set, and to add the present one"};
      case kNotServing: return not_serving(item.nodes);
      case kFailover:
        return {"a failover is in progress", or_else(item.nodes, "the voters") + " to find the new leader"};
      case kSession: return session(item.nodes);
      case kOffline: return offline(item);
      case kMinIsr: return below_min_isr(item);
      case kAcksAll:
        return {"partitions cannot acknowledge acks=all writes", "their followers to fetch, or to leave the ISR"};
      case kReplicas: return replicas(item);
      case kProducers: return clients(item, Kind::kWritingStood, "producers", "write");
      case kConsumers: return clients(item, Kind::kReadingStood, "consumers", "read");
      case kOffsetCommits: return clients(item, Kind::kCommitsUnavailable, "consumers", "commit offsets");
      case kMetadataWrites: return clients(item, Kind::kChangesStood, "admin clients", "change the metadata");
      case kRecentFault: return {"the last fault has not had its full effect yet", "more time"};
      case kRequest:
        return {"requests of " + names(item.nodes) + " keep failing", "a reachable peer, or a longer timeout"};
      case kOutdatedIsr:
        return {"the controller has an outdated ISR of " + partitions_text(item) +
                    ", after a lost ZooKeeper response (a known Kafka bug)",
                "another controller than " + names(item.nodes)};
      case kOperation: return operation();
      case kMigration: return {"the migration is incomplete", "its next step"};
    }
    return {};
  }

 private:
  [[nodiscard]] std::string names(const Nodes& nodes) const { return cluster::names(nodes, measures_.naming()); }
  [[nodiscard]] std::string or_else(const Nodes& nodes, const char* other) const {
    return nodes.empty() ? other : names(nodes);
  }
  [[nodiscard]] std::string they(const Nodes& nodes, const char* one, const char* many) const {
    return names(nodes) + " " + (nodes.size() == 1 ? one : many);
  }
  [[nodiscard]] bool has_item(Pending::Kind kind) const {
    return std::ranges::count(state_.degraded, kind, &Pending::kind) > 0;
  }
  [[nodiscard]] Obstacle obstacle(NodeId node) const {
    return waits_.obstacles.contains(node) ? waits_.obstacles.at(node) : Obstacle::kDown;
  }
  [[nodiscard]] cluster::Registration registration(NodeId broker) const {
    return std::ranges::find(state_.nodes, broker, &FinalNode::node)->registration;
  }
  [[nodiscard]] bool is_down(NodeId node) const {
    return obstacle(node) == Obstacle::kDown || obstacle(node) == Obstacle::kNoPower;
  }

  /// Groups the nodes by their words, and joins the groups. "{}" in `waits_for` stands for the nodes.
  template <class WordsOf> [[nodiscard]] Words by_node(const Nodes& nodes, WordsOf words_of) const {
    std::map<std::string, Nodes> states;
    std::map<std::string, Nodes> waits;
    for (const NodeId node : nodes) {
      const Words own = words_of(node);
      states[own.text].push_back(node);
      waits[own.waits_for].push_back(node);
    }
    Words joined;
    for (const auto& [state, group] : states)
      joined.text += (joined.text.empty() ? "" : ", and ") + they(group, "is ", "are ") + state;
    for (const auto& [wait, group] : waits) {
      joined.waits_for +=
          (joined.waits_for.empty() ? "" : ", and for ") + fmt::format(fmt::runtime(wait), names(group));
    }
    return joined;
  }

  [[nodiscard]] Words empty_ensemble(const Pending& item) const {
    Nodes intact;
    for (const FinalNode& each : state_.nodes) {
      if (each.is_voter && std::ranges::count(item.nodes, each.node) == 0) intact.push_back(each.node);
    }
    return {they(item.nodes, "has", "have") + " none of the cluster's data",
            (intact.empty() ? "a restore from a backup"
                            : "a leader with the data, which only " + they(intact, "has", "have")) +
                "; until then, running brokers serve with their cached metadata, and a broker that restarts exits"};
  }

  [[nodiscard]] std::string quorum_wait() const {
    if (has_item(Pending::Kind::kEmptyEnsemble)) return "ZooKeeper's data";
    std::int64_t voters = 0;
    Nodes missing;
    for (const FinalNode& each : state_.nodes) {
      if (!each.is_voter) continue;
      ++voters;
      const auto is_lost = [&](const Pending& item) {
        return item.kind == Pending::Kind::kLostVoter && std::ranges::count(item.nodes, each.node) > 0;
      };
      if (obstacle(each.node) != Obstacle{} || std::ranges::any_of(state_.degraded, is_lost))
        missing.push_back(each.node);
    }
    if (2 * std::ssize(missing) >= voters && !missing.empty()) {
      return fmt::format("a majority of the {}; {} unavailable", plural(voters, "voter", "voters"),
                         they(missing, "is", "are"));
    }
    for (const Entry& entry : measures_.events) {
      if (entry.kind == Kind::kMoveStuck && entry.open) return "a controller that can continue the migration";
    }
    return measures_.coordination == cluster::Coordination::kZookeeper
               ? "a broker with a ZooKeeper session to take the role"
               : "an election, which needs a majority of voters that can reach each other";
  }

  [[nodiscard]] Words down(Pending& item) const {
    for (const NodeId node : item.nodes) {
      for (const Entry& entry : std::views::reverse(measures_.events)) {
        const bool ends_it = entry.kind == Kind::kProcessEnded || entry.kind == Kind::kFault;
        if (!ends_it || std::ranges::count(entry.nodes, node) == 0) continue;
        add_distinct(item.reasons, entry.reasons);
        break;
      }
    }
    Words result = by_node(item.nodes, [&](NodeId node) -> Words {
      if (has_item(Pending::Kind::kEmptyEnsemble))
        return {"down", "ZooKeeper's data to be restored before the start of {}"};
      if (waits_.scheduled.contains(node)) return {"down", "the restart of {}, which is due after the end of the run"};
      return {"down", waits_.supervised.contains(node) ? "the supervisor to restart {}" : "an operator to start {}"};
    });
    if (item.partitions > 0) result.text += ", with replicas of " + plural(item.partitions, "partition", "partitions");
    return result;
  }

  [[nodiscard]] Words not_serving(const Nodes& nodes) const {
    const bool has_zookeeper = measures_.coordination == cluster::Coordination::kZookeeper;
    return by_node(nodes, [&](NodeId node) -> Words {
      switch (obstacle(node)) {
        case Obstacle::kPaused: return {"paused", "{} to resume"};
        case Obstacle::kLoadingLogs: return {"loading logs", "{} to load them"};
        case Obstacle::kStarting: return {"starting or stopping", "{} to register or exit"};
        case Obstacle::kFenced:
          if (has_zookeeper) return {"unknown to the controller", "{} to register and to receive the metadata"};
          if (measures_.coordination == cluster::Coordination::kMigration &&
              registration(node) == cluster::Registration::kUnfenced) {
            return {"registered, but without metadata", "the controller to send it to {}"};
          }
          return {"fenced", "the controller to accept the heartbeats of {}"};
        default: return {"without a quorum leader", "{} to reach one"};
      }
    });
  }

  [[nodiscard]] Words session(const Nodes& nodes) const {
    if (nodes.empty()) return {"a broker has failed, but still has its session", "the session timeout"};
    return by_node(nodes, [&](NodeId node) -> Words {
      if (registration(node) == cluster::Registration::kFenced) {
        return {"running, but fenced", "the heartbeats of {} to reach the controller"};
      }
      const bool has_kraft = measures_.coordination == cluster::Coordination::kKraft;
      return {"running, but not registered", has_kraft ? "a restart of {}" : "a new ZooKeeper session of {}"};
    });
  }

  [[nodiscard]] Words offline(const Pending& item) const {
    const std::string subject = partitions_text(item) + (item.partitions == 1 ? " has " : " have ");
    if (item.topics.empty()) {
      return {subject + "a leader that does not serve clients",
              has_item(Pending::Kind::kNoController)
                  ? "an active controller to elect another"
                  : "that broker to recover or to lose its session; the controller replaces no leader with a session"};
    }
    bool has_other_replica = false;
    for (const ReplicaSet& set : state_.partitions.sets) {
      has_other_replica = has_other_replica || (!set.leader && set.replicas.size() > 1);
    }
    if (!has_other_replica) return {subject + "no leader", names(item.nodes) + ", with the only replica"};
    return {subject + "no leader", or_else(item.nodes, "a broker") +
                                       ", with the last in-sync or eligible replica, or for an unclean election"};
  }

  [[nodiscard]] Words below_min_isr(const Pending& item) const {
    const auto is_too_small = [](const ReplicaSet& set) { return std::ssize(set.replicas) < set.min_isr; };
    return {partitions_text(item) + (item.partitions == 1 ? " has" : " have") +
                " fewer in-sync replicas than min.insync.replicas",
            std::ranges::any_of(state_.partitions.sets, is_too_small)
                ? "more replicas or a lower minimum, because the minimum exceeds the replication factor"
                : names(item.nodes) + " to rejoin the ISR"};
  }

  [[nodiscard]] Words replicas(const Pending& item) const {
    if (item.nodes.empty()) return {"replicas are being recovered", "their logs to be loaded or copied"};
    const bool has_lost_metadata = std::ranges::count(measures_.events, Kind::kMetadataLost, &Entry::kind) > 0;
    const Words result = by_node(item.nodes, [&](NodeId node) -> Words {
      if (is_down(node)) return {"outside", "a reassignment of the replicas of {}, which the cluster no longer has"};
      if (waits_.failed_directories.contains(node)) {
        return {"outside", "an operator to replace the failed log directory of {}; the other directories are intact"};
      }
      if (has_lost_metadata && measures_.coordination == cluster::Coordination::kMigration) {
        return {"outside",
                "{} to catch up or, if the lost metadata included its return to the ISR, for a restart of "
                "the partition leaders, during which a partition without another in-sync replica is offline"};
      }
      return {"outside", "{} to fetch from the leaders and catch up"};
    });
    return {result.text + " the ISR of " + partitions_text(item), result.waits_for};
  }

  [[nodiscard]] Words clients(Pending& item, Kind event, const char* anyone, const char* verb) const {
    std::set<std::string> subjects;
    for (const Entry& entry : measures_.events) {
      if (entry.kind != event || !entry.open) continue;
      add_distinct(item.reasons, entry.reasons);
      if (entry.client) subjects.insert(who(measures_.data.clients, *entry.client));
    }
    if (subjects.empty()) subjects.insert(anyone);
    using enum Pending::Kind;
    std::string wait = "a retry that succeeds";
    if (event == Kind::kChangesStood) {
      if (has_item(kNoController)) wait = "an active controller";
    } else if (has_item(kOffline) || has_item(kMinIsr) || has_item(kAcksAll)) {
      wait = event == Kind::kCommitsUnavailable ? "their partition of __consumer_offsets"
                                                : "the partitions to become available";
    } else if (std::ranges::count(item.reasons, line(kraft::Error::kUnreleasedInstanceId), &Reason::error) > 0) {
      wait = "their restart after the former session has expired, because that error is fatal";
    } else if (item.has_stranded_clients() && state_.lasting_faults.empty()) {
      return {fmt::format("{} cannot {} until they are restarted", fmt::join(subjects, " and "), verb),
              "that restart, or for a broker of their last Metadata response"};
    }
    return {fmt::format("{} cannot {}", fmt::join(subjects, " and "), verb), wait};
  }

  [[nodiscard]] Words operation() const {
    for (const Entry& entry : measures_.events) {
      if (!entry.open || entry.nodes.empty()) continue;
      if (entry.kind == Kind::kDeletionWaiting)
        return {"a topic is still marked for deletion", names(entry.nodes) + " to delete its replicas"};
      if (entry.kind == Kind::kReassignment)
        return {"a reassignment is incomplete", names(entry.nodes) + " to join the ISR"};
    }
    const auto is_reassigning = [](const Entry& entry) {
      return entry.kind == Kind::kReassignment && entry.open && entry.count > 0;
    };
    if (std::ranges::any_of(measures_.events, is_reassigning))
      return {"a reassignment is incomplete", "the controller"};
    return {"a metadata operation is incomplete", "the controller"};
  }

  const FinalState& state_;
  const NodeWaits& waits_;
  const Measures& measures_;
};

/// Its causes are the events that are still open, the last exit of each missing node, and the first fault in effect on
/// any other node.
Entry degraded_event(const FinalState& state, const NodeWaits& waits, const Measures& measures) {
  Entry event{.at = measures.end,
              .kind = Kind::kDegradedEnd,
              .text = "the cluster is degraded at the end: " + degraded_text(state.degraded),
              .count = 1,
              .visibility = {.state = Visibility::State::kHidden}};
  std::set<std::size_t> faults;
  std::set<NodeId> explained;
  for (const Pending& item : state.degraded) {
    add_distinct(event.reasons, item.reasons);
    if (item.is_missing_node()) event.nodes.insert(event.nodes.end(), item.nodes.begin(), item.nodes.end());
  }
  event.nodes = ascending(std::move(event.nodes));
  std::set<NodeId> unexplained(event.nodes.begin(), event.nodes.end());
  for (std::size_t i = measures.events.size(); i-- > 0;) {
    const Entry& entry = measures.events[i];
    bool is_cause = entry.open;
    const auto terminates = [&](std::size_t fault) { return waits.terminations.contains(fault); };
    if (entry.kind == Kind::kProcessEnded ||
        (entry.kind == Kind::kFault && std::ranges::any_of(entry.faults, terminates))) {
      for (const NodeId node : entry.nodes) is_cause = unexplained.erase(node) > 0 || is_cause;
    }
    if (!is_cause) continue;
    faults.insert(entry.faults.begin(), entry.faults.end());
    event.obstructions.insert(event.obstructions.begin(), i);
    event.cause = i;
  }
  for (const std::size_t fault : faults)
    explained.insert(measures.faults[fault].nodes.begin(), measures.faults[fault].nodes.end());
  for (const std::int64_t lasting : state.lasting_faults) {
    const auto fault = static_cast<std::size_t>(lasting);
    for (const NodeId node : measures.faults[fault].nodes) {
      if (explained.insert(node).second) faults.insert(fault);
    }
  }

  event.faults.assign(faults.begin(), faults.end());
  return event;
}

}  // namespace
}  // namespace final_wording

std::string degraded_text(const std::vector<Pending>& items) {
  return fmt::format("{}", fmt::join(std::views::transform(items, &Pending::text), "; "));
}

std::string final_state_summary(const Measures& measures) {
  if (!measures.final_state) return "unknown";
  return measures.ends_degraded() ? "degraded: " + degraded_text(measures.final_state->degraded) : "healthy";
}

void narrate_final_state(FinalState state, const NodeWaits& waits, Measures& measures) {
  const final_wording::Writer writer(state, waits, measures);
  for (Pending& item : state.degraded) {
    final_wording::Words words = writer.words(item);
    item.text = std::move(words.text);
    item.waits_for = std::move(words.waits_for);
  }
  if (!state.degraded.empty()) {
    Entry event = final_wording::degraded_event(state, waits, measures);
    if (!measures.events.empty()) event.at = std::max(event.at, measures.events.back().at);
    measures.events.push_back(std::move(event));
    // The summary already has the outages that last until the end.
    if (std::ranges::all_of(measures.missed, [](const Missed& outage) { return outage.to.has_value(); })) {
      measures.summary += "; at the end, " + state.degraded.front().text;
    }
  }
  measures.final_state = std::move(state);
}

}  // namespace kraftsim::measure
