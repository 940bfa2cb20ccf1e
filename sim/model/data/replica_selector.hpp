// ReplicaSelector: which brokers are in the client.rack of each set of consumers (KIP-392).
// A leader chooses among them in replica_selector.cpp.
#pragma once

#include <map>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::data {

/// It lists only consumers with a broker in their rack.
struct ReplicaSelector {
  std::map<std::int32_t, std::vector<kraft::NodeId>> local_brokers{};  // by index among the clients
  bool selects_only_in_sync = true;
};

[[nodiscard]] ReplicaSelector replica_selector(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::data
