// ReplicaManager: what a broker does with the partitions that clients use: as a leader it appends, commits and watches
// over the ISR; as a follower it fetches (Kafka's classes ReplicaManager, Partition and AbstractFetcherThread).
//
// A value with no pointer to the world. It is told what the broker's metadata say, and asks for other ISRs; who decides
// about them it must not know. Logs stay when the process ends: the kernel keeps what nobody has synced, unless the
// machine goes.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/container/flat_map.hpp>
#include <boost/container/small_vector.hpp>

#include "core/base/periodic.hpp"
#include "core/base/time.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/data/message.hpp"
#include "sim/model/data/partition_log.hpp"
#include "sim/model/data/replica_selector.hpp"

namespace kraftsim::data {

using kraft::Duration;
using kraft::Time;

/// A probe behaves as if a record were written so often.
inline constexpr Duration kProbeWait = std::chrono::milliseconds(250);

/// What the metadata say of a partition.
struct PartitionState {
  std::vector<NodeId> replicas{};
  std::vector<NodeId> isr{};
  std::vector<NodeId> active{};  // those of the replicas that may be in the ISR: neither dead nor about to stop
  Leadership now{};
  std::int64_t version = -1;  // rises with every change (the partition epoch)
  std::int32_t min_insync = 0;  // min.insync.replicas of its topic or of all brokers; 0: nobody has set it there
  std::vector<std::pair<NodeId, kraft::BrokerEpoch>> registrations{};  // of the active replicas, in KRaft mode
  bool reports_ineligible = false;  // the controller's rejections reach ReplicaManager::expansion_rejected
};

/// Why a leader removes this follower from the ISR.
[[nodiscard]] cluster::Reason lag_reason(const ReplicaConfig& config, PartitionIndex partition, NodeId follower);
/// Why a follower stops fetching the partition for a while.
[[nodiscard]] cluster::Reason backoff_reason(const ReplicaConfig& config, PartitionIndex partition, NodeId leader,
                                             Error error);

class ReplicaManager {
 public:
  struct Effects {
    boost::container::small_vector<std::pair<NodeId, Message>, 1> requests{};  // to leaders
    boost::container::small_vector<std::pair<Caller, Message>, 4> answers{};
    std::vector<NodeId> hang_ups{};                      // leaders that have been silent for too long
    /// The broker, which leads the partition, wants it to have this ISR.
    std::vector<std::pair<PartitionIndex, std::vector<NodeId>>> isrs{};
    std::vector<PartitionIndex> begun{};  // it begins to lead these in a new epoch
    std::vector<std::pair<PartitionIndex, Offset>> appended{};  // by the Produce request that was received, and where
    std::vector<cluster::Reason> reasons{};
    bool writes_records = false;  // as a leader or as a follower
  };

  ReplicaManager(NodeId self, const ReplicaConfig& config, std::size_t partitions)
      : self_(self), config_(config), partitions_(partitions) {}

  void configure(const ReplicaConfig& config) { config_ = config; }
  [[nodiscard]] const ReplicaConfig& config() const { return config_; }
  void select_replicas(ReplicaSelector selector) { selector_ = std::move(selector); }
  /// The most records of each partition in one Fetch response; empty: no limit.
  void limit_fetches(std::vector<std::int64_t> limits) { fetch_limits_ = std::move(limits); }
  void start(Time now);
  /// The process is gone.
  void end();
  void wipe();
  /// The log directory of the partition's replica has failed: it neither leads nor follows any more.
  void lose(Time now, PartitionIndex partition, Effects& fx);

  /// These followers still copy a backlog that the recovery model accounts for. Until they have, they do not fetch the
  /// partition's records, and a leader ignores their fetches.
  void set_behind(PartitionIndex partition, const std::vector<NodeId>& followers);

  /// Until `end_probe` it fetches from this broker even if it follows none of the partitions in use there.
  void begin_probe(Time now, NodeId leader);
  void end_probe(NodeId leader) { probed_.erase(leader); }
  /// A Fetch request of this follower waits for records.
  [[nodiscard]] bool holds_fetch_of(NodeId follower) const;
  [[nodiscard]] bool runs() const { return runs_; }
  /// A partition that it leads has an ISR member that no longer fetches, or a replica that is about to join.
  [[nodiscard]] bool awaits_isr_change(Time now) const;
  /// Its clock was suspended for `length`. What has not recurred since `steady_since` is that much older now.
  void skip(Time now, Duration length, Time steady_since);

