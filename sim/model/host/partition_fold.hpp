// PartitionFold turns the committed changes of partitions into observations, by the same rules in every metadata mode:
// topic counts, moved leaders, ISR changes, and preferred and unclean elections.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/model/host/observation.hpp"

namespace kraftsim::cluster {

/// It sums up the changes since its last report. The counts of topics and partitions are totals, and never negative.
class PartitionFold {
 public:
  using Facts = std::vector<std::pair<NodeId, Fact>>;

  /// A partition before or after a change. It refers to the caller's metadata.
  struct State {
    NodeId leader = kNoLeader;
    std::span<const NodeId> isr{};
    bool is_offline = false;             // no replica is in sync, although `isr` may keep the last one
    std::span<const NodeId> eligible{};  // replicas outside the ISR whose election is clean (KIP-966)
    bool may_lack_records = true;        // false if the controller vouches for the leader's log
  };

  void count_topics(std::int64_t added) { counts_.topics += added; }
  /// `sign` is 1 for one that is created, and -1 for one that is deleted.
  void count_partition(std::size_t replicas, std::int64_t sign);
  /// The leaders before and after a change. A partition that does not exist has none, and an offline one kNoLeader.
  void add_move(std::optional<NodeId> before, std::optional<NodeId> after);
  void add_isr_change(const State& before, const State& after);
  void add_election(const State& before, const State& after, NodeId preferred);

  /// Appends the changes since the previous call.
  void report(NodeId controller, Facts& facts);
  [[nodiscard]] const TopicsCounted& counts() const { return counts_; }

 private:
  TopicsCounted counts_;
  TopicsCounted reported_;
  LeadersMoved moved_;
  std::map<std::pair<bool, NodeId>, IsrChanged> isrs_;  // by whether the broker joined, and the broker
  std::map<LeadersElected::Type, LeadersElected> elections_;
};

}  // namespace kraftsim::cluster
