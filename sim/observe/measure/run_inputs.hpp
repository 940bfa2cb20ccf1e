// RunInputs: the cluster and the faults of a run, as far as its measures and timeline refer to them.
// What happened to the cluster is in the table of episodes.
#pragma once

#include <map>
#include <set>

#include "sim/model/host/observation.hpp"
#include "sim/model/spec/release_gap.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/deletion_waits.hpp"
#include "sim/observe/measure/fault_seen.hpp"

namespace kraftsim::measure {

/// A fault that is injected some time after the migration driver enters a state.
struct FaultWaiting {
  std::string fault;  // "crash broker:2"
  std::string state;
  kraft::Duration after{};
  std::optional<Time> since{};  // that state

  [[nodiscard]] bool is_pending(Time end) const { return !since || *since + after >= end; }
};

struct RunInputs {
  cluster::Coordination coordination{};
  std::vector<NodeId> controllers{};   // KRaft's
  std::vector<NodeId> without_flag{};  // controllers without zookeeper.metadata.migration.enable
  std::vector<cluster::DataClients> clients{};
  std::map<NodeId, NodeId> partners{};  // the two roles of a combined node, each to the other
  world::DnsProfile dns{};
  bool has_topics = false;
  bool has_zookeeper_disk_size = false;  // a capacity that is not enforced
  bool runs_kafka_servers = false;       // a node's engine is kafka or kafka-full
  bool is_supervised = false;            // any node is
  kraft::Duration start_delay{};         // of a JVM, as far as a start has shown it
  std::set<cluster::ReleaseGap> release_gaps{};
  DeletionWaits deletions{};
  FaultsSeen faults{};
  std::vector<FaultWaiting> waiting{};
  std::optional<std::pair<Time, std::vector<NodeId>>> healed{};  // the end of fault injection, and the healed nodes
  cluster::NodeIds ids{};
  bool has_auto_join = false;                                      // any controller
  std::vector<std::pair<Time, std::vector<NodeId>>> voter_sets{};  // each from when a leader had it
  bool clients_carry_rate = false;  // the produce rate of the recovery model is that of the simulated producers
  std::optional<cluster::BufferLimitsRate> small_buffer{};  // the first
  // ---- severely slow by configuration (gaps/severe_delay.hpp) ----
  std::vector<NodeId> with_slow_disks{};  // brokers, in their bandwidth
  bool has_slow_quorum_network = false;   // the default link is, and there are several voters

  [[nodiscard]] cluster::Naming naming() const { return {coordination, ids}; }
};

}  // namespace kraftsim::measure
