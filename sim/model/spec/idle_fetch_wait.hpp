// The longest silence between a KRaft leader and a follower in a healthy quorum.
// The warnings and the liveness check both compare the fetch timeout with it.
#pragma once

#include <algorithm>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// How long an idle leader holds a Fetch. A NoOpRecord ends the wait early.
[[nodiscard]] inline Duration idle_fetch_wait(const NodeSpec& node) {
  const ConfigValues& leader = node.config;
  const Duration wait = keys::kQuorumFetchMaxWait.duration(leader);
  const Duration idle = keys::kMetadataMaxIdleInterval.duration(leader);
  return idle > Duration{} ? std::min(wait, idle + keys::kQuorumAppendLinger.duration(leader)) : wait;
}

/// The shortest and the longest among the controllers, of which any can lead.
[[nodiscard]] inline std::ranges::minmax_result<Duration> idle_fetch_waits(const ClusterSpec& spec) {
  const auto [least, most] = std::ranges::minmax_element(spec.coordinators, {}, &idle_fetch_wait);
  return {idle_fetch_wait(*least), idle_fetch_wait(*most)};
}

}  // namespace kraftsim::cluster
