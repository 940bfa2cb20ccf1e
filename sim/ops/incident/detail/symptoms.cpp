// A timer runs from the last contact, which precedes the fault by up to one period of the exchange: a fetch's maximum
// wait, a heartbeat interval, or a ping interval. That gives the range in which the fault began.
#include "sim/ops/incident/detail/symptoms.hpp"

#include <fmt/format.h>

#include "sim/model/spec/fault_words.hpp"

namespace kraftsim::incident {
namespace {

using enum EventType;
using enum Symptom::Kind;

constexpr Millis kFetchWait = 500;
constexpr Millis kShortestStall = 1500;  // a request that is cancelled earlier was not waiting for a silent peer

/// A faster node may have elected a successor just before.
Node leader_for(const Event& event, const Logs& logs, const History& history) {
  const Term* const term = history.quorum_of(event.node).at_time(event.at - kSecond);
  const Node unknown{.is_zookeeper = event.node.is_zookeeper};
  if (term == nullptr || term->leader == event.node) return unknown;
  // Only the log of a ZooKeeper leader states its election, so the term can have an unknown successor.
  const auto follows = [&](const Event& each) { return each.node == term->leader && is(each, kFollowing); };
  const bool has_ended =
      event.node.is_zookeeper && first_event(logs, term->elected.value_or(0), event.at, follows) != nullptr;
  return has_ended ? unknown : term->leader;
}

std::optional<Symptom> symptom_of(const Event& event, const Logs& logs, const History& history,
                                  const Timeouts& timeouts) {
  const auto timer = [&](Node subject, Millis length, Millis period, Symptom::Kind kind, bool has_consequence) {
    return Symptom{.event = &event,
                   .subject = subject,
                   .earliest = event.at - length,
                   .latest = event.at - length + period,
                   .kind = kind,
                   .has_consequence = has_consequence};
  };
  const auto untimed = [&](Node subject, Symptom::Kind kind, Millis before = 0) {
    return Symptom{.event = &event, .subject = subject, .latest = event.at - before, .kind = kind};
  };
  const Node ensemble{.is_zookeeper = true};
  if (is(event, kDisconnected)) return untimed(event.peer(), kClosed);
  if (is(event, kConnectFailed)) return untimed(event.peer(), event.failure == Failure::kTimeout ? kTimeout : kRefused);
  if (is(event, kRequestTimeout, kConnectTimeout)) return untimed(event.peer(), kTimeout, event.value);
  if (is(event, kElectionTimeout)) return untimed(ensemble, kTimeout);
  if (is(event, kRequestCancelled) && event.value >= std::min<Millis>(kShortestStall, event.epoch)) {
    Symptom symptom =
        timer(event.peer(), event.value, kFetchWait, kTimeout, event.is_of_fetcher && event.value >= event.epoch);
    if (event.detail == 0) symptom.earliest = -kNever;        // only fetches are sent without interruption
    symptom.overdue = event.value - 2 * Millis{event.epoch};  // an idle thread polls for as long as one timeout
    return symptom;
  }
  if (is(event, kFetchTimeout))
    return timer(leader_for(event, logs, history), timeouts.fetch, kFetchWait, kTimeout, true);
  if (is(event, kMajorityLost)) return timer({}, event.value, kFetchWait, kTimeout, true);
  if (is(event, kSessionTimeout)) {
    Symptom symptom = timer(ensemble, event.epoch, timeouts.zookeeper_session / 3, kTimeout, false);
    symptom.overdue = event.epoch - 2 * timeouts.zookeeper_session / 3;
    return symptom;
  }
  if (is(event, kLeaderLost)) {
    if (event.failure != Failure::kTimeout) return untimed(leader_for(event, logs, history), kClosed);
    return timer(leader_for(event, logs, history), timeouts.sync, timeouts.tick / 2, kTimeout, true);
  }
  if (is(event, kQuorumLost))
    return timer(ensemble, timeouts.sync + timeouts.tick, timeouts.sync + timeouts.tick, kTimeout, true);
  if (is(event, kFollowerLost))
    return timer(event.peer(), timeouts.sync + timeouts.tick, timeouts.sync + timeouts.tick, kExpiry, false);
  if (is(event, kIsrShrinkProposed))
    return timer(event.peer(), 3 * timeouts.replica_lag / 2, timeouts.replica_lag / 2 + kFetchWait, kExpiry, true);
  return std::nullopt;
}

}  // namespace

std::deque<Symptom> find_symptoms(const Logs& logs, const History& history, const Timeouts& timeouts) {
  std::deque<Symptom> symptoms;
  for (const Event& event : logs.events) {
    const std::optional<Symptom> symptom = symptom_of(event, logs, history, timeouts);
    if (symptom && symptom->subject != event.node) symptoms.push_back(*symptom);
  }
  const auto add_expiry = [&](const Event& event, Node broker) {
    const bool is_kraft = is(event, kFencing);
    const Millis session = is_kraft ? timeouts.broker_session : timeouts.zookeeper_session;
    const bool is_own = event.node == broker;  // the timer was paused with the broker
    const bool may_have_stopped = is(event, kBrokerDeleted, kControllerElected) && !is_covered(logs, broker, event.at);
    symptoms.push_back(
        {.event = &event,
         .subject = broker,
         .earliest = is_own ? -kNever : event.at - session - (is_kraft ? session / 8 : timeouts.tick),
         .latest = may_have_stopped ? event.at : event.at - session + (is_kraft ? timeouts.heartbeat : session / 3),
         .kind = kExpiry,
         .has_consequence = true});
  };
  for (const Absence& absence : history.absences) {
    if (absence.reason == Absence::Reason::kExpired) add_expiry(*absence.left, absence.broker);
  }
  for (const Event* const expiry : history.expired_sessions) {
    const auto owner = history.session_owners.find(expiry->value);
    if (owner == history.session_owners.end()) continue;
    const auto is_replacement = [&](const Event& event) {
      return event.node == owner->second && is(event, kSessionEstablished) && event.value != expiry->value;
    };
    if (first_event(logs, expiry->at - 2 * Millis{expiry->epoch}, expiry->at, is_replacement) == nullptr)
      add_expiry(*expiry, owner->second);
  }
  // A period can be configured to be longer than its timeout.
  for (Symptom& symptom : symptoms) symptom.latest = std::min(symptom.latest, symptom.seen());
  std::ranges::sort(symptoms, {}, [](const Symptom& each) {
    return std::tuple(each.seen(), each.event->source, each.subject, each.kind);
  });
  return symptoms;
}

std::string length_text(Millis length) { return cluster::about(std::chrono::milliseconds(length)); }

std::string symptom_text(const Logs& logs, const Symptom& symptom) {
  const Event& event = *symptom.event;
  const std::string subject = node_name(logs, symptom.subject);
  const auto said = [&](const std::string& what) { return node_name(logs, event.node) + " " + what; };
  if (symptom.kind == kClosed) return said("loses its connection to " + subject);
  if (is(event, kConnectFailed, kConnectTimeout)) return said("cannot connect to " + subject);
  if (is(event, kRequestCancelled))
    return said(fmt::format("cancels a request to {} after {}", subject, length_text(event.value)));
  if (is(event, kSessionTimeout))
    return said(fmt::format("has had no response from ZooKeeper for {}", length_text(event.epoch)));
  if (is(event, kFetchTimeout)) return said("reaches its fetch timeout");
  if (is(event, kMajorityLost, kQuorumLost)) return said("has lost contact with a majority");
  if (is(event, kElectionTimeout)) return said("has no response in a leader election");
  if (is(event, kFollowerLost)) return said("disconnects its follower, " + subject);
  if (is(event, kIsrShrinkProposed)) return said(fmt::format("removes {} from an ISR", subject));
  if (is(event, kBrokerDeleted, kControllerElected))
    return said(fmt::format("finds that {} is not registered", subject));
  if (symptom.kind == kExpiry) return said(fmt::format("reports that the session of {} has expired", subject));
  return said("times out waiting for " + subject);
}

}  // namespace kraftsim::incident
