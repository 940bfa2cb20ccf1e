// The definition of availability, applied to classes of partitions.
//
// The canaries observe how long writes wait. Rules add what a canary cannot see: whether clients can find and reach the
// leader, and which acknowledged records are lost. Changes at one instant are evaluated together, so a leader change
// within one commit is not an outage.
#pragma once

#include <map>
#include <set>

#include <boost/container/small_vector.hpp>

#include "core/base/inline_vector.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/observe/measure/availability/outage_log.hpp"

namespace kraftsim::measure {

using kraft::NodeId;
using BrokerList = kraft::InlineVector<NodeId, 4>;

struct BrokerHealth {
  bool can_lead = true;        // clients can write to it
  bool can_follow = true;      // it runs, has finished starting, and its disk does not block it
  bool has_metadata = true;    // it has finished starting, but may be paused
  std::set<NodeId> cut_off{};  // the brokers and controllers that it cannot reach
  friend bool operator==(const BrokerHealth&, const BrokerHealth&) = default;
};

/// There is one cohort for each class of the data plane, with the same id.
class PartitionCohorts {
 public:
  /// `is_detailed`: results keep every sample.
  explicit PartitionCohorts(bool is_detailed) : log_(is_detailed) {}

  void begin(Time at) { log_.begin(at); }
  [[nodiscard]] Time now() const { return now_; }
  /// Evaluates the changes at now() and lets time pass.
  void advance(Time at);

  /// Unless `is_visible`, partitions that exist already keep their leader and ISR until `publish`.
  void move(const cluster::ClassMove& move, bool is_visible);
  void publish();
  [[nodiscard]] bool withholds() const { return !withholding_.empty(); }
  void writes_wait(const cluster::WritesWait& wait);
  void writes_resume(cluster::ClassId id);

  [[nodiscard]] const BrokerHealth& health(NodeId broker) const;
  void set_health(NodeId broker, BrokerHealth health);
  /// A broker is stale from its fencing until it applies the controller's metadata or exits.
  void set_stale(NodeId broker, bool is_stale);
  [[nodiscard]] bool is_stale(NodeId broker) const { return stale_.contains(broker); }
  void block_link(NodeId client, NodeId server, Time until);
  void flush(NodeId broker) { flushed_[broker] = now_; }
  /// A power loss spares what the kernel had written back by `synced_until`, and what the broker has flushed.
  void lose_storage(NodeId broker, LossCause cause, Time synced_until);
  void set_controller_view(NodeId controller, std::int64_t offline) {
    controller_ = controller;
    log_.set_controller_view(offline, withholds());
  }

  [[nodiscard]] AvailabilityResult finish(Time end) &&;

 private:
  struct Leadership {
    NodeId leader = cluster::kNoLeader;
    BrokerList isr{};
    std::int32_t replicas = 0;
    std::int32_t min_isr = 0;
  };
  /// Partitions that have joined their class during an outage have waited for less long than the others.
  struct Part {
    std::int64_t partitions = 0;
    OutageProgress outage{};
  };
  using Parts = boost::container::small_vector<Part, 1>;
  struct Cohort {
    std::int64_t partitions = 0;
    Leadership visible{};
    std::vector<Leadership> withheld{};  // committed, but not yet known to a serving broker
    std::vector<std::string> topics{};   // see ClassMove::topics
    std::optional<cluster::WritesWait> wait{};
    Parts parts{};  // the oldest first; they add up to `partitions`
    Time available_since{};
    BrokerList complete{};                                // the replicas that have every acknowledged record
    std::vector<std::pair<NodeId, LossCause>> damaged{};  // replicas that left `complete` by losing data
    bool was_available = false;                           // until then it has no records
    std::optional<NodeId> stale_leader{};                 // it has not learned that the partition is offline
    std::int64_t lost = 0;                                // of its partitions, those that have lost records
    bool has_changed = false;                             // at this instant

    [[nodiscard]] OutageLog::Affected affected(std::int64_t count) const {
      return {count, visible.replicas, visible.min_isr, topics};
    }
    void restore(NodeId replica);
    /// Removes the oldest partitions.
    [[nodiscard]] Parts take(std::int64_t count);
  };

  [[nodiscard]] Cohort& change(cluster::ClassId id);
  void show(Cohort& cohort, const Leadership& after);
  void settle();
  void evaluate(Cohort& cohort);
  void update_outage(Cohort& cohort, std::optional<PartitionCondition> condition);
  void lose_records(Cohort& cohort, LossCause cause);
  [[nodiscard]] bool can_fetch(NodeId follower, NodeId leader) const;
  [[nodiscard]] std::optional<PartitionCondition> condition_of(const Cohort& cohort) const;

  OutageLog log_;
  std::vector<Cohort> cohorts_;
  std::set<cluster::ClassId> withholding_;

  std::map<NodeId, BrokerHealth> brokers_;
  BrokerHealth healthy_;
  std::set<NodeId> stale_;
  NodeId controller_{-1};
  std::map<NodeId, Time> flushed_;                           // when each broker last synced all its logs
  std::map<std::pair<NodeId, NodeId>, Time> blocked_links_;  // until when, by client and server
  std::set<Time> deadlines_;                                 // at which a blocked link expires

  Time now_{};
  std::vector<cluster::ClassId> changed_;  // at now_
  bool all_changed_ = false;
};

}  // namespace kraftsim::measure
