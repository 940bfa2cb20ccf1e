// RunInputs: the cluster and the faults of a run, as far as its measures and timeline refer to them.
// What happened to the cluster is in the table of episodes.
#pragma once

#include <map>
#include <set>

#include "sim/cluster/observation.hpp"
#include "sim/cluster/release_gap.hpp"
#include "sim/cluster/spec.hpp"
#include "sim/measure/deletion_waits.hpp"
#include "sim/measure/fault_seen.hpp"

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
  bool models_recovery = false;
  bool reassigns = false;
  bool is_supervised = false;     // any node is
  kraft::Duration start_delay{};  // of a JVM, as far as a start has shown it
  std::set<cluster::ReleaseGap> release_gaps{};
  DeletionWaits deletions{};
  FaultsSeen faults{};
  std::vector<FaultWaiting> waiting{};
  std::optional<std::pair<Time, std::vector<NodeId>>> healed{};  // the end of fault injection, and the healed nodes
  cluster::NodeIds ids{};
  std::vector<NodeId> behind_narrow_links{};  // brokers that some clients reach with less bandwidth than they need
  std::optional<cluster::BufferLimitsRate> small_buffer{};  // the first
  // ---- severely slow by configuration (gaps/severe_delay.hpp) ----
  std::vector<NodeId> with_slow_disks{};    // brokers
  std::vector<NodeId> behind_slow_links{};  // brokers, to other brokers
  bool has_slow_quorum_network = false;     // the default link is, and there are several voters

  /// Producers need their own rate, and consumers that of all producers.
  void note_bandwidth(NodeId from, NodeId to, std::int64_t bytes_per_s) {
    const bool is_download = cluster::is_broker(from);
    const auto [client, broker] = is_download ? std::pair(to, from) : std::pair(from, to);
    if (bytes_per_s == 0 || !cluster::is_data_client(client) || !cluster::is_broker(broker)) return;
    const cluster::DataClients& these =
        clients.at(static_cast<std::size_t>(client.value() - cluster::kFirstDataClient));
    std::int64_t produced = 0;
    for (const cluster::DataClients& each : clients) produced += each.reads ? 0 : each.rate;
    if (these.reads == is_download && bytes_per_s < (these.reads ? produced : these.rate)) {
      behind_narrow_links.push_back(broker);
    }
  }
  [[nodiscard]] cluster::Naming naming() const { return {coordination, ids}; }
};

}  // namespace kraftsim::measure
