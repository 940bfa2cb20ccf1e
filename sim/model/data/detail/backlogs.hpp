// Backlogs: how far every replica of the initial topics is behind its leader.
//
// Replicas with the same follower, leader and state form a cohort, whose backlog changes as one number. Advancing time
// therefore costs as much as there are pairs of brokers, and only metadata changes cost per class.
#pragma once

#include <boost/container/flat_map.hpp>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/inline_vector.hpp"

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
  std::int32_t rate = 0;      // an index in RecoverySpec::write_rates
  std::int32_t in_sync_followers = 0;  // of the partition, if there is a throttle
  bool in_isr = false;
  bool under_min_isr = false;  // the leader rejects acks=all writes before it appends them
  bool is_stale = false;       // since it was last caught up, it has restarted
  bool knows_leader = true;    // false: the leader changed while the broker was fenced

  /// It must copy its backlog before it is in sync. A running member of the ISR recovers from a short stall at once.
  [[nodiscard]] bool must_catch_up() const { return lag > 0 && (!in_isr || is_stale); }
  /// Adds millibytes, or removes them if `change` is negative.
  void add_lag(std::int64_t change);
  friend bool operator==(const ReplicaState&, const ReplicaState&) = default;
};

struct Cohort {
  ReplicaState state{};
  std::vector<std::int32_t> classes{};
  std::int64_t partitions = 0;  // of these together
  bool grows = false;           // in the last step, records were produced that it did not fetch
  bool was_behind = false;      // `must_catch_up`, as it was last reported

  [[nodiscard]] std::int64_t count() const { return partitions; }
};

/// The cohorts of the replicas of one class of partitions, until the next Backlogs::replace.
using ReplicaCohorts = kraft::InlineVector<const Cohort*, 4>;

/// The replicas that one broker fetches from one leader.
struct ReplicaFlow {
  boost::container::flat_map<std::uint64_t, Cohort> cohorts{};
  bool is_connected = false;
};

class Backlogs {
 public:
  using Flows = std::map<std::pair<kraft::NodeId, kraft::NodeId>, ReplicaFlow>;  // by follower and leader

  /// In the order of the assignment. Empty for a class without partitions.
  [[nodiscard]] ReplicaCohorts cohorts_of(std::int32_t id) const;
  /// The class has so many partitions from now on, with these replicas.
  void replace(std::int32_t id, std::int64_t partitions, std::span<const ReplicaState> states);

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
    kraft::NodeId follower{};
    kraft::NodeId leader{};
    std::uint64_t cohort = 0;
    std::size_t position = 0;  // in Cohort::classes
  };
  struct Class {
    kraft::InlineVector<Membership, 3> replicas{};
    std::int64_t partitions = 0;
  };
  [[nodiscard]] Membership insert(std::int32_t id, std::int64_t partitions, const ReplicaState& state);
  void erase(const Membership& membership, std::int64_t partitions);

  std::vector<Class> classes_;
  Flows flows_;
  std::uint64_t last_cohort_ = 0;
};

}  // namespace kraftsim::data
