// HigherEpochAdopted: who is told of a newer epoch by a Vote, BeginQuorumEpoch or EndQuorumEpoch request gives its own
// up at once, leader or not (Raft §5.1). A Fetch of a newer epoch is only refused (UNKNOWN_LEADER_EPOCH), as Kafka
// has it.
#pragma once

#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class HigherEpochAdopted {
 public:
  static constexpr Card kCard{"HigherEpochAdopted",
                              "A voter that receives a request with a higher epoch transitions to that epoch.",
                              "Raft §5.1; KIP-595", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (step.received == nullptr || !now.up) return {};
    const auto* vote = get_if<kraft::raft::VoteRequest>(&step.received->body);
    if (vote != nullptr && is_for_decided_epoch(*vote)) return {};
    const auto told = visit(kraft::overloaded{
                                     [](const kraft::raft::VoteRequest& request) { return request.epoch; },
                                     [](const kraft::raft::BeginQuorumEpochRequest& request) { return request.epoch; },
                                     [](const kraft::raft::EndQuorumEpochRequest& request) { return request.epoch; },
                                     [](const auto&) { return Epoch(0); },
                                 },
                                 step.received->body);
    if (now.epoch >= told) return {};
    return failure("n", now.id, " remains in epoch ", now.epoch, " after receiving ", *step.received);
  }
};

}  // namespace kraftsim::check
