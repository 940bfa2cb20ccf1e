// Computes the Availability of a run from changes of partitions, brokers and links.
// Changes at one instant are evaluated together, so a leader change within one commit is not an outage.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/cluster/partition_status.hpp"
#include "sim/measure/availability.hpp"

namespace kraftsim::measure {

class AvailabilityTracker {
 public:
  struct BrokerHealth {
    bool can_lead = true;               // clients can write to it
    bool can_follow = true;             // it runs and can append
    std::set<kraft::NodeId> cut_off{};  // the brokers that it cannot reach
    friend bool operator==(const BrokerHealth&, const BrokerHealth&) = default;
  };

  /// A leader also waits for a follower that is outside the ISR but was caught up within `awaited_for`, once that
  /// follower is unfenced (Partition.maybeIncrementLeaderHW). Zero if leaders forget such followers.
  explicit AvailabilityTracker(kraft::Duration awaited_for) : awaited_for_(awaited_for) {}

  /// Outages and losses before this time, which may still be to come, are ignored. Results count from it.
  void begin(kraft::Time at) { began_ = at; }
  void partitions_changed(const cluster::PartitionsChanged& changed, kraft::Time at);
  void broker_changed(kraft::NodeId broker, BrokerHealth health, kraft::Time at);
  /// While this is set, the broker can neither lead nor follow, whatever its health.
  void appends_blocked(kraft::NodeId broker, bool blocked, kraft::Time at);
  /// `client`, a broker or the clients' node, cannot connect to the broker `server` in this interval.
  void link_blocked(kraft::NodeId client, kraft::NodeId server, kraft::Time at, kraft::Time until);
  /// The broker has lost its page cache or its disk.
  void storage_lost(kraft::NodeId broker, LossCause cause, kraft::Time at);

  [[nodiscard]] Availability finish(kraft::Time end) const;

 private:
  struct Tracked {
    cluster::PartitionStatus status{};
    std::optional<PartitionCondition> condition{};  // none: available
    kraft::Time outage_from{};
    kraft::Time condition_from{};
    std::array<kraft::Duration, kPartitionConditions> spent{};     // in the present outage
    std::vector<kraft::NodeId> complete{};                         // the replicas that have every acknowledged record
    std::vector<std::pair<kraft::NodeId, LossCause>> damaged{};    // replicas that left `complete` by losing data
    std::vector<std::pair<kraft::NodeId, kraft::Time>> awaited{};  // followers outside the ISR, and until when
    bool was_available = false;                                    // until then it has no records
    bool lost_records = false;
  };
  /// The buckets of the start and the end, whether the outage is open, its condition, the replicas and the min ISR.
  using OutageKey = std::tuple<std::int64_t, std::int64_t, bool, PartitionCondition, std::size_t, std::int32_t>;
  using LossKey = std::tuple<LossCause, std::size_t, std::int32_t>;

  void note_isr_change(Tracked& partition, const cluster::PartitionStatus& status);
  void advance(kraft::Time at);
  void settle();
  void evaluate(Tracked& partition);
  [[nodiscard]] const BrokerHealth& health(kraft::NodeId broker) const;
  [[nodiscard]] bool replicates(kraft::NodeId follower, kraft::NodeId leader) const;
  [[nodiscard]] std::optional<PartitionCondition> condition_of(const Tracked& partition) const;
  void enter(Tracked& partition, std::optional<PartitionCondition> condition, bool run_ended = false);
  void record_outage(const Tracked& partition, bool open);
  void record_loss(Tracked& partition, LossCause cause);

  kraft::Duration awaited_for_;
  std::vector<Tracked> partitions_;
  std::map<std::pair<std::string, std::int32_t>, std::size_t> indexes_;  // of existing partitions, into partitions_
  std::vector<std::size_t> unused_;                                      // places of deleted partitions
  std::map<kraft::NodeId, BrokerHealth> brokers_;
  BrokerHealth healthy_;
  std::map<kraft::NodeId, kraft::Time> stopped_following_;  // when each broker last did
  std::set<kraft::Time> deadlines_;                         // at which a blocked link or an awaited follower expires
  std::set<kraft::NodeId> blocked_brokers_;
  std::map<std::pair<kraft::NodeId, kraft::NodeId>, kraft::Time> blocked_links_;  // until when, by client and server

  kraft::Time now_{};
  kraft::Time began_ = kraft::kNever;
  std::vector<std::size_t> changed_;  // at now_, not evaluated yet
  bool all_changed_ = false;

  AvailabilitySample counts_;
  std::int64_t most_partitions_ = 0;
  std::vector<AvailabilitySample> samples_;
  std::map<OutageKey, PartitionOutage> outages_;
  std::map<LossKey, PartitionLoss> losses_;
};

}  // namespace kraftsim::measure
