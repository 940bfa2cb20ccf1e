// The key table. Defaults and limits are Kafka's (QuorumConfig, KRaftConfigs, ServerConfigs in 4.x).
#include "sim/kraft/config_keys.hpp"

#include <algorithm>

#include "sim/cluster/connections.hpp"
#include "sim/data/config.hpp"
#include "sim/kraft/metadata_files.hpp"

namespace kraftsim::kraft_host {
namespace {

using cluster::ConfigKey;
using cluster::ConfigValues;
using cluster::KeyRole;
using kraft::Duration;

constexpr std::int64_t kDay = 86'400'000;
constexpr std::int64_t kGiB = std::int64_t{1} << 30;
constexpr std::int64_t kMost = std::int64_t{1} << 40;

std::vector<ConfigKey> quorum_keys(KeyRole role) {
  return {
      {"controller.quorum.election.timeout.ms", role, 1000, 1, kDay,
       "Time that a voter without a leader waits before it starts an election. Randomised between one and two times "
       "this value."},
      {"controller.quorum.fetch.timeout.ms", role, 2000, 1, kDay,
       "Time without a Fetch response after which a follower considers its leader failed. A leader resigns after 1.5 "
       "times this value without fetches from a majority."},
      {"controller.quorum.election.backoff.max.ms", role, 1000, 0, kDay,
       "Maximum election backoff of a voter that is not a resigning leader's preferred successor."},
      {"controller.quorum.request.timeout.ms", role, 2000, 1, kDay,
       "Timeout of a Raft request."},
      {"controller.quorum.retry.backoff.ms", role, 20, 0, kDay, "Delay before a failed Raft request is retried."},
      {"controller.quorum.append.linger.ms", role, 25, 0, kDay,
       "Time for which the leader accumulates records before it appends them as one batch."},
      {"controller.quorum.fetch.max.bytes", role, std::int64_t{1} << 20, 1, kGiB,
       "Maximum bytes of records in a Fetch response. At least one batch is always returned. Before Kafka 4.3 the "
       "limit is fixed at 8 MiB."},
      {"controller.quorum.fetch.snapshot.max.bytes", role, std::int64_t{1} << 20, 1, kGiB,
       "Maximum bytes in a FetchSnapshot response. Before Kafka 4.3 the limit is fixed at 8 MiB."},
      {"controller.quorum.fetch.max.wait.ms", role, 500, 0, kDay,
       "Time that a Fetch waits at the leader for new records (not configurable in Kafka)."},
      {"metadata.log.max.record.bytes.between.snapshots", role, std::int64_t{20} << 20, 1, kMost,
       "Bytes of committed records after which a node generates a snapshot."},
      {"metadata.log.max.snapshot.interval.ms", role, 3'600'000, 0, kMost,
       "Time after which a node generates a snapshot if there are new records. 0 disables time-based snapshots."},
      {"metadata.max.retention.bytes", role, std::int64_t{100} << 20, -1, kMost,
       "Size of log and snapshots above which old snapshots are deleted, with the log up to the next snapshot. -1: no "
       "limit."},
      {"metadata.max.retention.ms", role, 7 * kDay, -1, kMost,
       "A snapshot whose last record is older than this is deleted, with the log up to the next snapshot. -1: no "
       "limit."},
      {"metadata.log.segment.bytes", role, kGiB, std::int64_t{8} << 20, 2'147'483'647,
       "Maximum size of a metadata log segment. Retention never deletes the active segment. Only affects the space "
       "used on a disk with a size."},
      {"metadata.log.segment.ms", role, 7 * kDay, 1, kMost,
       "Age at which a metadata log segment is rolled. Only affects the space used on a disk with a size."},
      {"metadata.log.clean.interval.ms", role, 60'000, 1, kDay,
       "Interval between retention checks (not configurable in Kafka)."},
      {"controller.quorum.fetch.high.watermark", role, 1, 0, 1,
       "1: a Fetch includes the known high watermark and completes immediately if the leader has a newer one "
       "(KIP-1166, Kafka 4.1). Not a Kafka key: it selects the behaviour of a release."},
  };
}

/// What was otherwise in older releases; `"kafka"` in a scenario sets it (sim/cluster/versions.cpp).
std::vector<ConfigKey> version_keys() {
  return {
      {"controller.quorum.check.quorum", KeyRole::kController, 1, 0, 1,
       "1: a leader resigns when a majority has not fetched for 1.5 fetch timeouts (KAFKA-15489, Kafka 3.7). Not a "
       "Kafka key: it selects the behaviour of a release."},
      {"controller.quorum.pre.vote", KeyRole::kController, 1, 0, 1,
       "1: a voter runs a pre-vote before it starts a new epoch (KIP-996, Kafka 4.0). Not a Kafka key: it selects the "
       "behaviour of a release."},
      {"controller.quorum.candidate.backoff", KeyRole::kController, 0, 0, 1,
       "1: a candidate that lost retries after an exponential backoff of at most "
       "controller.quorum.election.backoff.max.ms; 0: it retries when its election timeout expires (KAFKA-18345, Kafka "
       "4.1). Not a Kafka key: it selects the behaviour of a release."},
      {"controller.sessions.outlive.fencing", KeyRole::kController, 1, 0, 1,
       "1: a broker that shut down cleanly can register again only when its session expires; 0: immediately "
       "(KAFKA-17793, Kafka 4.0). Not a Kafka key: it selects the behaviour of a release."},
      {"controller.sessions.prolonged.by.late.heartbeats", KeyRole::kController, 1, 0, 1,
       "1: a heartbeat that timed out in an overloaded controller's queue still extends the broker's session; 0: it is "
       "ignored (KAFKA-15019, Kafka 3.5). Not a Kafka key: it selects the behaviour of a release."},
      {"controller.sessions.begin.for.fenced", KeyRole::kController, 0, 0, 1,
       "1: a new active controller also creates sessions for fenced brokers, so a returning broker must wait for its "
       "session to expire; 0: only for unfenced brokers (KAFKA-19130, Kafka 4.1). Not a Kafka key: it selects the "
       "behaviour of a release."},
      {"controller.heeds.unclean.election", KeyRole::kController, 1, 0, 1,
       "0: unclean.leader.election.enable is ignored (KAFKA-12670, Kafka 3.9). Not a Kafka key: it selects the "
       "behaviour of a release."},
      {"controller.periodic.tasks", KeyRole::kController, 1, 0, 1,
       "1: fencing and leader elections run at fixed periods; 0: each is scheduled when it is needed (KAFKA-17793, "
       "Kafka 4.0). Not a Kafka key: it selects the behaviour of a release."},
      {"controller.quorum.begin.epoch.silent.only", KeyRole::kController, 1, 0, 1,
       "1: the leader repeats BeginQuorumEpoch only to voters that do not fetch; 0: to all voters (KAFKA-16926, Kafka "
       "4.2). Not a Kafka key: it selects the behaviour of a release."},
      {"controller.reassignment.waits.for.all.replicas", KeyRole::kController, 0, 0, 1,
       "1: a reassignment completes when all remaining replicas are in sync; 0: when the added replicas are, unless it "
       "lowers the replication factor (KAFKA-19975, Kafka 4.3). Not a Kafka key: it selects the behaviour of a "
       "release."},
      {"broker.heartbeat.timeout.ms", KeyRole::kBroker, 0, -1, kDay,
       "Timeout of a heartbeat or registration request. 0: broker.heartbeat.interval.ms (KAFKA-19294, Kafka 4.1); -1: "
       "half of broker.session.timeout.ms (KAFKA-14392, Kafka 3.4). Not a Kafka key: it selects the behaviour of a "
       "release."},
  };
}

std::vector<ConfigKey> all_keys() {
  std::vector<ConfigKey> keys = quorum_keys(KeyRole::kController);
  keys.push_back(
      {"controller.quorum.auto.join.enable", KeyRole::kController, 0, 0, 1,
       "true: an observer controller asks to join the voters, replacing any entry with its previous directory id "
       "(KIP-853)."});
  keys.push_back(
      {"broker.session.timeout.ms", KeyRole::kController, 9000, 1, kDay, "Time without a heartbeat after which a "
                                                                         "broker is fenced."});
  keys.push_back({"broker.heartbeat.interval.ms", KeyRole::kController, 2000, 1, kDay,
                  "A heartbeat that is queued at the controller for more than half of this interval is not "
                  "processed."});
  keys.push_back({"metadata.max.idle.interval.ms", KeyRole::kController, 500, 0, kDay,
                  "Interval at which the active controller writes a NoOpRecord. 0 disables it."});
  keys.push_back({"min.insync.replicas", KeyRole::kController, 1, 1, 1000,
                  "With eligible leader replicas (KIP-966), the first active controller's value becomes the cluster "
                  "default and overrides the brokers' values. If a scenario omits it, the first broker's is used."});
  keys.push_back({"eligible.leader.replicas.version", KeyRole::kController, 1, 0, 1,
                  "Feature level of eligible leader replicas. Clusters formatted before Kafka 4.1 have 0."});
  keys.push_back({"unclean.leader.election.enable", KeyRole::kController, 0, 0, 1,
                  "true: if no replica with all records is alive, any other replica can be elected, and the records "
                  "that it lacks are lost."});
  keys.push_back({"auto.leader.rebalance.enable", KeyRole::kController, 1, 0, 1,
                  "true: the controller moves leadership back to the preferred replicas."});
  keys.push_back({"leader.imbalance.check.interval.seconds", KeyRole::kController, 300, 1, kDay / 1000,
                  "Period of the preferred leader election. Up to Kafka 3.9 it starts when a partition loses its "
                  "preferred leader."});
  keys.push_back({"unclean.leader.election.interval.ms", KeyRole::kController, 300'000, 1, kDay,
                  "Period of the unclean leader election for partitions that were already offline when "
                  "unclean.leader.election.enable was set."});
  for (ConfigKey& key : quorum_keys(KeyRole::kBroker)) keys.push_back(key);
  keys.push_back({"broker.heartbeat.interval.ms", KeyRole::kBroker, 2000, 1, kDay,
                  "Delay between a heartbeat response and the next heartbeat. Also the timeout of a heartbeat."});
  keys.push_back({"broker.session.timeout.ms", KeyRole::kBroker, 9000, 1, kDay,
                  "Read only by controllers, but commonly set to the same value on all nodes."});
  keys.push_back({"initial.broker.registration.timeout.ms", KeyRole::kBroker, 60'000, 1, kDay,
                  "A broker exits if it cannot register within this time."});
  keys.push_back({"log.dir.failure.timeout.ms", KeyRole::kBroker, 30'000, 1, kDay,
                  "A broker exits if it cannot report a failed log directory to the controller within this time."});
  keys.push_back({"controller.socket.timeout.ms", KeyRole::kBroker, 30'000, 1, kDay,
                  "Timeout of each request to the controller, such as a forwarded request or AlterPartition. The "
                  "broker then looks up the active controller and retries."});
  keys.push_back({"controlled.shutdown.enable", KeyRole::kBroker, 1, 0, 1,
                  "true: a stopping broker waits up to 5 minutes for the controller to move its leaders; false: it "
                  "exits at once, and they move when its session expires."});
  for (const KeyRole role : {KeyRole::kController, KeyRole::kBroker}) {
    for (const ConfigKey& key : cluster::connection_keys(role)) keys.push_back(key);
  }
  for (const ConfigKey& key : data::config_keys()) keys.push_back(key);
  for (const ConfigKey& key : version_keys()) keys.push_back(key);
  return keys;
}

/// Reads values under one node's role.
class Reader {
 public:
  Reader(const ConfigValues& values, KeyRole role) : values_(values), role_(role) {}

