// The invariant for exceptions that Kafka's controller survives, and the signatures of the known ones.
// RecordBatchTooLargeException is exempt, because Kafka resigns on it by design.
#pragma once

#include <optional>
#include <string>

#include "core/node/message.hpp"
#include "sim/model/kafka_engine/differential/known_differences.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {

inline constexpr InvariantInfo kNoControllerFault{
    .name = "NoControllerFault",
    .statement =
        "Kafka's controller throws no unexpected exception, even if it survives by resigning. A batch that "
        "exceeds the size limit is expected.",
    .source = "QuorumController.handleEventException",
    .kind = kDelta,
    .assumptions = assumes::kIntactControllers};

/// `before` and `request` are those of the step that threw, and may be null.
[[nodiscard]] std::optional<Finding> check_controller_fault(kraft::NodeId node, const std::string& fault,
                                                            const kraft::metadata::Image* before,
                                                            const kraft::node::Body* request,
                                                            const kraft::differential::StaleIndexes& stale);

}  // namespace kraftsim::check
