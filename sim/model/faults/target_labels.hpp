// Labels let several faults refer to one process that the first of them selected by its role.
// A replayed incident needs them to hit the same distinct nodes as the real one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/host/control_plane.hpp"

namespace kraftsim::cluster {

/// The processes that the labels of one run are bound to. Different labels are bound to different processes.
class TargetLabels {
 public:
  /// The nodes that a target means now. Binds its label if that is new and an unlabelled process remains.
  [[nodiscard]] std::vector<NodeId> resolve(const Target& target, const ControlPlane& plane, kraft::Rng& rng);

 private:
  [[nodiscard]] std::vector<NodeId> select(const Target& target, const ControlPlane& plane, kraft::Rng& rng) const;

  std::map<std::string, NodeId> nodes_;
};

}  // namespace kraftsim::cluster
