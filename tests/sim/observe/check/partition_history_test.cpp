// The invariants of Kafka's topic logs, on hand-written histories of one partition with two replicas.
#include "sim/observe/check/replication/partition_history.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace kraftsim::check::partition_history_test {

using kraft::LeaderEpoch;
using kraft::NodeId;
using kraft::Offset;
using kraft_host::ReplicaUpdate;
using Kind = ReplicaUpdate::Kind;

constexpr NodeId kA{101};
constexpr NodeId kB{102};

/// At first both replicas are in sync, and have the committed records "ab".
struct Partition {
  PartitionHistory history;
  BrokerConditions brokers{.open = {kA, kB}, .has_elr = true};
  NodeId leader = kA;
  LeaderEpoch epoch{0};
  std::optional<Finding> found;

  Partition() {
    kraft::records::PartitionRecord created;
    created.replicas = {kA, kB};
    created.isr = {kA, kB};
    created.leader = kA;
    created.leader_epoch = epoch;
    history.replay(created);
    REQUIRE(log(kB, "ab", 0).empty());
    REQUIRE(log(kA, "ab", 2).empty());
  }

  /// Returns the name of the violated invariant.
  std::string apply(const ReplicaUpdate& update) {
    found = history.apply(update, brokers);
    if (!found) found = history.check_in_sync(brokers);
    return found ? found->info->name : "";
  }

  /// The known bug that keeps it from recovering. It must not have recovered.
  std::optional<KnownBugId> pending_bug() {
    const std::optional<Finding> pending = history.pending_recovery({kA, kB});
    REQUIRE(pending);
    return pending.value_or(Finding()).signature;
  }

  /// Each letter is a batch of one record.
  [[nodiscard]] ReplicaUpdate update(NodeId broker, std::string_view records, std::int64_t committed, Kind kind) const {
    ReplicaUpdate result{.kind = kind, .broker = broker, .name = "t-0"};
    result.position = {.leader = leader, .epoch = epoch, .high_watermark = Offset(committed)};
    for (const char record : records) {
      result.appended.push_back({.base = result.position.end, .end = result.position.end + 1, .checksum = record});
      result.position.end += 1;
    }
    return result;
  }

  std::string log(NodeId broker, std::string_view records, std::int64_t committed, Kind kind = Kind::kChanged) {
    static_cast<void>(apply({.kind = Kind::kStopped, .broker = broker}));  // so that a leader may replace its log
    return apply(update(broker, records, committed, kind));
  }

  void change(const std::vector<NodeId>& isr, const std::vector<NodeId>& elr, bool is_unclean = false,
              const std::vector<NodeId>& replicas = {kA, kB}) {
    kraft::records::PartitionChangeRecord record;
    record.isr.emplace(isr.begin(), isr.end());
    record.eligible_leader_replicas.emplace(elr.begin(), elr.end());
    record.replicas.emplace(replicas.begin(), replicas.end());
    record.leader = leader = isr.empty() ? kraft::records::kNoLeader : isr.front();
    record.leader_recovery_state = is_unclean ? 1 : 0;
    epoch += 1;
    history.replay(record);
  }
};

TEST_CASE("a leader may commit only what the ISR and the ELR have") {
  Partition partition;
  CHECK(Partition(partition).log(kA, "abc", 3) == "InSyncReplicasAreComplete");
  partition.change({kA}, {kB});
  CHECK(Partition(partition).log(kA, "abc", 3) == "InSyncReplicasAreComplete");
  partition.change({kA}, {});
  CHECK(partition.log(kA, "abc", 3).empty());
}

TEST_CASE("a follower has the committed records below its high watermark") {
  Partition partition;
  partition.change({kA}, {});
  CHECK(Partition(partition).log(kB, "ax", 1).empty());
  CHECK(Partition(partition).log(kB, "ax", 2) == "ReplicasAgree");
  CHECK(Partition(partition).log(kB, "abc", 3) == "ReplicasAgree");
}

TEST_CASE("only an unclean election, or the last replica's power loss without ELR, may lose records") {
  for (const bool is_unclean : {false, true}) {
    for (const bool has_elr : {false, true}) {
      Partition partition;
      partition.brokers.has_elr = has_elr;
      partition.brokers.unreported_loss = {kB};
      CHECK((partition.apply({.kind = Kind::kLostWrites, .broker = kB})).empty());
      CHECK(partition.log(kB, "a", 0, Kind::kLoaded).empty());
      partition.change({kB}, {}, is_unclean);
      partition.brokers.unreported_loss.clear();
      CHECK(partition.log(kB, "a", 1).empty() == (is_unclean || !has_elr));
    }
  }
}

TEST_CASE("cancelling the reassignment of an offline partition is an unclean election, unless it uses the ELR") {
  for (const bool is_in_elr : {false, true}) {
    Partition partition;
    partition.change({}, {is_in_elr ? kB : kA});
    kraft::records::PartitionChangeRecord cancellation;
    cancellation.leader = kraft::records::kNoLeaderChange;
    cancellation.isr.emplace().push_back(kB);
    cancellation.removing_replicas.emplace();
    partition.history.replay(cancellation);
    CHECK(partition.log(kB, "a", 0).empty() == !is_in_elr);
  }
}

