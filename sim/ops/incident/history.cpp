// Epochs decide who the leader is, not the order of lines. A standby controller replays old records when it restarts
// or resumes, so its lines count only while the active controller's log is missing.
#include "sim/ops/incident/history.hpp"

#include <fmt/format.h>

namespace kraftsim::incident {
namespace {

using enum EventType;

class TermFinder {
 public:
  TermFinder(const Logs& logs, std::optional<std::string>& conflict) : logs_(logs), conflict_(conflict) {}

  /// `is_election`: the line is the winner's own, and so gives the time.
  Term& claim(const Event& event, Node leader, std::int32_t epoch, bool is_election) {
    Claim& known =
        claims_.try_emplace(epoch, Claim{{leader, epoch, event.at, event.source}, is_election}).first->second;
    if (known.term.leader != leader && !conflict_) {
      conflict_ = fmt::format("{} and {} name different leaders of epoch {}", logs_.cite(known.term.source),
                              logs_.cite(event.source), epoch);
    }
    if (is_election && !known.is_witnessed) known = {{leader, epoch, event.at, event.source}, true};
    return known.term;
  }

  /// The first term began before the logs unless they have its election, or an earlier epoch.
  [[nodiscard]] Terms finish(std::int64_t lowest_epoch) const {
    Terms terms;
    for (const auto& [epoch, claim] : claims_) {
      Term term = claim.term;
      if (terms.empty() && !claim.is_witnessed && lowest_epoch >= epoch) term.elected.reset();
      if (!terms.empty()) term.elected = std::max(term.elected, terms.back().elected);
      terms.push_back(term);
    }
    return terms;
  }

 private:
  struct Claim {
    Term term;
    bool is_witnessed;
  };
  const Logs& logs_;
  std::optional<std::string>& conflict_;
  std::map<std::int32_t, Claim> claims_;
};

Terms quorum_terms(const Logs& logs, std::optional<std::string>& conflict) {
  TermFinder finder(logs, conflict);
  std::int64_t lowest_epoch = kNever;
  for (const Event& event : logs.events) {
    if (is(event, kLeader, kResigned)) finder.claim(event, event.node, event.epoch, is(event, kLeader));
    if (is(event, kActive)) finder.claim(event, event.node, event.epoch, true).active = &event;
    if (is(event, kFollower, kLeaderKnown)) finder.claim(event, event.peer(), event.epoch, false);
    if (is(event, kCandidate, kVoteGranted, kVoteRefused, kNoLeader) && event.detail == 0)
      lowest_epoch = std::min<std::int64_t>(lowest_epoch, event.epoch - 1);
  }
  Terms terms = finder.finish(lowest_epoch);
  // A broker can report an older leader, and then learn of one whose election precedes the logs of all voters.
  const auto is_of_election = [&](const Event& event) {
    return is(event, kLeader, kActive, kCandidate, kVoteGranted, kVoteRefused, kFollower, kLeaderKnown, kNoLeader) &&
           logs.nodes.at(event.node).is_voter &&
           (event.epoch < terms[1].epoch || (event.epoch == terms[1].epoch && !is(event, kFollower, kLeaderKnown)));
  };
  const auto would_be_logged = [&](const Term& term) {
    const auto is_witness = [&](const auto& each) {
      const auto& [node, log] = each;
      return log.is_voter && node != terms.front().leader &&
             (log.is_quiet || log.server_log_from.value_or(kNever) < term.elected);
    };
    const NodeLog& winner = logs.nodes.at(term.leader);
    return (winner.is_quiet || winner.server_log_from) && std::ranges::any_of(logs.nodes, is_witness);
  };
  while (terms.size() > 1 && would_be_logged(terms[1]) && first_event(logs, 0, kNever, is_of_election) == nullptr)
    terms.erase(terms.begin())->elected.reset();
  return terms;
}

Terms controller_terms(const Logs& logs, std::optional<std::string>& conflict) {
  TermFinder finder(logs, conflict);
  for (const Event& event : logs.events) {
    if (is(event, kControllerElected)) finder.claim(event, event.node, event.epoch, true);
    if (is(event, kControllerReady)) finder.claim(event, event.node, event.epoch, true).active = &event;
    // During a migration, KRaft controllers send these requests too.
    if (is(event, kControllerKnown) && !logs.nodes.at(event.peer()).is_voter)
      finder.claim(event, event.peer(), event.epoch, false);
  }
  return finder.finish(kNever);
}

/// No line states the epoch of a leader that was elected before the logs begin, so it is 0.
Terms ensemble_terms(const Logs& logs, std::optional<std::string>& conflict) {
  TermFinder finder(logs, conflict);
  std::map<Node, const Event*> leading;
  std::map<Node, bool> has_looked;
  std::optional<Term> initial;
  Millis first_loss = kNever;
  for (const Event& event : logs.events) {
    if (is(event, kLeaderLost)) first_loss = std::min(first_loss, event.at);
    if (is(event, kLeading)) leading[event.node] = &event;
    if (is(event, kLooking, kLeading, kFollowing, kStarting)) has_looked[event.node] = true;
    if (is(event, kEnsembleEstablished)) {
      const Event* const elected = leading[event.node];
      const auto epoch = static_cast<std::int32_t>(event.value >> 32);
      finder.claim(elected != nullptr ? *elected : event, event.node, epoch, true).active = &event;
    }
    if (!initial && is(event, kFollowerLost, kQuorumLost, kSessionExpiring) && !has_looked[event.node])
      initial = Term{.leader = event.node, .source = event.source};
    if (!initial && is(event, kWasLeading) && leading.empty() && !has_looked[event.peer()] &&
        event.at < first_loss + kSecond / 5)
      initial = Term{.leader = event.peer(), .source = event.source};
  }
  Terms terms = finder.finish(kNever);
  if (initial) terms.insert(terms.begin(), *initial);
  if (initial || (!terms.empty() && has_looked.size() < 2)) return terms;

  // Otherwise it is the only server that did not lose its leader, if the others did.
  const Event* const lost = first_event(logs, 0, terms.empty() ? kNever : terms.front().elected.value_or(0),
                                        [](const Event& event) { return is(event, kLeaderLost); });
  std::vector<Node> others;
  for (const auto& [node, log] : logs.nodes) {
    const auto lost_leader = [id = node](const Event& event) { return event.node == id && is(event, kLeaderLost); };
    if (lost != nullptr && node.is_zookeeper &&
        first_event(logs, lost->at, lost->at + 5 * kSecond, lost_leader) == nullptr)
      others.push_back(node);
  }
  if (others.size() == 1) terms.insert(terms.begin(), Term{.leader = others.front(), .source = lost->source});
  return terms;
}

class MembershipFinder {
 public:
  MembershipFinder(const Logs& logs, History& history) : logs_(logs), history_(history) {}

