// RaftNews: what the Raft thread of a node tells the thread above it (Kafka's RaftClient.Listener: handleCommit,
// handleLoadSnapshot, handleLeaderChange). Batches are shared and immutable, so nothing in it can change under the
// reader's hands.
#pragma once

#include <optional>

#include "core/base/ids.hpp"
#include "core/raft/types.hpp"
#include "core/raft/voter_history.hpp"
#include "core/records/batch_list.hpp"
#include "core/records/record.hpp"
#include "core/records/snapshot.hpp"

namespace kraft::node {

using Batches = records::BatchList;

struct RaftNews {
  raft::LeaderAndEpoch leader{};  // as the replica knows it
  /// This node leads, and everything up to the start of its epoch is committed and told.
  bool leads = false;
  Offset next_offset{0};         // if it leads: of the next record
  records::SnapshotRef snapshot{};  // to be loaded first, where the log no longer reaches back
  Batches committed{};            // the next ones, in order
  Batches appended{};             // if it leads: new in its log, committed or not
  std::optional<raft::VoterHistory::Entry> quorum{};  // who votes as of the last committed batch, if that is new
};

}  // namespace kraft::node
