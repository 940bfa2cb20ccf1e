// Predicts the voter sets of a Kafka replica from the way that KRaftControlRecordStateMachine reads its log.
// That class reads from `nextOffset` onwards and never moves it back, even when the log shrinks.
#pragma once

#include <optional>

#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class VoterScan {
 public:
  /// Follows a step of a running process.
  void observe(const Step& step);

  /// The bug that accounts for the node's voter set, if that is the predicted one and the log records another.
  [[nodiscard]] std::optional<KnownBugId> explain_voters(const NodeView& node) const;
  /// The same for the voter set in the node's latest snapshot.
  [[nodiscard]] std::optional<KnownBugId> explain_snapshot(const NodeView& node) const;
  /// The bug because of which the client does not scan the next records that it appends.
  [[nodiscard]] std::optional<KnownBugId> explain_skipping(const NodeView& node) const {
    return node.log->end_offset() < next_offset_ ? cause_ : std::nullopt;
  }

 private:
  void reload(const NodeView& node);

  kraft::raft::VoterHistory predicted_{{}};
  Offset next_offset_{0};
  std::optional<Offset> pruned_up_to_;  // the offset of a voter set that has displaced all earlier ones
  std::optional<KnownBugId> cause_;     // what last left `next_offset_` beyond records that were not read
};

}  // namespace kraftsim::check