  /// The broker has applied metadata that say this.
  void learn(Time now, PartitionIndex partition, const PartitionState& state, Effects& fx);
  /// INELIGIBLE_REPLICA: the controller has not added the replica that the broker proposed in this leader epoch.
  void expansion_rejected(Time now, PartitionIndex partition, LeaderEpoch epoch, NodeId replica, Effects& fx);
  void receive(Time now, const Caller& from, const Message& message, Effects& fx);
  void answer_metadata(const Caller& from, const Message& request, std::vector<NodeId> live_brokers, Effects& fx) const;
  /// The response to its fetch has arrived, so the request cannot time out while the records wait to be appended.
  void stop_fetch_timer(NodeId leader, std::int64_t id);
  /// Its own connection to a leader.
  void connection_lost(Time now, NodeId leader, Effects& fx);
  void tick(Time now, Effects& fx);
  [[nodiscard]] Time wake_at() const;

  void reschedule(Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(isr_check_at_, kIsrCheckTask, config_.lag_time_max / 2, now, next_run);
  }
  [[nodiscard]] const PartitionLog& log(PartitionIndex partition) const { return at(partition).log; }
  [[nodiscard]] PartitionLog& log(PartitionIndex partition) { return at(partition).log; }
  /// The partitions whose high watermark it has advanced as their leader, since `forget_advanced`.
  [[nodiscard]] const std::vector<PartitionIndex>& advanced() const { return advanced_; }
  void forget_advanced() { advanced_.clear(); }
  [[nodiscard]] std::int64_t partitions_led() const;
  /// The fetch shows that this follower has more of the log than the leader knew.
  [[nodiscard]] bool reports_progress(NodeId follower, const FetchFrom& fetch) const;
  /// When it last fetched the partition successfully.
  [[nodiscard]] Time fetched_at(PartitionIndex partition) const { return at(partition).fetched_at; }
  /// By the broker's own metadata.
  [[nodiscard]] const Leadership& leadership(PartitionIndex partition) const { return at(partition).state.now; }
  [[nodiscard]] const PartitionState& state(PartitionIndex partition) const { return at(partition).state; }
  [[nodiscard]] const std::vector<NodeId>& isr(PartitionIndex partition) const { return at(partition).state.isr; }
  [[nodiscard]] const std::vector<NodeId>& replicas(PartitionIndex index) const { return at(index).state.replicas; }
  [[nodiscard]] LeaderEpoch leader_epoch(PartitionIndex partition) const { return at(partition).state.now.epoch; }

 private:
  static constexpr Time kLongAgo = Time(-std::chrono::hours(24));
  struct Follower {
    Offset end{-1};             // up to there it has the log; -1: it has not said so yet
    Time caught_up = kLongAgo;  // when it last had all that there was
    Time fetched = kLongAgo;    // when it last asked
    Offset seen_end{0};         // of the leader's log then
    kraft::BrokerEpoch registration{-1};
    bool has_restarted = false;  // and not fetched since, so it is not eligible for the ISR (KIP-903)
  };
  struct Partition {
    PartitionLog log;
    bool is_offline = false;  // nobody can read it
    bool was_replicated = false;  // it has led the partition, or fetched it successfully
    Time fetched_at{};
    std::map<NodeId, Offset> copied_until{};  // by followers, in a catch-up that the recovery model accounted for
    // ---- of the process ----
    PartitionState state{};
    Offset epoch_start{0};
    std::map<NodeId, Follower> followers{};  // of a leader
    std::vector<NodeId> joining{};           // the controller may have added them to the ISR already (KIP-497)
    Time asked_at{};                         // for another ISR
    Error fetch_error = Error::kNone;        // of a follower's last fetch
  };
  struct Fetcher {  // one for each leader that it follows
    std::int64_t id = 0;  // of the request under way; 0: none
    std::vector<FetchFrom> asked{};
    Time due{};  // when it has taken too long, or the next one may go
    bool reconnects = false;  // the connection was lost: the request is, or will be, ApiVersions
  };
  struct DelayedFetch {
    Caller from;
    Message request;
    Time deadline{};
    Time interim_at = kraft::kNever;
  };
  struct DelayedProduce {
    struct Part {
      PartitionIndex partition;
      Offset from{};
      Offset required{};
      LeaderEpoch epoch;
      std::optional<Error> result{};
    };
    Caller from;
    std::int64_t id = 0;
    std::int32_t client = 0;
    std::vector<Part> parts;
    Time deadline{};
  };

