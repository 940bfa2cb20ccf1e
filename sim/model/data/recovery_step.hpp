// RecoveryStep: what a cluster has to do after the recovery model has advanced. The model decides when logs are loaded
// and when followers are in sync; the cluster's brokers act on that through their usual protocols.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/model/host/control_plane.hpp"

namespace kraftsim::data {

/// The kind of the world::Due event on which a cluster calls DataPlane::advance_recovery.
inline constexpr std::uint32_t kDueRecovery = cluster::kFirstCoordinationDue + 40;

struct IsrRequest {
  std::int32_t topic = 0;  // among the initial topics, from 0
  std::string_view topic_name{};
  std::int32_t partition = 0;
  std::vector<kraft::NodeId> isr{};
  std::vector<kraft::NodeId> joined{};
  std::vector<kraft::NodeId> left{};
};

struct RecoveryStep {
  std::vector<kraft::NodeId> loaded{};                      // brokers whose logs are loaded now
  std::map<kraft::NodeId, std::vector<IsrRequest>> isrs{};  // by leader; only of partitions that clients do not use
  std::vector<std::pair<kraft::NodeId, cluster::Fact>> facts{};
};

}  // namespace kraftsim::data
