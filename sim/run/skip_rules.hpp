// When settled time must not be skipped: wherever chance or slow growth can end it without a fault.
// time_skipper.hpp applies these rules.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// What keeps every run of the scenario from skipping time, such as "background GC pauses"; none if nothing does.
[[nodiscard]] std::optional<std::string> obstacle_to_skipping(const Scenario& scenario,
                                                              const cluster::ClusterSpec& spec);
/// With these settings, a node that is missing for hours can fall behind the start of the metadata log.
[[nodiscard]] bool has_short_metadata_retention(const cluster::ClusterSpec& spec);
/// Without pre-vote, a voter that reaches no leader raises its epoch for as long as that lasts.
[[nodiscard]] bool has_disruptive_voters(const cluster::ClusterSpec& spec);
/// The time in which every timeout and retry of clients and replicas has had its turn, apart from a client's search
/// for other brokers.
[[nodiscard]] Duration longest_retry(const cluster::ClusterSpec& spec);
/// The same, or the time for which a starting broker looks for its controller or for ZooKeeper if that is longer.
[[nodiscard]] Duration longest_server_timeout(const cluster::ClusterSpec& spec);
/// `longest_retry` including that search and a controlled shutdown, after which an outage no longer ends by itself.
[[nodiscard]] Duration longest_wait(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::scenario
