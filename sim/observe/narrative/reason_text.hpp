// Typed reasons in words. The text always names the configuration key or error code that the reason has.
// Code never branches on this text; JSON results carry the typed fields.
#pragma once

#include <string>
#include <vector>

#include "sim/model/host/reason.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {

inline constexpr const char* kDnsTtlKey = "networkaddress.cache.ttl";
inline constexpr const char* kDnsNegativeTtlKey = "networkaddress.cache.negative.ttl";

/// "Produce to broker 1 times out after 30 s (request.timeout.ms)"
[[nodiscard]] std::string describe(const cluster::Reason& reason, cluster::Naming naming);
/// ": " and the first two reasons; empty if there are none.
[[nodiscard]] std::string because(const std::vector<cluster::Reason>& reasons, cluster::Naming naming);
/// " (broker.session.timeout.ms: 9 s)", of the first reason that has a key; empty if none has.
[[nodiscard]] std::string setting_of(const std::vector<cluster::Reason>& reasons);

}  // namespace kraftsim::measure
