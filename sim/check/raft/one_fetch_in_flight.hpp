// OneFetchInFlight: a replica has at most one Fetch under way, over all servers, or two answers could append the same
// records twice. It may ask again once the first was answered, a connection was lost, given up after the
// request time-out included, or its state changed, which ends all that was under way.
#pragma once

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class OneFetchInFlight {
 public:
  static constexpr Card kCard{"OneFetchInFlight", "A replica has at most one Fetch request in flight.",
                              "KIP-595; KafkaRaftClient.maybeSendFetch", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt =
      about::kFetches | about::kDisconnected | about::kProcess | about::kStanding | about::kQuorumState;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    Asked& asked = asked_[step.index];
    constexpr Facets kEnds = about::kDisconnected | about::kProcess | about::kStanding | about::kQuorumState;
    if (step.is_about(kEnds) || (step.received != nullptr && step.received->correlation_id == asked.id)) {
      asked.open = false;
    }
    for (const Message* message : step.sent) {
      if (!holds_alternative<kraft::raft::FetchRequest>(message->body)) continue;
      if (asked.open && !step.disconnected && !has_expired(asked, step)) {
        return failure("n", message->from, " sends ", *message, " while #", asked.id, " is still in flight");
      }
      asked = {.open = true, .id = message->correlation_id, .at = step.local};
    }
    // What was said before the connection was given up went down with it.
    if (step.disconnected) asked.open = false;
    return {};
  }

 private:
  struct Asked {
    bool open = false;
    kraft::CorrelationId id;
    Time at{};
  };
  /// Kafka's RequestManager times a request out by itself, which may be before NetworkClient closes the connection.
  static bool has_expired(const Asked& asked, const Step& step) {
    const NodeView& node = *step.after;
    return node.is_external() && node.up &&
           step.local - asked.at > node.config->request_timeout - clock_resolution(node);
  }
  PerNode<Asked> asked_;
};

}  // namespace kraftsim::check
