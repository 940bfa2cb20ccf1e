// The keys of a NodeChange, its description, and its application to a control plane.
#include "sim/model/faults/node_change.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "sim/model/host/control_plane.hpp"

namespace kraftsim::cluster {

void NodeChange::keys(Keys& keys) {
  keys.settings({.name = "config", .what = "Configuration keys to change. Other keys keep their values."}, config);
  keys.release({.name = "kafka",
                .what = "The Kafka release that the node runs from this start on, with that release's behaviour and "
                        "defaults. Explicit settings take precedence."},
               kafka);
  keys.voters({.name = "voters",
               .what = "The node's new controller.quorum.voters, such as \"1@a:9093,2@b:9093,3@c:9093\" (kraft with a "
                       "static quorum only)."},
              voters);
  keys.flag({.name = "delete_quorum_state",
             .what = "Deletes the node's quorum-state file before it starts, so that it forgets its epoch, its vote "
                     "and the previous voter set (kraft only)."},
            delete_quorum_state);
  keys.node_change(*this);
}

void NodeChange::apply(ControlPlane& plane, NodeId node) const {
  if (!config.empty()) plane.configure(node, config);
  if (changes_installation()) plane.reinstall(node, *this);
}

std::string NodeChange::text() const {
  std::vector<std::string> parts;
  if (!kafka.empty()) parts.push_back("Kafka " + kafka);
  for (const auto& [key, value] : config) parts.push_back(fmt::format("{}={}", key, value));
  if (voters) parts.push_back("controller.quorum.voters=" + *voters);
  if (delete_quorum_state) parts.emplace_back("its quorum-state file deleted");
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace kraftsim::cluster
