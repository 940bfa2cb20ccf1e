// MigrationDriver: takes a cluster over from ZooKeeper (KIP-866; Kafka 3.9's KRaftMigrationDriver, ZkMigrationClient).
// Every controller has one, with a thread of its own; that of the active controller works.
//
//   UNINITIALIZED -> INACTIVE -> WAIT_FOR_CONTROLLER_QUORUM -> WAIT_FOR_BROKERS -> BECOME_CONTROLLER
//     -> ZK_MIGRATION (only the first time) -> SYNC_KRAFT_TO_ZK -> KRAFT_CONTROLLER_TO_BROKER_COMM -> DUAL_WRITE
//
// It takes /controller from ZooKeeper's controller, reads everything in ZooKeeper into the metadata log inside one
// transaction, and from then on writes every committed change back to ZooKeeper and has the brokers told that still
// listen to that side. Each write checks that /controller_epoch and /migration are as this driver left them, so that a
// deposed one writes nothing.
//
// It has the weaknesses of Kafka's, which tools/real_cluster/migration shows on a real cluster. A write whose answer is
// lost ends its work until there is another leader: it takes itself for a deposed one. Of a change that ZooKeeper
// refuses, or that an expired session interrupts, the rest is left out, and no broker is told of any of it. A topic of
// which ZooKeeper has only a part stops the next leader, and every other.
//
// Here it differs: a topic that was deleted and created anew is deleted first. Kafka's next controller creates it
// first, and then deletes it by its name. Kafka's gives up a change that takes the last quota of a client id or an
// address away, and its next controller stops at configurations of client metrics (KRaftMigrationZkWriter).
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/zookeeper_sync.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

enum class MigrationState : std::uint8_t {
  kUninitialized,
  kInactive,
  kWaitForControllerQuorum,
  kWaitForBrokers,
  kBecomeController,
  kZkMigration,
  kSyncKraftToZk,
  kKraftControllerToBrokerComm,
  kDualWrite,
};
[[nodiscard]] std::string line(MigrationState state);  // "DUAL_WRITE": Kafka's name

struct MigrationConfig {
  std::vector<NodeId> controllers{};  // all must have registered as ready for it
  std::int64_t min_batch_size = 200;  // zookeeper.metadata.migration.min.batch.size, in records
};

// ---- inputs ----

/// What Raft told the controller, and the image that came of it.
struct MigrationNews {
  RaftNews news;
  Ref<metadata::Image> image;
};
/// To `MigrationEffects::ask`, in its order.
struct ZnodesAnswered {
  std::vector<metadata::ZnodeAnswer> answers;
};
/// The session with ZooKeeper has expired, and with it whatever was asked.
struct ZookeeperSessionLost {};
struct MigrationTick {};
using MigrationInput =
    Variant<MigrationTick, MigrationNews, ZnodesAnswered, ZookeeperSessionLost, Migrated>;

// ---- effects ----

/// For the brokers that listen to ZooKeeper's side: LeaderAndIsr, UpdateMetadata and StopReplica say it.
struct TellBrokers {
  Ref<metadata::Image> image;
  Ref<metadata::Image> before;    // nullptr: everything is to be told
  metadata::Touched touched{};    // else only this
  std::int32_t controller_epoch = 0;  // ZooKeeper's, which they know their controllers by
};
struct MigrationStateChanged {
  MigrationState from{};
  MigrationState to{};
};
/// ZooKeeper has all metadata up to this record now.
struct ZookeeperWritten {
  Offset offset;
  std::int64_t znodes = 0;  // written for it
};
/// A topic has been deleted in ZooKeeper, since the image does not have it (any more).
struct TopicDeletedThere {
  std::string name;
  std::int64_t partitions = 0;
};
/// It waits for these: controllers that have not said that they can migrate, or brokers that have not registered as
/// ready for it. None: for nobody any more.
struct AwaitsNodes {
  std::vector<NodeId> nodes;
};
/// It has given up a change, and writes those that follow. Brokers that run with ZooKeeper hear nothing of it, and
/// ZooKeeper gets at most a part, before another controller leads (KRaftMigrationDriver.MetadataChangeEvent).
struct ChangeLeftOut {
  std::string topic{};          // of which ZooKeeper has only a part, or may have; empty: none
  bool refused = false;         // because of that; else the session has expired
  std::int64_t partitions = 0;  // that the change is about
};
/// It can do nothing more in ZooKeeper until another controller leads.
struct MigrationStuck {
  enum class Why : std::uint8_t {
    kNotRead,          // its session expired while it read /migration as a new leader
    kClaimed,          // it holds /controller, and takes itself for a newer leader
    kWritten,          // it wrote to ZooKeeper without knowing it
    kTopicExisted,     // the same, since `topic` was there, which a broker had begun to create for a client
    kIncompleteTopic,  // of `topic` ZooKeeper has only a part; every other controller gets stuck there, too
    kCopyNotRecorded,  // the log has a complete copy, but /migration has no offset; every controller stays INACTIVE
  };
  Why why{};
  std::string topic{};
};
using MigrationNotice =
    Variant<MigrationStateChanged, ZookeeperWritten, TopicDeletedThere, AwaitsNodes, ChangeLeftOut, MigrationStuck>;

