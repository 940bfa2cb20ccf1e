// What the events of a run mean for a root-cause analysis: which of them are symptoms, and how severe.
// An event that a harm metric measures is classified by that metric, so a new metric needs no entry here.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/gaps/subject.hpp"
#include "sim/observe/measure/kinds.hpp"

namespace kraftsim::measure {

/// The most severe first.
enum class Severity : std::uint8_t {
  kLoss,
  kBlockedMigration,
  kOutage,       // it has a duration
  kNodeFailure,  // a node cannot do its work, which can lead to the following ones
  kDisruption,   // an outage that is counted, and not timed
  kError,
  kRecovery,
  kChange,  // of a leader or an ISR
};

/// A kind of event that can be the symptom of a run.
struct Symptom {
  Kind event;
  Severity severity;
};
/// Each kind once, by severity, and then from the control plane to the clients, so that a cause precedes its
/// consequences. Faults, operations, and events that only end something are not symptoms.
[[nodiscard]] std::vector<Symptom> symptoms();
[[nodiscard]] bool has_severity(Kind event, Severity severity);

/// The subject of the event's harm metric; none if it has no such metric.
[[nodiscard]] std::optional<Subject> subject_of(Kind event);
/// Whether the subject depends on the leaders and replicas of partitions, and not directly on the controller.
[[nodiscard]] bool depends_on_partitions(std::optional<Subject> subject);
/// A request of an administrator, or a step of a migration.
[[nodiscard]] bool is_operation(Kind event);

/// By its name, such as "controller_lost". Throws std::invalid_argument.
[[nodiscard]] Kind kind_named(const std::string& name);

}  // namespace kraftsim::measure
