// The keys of the hardware, which a profile states and a scenario overrides: network, disks, service times and pauses.
// The profile and then the scenario are read into the same Environment.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/scenario/detail/keys.hpp"

namespace kraftsim::scenario {

/// The hardware of a scenario. None of its keys has a default in the table, so each file keeps what it does not state.
struct Environment {
  world::LinkProfile link{};
  std::optional<engine::Quantiles> local_latency{};
  world::ConnectionProfile connection{};
  cluster::NodeSpec node{};  // the disk and the service times with which every node starts
  std::vector<cluster::PauseSpec> pauses{};
};

/// An entry of `network.links`.
struct StatedLink {
  world::LinkProfile link{};
  std::vector<cluster::Target> from{};
  std::vector<cluster::Target> to{};
  bool both = false;
};

void network_keys(Keys& keys, Environment& environment);
void link_keys(Keys& keys, StatedLink& stated);
void connection_keys(Keys& keys, Environment& environment);
void dns_keys(Keys& keys, world::DnsProfile& dns);
void disk_keys(Keys& keys, cluster::NodeSpec& node);
void pauses_keys(Keys& keys, std::vector<cluster::PauseSpec>& pauses);
/// A key whose value is an object of service times.
void service_key(Keys& keys, Field key, cluster::NodeSpec& node, std::string_view what);

}  // namespace kraftsim::scenario