  [[nodiscard]] std::int64_t number(std::string_view name) const {
    if (const auto set = values_.find(name); set != values_.end()) return set->second;
    const auto& keys = config_keys();
    const auto key =
        std::find_if(keys.begin(), keys.end(), [&](const ConfigKey& k) { return k.role == role_ && k.name == name; });
    ENSURE(key != keys.end(), name);
    return key->default_value;
  }
  [[nodiscard]] Duration ms(std::string_view name) const { return std::chrono::milliseconds(number(name)); }

 private:
  const ConfigValues& values_;
  KeyRole role_;
};

kraft::raft::Config raft_config(const Reader& read, const cluster::ClusterSpec& spec) {
  kraft::raft::Config config;
  config.election_timeout = read.ms("controller.quorum.election.timeout.ms");
  config.fetch_timeout = read.ms("controller.quorum.fetch.timeout.ms");
  config.election_backoff_max = read.ms("controller.quorum.election.backoff.max.ms");
  config.request_timeout = read.ms("controller.quorum.request.timeout.ms");
  config.retry_backoff = read.ms("controller.quorum.retry.backoff.ms");
  config.append_linger = read.ms("controller.quorum.append.linger.ms");
  config.fetch_max_bytes = read.number("controller.quorum.fetch.max.bytes");
  config.fetch_snapshot_max_bytes = read.number("controller.quorum.fetch.snapshot.max.bytes");
  config.fetch_max_wait = read.ms("controller.quorum.fetch.max.wait.ms");
  config.retention_bytes = read.number("metadata.max.retention.bytes");
  config.retention = read.ms("metadata.max.retention.ms");
  config.clean_interval = read.ms("metadata.log.clean.interval.ms");
  config.fetch_tells_high_watermark = read.number("controller.quorum.fetch.high.watermark") != 0;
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

kraft::node::SnapshotConfig snapshot_config(const Reader& read) {
  return {.max_bytes_between = read.number("metadata.log.max.record.bytes.between.snapshots"),
          .max_interval = read.ms("metadata.log.max.snapshot.interval.ms")};
}

}  // namespace

const std::vector<ConfigKey>& config_keys() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<ConfigKey> kKeys = all_keys();
  return kKeys;
}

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
  };
  return kNames;
}

