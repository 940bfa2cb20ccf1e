// GroupLog: the periods in which a consumer group had no partitions, or could not commit its offsets.
// It knows nothing of their causes, which the narrative looks up.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/model/host/observation.hpp"

namespace kraftsim::measure {

struct GroupOutage {
  enum class Kind : std::uint8_t { kRebalance, kCommits } kind{};
  std::int32_t client = 0;
  std::int32_t partition = 0;  // of the offsets topic
  kraft::Time last_success{};  // of a request to the coordinator; the cause is looked for from then on
  kraft::Time from{};
  std::optional<kraft::Time> to{};
  kraft::NodeId coordinator{-1};  // that a commit waits for or that ended a rebalance, if the member knows one
  // ---- of a rebalance that has ended ----
  kraft::Duration awaited_former{};
  std::int64_t reread = 0;  // records
};

/// Outages are in the order in which they were reported. A group has at most one open outage of each kind.
class GroupLog {
 public:
  void update(const cluster::GroupChanged& change, kraft::Time at) {
    using Change = cluster::GroupChanged::Kind;
    const bool is_rebalance = change.kind == Change::kAssignmentLost || change.kind == Change::kAssigned;
    const GroupOutage::Kind kind = is_rebalance ? GroupOutage::Kind::kRebalance : GroupOutage::Kind::kCommits;
    if (change.kind == Change::kAssignmentLost || change.kind == Change::kCommitsStalled) {
      outages_.push_back({.kind = kind,
                          .client = change.client,
                          .partition = change.partition,
                          .last_success = change.since,
                          .from = is_rebalance ? at : change.since,
                          .coordinator = change.coordinator});
    } else if (GroupOutage* const open = last(change.client, kind); open != nullptr && !open->to) {
      open->to = at;
      if (is_rebalance) open->coordinator = change.coordinator;
      open->awaited_former = change.awaited_former;
    }
  }
  void update(const cluster::RecordsReread& reread) {
    GroupOutage* const rebalance = last(reread.client, GroupOutage::Kind::kRebalance);
    if (rebalance != nullptr) rebalance->reread += reread.records;
  }

  /// Those that last beyond `began`.
  [[nodiscard]] std::vector<GroupOutage> since(kraft::Time began) const {
    std::vector<GroupOutage> outages;
    for (GroupOutage outage : outages_) {
      outage.from = std::max(outage.from, began);
      if (outage.to.value_or(kraft::kNever) > began) outages.push_back(outage);
    }
    return outages;
  }

 private:
  [[nodiscard]] GroupOutage* last(std::int32_t client, GroupOutage::Kind kind) {
    for (std::size_t i = outages_.size(); i-- > 0;) {
      if (outages_[i].client == client && outages_[i].kind == kind) return &outages_[i];
    }
    return nullptr;
  }

  std::vector<GroupOutage> outages_;
};

}  // namespace kraftsim::measure
