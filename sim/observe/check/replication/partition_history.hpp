// The committed records of one partition, and the logs of its replicas.
// A record is committed when a leader that accepts connections has it below its high watermark.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/records/record.hpp"
#include "sim/model/kraft/replication/replica_update.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {

/// What the invariants of every partition need to know about the brokers.
struct BrokerConditions {
  std::set<kraft::NodeId> open{};  // accept connections
  /// These have lost writes and have not been unfenced since, so the controller may not know.
  std::set<kraft::NodeId> unreported_loss{};
  bool has_elr = false;
};

/// An election that Kafka permits to lose records replaces the committed records with those of the new leader. From
/// then on, replicas in earlier leader epochs are not compared with them.
class PartitionHistory {
 public:
  static constexpr InvariantInfo kInSync{
      .name = "InSyncReplicasAreComplete",
      .statement =
          "Every member of the ISR and the ELR has all committed records, until an election is unclean or, without "
          "ELR, the last member loses unsynced writes.",
      .source = "KIP-497; KIP-903; KIP-966",
      .kind = kBasic,
      .assumptions = assumes::kConsensus};
  static constexpr InvariantInfo kAgree{
      .name = "ReplicasAgree",
      .statement = "Below its high watermark, a replica has exactly the committed records.",
      .source = "KIP-101; KIP-279",
      .kind = kBasic,
      .assumptions = assumes::kConsensus};
  static constexpr InvariantInfo kRetained{
      .name = "RecordsAreRetained",
      .statement =
          "A replica drops records only by truncation as a follower, DeleteRecords, retention or the loss of unsynced "
          "writes. A leader's high watermark does not fall.",
      .source = "KIP-107; KIP-207",
      .kind = kDelta,
      .assumptions = assumes::kConsensus};
  static constexpr InvariantInfo kRecovers{
      .name = "IsrRecovers",
      .statement =
          "With Kafka's replication code, a partition whose replicas are all healed regains a leader and a full ISR, "
          "and every replica learns that the leader's records are committed.",
      .source = "Apache Kafka documentation, Replication",
      .kind = InvariantKind::kLiveness,
      .assumptions = assumes::kRecoverableQuorum};

  void replay(const kraft::records::PartitionRecord& record);
  void replay(const kraft::records::PartitionChangeRecord& record);
  void clear_elr();

  /// Whether a crash or an election has brought deleted offsets back.
  [[nodiscard]] bool has_returned_records() const { return returned_until_ > kraft::Offset(0); }

  /// `update` concerns one of its replicas or a whole broker.
  [[nodiscard]] std::optional<Finding> apply(const kraft_host::ReplicaUpdate& update, const BrokerConditions& brokers);
  [[nodiscard]] std::optional<Finding> check_in_sync(const BrokerConditions& brokers);

  /// Why it has not recovered, if these healed nodes include all its replicas. To be called until there is no reason.
  [[nodiscard]] std::optional<Finding> pending_recovery(const std::vector<kraft::NodeId>& healed);

 private:
  struct Replica {
    kraft_host::ReplicaPosition position{};
    std::deque<kraft_host::StoredBatch> batches{};  // those that end after its start
    kraft::Offset verified{0};                      // it has the committed records before this offset
    bool has_lost_writes = false;                   // and has not been complete in the ISR since
    kraft::Offset forgotten_until{0};  // a leader has committed up to here while it ignored its addition to the ISR
    kraft::Offset outdated_min_isr_until{0};  // likewise, while it was in the ELR by a raised min.insync.replicas
    kraft::Offset ignored_high_watermark{-1};
  };

  [[nodiscard]] std::optional<Finding> change(const kraft_host::ReplicaUpdate& update, const BrokerConditions& brokers);
  [[nodiscard]] Broken dropped_records(const kraft_host::ReplicaUpdate& update, const Replica& before) const;
  /// The first committed batch that the replica lacks.
  [[nodiscard]] const kraft_host::StoredBatch* first_missing(Replica& replica) const;
  /// The committed batches that end after `offset`.
  [[nodiscard]] std::span<const kraft_host::StoredBatch> committed_from(kraft::Offset offset) const;
  /// Whether it differs from the committed records at offsets that a leader has deleted.
  [[nodiscard]] bool has_other_deleted_records(const Replica& replica) const;
  [[nodiscard]] std::optional<Finding> check_agreement(kraft::NodeId broker, Replica& replica) const;
  [[nodiscard]] std::optional<Finding> lead(kraft::NodeId broker, const BrokerConditions& brokers);
  /// The known bug for which the replica can lack this committed batch.
  [[nodiscard]] std::optional<KnownBugId> why_missing(kraft::NodeId broker, const kraft_host::StoredBatch& batch) const;
  /// The known bug that keeps it from having a leader.
  [[nodiscard]] std::optional<KnownBugId> why_leaderless() const;
  [[nodiscard]] bool permits_loss_by(kraft::NodeId broker, const BrokerConditions& brokers);

  std::string name_ = "a partition without a log";
  // ---- from the metadata log ----
  std::vector<kraft::NodeId> assigned_;
  std::vector<kraft::NodeId> adding_;
  std::vector<kraft::NodeId> isr_;
  std::vector<kraft::NodeId> elr_;
  std::set<kraft::NodeId> removed_in_elr_;  // a reassignment removed them, and they stayed in the ELR or were elected
  kraft::NodeId leader_{-1};
  kraft::LeaderEpoch epoch_{0};
  bool is_recovering_ = false;
  bool has_new_directory_ = false;  // a replica was assigned to another log directory in this leader epoch
  bool was_elr_cleared_ = false;    // since it last had a leader
  bool has_min_isr_changed_ = false;
  std::optional<kraft::LeaderEpoch> unclean_epoch_;  // no leader has served since this election
  // ---- from the replicas ----
  std::map<kraft::NodeId, Replica> replicas_;
  std::vector<kraft_host::StoredBatch> committed_;
  kraft::Offset start_{0};  // a leader has deleted the records before it
  kraft::Offset high_watermark_{0};
  kraft::LeaderEpoch first_epoch_{0};  // in which `committed_` applies
  kraft::Offset deletable_{0};
  kraft::Offset returned_until_{0};  // deleted offsets before this one have been readable again
  std::optional<kraft::Offset> recovery_target_;
};

}  // namespace kraftsim::check
