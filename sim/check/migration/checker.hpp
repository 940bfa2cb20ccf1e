// MigrationChecker: what holds while a cluster moves from ZooKeeper to KRaft, after every event. It compares what is
// committed in ZooKeeper with the metadata of KRaft; what either side promises by itself, the other checkers see to.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/card.hpp"
#include "sim/check/known_bugs.hpp"
#include "sim/migration/cluster.hpp"

namespace kraftsim::check {

[[nodiscard]] const std::vector<Card>& migration_invariants();

class MigrationChecker {
 public:
  [[nodiscard]] std::optional<Violation> after_event(const migration::MigrationCluster& cluster);
  /// What was to be told a moment later.
  [[nodiscard]] std::optional<Violation> at_the_end() const;
  /// The known bug whose cause explains the violation that `after_event` has just returned.
  [[nodiscard]] std::optional<KnownBugId> signature(const Violation& violation,
                                                    const migration::MigrationCluster& cluster) const;

 private:
  using NodeId = kraft::NodeId;
  /// The image that ZooKeeper was equal to last, but for what was excepted; and what has changed there since, by
  /// number.
  struct Compared {
    kraft::Ref<kraft::metadata::Image> image{};
    std::set<std::int32_t> changed{};
    std::set<std::string> excepted{};
  };

  [[nodiscard]] std::optional<Violation> other_promises(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken zookeeper_equals_image(const migration::MigrationCluster& cluster);
  void note_interrupted_topics(const migration::MigrationCluster& cluster,
                               const zookeeper::ZookeeperCluster::CommittedTxn& committed);
  void note_excuses(const migration::MigrationCluster& cluster);
  [[nodiscard]] std::set<std::string> excepted(const migration::MigrationCluster& cluster, NodeId writer,
                                               const kraft::metadata::Image& image);
  /// What ZooKeeper has otherwise than the image, but for what is `excepted`; empty: nothing. Without `last`, the
  /// comparison before this one, only the topics that were there at the start count, and not who leads: clients' first
  /// changes are in the log with the end of the move.
  [[nodiscard]] static std::string difference(const migration::MigrationCluster& cluster,
                                              const kraft::metadata::Image& image, const Compared* last,
                                              const std::set<std::string>& excepted = {});
  [[nodiscard]] Broken everything_arrives(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken topics_outlive(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken epochs_rise(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken replicas_known(const migration::MigrationCluster& cluster);
  [[nodiscard]] Broken catches_up(const migration::MigrationCluster& cluster);

  std::int64_t written_ = -1;  // the offset in /migration
  Compared compared_;
  /// Controllers that left something out, or got stuck, for a reason of Kafka's; and the topics and settings that this
  /// was about.
  std::map<NodeId, std::set<std::string>> excused_;
  std::set<std::int32_t> begun_topics_;        // by number: a broker has created no more than their configuration
  std::set<std::int32_t> interrupted_topics_;  // whoever was to choose their leaders is no longer the controller
  /// The owner of /controller, if the last write to /migration was a predecessor's unconditional one.
  std::optional<NodeId> overwritten_;
  bool arrived_ = false;
  bool stall_reported_ = false;
  std::vector<std::string> gone_;  // topics, from ZooKeeper
  kraft::Time gone_at_{};          // the last of them
  std::map<NodeId, std::int64_t> obeyed_;  // the epoch of the controller that each broker obeyed last
  kraft::Time look_at_{};  // again, at the replicas that brokers know
  kraft::Time progress_{};  // ZooKeeper has got nearer to KRaft's metadata, or could not
};

}  // namespace kraftsim::check