kraft::node::ControllerConfig controller_config(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node) {
  const Reader read(node.config, KeyRole::kController);
  kraft::node::ControllerConfig config;
  config.raft = raft_config(read, spec);
  config.raft.can_become_voter = true;
  config.raft.auto_join = read.number("controller.quorum.auto.join.enable") != 0;
  if (!spec.raft_paper) {
    kraft::raft::ElectionPolicy& election = config.raft.election;
    election.pre_vote = read.number("controller.quorum.pre.vote") != 0;
    election.check_quorum = read.number("controller.quorum.check.quorum") != 0;
    election.begin_epoch_to_silent_only = read.number("controller.quorum.begin.epoch.silent.only") != 0;
    if (read.number("controller.quorum.candidate.backoff") != 0) {
      election.loser_backoff_max = config.raft.election_backoff_max;
    }
  }
  config.sessions = {
      .outlive_fencing = read.number("controller.sessions.outlive.fencing") != 0,
      .prolonged_by_late_heartbeats = read.number("controller.sessions.prolonged.by.late.heartbeats") != 0,
      .begin_for_fenced = read.number("controller.sessions.begin.for.fenced") != 0};
  config.snapshot = snapshot_config(read);
  config.broker_session_timeout = read.ms("broker.session.timeout.ms");
  config.heartbeat_interval = read.ms("broker.heartbeat.interval.ms");
  config.max_idle_interval = read.ms("metadata.max.idle.interval.ms");
  config.unclean_election_interval = read.ms("unclean.leader.election.interval.ms");
  config.periodic_tasks = read.number("controller.periodic.tasks") != 0;
  // A scenario that sets it on brokers only means the whole cluster. Kafka's controller would use 1, so the reader
  // warns and `import` writes the controller's value explicitly.
  const bool of_brokers = !node.config.contains("min.insync.replicas") && !spec.brokers.empty();
  const Reader min_isr = of_brokers ? Reader(spec.brokers.front().config, KeyRole::kBroker) : read;
  config.elections = {.min_isr = static_cast<std::int32_t>(min_isr.number("min.insync.replicas")),
                      .eligible_leader_replicas = read.number("eligible.leader.replicas.version") != 0,
                      .unclean = read.number("unclean.leader.election.enable") != 0,
                      .heeds_unclean = read.number("controller.heeds.unclean.election") != 0,
                      .reassignment_waits_for_all = read.number("controller.reassignment.waits.for.all.replicas") != 0};
  if (read.number("auto.leader.rebalance.enable") == 0) {
    config.leader_imbalance_check_interval = {};
  } else {
    config.leader_imbalance_check_interval =
        std::chrono::seconds(read.number("leader.imbalance.check.interval.seconds"));
  }
  return config;
}

