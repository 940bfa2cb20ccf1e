// The symptoms are the events of the harm metrics, and those of a table for events that no such metric classifies.
#include "sim/observe/measure/catalogue/events.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>
#include <vector>

#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/support/suggest.hpp"

namespace kraftsim::measure {
namespace {

Severity severity_of_harm(const Metric& harm) {
  if (harm.role == Role::kLoss) return Severity::kLoss;
  if (harm.role == Role::kRecovery) return Severity::kRecovery;
  return harm.is_outage_duration() ? Severity::kOutage : Severity::kDisruption;
}

}  // namespace

std::vector<Symptom> symptoms() {
  using enum Severity;
  std::vector<Symptom> rows{
      {Kind::kMoveEnded, kBlockedMigration},
      {Kind::kMoveStuck, kBlockedMigration},
      {Kind::kMoveStood, kBlockedMigration},
      {Kind::kVoterBehind, kNodeFailure},
      {Kind::kIncompatibleNode, kNodeFailure},
      {Kind::kCrashLoop, kNodeFailure},
      {Kind::kStartLimitReached, kNodeFailure},
      {Kind::kProbeFailed, kNodeFailure},
      {Kind::kSessionsExpired, kNodeFailure},
      {Kind::kClientsSlow, kDisruption},
      {Kind::kProcessEnded, kError},
      {Kind::kChangesHung, kError},
      {Kind::kRegistrationFailed, kError},
      {Kind::kUncleanElection, kError},
      {Kind::kController, kChange},
      {Kind::kEnsembleLeader, kChange},
      {Kind::kIsrShrunk, kChange},
  };
  Metrics harms = harm_metrics();
  std::ranges::stable_sort(harms, {}, &Metric::subject);
  for (const Metric* harm : harms) {
    if (!harm->event || metric_of(*harm->event) != harm) continue;
    if (std::ranges::count(rows, *harm->event, &Symptom::event) == 0)
      rows.push_back({*harm->event, severity_of_harm(*harm)});
  }
  std::ranges::stable_sort(rows, {}, &Symptom::severity);
  return rows;
}

bool has_severity(Kind event, Severity severity) {
  return std::ranges::any_of(symptoms(),
                             [&](const Symptom& each) { return each.event == event && each.severity == severity; });
}

std::optional<Subject> subject_of(Kind event) {
  if (event == Kind::kClientsSlow) return Subject::kClients;  // its metrics are the latencies
  const Metric* const metric = metric_of(event);
  return metric != nullptr ? std::optional(metric->subject) : std::nullopt;
}

bool depends_on_partitions(std::optional<Subject> subject) {
  using enum Subject;
  return subject == kPartitions || subject == kClients || subject == kRecords || subject == kRollingRestarts;
}

bool is_operation(Kind event) {
  using enum Kind;
  return event == kVotersChange || event == kAdminChange || event == kPartitionChange || event == kMove;
}

Kind kind_named(const std::string& name) {
  std::vector<std::string> names;
  for (int i = 0; i < kKinds; ++i) {
    const auto kind = static_cast<Kind>(i);
    if (names.emplace_back(line(kind)) == name) return kind;
  }
  const std::string meant = scenario::nearest(name, names);
  throw std::invalid_argument(fmt::format("unknown event type '{}'{}; expected one of: {}", name,
                                          meant.empty() ? "" : " (did you mean " + meant + "?)",
                                          fmt::join(names, ", ")));
}

}  // namespace kraftsim::measure
