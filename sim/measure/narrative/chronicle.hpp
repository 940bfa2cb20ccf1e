// Chronicle: what a run's story is made of, as it was seen, and the making. Small events by themselves (a broker is
// fenced, a session expires) are gathered here and become entries only once the run is over and it is known how long
// each thing lasted.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/cluster/spec.hpp"
#include "sim/measure/availability/unserved_stretch.hpp"
#include "sim/measure/causes/cause_tracker.hpp"
#include "sim/measure/changes.hpp"
#include "sim/measure/command.hpp"
#include "sim/measure/data_flow.hpp"
#include "sim/measure/fault_seen.hpp"
#include "sim/measure/measures.hpp"
#include "sim/measure/reason_log.hpp"
#include "sim/measure/recovery_log.hpp"
#include "sim/measure/supervisor_event.hpp"
#include "sim/measure/watched_faults.hpp"

namespace kraftsim::measure {

/// A broker was thrown out by the controller, or lost its registration.
struct Fencing {
  NodeId broker;
  Time at{};
  std::optional<Time> back;
  bool asked = false;  // it was about to stop
  bool could = false;  // it ran, and could reach the controller
  bool found = false;  // and had done so
};
/// Who was told to stop, and when its process had ended.
struct CleanStop {
  NodeId node;
  Time asked{};
  std::optional<Time> ended;
  bool killed = false;  // it had not ended by the time it was to start again
  bool back = false;    // it has started again
};
/// What a process found on its disk when it started.
struct DamageFound {
  NodeId node;
  Time at{};
  std::string found;
};
/// A controller that resigned, and why.
struct Resignation {
  NodeId node;
  Time at{};
  std::string why;
};
struct Expiry {
  NodeId server;
  Time at{};
  Time last{};
  cluster::SessionsExpired what;
  std::optional<Time> back;  // as many new sessions were there
  std::int64_t connects_most = 0;  // until then, in any one second
};
struct VotersChange {
  std::uint64_t operation = 0;
  std::string who;   // "controller 4"
  std::string what;  // "added to the voters"
  NodeId controller{-1};
  Time at{};
  std::optional<Time> ended;
  std::string error;  // empty if it succeeded
  cluster::QuorumChange change{};
};
struct UpgradeSeen {
  NodeId node;
  Time at{};
  std::shared_ptr<const cluster::UpgradeEvent> event{};
};
/// Acknowledged records that are lost.
struct RecordsGone {
  Time at{};
  Time last{};
  cluster::Acks acks{};
  std::int64_t records = 0;
  std::optional<NodeId> returned_leader{};  // see cluster::RecordsLost
};
/// Topics that a controller of KRaft has deleted from ZooKeeper, though nobody had asked for it.
struct TopicsGone {
  NodeId controller;
  Time at{};
  Time last{};
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
};
/// What an operator did who moves the cluster.
struct OperatorAct {
  Time at{};
  std::vector<NodeId> nodes{};  // that he restarts, or stops
  std::string what{};
};
/// The migration driver of a controller waited for these.
struct DriverWait {
  NodeId controller;
  std::vector<NodeId> nodes{};
  Time from{};
  std::optional<Time> to{};
};
/// It could do nothing more in ZooKeeper.
struct DriverStuck {
  NodeId controller;
  cluster::MigrationStuck what{};
  Time from{};
  std::optional<Time> to{};
};
/// KRaft's controllers ended the move while brokers still ran with ZooKeeper.
struct EndedEarly {
  NodeId controller;
  Time at{};
  std::vector<NodeId> left{};     // those brokers
  std::vector<NodeId> waiting{};  // of them, who has not been restarted since
  std::optional<Time> over{};     // nobody waits any more
};
/// A fault that waits for a state of the migration driver, and strikes so long after.
struct FaultWaiting {
  std::string fault;  // "crash broker:2"
  std::string state;
  Duration after{};
  std::optional<Time> since{};  // that state

