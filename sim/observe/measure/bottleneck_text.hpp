// The description of what limits a replica's catch-up, which the events and the model gaps share.
// Code never branches on this text.
#pragma once

#include <string>

#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::measure {

/// "the link from broker 2 (1.25 MB/s)", or the reason why nothing is copied.
[[nodiscard]] std::string bottleneck_text(const cluster::Bottleneck& bottleneck, cluster::Naming naming);

}  // namespace kraftsim::measure
