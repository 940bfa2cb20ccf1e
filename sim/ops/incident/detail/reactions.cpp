// The first line that reports an act counts as its cause.
#include "sim/ops/incident/detail/reactions.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;

/// Identifies something that one node does and others react to.
struct Act {
  EventType type;
  std::int32_t id;
  std::int64_t number;
  friend auto operator<=>(const Act&, const Act&) = default;
};

std::optional<Act> act_of(const Event& event) {
  if (is(event, kLeader, kCandidate, kControllerElected)) return Act{event.type, event.node.id, event.epoch};
  if (is(event, kRegistrationAccepted)) return Act{event.type, event.peer_id, event.value};
  if (is(event, kSessionCreated)) return Act{event.type, kUnknownId, event.value};
  return std::nullopt;
}

std::optional<Act> cause_of(const Event& event) {
  if (is(event, kFollower, kLeaderKnown)) return Act{kLeader, event.peer_id, event.epoch};
  if (is(event, kVoteGranted, kVoteRefused) && event.detail == 0) return Act{kCandidate, event.peer_id, event.epoch};
  if (is(event, kControllerKnown)) return Act{kControllerElected, event.peer_id, event.epoch};
  if (is(event, kRegistered)) return Act{kRegistrationAccepted, event.node.id, event.value};
  if (is(event, kSessionEstablished)) return Act{kSessionCreated, kUnknownId, event.value};
  return std::nullopt;
}

}  // namespace

void for_each_reaction(const Logs& logs, const std::function<void(const Event&, const Event&)>& visit) {
  std::map<Act, const Event*> acts;
  for (const Event& event : logs.events) {
    if (const std::optional<Act> act = act_of(event)) acts.emplace(*act, &event);
  }
  for (const Event& event : logs.events) {
    const std::optional<Act> cause = cause_of(event);
    const auto found = cause ? acts.find(*cause) : acts.end();
    if (found != acts.end() && found->second->node != event.node) visit(*found->second, event);
  }
}

}  // namespace kraftsim::incident