/// What the host owes: `ask` goes to ZooKeeper, again after each lost connection until it is answered. Nothing new is
/// asked before that.
struct MigrationEffects {
  std::vector<metadata::ZnodeRequest> ask;
  std::optional<Migrate> write;  // by way of this node's controller, which answers `Migrated`
  std::vector<TellBrokers> tell;
  std::vector<MigrationNotice> notices;
  std::string fault;  // not empty: the process must end, and another controller take over
  Time wake_at = kNever;
};

class MigrationDriver {
 public:
  /// `ids` draws the ids of rules of access, which have none in ZooKeeper.
  MigrationDriver(const MigrationConfig& config, NodeId self, Rng ids, Time now)
      : config_(config), self_(self), ids_(ids), poll_at_(now), image_(share<metadata::Image>()) {}
  void set_rng(const Rng& ids) { ids_ = ids; }

  void step(Time now, MigrationInput&& input, MigrationEffects& effects);

  [[nodiscard]] MigrationState state() const { return state_; }
  /// Both are written to, and of its image nothing is left to be written or told.
  [[nodiscard]] bool is_up_to_date() const {
    return state_ == MigrationState::kDualWrite && job_ == Job::kNone && events_.empty() && !left_out_ && !stuck_;
  }
  /// What it has not written of the changes that it has given up, nor told the brokers; none: it has given up no change
  /// since ZooKeeper was equal to the image.
  [[nodiscard]] const std::optional<std::set<metadata::Znode>>& left_out() const { return left_out_; }
  [[nodiscard]] const std::optional<MigrationStuck>& stuck() const { return stuck_; }
  /// As far as ZooKeeper has the metadata, by what this driver has written or read there.
  [[nodiscard]] Offset written() const { return there_.offset; }
  /// What Kafka's metric ZkWriteBehindLag takes for that: changes whose offset is yet to be written count, and so do
  /// those whose offset never will be (KRaftMigrationDriver.MetadataChangeEvent). None before dual write.
  [[nodiscard]] const std::optional<Offset>& reported() const { return reported_; }
  [[nodiscard]] const Ref<metadata::Image>& image() const { return image_; }

 private:
  struct Step {
    Time now;
    MigrationEffects& effects;
  };

  // ---- events, one at a time ----
  struct LeaderChange {
    raft::LeaderAndEpoch leader;
  };
  struct Change {
    Ref<metadata::Image> before;  // once it is its turn
    Ref<metadata::Image> image;
    metadata::Touched touched;
    bool snapshot = false;
    raft::LeaderAndEpoch leader;
  };
  struct Poll {};
  using Event = Variant<Poll, LeaderChange, Change>;

  /// What the thread is at: each waits for answers between its stages.
  enum class Job : std::uint8_t {
    kNone,
    kRecover,      // /migration is read, or made
    kLead,         // the same, by a new leader
    kFindBrokers,  // who is registered in ZooKeeper, and who has replicas
    kClaim,        // /controller and /controller_epoch
    kMigrate,      // everything to the log
    kSync,         // ZooKeeper is made equal to the image
    kWriteChange,
  };

