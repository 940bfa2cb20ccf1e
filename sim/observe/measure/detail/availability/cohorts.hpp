// The definition of availability, applied to cohorts: sets of partitions with the same leadership and history.
// A change of a broker costs one evaluation per cohort, however many partitions there are.
// Changes at one instant are evaluated together, so a leader change within one commit is not an outage.
#pragma once

#include <map>
#include <set>

#include "core/base/inline_vector.hpp"
#include "sim/model/spec/partition_status.hpp"
#include "sim/observe/measure/availability/outage_log.hpp"

namespace kraftsim::measure {

using kraft::NodeId;
using BrokerList = kraft::InlineVector<NodeId, 4>;

struct BrokerHealth {
  bool can_lead = true;        // clients can write to it
  bool is_ready = true;        // it runs and has started its fetchers
  bool can_append = true;      // its disk does not block it
  bool has_metadata = true;    // it has finished starting, but may be paused
  std::set<NodeId> cut_off{};  // the brokers and controllers that it cannot reach
  friend bool operator==(const BrokerHealth&, const BrokerHealth&) = default;
};

/// It replicates all partitions with this follower and leader.
struct Fetcher {
  NodeId follower;
  NodeId leader;
  friend auto operator<=>(const Fetcher&, const Fetcher&) = default;
};

struct PartitionLeadership {
  NodeId leader = cluster::LeadershipsChanged::kNoLeader;
  BrokerList isr{};     // in ascending order
  BrokerList failed{};  // members whose log directory has failed
  PartitionSettings settings{};
  Duration max_lag{};  // the leader's replica.lag.time.max.ms
  friend bool operator==(const PartitionLeadership&, const PartitionLeadership&) = default;
};

class PartitionCohorts {
 public:
  using Id = std::uint32_t;
  static constexpr Id kAbsent = 0;  // of a partition that does not exist

  struct Rules {
    /// A leader also waits for a follower that is outside the ISR but was caught up within `max_lag`, once that
    /// follower is unfenced (Partition.maybeIncrementLeaderHW).
    bool awaits_followers = false;
    bool shrinks_every_isr = false;  // the run simulates the removal of lagging followers for all partitions
    bool is_detailed = false;        // results name topics and keep every sample
  };
  explicit PartitionCohorts(const Rules& rules) : rules_(rules), log_(rules.is_detailed) {}

  void begin(Time at) { log_.begin(at); }
  [[nodiscard]] Time now() const { return now_; }
  /// Evaluates the changes at now() and lets time pass. Every Id that `move` has returned since the previous call must
  /// then be replaced by its `successor`.
  void advance(Time at);
  [[nodiscard]] Id successor(Id cohort) const { return cohorts_[cohort].successor; }

  /// The number of this leadership, for `move`.
  [[nodiscard]] std::uint32_t intern(const PartitionLeadership& leadership);
  /// Gives one partition of the cohort another leadership, and returns its new cohort.
  [[nodiscard]] Id move(Id from, std::uint32_t state);
  void remove(Id from);
  [[nodiscard]] const BrokerHealth& health(NodeId broker) const;
  void set_health(NodeId broker, BrokerHealth health);
  /// A broker is stale from its fencing until it applies the controller's metadata or exits.
  void set_stale(NodeId broker, bool is_stale);
  [[nodiscard]] bool is_stale(NodeId broker) const { return stale_.contains(broker); }
  void block_link(NodeId client, NodeId server, Time until);
  /// The simulated fetcher lacks a record that was written at `since`; none: it has fetched it. A stall that no
  /// partition waits for is forgotten, because a follower that joins an ISR or gets a new leader fetches again.
  void set_stall(Fetcher fetcher, std::optional<Time> since);
  void flush(NodeId broker) { flushed_[broker] = now_; }
  /// A power loss spares what the kernel had written back by `synced_until`, and what the broker has flushed.
  void lose_storage(NodeId broker, LossCause cause, Time synced_until);
  void set_controller_view(NodeId controller, std::int64_t offline, bool is_withheld) {
    controller_ = controller;
    log_.set_controller_view(offline, is_withheld);
  }

  [[nodiscard]] AvailabilityResult finish(Time end) &&;

 private:
  struct Cohort {
    std::uint32_t state = 0;  // in states_
    Id successor = kAbsent;   // itself, unless it was merged
    std::int64_t partitions = 0;
    OutageProgress outage{};
    BrokerList complete{};                                // the replicas that have every acknowledged record
    std::vector<std::pair<NodeId, LossCause>> damaged{};  // replicas that left `complete` by losing data
    std::vector<std::pair<NodeId, Time>> awaited{};       // followers outside the ISR, and until when
    bool was_available = false;                           // until then it has no records
    std::optional<NodeId> stale_leader{};                 // it has not learned that the partition is offline
    bool lost_records = false;
    Time stalled_since = kraft::kNever;  // of the oldest stall, if only stalls make it unavailable
  };
  struct Stall {
    Time since{};
    Time reported{};
  };
  struct State {
    PartitionLeadership leadership;
    Id steady = kAbsent;             // the cohort of its available partitions without a history
    std::pair<Id, Id> last_split{};  // a cache of splits_: the previous cohort and the new one
  };

  [[nodiscard]] Id split(Id from, std::uint32_t state);
  void note_isr_change(Cohort& cohort, const PartitionLeadership& before, const PartitionLeadership& after);
  void settle();
  void merge_if_steady(Id id);
  void release(Id id);
  void evaluate(Cohort& cohort);
  void update_outage(Cohort& cohort);
  [[nodiscard]] const Stall* oldest_stall(const PartitionLeadership& leadership) const;
  void forget_unawaited_stalls();
  void lose_records(Cohort& cohort, LossCause cause);
  [[nodiscard]] bool replicates(NodeId follower, const PartitionLeadership& leadership) const;
  [[nodiscard]] std::optional<PartitionCondition> condition_of(const Cohort& cohort) const;
  [[nodiscard]] const PartitionLeadership& leadership_of(const Cohort& cohort) const {
    return states_[cohort.state].leadership;
  }

  Rules rules_;
  OutageLog log_;
  std::vector<State> states_;
  std::map<std::uint64_t, std::uint32_t> states_by_hash_;
  std::vector<Cohort> cohorts_ = std::vector<Cohort>(1);
  std::vector<Id> unused_;

  std::map<NodeId, BrokerHealth> brokers_;
  BrokerHealth healthy_;
  std::set<NodeId> stale_;
  NodeId controller_{-1};
  std::map<NodeId, Time> stopped_following_;                 // when each broker last did
  std::map<NodeId, Time> flushed_;                           // when each broker last synced all its logs
  std::map<std::pair<NodeId, NodeId>, Time> blocked_links_;  // until when, by client and server
  std::set<Time> deadlines_;                                 // at which a blocked link or an awaited follower expires
  std::map<Fetcher, Stall> stalls_;

  Time now_{};
  std::map<std::pair<Id, std::uint32_t>, Id> splits_;  // at now_, by the previous cohort and the new state
  std::vector<Id> emptied_;                            // at now_
  std::set<NodeId> changed_leaders_;                   // at now_: a stall of theirs has begun or ended
  bool all_changed_ = false;
};

}  // namespace kraftsim::measure
