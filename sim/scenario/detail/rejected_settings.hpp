// The settings with which a real broker or client does not start, or cannot work. The simulator runs them, but such a
// run does not pass, and no search recommends them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// One rule that Kafka enforces, and that the values of `keys` break.
struct Rejection {
  std::vector<std::string_view> keys;
  std::string text;
};

[[nodiscard]] std::vector<Rejection> broker_rejections(const cluster::ConfigValues& values, std::string_view release,
                                                       Coordination mode);
[[nodiscard]] std::vector<Rejection> client_rejections(const cluster::DataClients& clients,
                                                       const cluster::ClusterSpec& spec);

/// Sets ClusterSpec::rejected_setting, also for the settings that brokers get in a restart.
void find_rejected_settings(Scenario& scenario);

}  // namespace kraftsim::scenario
