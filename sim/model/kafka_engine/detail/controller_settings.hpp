// The settings with which an engine starts its own controller.
// They are sent in the Start operation, after the Raft settings. Keys that Kafka lacks begin with "kraftsim.".
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/node/config.hpp"

namespace kraftsim::external {

[[nodiscard]] std::vector<std::pair<std::string, std::string>> controller_settings(
    const kraft::node::ControllerConfig& config);

}  // namespace kraftsim::external