kraft::node::BrokerConfig broker_config(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node) {
  const Reader read(node.config, KeyRole::kBroker);
  kraft::node::BrokerConfig config;
  config.raft = raft_config(read, spec);
  config.snapshot = snapshot_config(read);
  config.rack = node.rack;
  config.heartbeat_interval = read.ms("broker.heartbeat.interval.ms");
  if (const Duration timeout = read.ms("broker.heartbeat.timeout.ms"); timeout != Duration::zero()) {
    config.heartbeat_timeout = timeout > Duration::zero() ? timeout : read.ms("broker.session.timeout.ms") / 2;
  }
  config.controller_socket_timeout = read.ms("controller.socket.timeout.ms");
  config.controlled_shutdown = read.number("controlled.shutdown.enable") != 0;
  config.log_dir_failure_timeout = read.ms("log.dir.failure.timeout.ms");
  config.initial_registration_timeout = read.ms("initial.broker.registration.timeout.ms");
  return config;
}

RetentionConfig retention_config(const cluster::NodeSpec& node) {
  const Reader read(node.config, cluster::is_broker(node.id) ? KeyRole::kBroker : KeyRole::kController);
  const kraft::node::SnapshotConfig snapshots = snapshot_config(read);
  return {.segment_bytes = read.number("metadata.log.segment.bytes"),
          .segment_time = read.ms("metadata.log.segment.ms"),
          .retention_bytes = read.number("metadata.max.retention.bytes"),
          .retention_time = read.ms("metadata.max.retention.ms"),
          .clean_interval = read.ms("metadata.log.clean.interval.ms"),
          .bytes_between_snapshots = snapshots.max_bytes_between,
          .snapshot_interval = snapshots.max_interval};
}

}  // namespace kraftsim::kraft_host
