// StaleResponseIgnored: an answer to a question that the node no longer asks, of an earlier connection, round, role
// or life, changes nothing (KIP-595: correlation ids, and connections reset on every change of state). Not judged
// where a timer of the node was due as well: then something may change, and not on the answer's account.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/check/view.hpp"

namespace kraftsim::check {

class StaleResponseIgnored {
 public:
  static constexpr Card kCard{"StaleResponseIgnored", "A response to a request that is no longer in flight is ignored.",
                              "KIP-595; KafkaRaftClient.RequestManager", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kRequestSent | about::kResponseReceived | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    Questions& questions = questions_[step.index];
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    Broken broken;
    const Message* answer = step.received;
    if (answer != nullptr && !kraft::raft::is_request(*answer)) {
      const auto open = std::ranges::find_if(
          questions, [&](const auto& each) { return each.peer == answer->from && each.id == answer->correlation_id; });
      const bool expected = open != questions.end();
      // Kafka's controller appends to the accumulator itself, so any poll may write records that are on their way.
      const bool had_work = before.wake_at <= step.local ||
                            (before.engine == cluster::Engine::kKafka && !before.settled);
      if (!expected && same_process(step) && !had_work && !same(before, now)) {
        broken = failure("n", now.id, " processed ", *answer, ", which matches no request in flight: ", before.role,
                         " of epoch ", before.epoch, " became ", now.role, " of epoch ", now.epoch,
                         "; its log end offset is ", now.log->end_offset());
      }
      if (expected) questions.erase(open);
    }
    if (step.is_about(about::kProcess | about::kStanding)) questions.clear();
    for (const Message* message : step.sent) {
      if (!kraft::raft::is_request(*message)) continue;
      // Kafka's client has a second connection to a peer that is also a bootstrap server.
      const bool as_bootstrap = message->as_bootstrap && now.is_external();
      const auto open = std::ranges::find_if(
          questions, [&](const auto& each) { return each.peer == message->to && each.as_bootstrap == as_bootstrap; });
      if (open == questions.end()) {
        questions.push_back({message->to, message->correlation_id, as_bootstrap});
      } else {
        open->id = message->correlation_id;
      }
    }
    return broken;
  }

 private:
  struct Question {
    NodeId peer;
    kraft::CorrelationId id;
    bool as_bootstrap = false;
  };
  using Questions = std::vector<Question>;
  static bool same(const NodeState& before, const NodeView& now) {
    return before.role == now.role && before.epoch == now.epoch && before.leader_id == now.leader_id &&
           before.high_watermark == now.high_watermark && before.log_mark.end == now.log->end_offset();
  }
  PerNode<Questions> questions_;
};

}  // namespace kraftsim::check
