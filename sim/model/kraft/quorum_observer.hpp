// QuorumObserver: turns the notices of a KRaft cluster's nodes into observations, such as the phases of a failover, the
// active controller and the changes of the committed metadata. It decides nothing for a node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/host/membership.hpp"
#include "sim/model/host/propagation.hpp"
#include "sim/model/kraft/fence_changes.hpp"
#include "sim/model/kraft/leaderships.hpp"
#include "sim/model/kraft/nodes.hpp"
#include "sim/model/kraft/partition_events.hpp"
#include "sim/model/spec/partition_status.hpp"

namespace kraftsim::kraft_host {

/// Each phase of a failover is reported once per epoch. Partitions and registrations are those of the metadata that an
/// active controller last committed, so they are also known while there is none.
class QuorumObserver : public NodesPart {
 public:
  explicit QuorumObserver(Nodes& nodes)
      : NodesPart(nodes), voters_(nodes.initial_voters()), kraft_version_(nodes.spec().kraft_version) {}

  void observe(Host& host, const kraft::raft::Notice& notice);
  void observe(Host& host, const kraft::node::BatchCommitted& batch);
  void observe(Host& host, const kraft::node::Notice& notice);
  /// `effects` are those of the step that handled the request.
  [[gnu::noinline]] void observe_vote(const Host& voter, NodeId candidate, const kraft::raft::VoteRequest& request,
                                      const kraft::raft::Effects& effects);
  /// `is_setup`: the initial topics do not all exist yet.
  void note_commits(const kraft::node::RaftNews& news, bool is_setup);
  /// Reports what the active controller has committed since the last call.
  void note_leaderships(bool directory_failed = false);
  void note_loss_on_disks(const Host& starting);
  void broker_started(NodeId broker) { propagation_.set_running(broker, true, world_->now()); }
  void process_ended(const Host& host);
  /// The broker's loader has been charged for applying the news.
  void metadata_applied(const Host& broker, const kraft::node::RaftNews& news);
  /// The controllers have been formatted, so epochs and offsets begin again.
  void forget_quorum();

  [[nodiscard]] std::optional<NodeId> active_controller() const { return active_; }
  /// Those of the latest leader.
  [[nodiscard]] const std::vector<NodeId>& voters() const { return voters_; }
  [[nodiscard]] cluster::Membership membership() const;
  void visit_partitions(const cluster::PartitionVisitor& visitor) const;
  [[nodiscard]] std::vector<Time> unpropagated() const { return propagation_.pending(); }

 private:
  void observe_transition(Host& host, const kraft::raft::Transitioned& transition);
  void note_established(const kraft::raft::Transitioned& transition);
  void note_served();
  void note_voters(const Host& leader);
  void note_uncounted_voter(const Host& host, NodeId leader);
  /// Without a stated release, nothing depends on that feature, and results leave it out.
  [[nodiscard]] bool has_metadata_version() const;
  void note_features(NodeId controller, const kraft::metadata::Image& before, const kraft::metadata::Image& after);
  void note_loss_on_leader(const Host& leader);
  [[nodiscard]] kraft::Duration log_creation_time(const Host& broker, const kraft::node::RaftNews& news) const;
  void report_propagation();
  void set_active(std::optional<NodeId> controller);

  std::vector<NodeId> voters_;
  std::int16_t kraft_version_;  // of the latest leader
  std::optional<NodeId> active_;
  // The latest epoch that has reached each phase.
  kraft::Epoch active_epoch_{-1};
  kraft::Epoch established_epoch_{-1};
  kraft::Epoch writable_epoch_{-1};
  kraft::Epoch served_epoch_{-1};
  Leaderships leaderships_;
  PartitionEvents partition_events_;
  FenceChanges fence_changes_;
  cluster::Propagation propagation_;
  kraft::Offset setup_end_{0};             // of the initial topics, whose logs exist already
  std::map<NodeId, Time> replicas_ready_;  // when each broker has created the logs that it knows of
};

}  // namespace kraftsim::kraft_host
