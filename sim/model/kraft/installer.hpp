// Installer: applies a node's new settings, release and voters at its next start, and decides whether the node refuses
// to start with them.
#pragma once

#include <optional>
#include <vector>

#include "sim/model/kraft/releases.hpp"

namespace kraftsim::cluster {
struct NodeChange;
struct QuorumStateMismatch;
}  // namespace kraftsim::cluster

namespace kraftsim::kraft_host {

/// A change waits in the host's Installation until `install`, so a running process keeps its release and its voters.
class Installer : public NodesPart {
 public:
  Installer(Nodes& nodes, Releases& releases) : NodesPart(nodes), releases_(&releases) {}
  void attach(Nodes& nodes, Releases& releases) {
    NodesPart::attach(nodes);
    releases_ = &releases;
  }

  void configure(NodeId id, const cluster::ConfigValues& settings);
  void reinstall(NodeId id, const cluster::NodeChange& change);
  /// False if the process has refused to start.
  [[nodiscard]] bool install(Host& host);
  void record_voters(Host& host);
  /// Reports, and possibly halts, a process whose new leader is not among its voters.
  void check_leader(Host& host);

  /// True if the node's next process will exit, or stay unregistered, because of its release or its voters.
  [[nodiscard]] bool refuses_to_start(const Host& host) const;
  [[nodiscard, gnu::noinline]] bool lacks_address(const Host& host, NodeId peer) const;
  /// The controllers that have run with another voter set than the first.
  [[nodiscard]] const std::vector<NodeId>& other_voters() const { return other_voters_; }

 private:
  [[nodiscard]] cluster::NodeSpec next_spec(const Host& host) const;
  void replace_spec(const cluster::NodeSpec& replacement);
  [[nodiscard]] std::optional<cluster::QuorumStateMismatch> quorum_state_mismatch(const Host& node) const;

  Releases* releases_;
  std::vector<NodeId> other_voters_;
};

}  // namespace kraftsim::kraft_host
