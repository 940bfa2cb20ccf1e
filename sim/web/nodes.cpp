// A broker is fenced if the committed metadata say so, because one that is paused or isolated does not know it.
// A node is isolated if its links to most other nodes are cut, whichever fault has cut them.
#include "sim/web/nodes.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "sim/web/fault_list.hpp"

namespace kraftsim::web {
namespace node_looks {
namespace {

using cluster::NodeState;

/// For the faults that show neither in a node's process nor in its role.
std::string note_of(world::Mechanism mechanism) {
  using enum world::Mechanism;
  switch (mechanism) {
    case kCut: return "link cut";
    case kLinkDamage: return "degraded link";
    case kDnsFailure: return "DNS failure";
    case kSlowCpu: return "slow CPU";
    case kSlowDisk: return "slow disk";
    case kDiskStall: return "disk stalled";
    case kDiskError: return "disk failed";
    case kLogDirFailure: return "log directory failed";
    case kClock: return "wrong clock";
    case kNone:
    case kDown:
    case kPause:
    case kOldAddress: break;
  }
  return {};
}

bool is_isolated(const world::World& world, kraft::NodeId node, const std::vector<NodeState>& all) {
  const auto is_cut_off = [&](const NodeState& other) {
    return other.node != node && world.is_cut(node, other.node) && world.is_cut(other.node, node);
  };
  return 2 * std::ranges::count_if(all, is_cut_off) > std::ssize(all);
}

bool is_absent(const measure::Measures& measures, kraft::NodeId node) {
  const auto is_it = [&](const measure::FinalNode& each) { return each.node == node && each.state == "absent"; };
  return measures.final_state && std::ranges::any_of(measures.final_state->nodes, is_it);
}

std::string role_text(std::string role) {
  for (char& c : role) c = c == '_' ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return role.empty() ? "running" : role;
}

/// All that apply, in order of precedence. The last is its role, unless it is down.
std::vector<std::pair<NodeLook, std::string>> conditions_of(const Moment& moment, const NodeState& node,
                                                            const std::vector<NodeState>& all) {
  using enum NodeLook;
  const world::World& world = moment.run.plane().world();
  const measure::Measures& measures = moment.result.measures;
  const auto is_fencing = [&](const measure::Fenced& fencing) { return fencing.broker == node.node && !fencing.to; };
  std::vector<std::pair<NodeLook, std::string>> found;
  const bool is_down = node.process == world::ProcessState::kDown;
  const char* const down = is_absent(measures, node.node) ? "absent" : "down";
  if (is_down) found.emplace_back(kDown, world.is_starting(node.node) ? "starting" : down);
  if (node.process == world::ProcessState::kPaused) found.emplace_back(kPaused, "paused");
  if (is_isolated(world, node.node, all)) found.emplace_back(kIsolated, "isolated");
  if (node.fenced.value_or(false) || std::ranges::any_of(measures.fencings, is_fencing)) {
    found.emplace_back(kFenced,
                       measures.coordination == scenario::Coordination::kZookeeper ? "deregistered" : "fenced");
  }
  if (node.is_active_controller) {
    found.emplace_back(kActive, "active controller");
  } else if (!is_down && !cluster::is_broker(node.node)) {
    found.emplace_back(!node.led_voters.empty() ? kLeader
                       : node.in_quorum         ? kFollower
                                                : kCandidate,
                       role_text(node.role));
  } else if (found.empty()) {
    found.emplace_back(kRunning, role_text(node.role));
  }
  return found;
}

std::optional<std::string> rack_of(const cluster::ClusterSpec& spec, kraft::NodeId node) {
  const auto& nodes = cluster::is_broker(node) ? spec.brokers : spec.coordinators;
  const auto found = std::ranges::find(nodes, node, &cluster::NodeSpec::id);
  return found == nodes.end() ? std::nullopt : found->rack;
}

std::string kind_title(const cluster::Target& target) {
  using enum cluster::Target::Kind;
  return target.kind == kBroker ? "Brokers" : target.kind == kZookeeper ? "ZooKeeper ensemble" : "Controllers";
}

}  // namespace
}  // namespace node_looks

std::string line(NodeLook look) {
  return std::array{"down", "paused", "isolated", "fenced", "active", "leader", "candidate", "follower", "running"}.at(
      static_cast<std::size_t>(look));
}

std::vector<NodeView> node_views(const Reading& reading, const Moment& moment) {
  using namespace node_looks;
  const measure::Measures& measures = moment.result.measures;
  const cluster::ClusterSpec& spec = reading.scenario->spec(measures.coordination);
  const std::vector<NodeState> states = moment.run.plane().node_states(cluster::ControlPlane::Counts::kSkip);
  const std::vector<std::int64_t> lasting =
      measures.final_state ? measures.final_state->lasting_faults : std::vector<std::int64_t>();
  std::vector<NodeView> views;
  for (const NodeState& node : states) {
    const auto conditions = conditions_of(moment, node, states);
    const cluster::Target target = cluster::target_of(node.node, spec.coordination);
    const auto rack = rack_of(spec, node.node);
    NodeView view{.id = node.node,
                  .name = name(node.node, spec.naming()),
                  .group = rack ? "Rack " + *rack : kind_title(target),
                  .target = node.is_active_controller ? "active_controller" : line(by_id(target, spec.ids)),
                  .look = conditions.front().first,
                  .label = conditions.front().second,
                  .epoch = node.epoch,
                  .is_active_controller = node.is_active_controller,
                  .is_absent = is_absent(measures, node.node)};
    for (const auto& [look, text] : std::span(conditions).subspan(1)) view.notes.push_back(text);
    for (const std::int64_t index : lasting) {
      const measure::FaultSeen& fault = moment.run.recorder().inputs().faults.at(static_cast<std::size_t>(index));
      if (!fault.action || std::ranges::count(fault.nodes, node.node) == 0) continue;
      const world::Mechanism mechanism = traits(*fault.action).mechanism;
      const std::string note = note_of(mechanism);
      const bool is_implied = mechanism == world::Mechanism::kCut && view.look == NodeLook::kIsolated;
      if (!note.empty() && !is_implied && std::ranges::count(view.notes, note) == 0) view.notes.push_back(note);
    }
    const measure::FaultSeen* const holder = fault_that_holds(moment, node.node);
    if (holder != nullptr && holder->planned && holder->action && has_duration(*holder->action)) {
      view.held_by = reading.fault_numbers.at(*holder->planned);
    }
    views.push_back(std::move(view));
  }
  std::ranges::stable_sort(views, {}, [&](const NodeView& view) { return rack_of(spec, view.id); });
  return views;
}

}  // namespace kraftsim::web