  [[nodiscard]] bool is_pending(Time end) const { return !since || *since + after >= end; }
};
/// The end of a process, which may be followed by its next start.
struct Restart {
  NodeId node;
  Time stopped{};
  bool unclean = false;
};
/// `total` is the number of partitions in the cluster at that time.
struct IsrChange {
  NodeId broker;
  Time at{};
  cluster::IsrChanged what{};
  std::int64_t total = 0;
  std::int64_t unreplicated = 0;  // of these: partitions with one replica
};
struct LeaderElection {
  Time at{};
  Time last{};
  cluster::LeadersElected what{};
  std::int64_t total = 0;
};
struct MetadataLoss {
  NodeId node;
  Time at{};
  cluster::MetadataLost what{};
  std::int64_t topics = 0;  // in the cluster before the loss
};
/// A fault kept a broker's disk slower than the data that it received.
struct DiskOverload {
  NodeId broker{};
  Time from{};
  std::optional<Time> to{};
  cluster::DiskOverloaded what{};
};
struct BlockedAppends {
  std::size_t overload = 0;  // index into Chronicle::overloads
  Time from{};
  std::optional<Time> to{};
  std::int64_t led = 0;  // partitions that the broker led at first
};
struct FullDisk {
  NodeId node{};
  Time at{};
  cluster::DiskFilled what{};
};
struct Chronicle {
  cluster::Coordination coordination{};
  std::vector<NodeId> controllers{};  // KRaft's
  std::vector<NodeId> servers{};      // ZooKeeper's
  std::vector<NodeId> brokers{};
  std::vector<NodeId> without_flag{};  // controllers that the scenario keeps from taking part in a move
  std::vector<cluster::DataClients> clients{};
  std::map<NodeId, NodeId> partners{};  // the two of a process, each to the other
  world::DnsProfile dns{};
  bool has_topics = false;
  bool has_zookeeper_disk_size = false;  // a capacity that is not enforced
  std::set<cluster::ReleaseGap> release_gaps{};
  bool is_supervised = false;  // any node is
  Duration start_delay{};      // of a JVM, as far as a start has shown it
  std::vector<SupervisorEvent> supervisor_events{};  // including those before time 0
  std::vector<ProcessRun> process_runs{};            // only if a node is supervised
  FaultsSeen faults{};
  std::optional<std::pair<Time, std::vector<NodeId>>> healed{};  // then these; whatever else stood stands for good
  std::vector<std::pair<NodeId, Time>> ended{};                  // processes, by themselves
  std::vector<DamageFound> damages{};
  std::vector<Resignation> gave_up{};
  std::vector<Fencing> fencings{};
  std::vector<CleanStop> stops{};
  std::vector<Expiry> expiries{};
  std::vector<VotersChange> changes{};
  std::vector<UpgradeSeen> upgrades{};
  std::vector<RecordsGone> gone{};
  std::vector<OperatorAct> acts{};
  bool moved = false;  // he has done it all
  std::vector<DriverWait> waits{};
  std::vector<DriverStuck> stuck{};
  std::vector<EndedEarly> ended_early{};
  std::vector<FaultWaiting> waiting{};
  std::vector<TopicsGone> vanished{};
  std::vector<Restart> restarts{};
  std::map<NodeId, Restart> down{};  // processes that have not started again
  std::vector<std::pair<NodeId, Time>> unfenced{};
  std::vector<IsrChange> isr_changes{};
  RecoveryLog recovery{};
  std::vector<LeaderElection> elections{};
  std::vector<MetadataLoss> metadata_losses{};
  std::vector<DiskOverload> overloads{};
  std::vector<BlockedAppends> blocked_appends{};
  std::vector<FullDisk> full_disks{};
  std::vector<world::NameFailure> name_failures{};  // one for each episode of a pair of nodes
  WatchedFaults watched{};
  std::vector<NodeId> behind{};  // voters that ran and had not caught up at the end
  bool cut_short = false;        // a broken promise ended the run before its time
};

/// The rest of what a story tells: taken from the measures that have it.
struct Facts {
  const std::vector<Outage>& outages;
  const std::vector<UnservedStretch>& unserved;
  const std::vector<Standstill>& standstills;  // those worth a word
  const std::vector<Hang>& hangs;
  const std::vector<DataStandstill>& data;
  const ReasonLog& reasons;
  const CauseTracker& causes;
  Time end{};
};

/// Fills the measures' story and summary. What came before `began` is left out; times stay as they are.
void tell(const Chronicle& chronicle, const Facts& facts, Time began, Measures& measures);

}  // namespace kraftsim::measure
