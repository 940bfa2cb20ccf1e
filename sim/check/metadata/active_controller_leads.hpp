// ActiveControllerLeads: a controller decides only while its node leads, only once it has applied everything up to
// the start of its own epoch, and always on the state that its next record will meet (KAFKA-15345, KAFKA-17333;
// QuorumController).
#pragma once

#include "sim/check/view.hpp"

namespace kraftsim::check {

class ActiveControllerLeads {
 public:
  static constexpr Card kCard{"ActiveControllerLeads",
                              "The active controller is the Raft leader, has applied the first record of its epoch, "
                              "and bases its decisions on every record that it has written.",
                              "KIP-631; KAFKA-15345; KAFKA-13100", kBasic, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kProcess | about::kStanding | about::kImage | about::kActive | about::kWriting;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    // What its thread has not heard yet it cannot act upon; what it appends meanwhile, Raft refuses.
    if (!now.up || !now.active || now.writing || !now.settled) return {};
    const auto is_active = [&](const auto&... but) {
      return failure("n", now.id, " is the active controller in epoch ", now.epoch, but...);
    };
    if (now.role != kraft::raft::Role::kLeader) return is_active(" but its Raft role is ", now.role);
    if (now.image_end <= now.epoch_start) {
      return is_active(", which starts at ", now.epoch_start, ", but its image ends at ", now.image_end);
    }
    if (now.ahead_end == now.next_append || awaits_control_records(step)) return {};
    if (lacks_only_control_records(now)) return {};
    return is_active(" with state as of offset ", now.ahead_end, ", but its next record is at ", now.next_append);
  }

 private:
  /// Kafka's controller gets its offsets from BatchAccumulator, which may hold control records that are not in the log
  /// yet. The Raft client appends those without waiting.
  static bool awaits_control_records(const Step& step) {
    const NodeView& now = *step.after;
    return now.engine == cluster::Engine::kKafka && now.ahead_end > now.next_append && now.wake_at <= step.local;
  }

  /// Kafka's Raft client does not tell the controller of a control record until it is committed.
  static bool lacks_only_control_records(const NodeView& now) {
    if (now.engine != cluster::Engine::kKafka || now.ahead_end > now.next_append) return false;
    for (Offset offset = now.ahead_end; offset < now.next_append; offset = offset + 1) {
      const kraft::records::RecordBatch* batch = now.log->find(offset);
      if (batch == nullptr || holds_alternative<kraft::records::MetadataRecords>(batch->records)) return false;
    }
    return true;
  }
};

}  // namespace kraftsim::check
