// The key table. Defaults and limits are Kafka's (QuorumConfig, KRaftConfigs, ServerConfigs in 4.x).
#include "sim/kraft/config_keys.hpp"

#include <algorithm>

#include "sim/data/config.hpp"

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
       "How long a voter without a leader waits before it asks for votes; drawn between once and twice this."},
      {"controller.quorum.fetch.timeout.ms", role, 2000, 1, kDay,
       "How long a follower accepts silence from its leader; a leader resigns after 1.5 times this without a "
       "majority."},
      {"controller.quorum.election.backoff.max.ms", role, 1000, 0, kDay,
       "Longest wait of a successor that a resigning leader did not prefer."},
      {"controller.quorum.request.timeout.ms", role, 2000, 1, kDay,
       "After so long without an answer a Raft request has failed."},
      {"controller.quorum.retry.backoff.ms", role, 20, 0, kDay, "Pause before a failed Raft request is tried again."},
      {"controller.quorum.append.linger.ms", role, 25, 0, kDay,
       "How long the leader gathers records before it appends them as one batch."},
      {"controller.quorum.fetch.max.bytes", role, std::int64_t{1} << 20, 1, kGiB,
       "Most bytes of records in one Fetch response; one batch always fits."},
      {"controller.quorum.fetch.snapshot.max.bytes", role, std::int64_t{1} << 20, 1, kGiB,
       "Most bytes of a snapshot in one FetchSnapshot response."},
      {"controller.quorum.fetch.max.wait.ms", role, 500, 0, kDay,
       "How long a Fetch without news is parked (fixed in Kafka)."},
      {"metadata.log.max.record.bytes.between.snapshots", role, std::int64_t{20} << 20, 1, kMost,
       "A node makes a snapshot after so many bytes of committed records."},
      {"metadata.log.max.snapshot.interval.ms", role, 3'600'000, 0, kMost,
       "A node makes a snapshot so long after the last, if there were records since; 0: never by time."},
      {"metadata.max.retention.bytes", role, std::int64_t{100} << 20, -1, kMost,
       "When log and snapshots are larger, old snapshots go, and the log before the next; -1: no limit."},
      {"metadata.max.retention.ms", role, 7 * kDay, -1, kMost,
       "A snapshot whose last record is older goes, and the log before the next; -1: no limit."},
      {"metadata.log.clean.interval.ms", role, 60'000, 1, kDay,
       "How often it is looked whether old snapshots may go (fixed in Kafka)."},
      {"socket.connection.setup.timeout.ms", role, 10'000, 1, kDay,
       "Timeout of one attempt to connect; replaces the network's setup_timeout for this node. Kafka's jitter and its "
       "growth after repeated failures are not modelled."},
      {"controller.quorum.fetch.high.watermark", role, 1, 0, 1,
       "1: a Fetch tells which high watermark it knows, and is answered at once when there is a newer one (KIP-1166, "
       "Kafka 4.1). No key of Kafka's: a version."},
  };
}

/// What was otherwise in older releases; `"kafka"` in a scenario sets it (sim/scenario/versions.cpp).
std::vector<ConfigKey> version_keys() {
  return {
      {"controller.quorum.check.quorum", KeyRole::kController, 1, 0, 1,
       "1: a leader resigns when no majority has fetched from it for 1.5 fetch time-outs (KAFKA-15489, Kafka 3.7). No "
       "key of Kafka's: a version."},
      {"controller.quorum.pre.vote", KeyRole::kController, 1, 0, 1,
       "1: a voter asks whether it could win before it opens a new epoch (KIP-996, Kafka 4.0). No key of Kafka's: a "
       "version."},
      {"controller.quorum.candidate.backoff", KeyRole::kController, 0, 0, 1,
       "1: a candidate that lost stands again after an exponential back-off, at most "
       "controller.quorum.election.backoff.max.ms; 0: when its election time-out is over (KAFKA-18345, Kafka 4.1). No "
       "key of Kafka's: a version."},
      {"controller.sessions.outlive.fencing", KeyRole::kController, 1, 0, 1,
       "1: a broker that has stopped cleanly can register again when its session would have ended; 0: at once "
       "(KAFKA-17793, Kafka 4.0). No key of Kafka's: a version."},
      {"controller.sessions.prolonged.by.late.heartbeats", KeyRole::kController, 1, 0, 1,
       "1: a heartbeat that waited too long at an overloaded controller keeps its broker's session all the same; 0: it "
       "does not count (KAFKA-15019, Kafka 3.5). No key of Kafka's: a version."},
      {"controller.sessions.begin.for.fenced", KeyRole::kController, 0, 0, 1,
       "1: a new active controller gives a session to fenced brokers, too, so that one that comes back must wait for "
       "its end; 0: only to the others (KAFKA-19130, Kafka 4.1). No key of Kafka's: a version."},
      {"controller.heeds.unclean.election", KeyRole::kController, 1, 0, 1,
       "0: unclean.leader.election.enable changes nothing (KAFKA-12670, Kafka 3.9). No key of Kafka's: a version."},
      {"controller.periodic.tasks", KeyRole::kController, 1, 0, 1,
       "1: fencing and leader elections run at fixed periods; 0: each is scheduled when it is needed (KAFKA-17793, "
       "Kafka 4.0). No key of Kafka's: a version."},
      {"controller.quorum.begin.epoch.silent.only", KeyRole::kController, 1, 0, 1,
       "1: the leader repeats BeginQuorumEpoch only to voters that do not fetch; 0: to all voters (KAFKA-16926, "
       "Kafka 4.2). No key of Kafka's: a version."},
      {"broker.heartbeat.timeout.ms", KeyRole::kBroker, 0, -1, kDay,
       "How long a heartbeat or registration waits for its answer; 0: broker.heartbeat.interval.ms (KAFKA-19294, Kafka "
       "4.1); -1: half of broker.session.timeout.ms (KAFKA-14392, Kafka 3.4). No key of Kafka's: a version."},
  };
}