  /// How far everything in ZooKeeper has been read.
  enum class Reading : std::uint8_t { kNothing, kNames, kTopics, kStates, kSettingNames, kSettings, kAll };
  using Answers = std::vector<metadata::ZnodeAnswer>;

  void publish(MigrationNews&& news);
  void run(const Step& step);
  void begin(const Step& step, Event&& event);
  void begin_poll(const Step& step);
  void begin(const Step& step, Job job);
  void go_on(const Step& step, const Answers& answers);
  void give_up(const Step& step);
  void leave_out(const Step& step);
  void be_stuck(const Step& step, MigrationStuck&& how);
  void enter(const Step& step, MigrationState state);
  void ask(const Step& step, std::vector<metadata::ZnodeRequest> requests);
  void write(const Step& step, records::MetadataRecords records);

  void recover(const Step& step, const Answers& answers);
  void find_brokers(const Step& step, const Answers& answers);
  void claim(const Step& step, const Answers& answers);
  void migrate(const Step& step, const Answers& answers);
  void sync(const Step& step, const Answers& answers);
  void write_change(const Step& step, const Answers& answers);
  void tell_everything(const Step& step);

  void wait_for_quorum(const Step& step);
  /// Whether it does, after it has told whom it waits for.
  bool awaits(const Step& step, std::vector<NodeId>&& nodes);
  bool awaits_some_of(const Step& step, const std::set<NodeId>& brokers);
  /// True once everything is read; until then each call asks for more.
  bool read(const Step& step, const Answers& answers);
  void ask_for_next_topic(const Step& step);
  /// True once all edits are written; until then each call writes the next.
  bool write_edits(const Step& step, const Answers& answers);
  bool was_written(const Step& step, const Answers& answers);
  bool corrects_setting(const Answers& answers);
  [[nodiscard]] bool has_what_is_there() const;
  [[nodiscard]] metadata::ZnodeChange set_migration(std::int32_t version) const;
  [[nodiscard]] bool leads() const { return leader_.leader_id == self_; }

  MigrationConfig config_;
  NodeId self_;
  Rng ids_;

  MigrationState state_ = MigrationState::kUninitialized;
  raft::LeaderAndEpoch leader_;       // the latest that was heard of
  raft::LeaderAndEpoch working_for_;  // when the present job began
  Time poll_at_;
  std::int32_t polls_ = 0;  // since the state was entered
  bool told_all_ = false;  // of KRAFT_CONTROLLER_TO_BROKER_COMM
  std::deque<Event> events_;

  // ---- what it knows ----
  Ref<metadata::Image> image_;  // published last
  bool published_ = false;
  metadata::Touched pending_{};  // in a transaction that is still open, of which nobody is told
  bool pending_snapshot_ = false;
  metadata::MigrationZnode there_{};     // what it writes to /migration
  metadata::MigrationZnode noted_{};     // what it knows to be there
  std::int32_t migration_version_ = -1;  // of that znode
  std::int32_t zookeeper_epoch_ = -1;    // in /controller_epoch, while that is this controller's
  std::int32_t epoch_version_ = -1;      // of that znode
  std::optional<Offset> reported_{};
  std::vector<NodeId> awaited_{};        // as it was told last
  std::optional<std::set<metadata::Znode>> left_out_{};
  std::optional<MigrationStuck> stuck_{};

  // ---- the job under way ----
  Job job_ = Job::kNone;
  std::int32_t stage_ = 0;
  Offset last_written_{-1};  // to the log
  std::optional<Change> change_{};
  Reading reading_ = Reading::kNothing;
  std::vector<metadata::TopicRead> topics_{};
  std::size_t next_topic_ = 0;
  std::vector<std::string> deletions_{};
  std::vector<std::string> setting_names_{};
  std::map<std::string, metadata::SettingZnode> settings_{};
  records::MetadataRecords batch_{};
  std::deque<metadata::ZnodeEdit> edits_{};
  bool editing_ = false;     // the first of them is on its way
  std::string incomplete_{};  // the topic that it found so
  std::int64_t znodes_ = 0;  // written by this job
};

}  // namespace kraft::node
