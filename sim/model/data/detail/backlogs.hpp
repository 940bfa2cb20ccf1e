// Backlogs: how far every replica of the initial topics is behind its leader.
//
// Replicas with the same follower, leader and state form a cohort, whose backlog changes as one number. Advancing time
// therefore costs as much as there are pairs of brokers, and only metadata changes cost per partition.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/inline_vector.hpp"
#include "core/base/time.hpp"

namespace kraftsim::data {

/// Backlogs count thousandths of a byte, so that the low rates of many partitions are not lost to rounding.
inline constexpr std::int64_t kMillibytesPerByte = 1000;

struct ReplicaState {
  kraft::NodeId broker{};
  kraft::NodeId leader{};     // the broker itself, another one, or kNobody
  std::int64_t size = 0;      // of the partition, in bytes
  bool is_bounded = false;    // retention keeps the backlog within that size
  std::int64_t lag = 0;       // in millibytes
  std::int64_t throttle = 0;  // of a replica that a reassignment adds, in bytes per second for its broker; 0: none
  std::int32_t in_sync_followers = 0;  // of the partition, if there is a throttle
  bool in_isr = false;
  bool under_min_isr = false;  // the leader rejects acks=all writes before it appends them
  bool is_stale = false;       // since it was last caught up, it has restarted or exceeded replica.lag.time.max.ms
  bool knows_leader = true;    // false: the leader changed while the broker was fenced
  kraft::Time behind_since = kraft::kNever;

  /// It must copy its backlog before it is in sync. A running member of the ISR recovers from a short stall at once.
  [[nodiscard]] bool must_catch_up() const { return lag > 0 && (!in_isr || is_stale); }
  /// Adds millibytes, or removes them if `change` is negative.
  void add_lag(std::int64_t change);
  friend bool operator==(const ReplicaState&, const ReplicaState&) = default;
};

struct Cohort {
  ReplicaState state{};
  std::vector<std::int32_t> partitions{};
  // ---- of the ISR change that the cohort needs ----
  enum class Change : std::uint8_t { kNone, kJoin, kLeave } change = Change::kNone;
  kraft::Time request_at{};
  kraft::Duration request_delay{};

  [[nodiscard]] std::int64_t count() const { return std::ssize(partitions); }
  void request_now() {
    request_at = {};
    request_delay = {};
  }
};

/// The cohorts of one partition's replicas.
using ReplicaCohorts = kraft::InlineVector<const Cohort*, 4>;

/// The replicas that one broker fetches from one leader.
struct ReplicaFlow {
  std::map<std::uint64_t, Cohort> cohorts{};
  bool is_connected = false;
};

class Backlogs {
 public:
  using Flows = std::map<std::pair<kraft::NodeId, kraft::NodeId>, ReplicaFlow>;  // by follower and leader

  explicit Backlogs(std::int64_t partitions) : replicas_(static_cast<std::size_t>(partitions)) {}

  /// In the order of the assignment. Empty until the partition is created.
  [[nodiscard]] ReplicaCohorts cohorts_of(std::int32_t partition) const;
  void replace(std::int32_t partition, std::span<const ReplicaState> states);

  /// A cohort's state may be changed in place, except for its broker and leader.
  [[nodiscard]] Flows& flows() { return flows_; }
  template <class Visit> void for_cohorts_on(kraft::NodeId broker, Visit visit) {
    for (auto flow = flows_.lower_bound({broker, kraft::NodeId(-1)}); flow != flows_.end(); ++flow) {
      if (flow->first.first != broker) return;
      for (auto& [id, cohort] : flow->second.cohorts) visit(cohort);
    }
  }

 private:
  struct Membership {
    std::pair<kraft::NodeId, kraft::NodeId> flow{};
    std::uint64_t cohort = 0;
    std::size_t position = 0;  // in Cohort::partitions
  };
  [[nodiscard]] Membership insert(std::int32_t partition, const ReplicaState& state);
  void erase(const Membership& membership);

  std::vector<std::vector<Membership>> replicas_;  // by partition
  Flows flows_;
  std::uint64_t last_cohort_ = 0;
};

}  // namespace kraftsim::data