TEST_CASE("records disappear only for a reason") {
  const Partition partition;
  CHECK(Partition(partition).log(kB, "a", 0, Kind::kLoaded) == "RecordsAreRetained");
  CHECK(Partition(partition).apply(partition.update(kA, "ab", 2, Kind::kChanged)) == "RecordsAreRetained");
  Partition restarted = partition;
  CHECK(restarted.log(kB, "", 0, Kind::kCreated) == "RecordsAreRetained");
  CHECK((restarted.found.value_or(Finding()).signature == KnownBugId::kStaleLeaderAtStart));
  ReplicaUpdate deletion = partition.update(kB, "ab", 2, Kind::kChanged);
  deletion.position.start = Offset(1);
  CHECK(Partition(partition).apply(deletion) == "RecordsAreRetained");
  deletion.deletable = Offset(1);
  CHECK(Partition(partition).apply(deletion).empty());
}

TEST_CASE("a removed member of the ELR is the signature of two known bugs") {
  Partition partition;
  partition.change({kA}, {kB}, false, {kA});
  CHECK(partition.apply({.kind = Kind::kRemoved, .broker = kB}).empty());
  partition.change({}, {kA, kB}, false, {kA});
  CHECK_FALSE(partition.pending_bug());
  partition.change({}, {kB}, false, {kA});
  CHECK((partition.pending_bug() == KnownBugId::kRemovedReplicaBlocksElection));
  partition.change({kB}, {});
  kraft::records::PartitionChangeRecord later;  // of the same commit
  later.leader = kraft::records::kNoLeaderChange;
  partition.history.replay(later);
  CHECK(partition.log(kB, "", 0, Kind::kCreated) == "InSyncReplicasAreComplete");
  CHECK((partition.found.value_or(Finding()).signature == KnownBugId::kEmptyReplicaElected));
}

TEST_CASE("an incomplete new member of the ISR is a known bug only if the leader had forgotten its addition") {
  for (const bool has_forgotten : {false, true}) {
    Partition partition;
    partition.change({kA}, {});
    ReplicaUpdate commit = partition.update(kA, "abc", 3, Kind::kChanged);
    if (has_forgotten) commit.forgotten = kB;
    CHECK(partition.apply({.kind = Kind::kStopped, .broker = kA}).empty());
    CHECK(partition.apply(commit).empty());
    partition.change({kA, kB}, {});
    CHECK(partition.log(kB, "ab", 2) == "InSyncReplicasAreComplete");
    CHECK((partition.found.value_or(Finding()).signature == KnownBugId::kIsrExpansionForgotten) == has_forgotten);
  }
}

TEST_CASE("an incomplete member of the ELR is a known bug only if the leader has an outdated minimum ISR") {
  for (const bool has_changed : {false, true}) {
    for (const bool is_under_min_isr : {false, true}) {
      Partition partition;
      if (has_changed) partition.history.clear_elr();
      partition.change({kA}, {kB});
      ReplicaUpdate commit = partition.update(kA, "abc", 3, Kind::kChanged);
      commit.is_under_min_isr = is_under_min_isr;
      CHECK(partition.apply({.kind = Kind::kStopped, .broker = kA}).empty());
      CHECK(partition.apply(commit) == "InSyncReplicasAreComplete");
      const bool is_known = partition.found.value_or(Finding()).signature == KnownBugId::kRaisedMinIsrUnknownToLeader;
      CHECK(is_known == (has_changed && !is_under_min_isr));
    }
  }
}

TEST_CASE("the log of a member of the ISR does not end among deleted records") {
  Partition partition;
  ReplicaUpdate deletion = partition.update(kA, "ab", 2, Kind::kChanged);
  deletion.kept = deletion.deletable = deletion.position.start = Offset(2);
  deletion.appended.clear();
  CHECK(partition.apply(deletion).empty());
  partition.change({kA}, {});
  CHECK(partition.log(kB, "", 0).empty());
  partition.change({kA, kB}, {});
  CHECK(partition.log(kB, "", 0) == "InSyncReplicasAreComplete");
}

TEST_CASE("a log that ends among deleted records is a known bug only if the leader has other records there") {
  for (const bool has_diverged : {false, true}) {
    Partition partition;
    partition.change({kA}, {});
    ReplicaUpdate deletion = partition.update(kA, "ab", 2, Kind::kChanged);
    deletion.kept = deletion.deletable = deletion.position.start = Offset(2);
    deletion.appended.clear();
    CHECK(partition.apply(deletion).empty());
    partition.change({kB}, {});
    CHECK(partition.log(kB, has_diverged ? "ax" : "ab", 1).empty());
    partition.change({kB, kA}, {});
    CHECK(partition.log(kA, "a", 1) == "InSyncReplicasAreComplete");
    CHECK((partition.found.value_or(Finding()).signature == KnownBugId::kDeletedRecordsReturn) == has_diverged);
  }
}

TEST_CASE("a partition has recovered when every replica knows that the leader's log is committed") {
  Partition partition;
  CHECK(partition.history.pending_recovery({kA, kB}));
  CHECK_FALSE(partition.history.pending_recovery({kA}));
  CHECK(partition.log(kB, "ab", 2).empty());
  CHECK_FALSE(partition.history.pending_recovery({kA, kB}));
  partition.change({kA}, {});
  CHECK(partition.history.pending_recovery({kA, kB}));
}

TEST_CASE("a follower's high watermark is behind by a known bug only if it has ignored the current one") {
  Partition partition;
  ReplicaUpdate truncation = partition.update(kB, "ab", 0, Kind::kChanged);
  for (const std::int64_t ignored : {-1, 1, 2}) {
    truncation.ignored_high_watermark = Offset(ignored);
    CHECK(partition.apply(truncation).empty());
    CHECK((partition.pending_bug() == KnownBugId::kFollowerMissesHighWatermark) == (ignored == 2));
  }
}

}  // namespace kraftsim::check::partition_history_test
