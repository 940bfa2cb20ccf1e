// A timeout implicates both of its ends. The symptoms that began at about the same time decide between them.
#include <set>

#include "sim/ops/incident/detail/inference.hpp"

namespace kraftsim::incident {

using enum EventType;

std::map<Node, int> Inference::scores_of(const Symptoms& group) const {
  std::map<Node, std::set<Node>> peers;
  std::set<Node> losers;
  for (const Symptom* const symptom : group) {
    const Node subject = symptom->subject;
    if (!symptom->is_session_expiry()) peers[symptom->observer()].insert(subject);
    if (subject.is_known()) peers[subject].insert(symptom->observer());
    if (!symptom->has_consequence) continue;
    // Only a ZooKeeper leader's own log shows whether it kept its role.
    const auto loses_quorum = [&](const Event& event) { return event.node == subject && is(event, kQuorumLost); };
    const bool subject_lost =
        symptom->kind == Symptom::Kind::kExpiry || symptom->is_of_replication() ||
        (subject.is_zookeeper && subject.is_known() &&
         (!has_log(logs, subject) ||
          first_event(logs, symptom->latest, symptom->seen() + kMinute / 2, loses_quorum) != nullptr)) ||
        history.was_replaced(subject, symptom->latest, symptom->seen() + 2 * kSameFault);
    losers.insert(subject_lost ? subject : symptom->observer());
  }
  std::map<Node, int> scores;
  for (const auto& [node, own] : peers)
    scores[node] = 2 * static_cast<int>(own.size()) + (losers.contains(node) ? 1 : 0);
  return scores;
}

bool Inference::blames_observer(const Symptom& symptom) {
  if (!symptom.is_silence()) return false;
  if (symptom.overdue >= kShortestPause) return true;
  Symptoms group;
  for (const Symptom& each : symptoms_between(symptom.latest - kSameFault, symptom.seen() + kSameFault)) {
    if (each.is_explained || !each.is_silence() || each.latest > symptom.latest + kSameFault) continue;
    if (each.subject == symptom.subject && each.observer() != symptom.observer()) return false;
    group.push_back(&each);
  }
  std::map<Node, int> scores = scores_of(group);
  return scores[symptom.observer()] > scores[symptom.subject];
}

std::map<Node, std::vector<const Event*>> find_recoveries(const Logs& logs, const Timeouts& timeouts) {
  std::map<Node, std::vector<const Event*>> found;
  for (const Event& event : logs.events) {
    // A voter that wins no pre-vote returns to the leader that it knew, without having heard from it.
    const auto times_out = [&](const Event& next) { return next.node == event.node && is(next, kFetchTimeout); };
    if (is(event, kFollower) &&
        first_event(logs, event.at, event.at + timeouts.fetch + kSecond / 2, times_out) != nullptr)
      continue;
    if (is(event, kSessionEstablished, kFollower, kLeader, kFollowing, kLeading)) found[event.node].push_back(&event);
    const bool is_of_peer = event.peer() != event.node && is(event, kBrokerAdded, kRegistrationAccepted, kVoteGranted,
                                                             kVoteRefused, kFollower, kHeardFrom);
    if (is_of_peer || is(event, kUnfencing)) found[event.peer()].push_back(&event);
  }
  return found;
}

const Event* Inference::recovery_of(Node node, Millis from, Millis to) const {
  const auto own = recoveries.find(node);
  if (own == recoveries.end()) return nullptr;
  const auto first = std::ranges::lower_bound(own->second, from, {}, &Event::at);
  return first != own->second.end() && (*first)->at <= to ? *first : nullptr;
}

}  // namespace kraftsim::incident
