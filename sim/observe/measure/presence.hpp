// Presence: which processes run at this moment, and which of them can reach each other; as whoever stands outside knows
// it, and no node does. It holds what the world has last reported, and counts no faults.
// It must not know what the nodes are for.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "core/base/ids.hpp"
#include "sim/model/world/process_state.hpp"

namespace kraftsim::measure {

using kraft::NodeId;
using world::ProcessState;

class Presence {
 public:
  using Link = std::pair<NodeId, NodeId>;  // one direction

  void set(NodeId node, ProcessState state);
  /// Since when its disk has been stalled; none if it works. Returns whether it has stalled or recovered.
  bool set_stalled(NodeId node, std::optional<kraft::Time> since);
  /// Nothing gets through, or again.
  void set_cut(Link link, bool cut);
  /// The first node cannot reach the port of the second.
  void set_blocked(Link link, bool blocked);
  /// Attempts to connect get no answer, or again. An established connection works until one of its ends exits.
  /// Returns whether this restores a connection that was lost.
  bool set_unreachable(Link link, bool unreachable);
  /// Whether the link's messages, or the node's writes, are delayed as long as an outage would.
  void set_slow(Link link, bool slow);
  void set_slow(NodeId node, bool slow);

  [[nodiscard]] bool has_slow_parts() const { return !slow_links_.empty() || !slow_disks_.empty(); }
  /// The same, with every slow link cut and every slow disk stalled.
  [[nodiscard]] Presence without_slow_parts() const;

  /// Who was never spoken of runs.
  [[nodiscard]] ProcessState state(NodeId node) const;
  [[nodiscard]] bool runs(NodeId node) const { return state(node) == ProcessState::kUp; }
  /// Its disk completes what it writes.
  [[nodiscard]] bool writes(NodeId node) const { return !stalled_.contains(node); }
  /// The start of its disk's present stall, or else `now`.
  [[nodiscard]] kraft::Time last_working(NodeId node, kraft::Time now) const {
    return writes(node) ? now : stalled_.at(node);
  }
  /// The network would carry a question from one to the other, and its answer.
  [[nodiscard]] bool linked(NodeId client, NodeId server) const {
    return client == server ||
           (carries({client, server}) && carries({server, client}) && !blocked_.contains({client, server}));
  }
  [[nodiscard]] bool has_broken_links() const { return !cut_.empty() || !lost_.empty() || !blocked_.empty(); }
  /// Both run as well.
  [[nodiscard]] bool talk(NodeId client, NodeId server) const {
    return runs(client) && runs(server) && linked(client, server);
  }

 private:
  [[nodiscard]] bool carries(Link link) const { return !cut_.contains(link) && !lost_.contains(link); }

  std::map<NodeId, ProcessState> states_;  // that are or were other than up
  std::map<NodeId, kraft::Time> stalled_;  // since when
  std::set<Link> cut_;
  std::set<Link> blocked_;
  std::set<Link> unreachable_;
  std::set<Link> lost_;  // unreachable, and the connection is gone
  std::set<Link> slow_links_;
  std::set<NodeId> slow_disks_;
};

}  // namespace kraftsim::measure
