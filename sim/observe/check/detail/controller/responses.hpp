// Checks one response of a controller against the metadata before and after its request.
// These rules come from the KIPs and use none of the decision functions, so they apply to both engines.
#pragma once

#include "core/metadata/image.hpp"
#include "core/node/message.hpp"
#include "sim/observe/check/invariant_info.hpp"

namespace kraftsim::check {

inline constexpr InvariantInfo kStaleRequestsRejected{
    .name = "StaleRequestsRejected",
    .statement =
        "The controller rejects a stale broker, leader or partition epoch, an ineligible ISR member, a broker "
        "that lacks the finalized metadata.version, and a metadata.version that a broker lacks. It does not unfence a "
        "broker that has not caught up.",
    .source = "KIP-631; KIP-497; KIP-778; KIP-841; KIP-903",
    .kind = kDelta,
    .assumptions = assumes::kIntactFiles};
inline constexpr InvariantInfo kResponsesMatchLog{
    .name = "ResponsesMatchLog",
    .statement = "A successful response of the controller agrees with the records that it wrote for the request.",
    .source = "KIP-631",
    .kind = kDelta,
    .assumptions = assumes::kIntactFiles};

/// Why the request should have been rejected, if it was accepted.
[[nodiscard]] Broken wrongly_accepted(const kraft::node::Body& request, const kraft::node::Body& response,
                                      const kraft::metadata::Image& before);
/// How the response contradicts the metadata after the request.
[[nodiscard]] Broken contradiction(const kraft::node::Body& request, const kraft::node::Body& response,
                                   const kraft::metadata::Image& before, const kraft::metadata::Image& after);

}  // namespace kraftsim::check
