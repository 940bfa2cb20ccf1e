// The steps go from the strongest evidence to the weakest, so a weak symptom counts only if nothing explains it.
#include "sim/ops/incident/faults.hpp"

#include <array>
#include <set>

#include "sim/ops/incident/detail/inference.hpp"

namespace kraftsim::incident {

std::string line(FaultType type) {
  constexpr std::array kNames{"crash", "stop", "pause", "partition", "bad_link", "stall_disk"};
  return kNames.at(static_cast<std::size_t>(type));
}

Explanation InferredFault::likeliest() const {
  const auto first = std::ranges::find_if(explanations, [](const Explanation& each) { return !each.contradiction; });
  return first != explanations.end() ? *first : Explanation{.type = types.front()};
}

void Inference::explain(Node node, Millis from, Millis to) {
  const bool has_quorum_role = is_coordinator(logs, node);
  const bool leads = has_quorum_role && !history.quorum_of(node).is_other(node, from);
  for (Symptom& symptom : symptoms_between(from, std::min(to, kNever) + timeouts.longest())) {
    // An expiry is late by the failover, because a new leader restarts all sessions.
    const Millis began = symptom.earliest > -kNever ? symptom.earliest : symptom.latest - 2 * timeouts.fetch;
    if (began > to && symptom.seen() > to + kSecond) continue;
    // If the node had been back for a whole replica.lag.time.max.ms, the follower lags for another reason.
    if (is(*symptom.event, EventType::kIsrShrinkProposed) && symptom.latest > to + kSecond) continue;
    const bool is_of_its_quorum =
        has_quorum_role && !symptom.subject.is_known() && symptom.subject.is_zookeeper == node.is_zookeeper;
    // Brokers can lose their sessions for want of a leader.
    const bool lacked_leader =
        leads && symptom.kind == Symptom::Kind::kExpiry && !is(*symptom.event, EventType::kIsrShrinkProposed) &&
        (!is_covered(logs, symptom.subject, kNever) ||
         silence_around(logs, symptom.subject, symptom.seen()).before.value_or(Line{}).at > symptom.latest + kSecond);
    if (symptom.subject == node || (symptom.observer() == node && symptom.kind != Symptom::Kind::kRefused) ||
        is_of_its_quorum || lacked_leader)
      symptom.is_explained = true;
  }
}

void Inference::set_start(InferredFault& fault, const Symptoms& found, const std::optional<Line>& working) const {
  constexpr std::size_t kMostCited = 3;
  constexpr Millis kTimerSlack = 100;
  if (working) fault.earliest = std::min(working->at, fault.latest);
  const Symptom* first = nullptr;
  for (const Symptom* const symptom : found) {
    if (working && symptom->latest < working->at - kSecond) continue;
    if (first == nullptr || symptom->latest < first->latest) first = symptom;
  }
  if (first != nullptr && first->latest <= fault.latest) {
    fault.latest = std::max(first->latest, fault.earliest.value_or(-kNever));
    // A closed connection is noticed at once.
    const Millis earliest =
        first->kind == Symptom::Kind::kClosed ? first->latest - 2 * kTimerSlack : first->earliest - kTimerSlack;
    if (earliest > -kNever) fault.earliest = std::max(earliest, fault.earliest.value_or(earliest));
  }
  fault.at = fault.earliest ? *fault.earliest + (fault.latest - *fault.earliest) / 2 : fault.latest;
  std::set<EventType> cited;
  const auto cite = [&](const Symptom* symptom) {
    if (cited.size() < kMostCited && cited.insert(symptom->event->type).second)
      fault.evidence.push_back({{symptom->seen(), symptom->event->source}, symptom_text(logs, *symptom)});
  };
  if (first != nullptr) cite(first);
  for (const Symptom* const symptom : found) {
    if (symptom->has_consequence || symptom->kind == Symptom::Kind::kRefused) cite(symptom);
  }
}

std::vector<InferredFault> infer_faults(const Logs& logs, const History& history,
                                        const std::map<Node, std::vector<Incarnation>>& incarnations) {
  const Timeouts timeouts(logs);
  Inference inference{logs, history, timeouts, find_symptoms(logs, history, timeouts)};
  infer_exits(inference, incarnations);
  infer_stalls(inference);
  for (InferredFault& fault : inference.faults)
    std::ranges::stable_sort(fault.evidence, {}, [](const Evidence& each) { return each.line.at; });
  std::ranges::stable_sort(inference.faults, {}, &InferredFault::at);
  return std::move(inference.faults);
}

}  // namespace kraftsim::incident
