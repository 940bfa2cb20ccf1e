// What the metadata say of partitions, in the same terms for every metadata mode.
// The hosts translate their own metadata into these, so the data plane knows neither KRaft nor ZooKeeper.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "core/base/inline_vector.hpp"
#include "sim/model/data/message.hpp"

namespace kraftsim::data {

using Brokers = kraft::InlineVector<NodeId, 4>;

[[nodiscard]] inline bool contains(const Brokers& brokers, NodeId broker) {
  return std::ranges::find(brokers, broker) != brokers.end();
}

/// A partition. The initial topics are numbered in the scenario's order, and later ones as they appear.
struct Place {
  std::int32_t topic = 0;
  std::int32_t partition = 0;
  friend auto operator<=>(const Place&, const Place&) = default;
};

struct PartitionState {
  struct Registration {
    NodeId broker;
    kraft::BrokerEpoch epoch;
    friend bool operator==(const Registration&, const Registration&) = default;
  };

  Brokers replicas{};
  Brokers isr{};
  Brokers active{};  // those of the replicas that may be in the ISR: neither dead nor about to stop
  Leadership now{};
  std::int32_t version = -1;      // rises with every change (the partition epoch)
  std::int32_t min_insync = 0;    // min.insync.replicas of its topic or of all brokers; 0: nobody has set it there
  std::uint64_t directories = 0;  // a hash of the replicas' log directories, if brokers have several
  kraft::InlineVector<Registration, 3> registrations{};  // of the active replicas, in KRaft mode
  bool reports_ineligible = false;  // the controller's rejections reach ReplicaManager::expansion_rejected

  [[nodiscard]] bool is_older_than(const PartitionState& other) const {
    return std::pair(now.epoch, version) < std::pair(other.now.epoch, other.version);
  }
  friend bool operator==(const PartitionState&, const PartitionState&) = default;
};

/// The states of simulated partitions that one broker has applied. A state without a version changes only `active`.
using News = std::vector<std::pair<PartitionIndex, PartitionState>>;

/// PartitionState::min_insync of the topic with this number.
using MinInsync = std::function<std::int32_t(std::int32_t)>;

/// The states of any number of partitions, without `min_insync`. It lists a partition at most once, and stores equal
/// states once.
class PartitionUpdates {
 public:
  struct Entry {
    Place place;
    std::uint32_t state = 0;  // in `states`
  };

  void add(Place place, const PartitionState& state);
  [[nodiscard]] const std::vector<PartitionState>& states() const { return states_; }
  [[nodiscard]] bool empty() const {
    return entries.empty() && deleted_topics.empty() && !is_complete && !is_reconfigured;
  }

  std::vector<Entry> entries;
  std::vector<std::int32_t> deleted_topics;  // before `entries` apply
  bool is_complete = false;                  // topics that are not listed no longer exist
  bool is_reconfigured = false;              // min.insync.replicas may have changed for any topic

 private:
  std::vector<PartitionState> states_;
  std::map<std::uint64_t, std::uint32_t> by_hash_;
};

}  // namespace kraftsim::data