  [[nodiscard]] const Partition& at(PartitionIndex index) const {
    return partitions_.at(static_cast<std::size_t>(index.value()));
  }
  [[nodiscard]] Partition& at(PartitionIndex index) { return partitions_.at(static_cast<std::size_t>(index.value())); }
  [[nodiscard]] bool leads(PartitionIndex partition) const { return leadership(partition).leader == self_; }
  [[nodiscard]] bool is_behind(PartitionIndex partition, NodeId follower) const;
  [[nodiscard]] bool follows(const Partition& partition) const;
  [[nodiscard]] PartitionState as_it_can(const Partition& partition, PartitionState said) const;
  /// Why it does not lead the partition.
  [[nodiscard]] Error absent(PartitionIndex partition) const {
    return at(partition).is_offline ? Error::kKafkaStorageError : Error::kNotLeaderOrFollower;
  }
  [[nodiscard]] std::size_t min_insync(const Partition& partition) const;
  /// The high watermark cannot advance.
  [[nodiscard]] bool is_held_by_min_isr(const Partition& partition) const;
  [[nodiscard]] bool is_caught_up(const Partition& partition, const Follower& follower, Time now) const;

  void produce(Time now, const Caller& from, const Message& message, const ProduceRequest& request, Effects& fx);
  void advance(Time now, Partition& partition);
  void check_isrs(Time now, Effects& fx);
  void serve_produces(Time now, Effects& fx);
  /// Returns whether the request is complete.
  bool serve_produce(Time now, DelayedProduce& delayed, Effects& fx) const;

  void note_fetch(Time now, NodeId from, const FetchFrom& fetch, Effects& fx);
  [[nodiscard]] Error mistake_in(const FetchFrom& fetch, NodeId follower) const;
  /// Where the follower's log parts from this one, if it does (KIP-595).
  [[nodiscard]] std::optional<EpochEnd> diverges(const FetchFrom& fetch) const;
  [[nodiscard]] Fetched read(const FetchFrom& fetch, NodeId follower) const;
  /// Where a response that begins at `from` ends.
  [[nodiscard]] Offset limited(PartitionIndex partition, Offset from, Offset to) const {
    if (fetch_limits_.empty()) return to;
    return std::min(to, from + fetch_limits_[static_cast<std::size_t>(partition.value())]);
  }
  /// For a consumer with the brokers `local` in its rack. None: it is served like any other.
  [[nodiscard, gnu::noinline]] std::optional<Fetched> read_in_rack(const FetchFrom& fetch,
                                                                   const std::vector<NodeId>& local) const;
  [[nodiscard]] NodeId preferred_replica(const FetchFrom& fetch, const std::vector<NodeId>& local) const;
  [[nodiscard]] bool has_news(const FetchFrom& fetch, NodeId follower) const;
  void serve_fetches(Time now, Effects& fx);
  /// Returns whether the request is complete.
  bool serve_fetch(Time now, DelayedFetch& delayed, Effects& fx) const;

  [[nodiscard]] Duration fetch_wait() const;
  void reconnected(Time now, NodeId leader, const Message& message, Effects& fx);
  void report_backoff(PartitionIndex index, NodeId leader, Error error, Effects& fx);
  void replace_idle_fetcher(const Partition& added, Effects& fx);
  void report_timeout(NodeId leader, const Fetcher& fetcher, Effects& fx) const;
  void fetch(Time now, NodeId leader, Effects& fx);
  void fetched(Time now, NodeId leader, const Message& message, const FetchResponse& response, Effects& fx);

  NodeId self_;
  ReplicaConfig config_;
  std::vector<Partition> partitions_;  // by index
  std::map<PartitionIndex, std::vector<NodeId>> behind_;  // see set_behind
  std::vector<std::int64_t> fetch_limits_;
  ReplicaSelector selector_;
  std::vector<PartitionIndex> advanced_;
  std::set<NodeId> probed_;

  // ---- the process ----
  bool runs_ = false;
  std::int64_t last_id_ = 0;
  boost::container::flat_map<NodeId, Fetcher> fetchers_;
  std::map<PartitionIndex, Time> delayed_;  // not fetched before then, after an error
  std::vector<DelayedFetch> fetches_;
  std::vector<DelayedProduce> produces_;
  Time isr_check_at_ = kraft::kNever;
};

}  // namespace kraftsim::data
