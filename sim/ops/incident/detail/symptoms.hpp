// Symptoms: lines in which one node shows that it could not reach another, with the period in which that began.
// The observer may be the faulty one, so a symptom does not yet blame its subject.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "sim/ops/incident/history.hpp"

namespace kraftsim::incident {

struct Symptom {
  enum class Kind : std::uint8_t {
    kClosed,   // an open connection was closed, which is also routine
    kRefused,  // nothing listens at the subject's address
    kTimeout,  // the observer's own request or timer timed out
    kExpiry,   // the observer, as a leader, removed the subject
  };
  const Event* event = nullptr;
  Node subject{};  // unknown: the observer's quorum or ensemble as a whole
  Millis earliest = -kNever;
  Millis latest = 0;
  Millis overdue = 0;  // how much later than due the observer's timer fired
  Kind kind{};
  bool has_consequence = false;  // it changed a role or a membership, or held up replication
  bool is_explained = false;

  [[nodiscard]] Node observer() const { return event->node; }
  [[nodiscard]] Millis seen() const { return event->at; }
  [[nodiscard]] bool is_silence() const { return kind >= Kind::kTimeout; }
  /// It concerns the replication of partitions, and not the control plane.
  [[nodiscard]] bool is_of_replication() const {
    return event->is_of_fetcher || is(*event, EventType::kIsrShrinkProposed);
  }
  /// A leader that can expire a session has its majority, so such a symptom never implicates its observer.
  [[nodiscard]] bool is_session_expiry() const {
    return kind == Kind::kExpiry && !is(*event, EventType::kIsrShrinkProposed, EventType::kFollowerLost);
  }
};

/// In order of `seen`.
[[nodiscard]] std::deque<Symptom> find_symptoms(const Logs& logs, const History& history, const Timeouts& timeouts);
/// "controller 1 cancels a request to controller 2 after 2.0 s".
[[nodiscard]] std::string symptom_text(const Logs& logs, const Symptom& symptom);
/// "2.0 s".
[[nodiscard]] std::string length_text(Millis length);

}  // namespace kraftsim::incident
