// NodeChange: what an operator changes on a node between its stop and its next start: settings, the Kafka release and
// the static voter set. `restart` and `rolling_restart` declare their keys and apply the change through it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.hpp"
#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

class ControlPlane;

struct NodeChange {
  ConfigValues config{};
  std::string kafka{};                  // a release such as "3.9" or "3.9.2"; empty: unchanged
  std::optional<std::string> voters{};  // controller.quorum.voters
  bool delete_quorum_state = false;

  /// Declares "config", "kafka", "voters" and "delete_quorum_state".
  void keys(Keys& keys);
  /// The change takes effect at the node's next start, whether it is running or down now. Call it for each node of a
  /// combined process. Whatever does not apply to the node, such as a release for a ZooKeeper server, is ignored.
  void apply(ControlPlane& plane, NodeId node) const;

  /// Whether it changes more than `config`.
  [[nodiscard]] bool changes_installation() const { return !kafka.empty() || voters || delete_quorum_state; }
  [[nodiscard]] bool empty() const { return config.empty() && !changes_installation(); }
  /// "Kafka 3.9, controller.quorum.fetch.timeout.ms=4000"; empty if nothing changes.
  [[nodiscard]] std::string text() const;

  friend bool operator==(const NodeChange&, const NodeChange&) = default;
};

}  // namespace kraftsim::cluster