std::vector<ConfigKey> all_keys() {
  std::vector<ConfigKey> keys = quorum_keys(KeyRole::kController);
  keys.push_back(
      {"controller.quorum.auto.join.enable", KeyRole::kController, 0, 0, 1,
       "true: a controller that does not vote asks to, and to replace itself with an older disk (KIP-853)."});
  keys.push_back(
      {"broker.session.timeout.ms", KeyRole::kController, 9000, 1, kDay, "A broker silent for so long is fenced."});
  keys.push_back({"broker.heartbeat.interval.ms", KeyRole::kController, 2000, 1, kDay,
                  "A heartbeat that waits at the controller for more than half of this is not dealt with any more."});
  keys.push_back({"metadata.max.idle.interval.ms", KeyRole::kController, 500, 0, kDay,
                  "The active controller writes a NoOpRecord this often; 0 writes none."});
  keys.push_back({"min.insync.replicas", KeyRole::kController, 1, 1, 1000,
                  "With eligible leader replicas (KIP-966), the first active controller's value becomes the cluster "
                  "default and overrides the brokers' values. If a scenario omits it, the first broker's is used."});
  keys.push_back({"eligible.leader.replicas.version", KeyRole::kController, 1, 0, 1,
                  "A feature: 0 is what clusters have that were formatted before Kafka 4.1."});
  keys.push_back({"unclean.leader.election.enable", KeyRole::kController, 0, 0, 1,
                  "true: where no replica with all records lives, any other may lead; what it lacks is lost."});
  keys.push_back({"auto.leader.rebalance.enable", KeyRole::kController, 1, 0, 1,
                  "true: partitions go back to their preferred leaders by themselves."});
  keys.push_back({"leader.imbalance.check.interval.seconds", KeyRole::kController, 300, 1, kDay / 1000,
                  "Period of the preferred leader election. Up to Kafka 3.9 it starts when a partition loses its "
                  "preferred leader."});
  keys.push_back({"unclean.leader.election.interval.ms", KeyRole::kController, 300'000, 1, kDay,
                  "Period of the unclean leader election for partitions that were already offline when "
                  "unclean.leader.election.enable was set."});
  for (ConfigKey& key : quorum_keys(KeyRole::kBroker)) keys.push_back(key);
  keys.push_back({"broker.heartbeat.interval.ms", KeyRole::kBroker, 2000, 1, kDay,
                  "Pause between the answer to one heartbeat and the next; and how long one is waited for."});
  keys.push_back({"broker.session.timeout.ms", KeyRole::kBroker, 9000, 1, kDay,
                  "Read by controllers only; people set it alike on all nodes."});
  keys.push_back({"initial.broker.registration.timeout.ms", KeyRole::kBroker, 60'000, 1, kDay,
                  "A broker that could not register in this time gives up."});
  keys.push_back({"log.dir.failure.timeout.ms", KeyRole::kBroker, 30'000, 1, kDay,
                  "A broker that cannot tell the controller of a failed log directory in this time stops."});
  keys.push_back({"controller.socket.timeout.ms", KeyRole::kBroker, 30'000, 1, kDay,
                  "Timeout of each request to the controller, such as a forwarded request or AlterPartition. The "
                  "broker then looks up the active controller and retries."});
  keys.push_back({"controlled.shutdown.enable", KeyRole::kBroker, 1, 0, 1,
                  "true: a stopping broker waits up to 5 minutes for the controller to move its leaders; false: it "
                  "exits at once, and they move when its session expires."});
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
      {"raft.fetch", "dealing with a Fetch or FetchSnapshot request (leader)"},
      {"raft.fetch_response", "dealing with a response to one of them (follower, observer)"},
      {"raft.vote", "dealing with a Vote request"},
      {"raft.vote_response", "dealing with a Vote response"},
      {"raft.begin_epoch", "dealing with a BeginQuorumEpoch request or response"},
      {"raft.end_epoch", "dealing with an EndQuorumEpoch request or response"},
      {"raft.timer", "acting on a timer"},
      {"raft.quorum_state",
       "replacing the quorum-state file (create, write, rename, sync the folder), beside the fsync"},
      {"raft.become_leader", "what a new leader does between its quorum-state write and its first BeginQuorumEpoch"},
      {"raft.write_done", "going on after a write"},
      {"controller.request",
       "dealing with a registration, a heartbeat, a client's request, or what voters ask and tell of themselves"},
      {"controller.activate", "a new active controller's start, once its log is caught up"},
      {"controller.shutdown", "what a process does between SIGTERM and its protocol's first step"},
      {"process.exit", "what a process does between its protocol's last step and its end"},
      {"broker.response", "dealing with a controller's answer (broker)"},
      {"record.decide", "making one record and applying it ahead of its commit (controller)"},
      {"record.apply", "applying one committed record"},
      {"broker.lead", "a broker begins to lead one more partition: the epoch's start goes to disk"},
      {"broker.publish", "a broker, between the commit of new leaders or ISRs and its replicas' hearing of them"},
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
                      .heeds_unclean = read.number("controller.heeds.unclean.election") != 0};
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

Duration connection_setup_timeout(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node) {
  const auto own = node.config.find("socket.connection.setup.timeout.ms");
  return own == node.config.end() ? spec.connection.setup_timeout : std::chrono::milliseconds(own->second);
}

}  // namespace kraftsim::kraft_host
