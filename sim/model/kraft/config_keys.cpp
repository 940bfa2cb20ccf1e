// Reads the declared keys into the configurations of controllers and brokers.
#include "sim/model/kraft/config_keys.hpp"

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/kraft/metadata_files.hpp"

namespace kraftsim::kraft_host {
namespace {

using cluster::ConfigValues;
using kraft::Duration;

kraft::raft::Config raft_config(const ConfigValues& values, const cluster::ClusterSpec& spec) {
  kraft::raft::Config config;
  config.election_timeout = keys::kQuorumElectionTimeout.duration(values);
  config.fetch_timeout = keys::kQuorumFetchTimeout.duration(values);
  config.election_backoff_max = keys::kQuorumElectionBackoffMax.duration(values);
  config.request_timeout = keys::kQuorumRequestTimeout.duration(values);
  config.retry_backoff = keys::kQuorumRetryBackoff.duration(values);
  config.append_linger = keys::kQuorumAppendLinger.duration(values);
  config.fetch_max_bytes = keys::kQuorumFetchMaxBytes.number(values);
  config.fetch_snapshot_max_bytes = keys::kQuorumFetchSnapshotMaxBytes.number(values);
  config.fetch_max_wait = keys::kQuorumFetchMaxWait.duration(values);
  config.retention_bytes = keys::kMetadataMaxRetentionBytes.number(values);
  config.retention = keys::kMetadataMaxRetentionTime.duration(values);
  config.clean_interval = keys::kMetadataLogCleanInterval.duration(values);
  config.fetch_tells_high_watermark = keys::kQuorumFetchHighWatermark.enabled(values);
  if (spec.kraft_version > 0) {
    for (const cluster::NodeSpec& controller : spec.coordinators) config.bootstrap_servers.push_back(controller.id);
  }
  if (spec.raft_paper) {
    const cluster::RaftPaperPolicy& paper = *spec.raft_paper;
    config.election = kraft::raft::Config::raft_paper_policy({paper.timeout_low, paper.timeout_high}, paper.pre_vote,
                                                             paper.check_quorum);
    config.election.candidate_timeout = {paper.candidate_timeout_low, paper.candidate_timeout_high};
    // The papers' leader speaks every low/2 (Raft §9.3); with pull replication that is how long a Fetch may be parked.
    config.fetch_max_wait = paper.timeout_low / 2;
  } else {
    config.election = kraft::raft::Config::kafka_policy(config.election_timeout, config.fetch_timeout);
  }
  return config;
}

kraft::node::SnapshotConfig snapshot_config(const ConfigValues& values) {
  return {.max_bytes_between = keys::kMetadataLogMaxRecordBytesBetweenSnapshots.number(values),
          .max_interval = keys::kMetadataLogMaxSnapshotInterval.duration(values)};
}

}  // namespace

const std::vector<cluster::ServiceName>& service_names() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<cluster::ServiceName> kNames = {
      {"raft.fetch", "process a Fetch or FetchSnapshot request (leader)"},
      {"raft.fetch_response", "process a Fetch or FetchSnapshot response (follower, observer)"},
      {"raft.vote", "process a Vote request"},
      {"raft.vote_response", "process a Vote response"},
      {"raft.begin_epoch", "process a BeginQuorumEpoch request or response"},
      {"raft.end_epoch", "process an EndQuorumEpoch request or response"},
      {"raft.timer", "process an expired timer"},
      {"raft.quorum_state",
       "replace the quorum-state file (create, write, rename, sync the directory), excluding the fsync"},
      {"raft.become_leader", "initialise a new leader, from its quorum-state write to its first BeginQuorumEpoch"},
      {"raft.write_done", "process a completed write"},
      {"controller.request",
       "process a registration, heartbeat or client request, or a voter's request about itself"},
      {"controller.activate", "activate a new controller after its log has caught up"},
      {"controller.shutdown", "begin a shutdown, from SIGTERM to the first protocol step"},
      {"process.exit", "finish a shutdown, from the last protocol step to process exit"},
      {"broker.response", "process a controller response (broker)"},
      {"record.decide", "generate one record and apply it before it is committed (controller)"},
      {"record.apply", "apply one committed record"},
      {"broker.lead", "become the leader of one partition, including the leader epoch checkpoint (broker)"},
      {"broker.publish", "publish committed leader or ISR changes to the local replicas (broker)"},
      {"raft.first_use", "load and link JVM classes when a process first enters a Raft role"},
      {"broker.create_log", "create the log of a new replica (broker); it counts only in metadata_propagation"},
      {"broker.create_logs", "the same for each change that creates logs, excluding the work per replica"},
  };
  return kNames;
}

