// Derives the counts from the steps and the native controller's outcomes.
#include "tests/differential/coverage.hpp"

#include <fmt/format.h>

namespace kraft::differential {

void Coverage::count_errors(const std::string& api, const Type& type, const void* value) {
  if (type.kind == Type::Kind::kError && *static_cast<const Error*>(value) != Error::kNone) {
    add("error", api + "/" + line(*static_cast<const Error*>(value)));
  }
  for (const Field& field : type.fields) count_errors(api, *field.type, field.in(value));
  for (std::size_t i = 0; type.element != nullptr && i < type.size(value); ++i) {
    count_errors(api, *type.element, type.at(value, i));
  }
}

void Coverage::count(const Step& step, const Outcome& outcome) {
  if (step.kind == Step::Kind::kRequest) {
    ++requests_;
    const std::string api(node::api_name(step.request));
    add("request", api);
    const AnyMessage response = any(*outcome.response);
    count_errors(api, *response.type, response.value);
  } else {
    add("event", step.kind == Step::Kind::kWait ? "wait" : "restart");
  }
  for (const MetadataRecord& record : outcome.records) {
    add("record", any(record).message->name);
    const auto* registration = get_if<BrokerRegistrationChangeRecord>(&record);
    if (registration != nullptr && step.kind == Step::Kind::kWait) add("event", "session-expired");
    if (registration != nullptr && registration->in_controlled_shutdown != 0) add("event", "controlled-shutdown");
    if (registration != nullptr && !registration->log_dirs.empty()) add("event", "directory-failed");
    const auto* change = get_if<PartitionChangeRecord>(&record);
    if (change == nullptr) continue;
    if (change->leader_recovery_state == kRecovering) add("event", "unclean-election");
    if (change->eligible_leader_replicas) add("event", "elr-changed");
    if (change->leader == kNoLeader) add("event", "leader-lost");
    const bool ends_adding = change->adding_replicas && change->adding_replicas->empty();
    if (ends_adding && step.as<AlterPartitionRequest>() != nullptr) add("event", "reassignment-completed");
  }
}

std::string Coverage::text() const {
  std::string text;
  for (const auto& [group, counts] : counts_) {
    for (const auto& [name, count] : counts) text += fmt::format("{:<11}{:<62}{:>7}\n", group, name, count);
  }
  return text;
}

}  // namespace kraft::differential