  void add(const Event& event) {
    using enum Absence::Reason;
    if (is(event, kSignalled, kShuttingDown)) is_stopping_[event.node] = true;
    if (is(event, kShutdownRequested)) is_stopping_[event.peer()] = true;
    if (is(event, kStarting, kReady)) is_starting_[event.node] = is(event, kStarting);
    if (is(event, kSessionEstablished, kSessionTimeout, kSessionLost) && event.value != 0)
      history_.session_owners[event.value] = event.node;
    if (is(event, kFencing, kUnfencing, kShutdownGranted, kBrokerAdded, kBrokerDeleted, kSessionExpiring) &&
        !takes_effect(event)) {
      if (is(event, kFencing, kSessionExpiring)) history_.disbelieved.push_back(&event);
    } else if (is(event, kFencing, kShutdownGranted)) {
      leave(event.peer(), event, is(event, kFencing) ? kExpired : kShutdown);
    } else if (is(event, kBrokerDeleted)) {
      deregister(event.peer(), event);
    } else if (is(event, kUnfencing, kBrokerAdded)) {
      come_back(event.peer(), event);
    } else if (is(event, kFenceReplayed, kUnfenceReplayed) && is_only_witness(event)) {
      is(event, kFenceReplayed) ? leave(event.peer(), event, kUnknown) : come_back(event.peer(), event);
    } else if (is(event, kControllerElected)) {
      check_previous_controller(event);
    } else if (is(event, kSessionExpiring)) {
      history_.expired_sessions.push_back(&event);
    }
  }

 private:
  /// A leader that has lost its majority finds out within a few seconds.
  [[nodiscard]] bool takes_effect(const Event& claim) const {
    const Terms& terms =
        is(claim, kBrokerAdded, kBrokerDeleted) ? history_.zookeeper_controllers : history_.quorum_of(claim.node);
    if (terms.is_other(claim.node, claim.at)) return false;
    if (!is(claim, kFencing, kSessionExpiring)) return true;
    const Event* const next = first_event(logs_, claim.at, claim.at + 3 * kSecond, [&](const Event& event) {
      return event.node == claim.node ? is(event, kMajorityLost, kQuorumLost)
                                      : is(event, kFenceReplayed) && event.peer() == claim.peer();
    });
    return next == nullptr || is(*next, kFenceReplayed);
  }