kraft::node::ControllerConfig controller_config(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node) {
  const ConfigValues& values = node.config;
  kraft::node::ControllerConfig config;
  config.raft = raft_config(values, spec);
  config.raft.can_become_voter = true;
  config.raft.auto_join = keys::kQuorumAutoJoinEnable.enabled(values);
  if (!spec.raft_paper) {
    kraft::raft::ElectionPolicy& election = config.raft.election;
    election.pre_vote = keys::kQuorumPreVote.enabled(values);
    election.check_quorum = keys::kQuorumCheckQuorum.enabled(values);
    election.begin_epoch_to_silent_only = keys::kQuorumBeginEpochSilentOnly.enabled(values);
    if (keys::kQuorumCandidateBackoff.enabled(values)) {
      election.loser_backoff_max = config.raft.election_backoff_max;
    }
  }
  config.sessions = {
      .outlive_fencing = keys::kSessionsOutliveFencing.enabled(values),
      .prolonged_by_late_heartbeats = keys::kSessionsProlongedByLateHeartbeats.enabled(values),
      .begin_for_fenced = keys::kSessionsBeginForFenced.enabled(values)};
  config.snapshot = snapshot_config(values);
  config.broker_session_timeout = keys::kBrokerSessionTimeout.duration(values);
  config.heartbeat_interval = keys::kBrokerHeartbeatInterval.duration(values);
  config.max_idle_interval = keys::kMetadataMaxIdleInterval.duration(values);
  config.unclean_election_interval = keys::kUncleanLeaderElectionInterval.duration(values);
  config.periodic_tasks = keys::kControllerPeriodicTasks.enabled(values);
  config.elections = {.min_isr = controller_min_isr(spec, node),
                      .eligible_leader_replicas = starts_with_elr(spec, node),
                      .unclean = keys::kUncleanLeaderElectionEnable.enabled(values),
                      .heeds_unclean = keys::kHeedsUncleanElection.enabled(values),
                      .reassignment_waits_for_all = keys::kReassignmentWaitsForAllReplicas.enabled(values) &&
                                                    keys::kReassignmentChecksRemaining.enabled(values),
                      .reassignment_checks_remaining = keys::kReassignmentChecksRemaining.enabled(values)};
  if (!keys::kAutoLeaderRebalanceEnable.enabled(values)) {
    config.leader_imbalance_check_interval = {};
  } else {
    config.leader_imbalance_check_interval = keys::kLeaderImbalanceCheckInterval.duration(values);
  }
  return config;
}

kraft::node::BrokerConfig broker_config(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node) {
  const ConfigValues& values = node.config;
  kraft::node::BrokerConfig config;
  config.raft = raft_config(values, spec);
  config.snapshot = snapshot_config(values);
  config.rack = node.rack;
  config.heartbeat_interval = keys::kBrokerHeartbeatInterval.duration(values);
  if (const Duration timeout = keys::kBrokerHeartbeatTimeout.duration(values); timeout != Duration::zero()) {
    config.heartbeat_timeout = timeout > Duration::zero() ? timeout : keys::kBrokerSessionTimeout.duration(values) / 2;
  }
  config.controller_socket_timeout = keys::kControllerSocketTimeout.duration(values);
  config.controlled_shutdown = keys::kControlledShutdownEnable.enabled(values);
  config.log_dir_failure_timeout = keys::kLogDirFailureTimeout.duration(values);
  config.initial_registration_timeout = keys::kInitialBrokerRegistrationTimeout.duration(values);
  return config;
}

RetentionConfig retention_config(const cluster::NodeSpec& node) {
  const ConfigValues& values = node.config;
  const kraft::node::SnapshotConfig snapshots = snapshot_config(values);
  return {.segment_bytes = keys::kMetadataLogSegmentBytes.number(values),
          .segment_time = keys::kMetadataLogSegmentTime.duration(values),
          .retention_bytes = keys::kMetadataMaxRetentionBytes.number(values),
          .retention_time = keys::kMetadataMaxRetentionTime.duration(values),
          .clean_interval = keys::kMetadataLogCleanInterval.duration(values),
          .bytes_between_snapshots = snapshots.max_bytes_between,
          .snapshot_interval = snapshots.max_interval};
}

}  // namespace kraftsim::kraft_host
