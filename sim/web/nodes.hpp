// The nodes of a cluster at one time, as the page shows them.
// Each has one state, which has a colour and an icon, and notes for the conditions that this state hides.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/web/playback.hpp"

namespace kraftsim::web {

/// In order of precedence: a node is in the first state that applies to it.
enum class NodeLook : std::uint8_t {
  kDown,
  kPaused,
  kIsolated,
  kFenced,
  kActive,
  kLeader,
  kCandidate,
  kFollower,
  kRunning
};
/// "down": its name in the style sheet.
[[nodiscard]] std::string line(NodeLook look);

struct NodeView {
  kraft::NodeId id;
  std::string name;
  std::string group;   // "Rack a", or its kind of node if it has no rack
  std::string target;  // in every type of fault: the active controller by that role, and any other node by its number
  NodeLook look{};
  std::string label;
  std::vector<std::string> notes{};
  std::optional<std::int64_t> epoch{};
  bool is_active_controller = false;
  bool is_absent = false;                // the cluster is not meant to have it now
  std::optional<std::size_t> held_by{};  // the number of the fault whose end would restart it
};
/// The nodes without a rack come first, and the others by rack.
[[nodiscard]] std::vector<NodeView> node_views(const Reading& reading, const Moment& moment);

}  // namespace kraftsim::web