  [[nodiscard]] bool is_only_witness(const Event& replay) {
    const Term* const term = history_.quorum.at_time(replay.at);
    if (is_starting_[replay.node] || (term != nullptr && logs_.nodes.at(term->leader).controller_log_from))
      return false;
    const auto is_own_decision = [&](const Event& event) {
      return event.node == replay.node && is(event, kFencing, kUnfencing);
    };
    if (first_event(logs_, replay.at - kSecond, replay.at, is_own_decision) != nullptr) return false;
    return witnesses_.try_emplace(term != nullptr ? term->epoch : 0, replay.node).first->second == replay.node;
  }

  /// No line reports that the previous controller's registration is gone; the new one merely does not list it.
  void check_previous_controller(const Event& election) {
    const Term* const previous = history_.zookeeper_controllers.at_time(election.at - 1);
    bool has_list = false;
    for (const Event& event : events_between(logs_, election.at, election.at + kMinute)) {
      if (event.node != election.node) continue;
      if (is(event, kControllerReady)) break;
      if (!is(event, kBrokerLive)) continue;
      has_list = true;
      if (previous != nullptr && event.peer() == previous->leader) return;
    }
    if (has_list && previous != nullptr) deregister(previous->leader, election);
  }

  void deregister(Node broker, const Event& event) {
    leave(broker, event, is_stopping_[broker] ? Absence::Reason::kShutdown : Absence::Reason::kExpired);
  }

  void leave(Node broker, const Event& event, Absence::Reason reason) {
    if (open_.try_emplace(broker, history_.absences.size()).second)
      history_.absences.push_back({broker, reason, &event});
  }

  void come_back(Node broker, const Event& event) {
    is_stopping_[broker] = false;
    if (const auto open = open_.find(broker); open != open_.end()) {
      history_.absences[open->second].returned = &event;
      open_.erase(open);
    } else if (event.at > back_at_[broker] + 5 * kSecond) {  // a grant is repeated until its record is committed
      history_.absences.push_back({.broker = broker, .returned = &event});
    }
    back_at_[broker] = event.at;
  }

  const Logs& logs_;
  History& history_;
  std::map<Node, std::size_t> open_;
  std::map<Node, Millis> back_at_;
  std::map<Node, bool> is_stopping_;
  std::map<Node, bool> is_starting_;
  std::map<std::int32_t, Node> witnesses_;  // by epoch
};

}  // namespace

const Term* Terms::at_time(Millis time) const {
  const auto next =
      std::ranges::upper_bound(*this, time, {}, [](const Term& term) { return term.elected.value_or(-kNever); });
  return next == begin() ? nullptr : &*std::prev(next);
}

bool Terms::is_other(Node node, Millis time) const {
  const Term* const term = at_time(time);
  return term != nullptr && term->leader != node;
}

History::History(const Logs& logs) {
  if (const auto& lines = logs.different_cluster_ids)
    conflict = fmt::format("{} and {} have different cluster ids", logs.cite(lines->first), logs.cite(lines->second));
  quorum = quorum_terms(logs, conflict);
  zookeeper_controllers = controller_terms(logs, conflict);
  ensemble = ensemble_terms(logs, conflict);
  MembershipFinder finder(logs, *this);
  for (const Event& event : logs.events) finder.add(event);
}

bool History::was_replaced(Node node, Millis from, Millis to) const {
  const Terms& terms = quorum_of(node);
  return terms.at_time(from) != nullptr && !terms.is_other(node, from) && terms.is_other(node, to);
}

bool is_unclean_election(const Logs& logs, const History& history, const Event& event) {
  if (!is(event, kUncleanElection)) return false;
  if (event.detail == 0) return !history.quorum.is_other(event.node, event.at);
  const auto is_decision = [](const Event& other) { return is(other, kUncleanElection) && other.detail == 0; };
  return first_event(logs, event.at - kMinute, event.at + kMinute, is_decision) == nullptr;
}

Node History::controller_at(Millis time) const {
  const Term* const kraft = quorum.at_time(time);
  const Term* const term = kraft != nullptr ? kraft : zookeeper_controllers.at_time(time);
  return term != nullptr ? term->leader : Node{};
}

}  // namespace kraftsim::incident
