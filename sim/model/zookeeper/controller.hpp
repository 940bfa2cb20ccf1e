// Controller: Kafka's ZooKeeper-mode controller, as every broker carries one (KafkaController, ReplicaStateMachine,
// PartitionStateMachine, TopicDeletionManager of 3.9).
//
// Whoever creates the ephemeral /controller is active. It then reads everything from ZooKeeper, one znode per topic and
// one per partition, tells every broker all of it, and from then on deals with one event at a time. Each event becomes
// a plan: jobs that run one after another, each of which waits for groups of ZooKeeper requests and for its own
// computing. Every write carries a check of /controller_epoch, so that a deposed controller can write nothing.
//
//   controller.cpp             events, the plan, election, telling the brokers
//   controller_load.cpp        jobs that read the cluster from ZooKeeper
//   controller_partitions.cpp  jobs that change leaders and ISRs
//   controller_topics.cpp      jobs that create and delete topics
//   controller_rebalance.cpp   preferred leader election
//   controller_reassign.cpp    partition reassignment
//
// A value without a pointer to its broker: it puts what it wants into an Output. Left out: log directory events.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/periodic.hpp"
#include "core/base/variant.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/zookeeper/channels.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"
#include "sim/model/zookeeper/placement.hpp"
#include "sim/model/zookeeper/service_costs.hpp"
#include "sim/model/zookeeper/ensemble/transaction.hpp"

namespace kraftsim::zookeeper {

/// What a LeaderAndIsr means to those that get it.
struct LeaderNews {
  LeaderAndIsr::Scope scope = LeaderAndIsr::Scope::kSome;
  bool epochs = true;  // the partitions' leader epochs are new to them
};

class Controller {
 public:
  struct Output {
    std::vector<Request> group;  // to ZooKeeper, at most one group at a time; the results go to `results`
    std::vector<std::pair<NodeId, MessageRef>> replies;  // to brokers
    std::optional<Duration> compute;  // on its event thread, which then calls `computed`
    std::vector<std::pair<NodeId, cluster::Fact>> facts;

    void reply(NodeId broker, Packet packet) {
      replies.emplace_back(broker, kraft::share<Message>(std::move(packet)));
    }
  };

  Controller(NodeId self, const Racks& racks, ServiceCosts costs)
      : self_(self), racks_(racks), costs_(std::move(costs)) {}

  /// Of a broker that is down.
  void configure(const ControllerConfig& config) {
    config_ = config;
    channels_.configure(config.request_timeout);
  }

  /// Look who is the controller and, if nobody is, try to become it. To be called once the broker is registered.
  void elect(Time now, SessionId session, Output& out);
  /// The ZooKeeper session is gone, and with it everything that it stood for.
  void session_expired();
  void watch_fired(Time now, const Watch& watch, Output& out);
  void results(Time now, std::vector<Result> results, Output& out);
  void timer(Time now, Output& out);
  [[nodiscard]] Time wake_at() const { return std::min(channels_.wake_at(), imbalance_check_at_); }
  void reschedule(Time now, const kraft::NextRun& next_run) {
    kraft::reschedule(imbalance_check_at_, kraft::kImbalanceCheckTask, config_.imbalance_check_interval, now, next_run);
  }
  void computed(Time now, Output& out);

  /// Sends the requests to brokers that are due. To be called after each of the other functions.
  void flush(Time now, Effects& fx);

  // ---- from brokers ----
  void broker_replied(Time now, NodeId broker, const ControllerReply& reply, Output& out);
  std::optional<cluster::Reason> broker_connection_lost(Time now, NodeId broker) {
    return channels_.connection_lost(now, broker);
  }
  void shutdown_requested(Time now, NodeId broker, Zxid broker_epoch, Output& out);
  void alter_partition(Time now, NodeId leader, const AlterPartition& request, Output& out);
  /// A dynamic configuration has changed. `unclean` is the cluster's value of unclean.leader.election.enable.
  /// `release` is that of its broker.
  void reconfigured(Time now, std::optional<bool> unclean, std::string_view release, Output& out);
  /// A reassignment or a leader election that an admin client requests.
  void change_partitions(Time now, NodeId client, const AdminRequest& request, Output& out);

  [[nodiscard]] bool is_active() const { return active_; }
  /// Everything is loaded and told: events are dealt with as they come.
  [[nodiscard]] bool is_ready() const { return ready_; }
  [[nodiscard]] std::int64_t epoch() const { return epoch_; }
  /// It is active, and knows that the topic does not exist or is marked for deletion.
  [[nodiscard]] bool lacks_topic(TopicNumber topic) const {
    return active_ && (!topics_.contains(topic) || to_delete_.contains(topic));
  }
  /// The assignment of a topic to be created; empty if there are too few live brokers.
  [[nodiscard]] std::vector<Replicas> assign(TopicNumber topic, std::int32_t partitions,
                                             std::int32_t replication) const;
  /// As ControlPlane::outdated_partitions. 0 while it is busy, because a response may be on its way.
  [[nodiscard]] std::int64_t outdated_partitions(const ZnodeTree& tree) const;
  /// Its JMX metrics.
  [[nodiscard]] cluster::ControlPlane::MetadataCounts counts() const;
  [[nodiscard]] std::string describe() const;
  void reseed(const engine::Reseed& reseed) { costs_.reseed(reseed); }

 private:
  // ---- what it knows (ControllerContext) ----
  struct Partition {
    Replicas replicas;
    PartitionState state;
    std::int32_t version = -1;  // of the state znode; -1: not written yet
  };
  using Partitions = std::vector<PartitionKey>;

  // ---- events ----
  struct Elect {};
  struct BrokersChanged {};
  struct TopicsChanged {};
  struct DeletionsChanged {};
  struct ImbalanceCheckDue {};
  struct Reconfigured {};
  struct ShutdownRequested {
    NodeId broker;
    Zxid broker_epoch;
  };
  struct IsrsChange {
    NodeId leader;
    AlterPartition request;
  };
  struct ReplicasDeleted {
    NodeId broker;
    TopicNumber topic;
  };
  struct PartitionsRequested {
    NodeId client;
    AdminRequest request;
  };
  using Event = kraft::Variant<Elect, BrokersChanged, TopicsChanged, DeletionsChanged, ImbalanceCheckDue,
                               ShutdownRequested, IsrsChange, ReplicasDeleted, PartitionsRequested, Reconfigured>;

  // ---- jobs: data of their own, and how far they have come ----
  enum class Stage : std::uint8_t { kBegin, kListed, kRead, kWritten, kComputed };

  /// Who is the controller? Watches /controller.
  struct FindController {
    Stage stage = Stage::kBegin;
  };
  /// Creates /controller and counts /controller_epoch up; `own`: that has been done, only the answer was lost.
  struct Claim {
    bool own = false;
    Stage stage = Stage::kBegin;
    std::int64_t epoch = 0;
    std::int32_t version = 0;
  };
  /// The feature, reassignment, preferred election and notification znodes, one after the other.
  struct ReadSmallThings {
    std::size_t next = 0;
  };
  /// Lists and reads /brokers/ids; what differs from what is known becomes further jobs.
  struct ReadBrokers {
    bool failover = false;
    Stage stage = Stage::kBegin;
    std::vector<NodeId> ids{};
  };
  /// Lists /brokers/topics and reads the assignments that are not known yet.
  struct ReadTopics {
    bool failover = false;
    Stage stage = Stage::kBegin;
    std::vector<TopicNumber> fresh{};
  };
  /// Sets a watch on each live broker's znode.
  struct WatchBrokers {
    Stage stage = Stage::kBegin;
  };
  struct ReadStates {
    Stage stage = Stage::kBegin;
    Partitions partitions{};
  };
  struct ReadDeletions {
    Stage stage = Stage::kBegin;
  };
  /// Everything to every broker (ReplicaStateMachine.startup).
  struct TellAll {
    Stage stage = Stage::kBegin;
  };
  /// A broker's replicas leave their ISRs; all partitions that it follows or led, unless told which.
  struct TakeOffline {
    NodeId broker;
    Partitions partitions{};
    Stage stage = Stage::kBegin;
  };
  /// New leaders for all partitions whose leader may not lead, unless told which.
  struct ElectLeaders {
    Partitions partitions{};
    bool preferred = false;  // replaces leaders that may lead
    bool forced = false;     // allows an unclean election, whatever the configuration
    Stage stage = Stage::kBegin;
    std::map<TopicNumber, bool> unclean{};  // of topics with a partition that has no live in-sync replica: allowed?
  };
  struct CheckImbalance {};
  struct ScheduleImbalanceCheck {
    Duration delay{};
  };
  struct FailBrokers {
    std::vector<NodeId> brokers{};
  };
  struct StartBrokers {
    DenseMap<NodeId, Zxid> brokers{};
    Stage stage = Stage::kBegin;
  };
  struct ChangeIsrs {
    NodeId leader;
    AlterPartition request{};
    Partitions partitions{};
    std::vector<IsrChange> ineligible{};
    Stage stage = Stage::kBegin;
  };
  struct StopFollowers {
    NodeId broker;
  };
  struct AnswerShutdown {
    NodeId broker;
  };
  /// Writes the first state of the topic's partitions that have none and have a live replica.
  struct CreatePartitions {
    TopicNumber topic;
    Partitions partitions{};
    Stage stage = Stage::kBegin;
  };
  /// Removes the znodes of a topic whose replicas have all been deleted.
  struct DeleteTopic {
    TopicNumber topic;
    Stage stage = Stage::kBegin;
  };
  struct FinishFailover {};
  /// Stores the targets in the topics' znodes, with the added replicas; or with `completes`, as the only replicas.
  struct WriteAssignments {
    std::map<PartitionKey, Replicas> targets{};
    bool completes = false;
    Stage stage = Stage::kBegin;
  };
  /// Starts a new leader epoch for partitions under reassignment. With `completes`, only for those whose target
  /// replicas are all in sync, and with a leader and an ISR within the target.
  struct AdvanceReassignments {
    bool completes = false;
    Partitions partitions{};
    Stage stage = Stage::kBegin;
  };
  struct AnswerClient {
    NodeId client;
    AdminReply reply{};
  };
  using Job = kraft::Variant<FindController, Claim, ReadSmallThings, ReadBrokers, ReadTopics, WatchBrokers, ReadStates,
                             ReadDeletions, TellAll, TakeOffline, ElectLeaders, StartBrokers, ChangeIsrs, StopFollowers,
                             AnswerShutdown, CreatePartitions, DeleteTopic, FinishFailover, CheckImbalance,
                             ScheduleImbalanceCheck, FailBrokers, WriteAssignments, AdvanceReassignments, AnswerClient>;

  /// What a job waits for; kNothing: it is done.
  enum class Wait : std::uint8_t { kNothing, kResults, kComputing };
  struct Step {
    Time now;
    Output& out;
    const std::vector<Result>* results = nullptr;  // none at a job's beginning and after computing
  };

  // ---- controller.cpp ----
  void post(Time now, Event event, Output& out);
  void run(Time now, const std::vector<Result>* results, Output& out);
  void plan_for(const Event& event, Output& out);
  /// These jobs run next, in this order.
  void plan_next(std::vector<Job> jobs);
  void resign();
  /// Resigns if the writes failed because another controller has been elected.
  [[nodiscard]] bool resign_if_moved(Step& step);
  [[nodiscard]] Wait ask(Step& step, std::vector<Request> requests);
  [[nodiscard]] Wait compute(Step& step, const Partitions& partitions, bool elects = false);
  void plan_shutdown(const ShutdownRequested& request, Output& out);
  [[nodiscard]] Request checked(Change change) const;
  Wait work(FindController& job, Step& step);
  Wait work(Claim& job, Step& step);
  Wait work(FinishFailover& job, Step& step);
  void plan_failover();
  /// LeaderAndIsr to those that hold replicas of the partitions, then UpdateMetadata to `brokers`.
  void tell(const Partitions& partitions, const std::vector<NodeId>& brokers, UpdateMetadata extra,
            const LeaderNews& news = {});
  void tell_leaders(const Partitions& partitions, const States& states, const std::vector<NodeId>& brokers,
                    const LeaderNews& news);
  void send(NodeId broker, Channels::Body&& body);
  /// Leaves out partitions without a state, and those of topics that are marked for deletion.
  [[nodiscard]] data::PartitionUpdates states_of(const Partitions& partitions) const;
  /// Reports the states to the host, which must hear of them before any broker.
  States decide(data::PartitionUpdates states);
  void check_told(NodeId broker, Output& out);
  void reached(cluster::Phase phase, Output& out) const;

  // ---- controller_load.cpp ----
  Wait work(ReadSmallThings& job, Step& step);
  Wait work(ReadBrokers& job, Step& step);
  Wait work(ReadTopics& job, Step& step);
  Wait work(WatchBrokers& job, Step& step);
  Wait work(ReadStates& job, Step& step);
  Wait work(ReadDeletions& job, Step& step);
  void compare_brokers(const DenseMap<NodeId, Zxid>& seen);

  // ---- controller_partitions.cpp ----
  Wait work(TellAll& job, Step& step);
  Wait work(TakeOffline& job, Step& step);
  Wait work(ElectLeaders& job, Step& step);
  Wait work(FailBrokers& job, Step& step);
  Wait work(StartBrokers& job, Step& step);
  Wait work(ChangeIsrs& job, Step& step);
  Wait work(StopFollowers& job, Step& step);
  Wait work(AnswerShutdown& job, Step& step);
  /// PartitionStateMachine.triggerOnlinePartitionStateChange: for partitions that are new or offline.
  [[nodiscard]] std::vector<Job> online_jobs() const;
  [[nodiscard]] Wait write_elected(ElectLeaders& job, Step& step);
  [[nodiscard]] NodeId elected(const Partition& partition) const;
  [[nodiscard]] NodeId elected_uncleanly(const Partition& partition) const;
  [[nodiscard]] bool is_of_later(const Partition& partition) const;
  [[nodiscard]] static std::vector<Request> state_reads(const Partitions& partitions);
  void absorb_states(const Partitions& partitions, const std::vector<Result>& results);
  /// Writes the `wanted_` states of these partitions.
  [[nodiscard]] Wait ask_writes(Step& step);
  /// Takes over the states whose writes succeeded; returns the partitions whose did not.
  [[nodiscard]] Partitions absorb_writes(const std::vector<Result>& results);

  // ---- controller_topics.cpp ----
  Wait work(CreatePartitions& job, Step& step);
  Wait work(DeleteTopic& job, Step& step);
  /// The topics of these partitions in which every partition has a leader.
  [[nodiscard]] std::vector<TopicNumber> led_topics(const Partitions& partitions) const;
  void begin_deletion(TopicNumber topic, Output& out);
  void delete_replicas(TopicNumber topic, NodeId broker);
  void replicas_deleted(const ReplicasDeleted& deleted, Output& out);
  [[nodiscard]] std::vector<TopicNumber> marked_topics() const;
  [[nodiscard]] Partitions partitions_of(TopicNumber topic) const;

  // ---- controller_rebalance.cpp ----
  Wait work(CheckImbalance& job, Step& step);
  Wait work(ScheduleImbalanceCheck& job, Step& step);
  /// kNoLeader if the preferred replica leads already or cannot.
  [[nodiscard]] NodeId preferred_leader(const Partition& partition) const;

  void plan_election(const PartitionsRequested& requested);
  void plan_unclean_election(const PartitionsRequested& requested);

  // ---- controller_reassign.cpp ----
  void plan_reassignment(const PartitionsRequested& requested);
  /// Plans the completion of the reassignments that can complete, if any is in progress.
  void resume_reassignments();
  Wait work(WriteAssignments& job, Step& step);
  Wait work(AdvanceReassignments& job, Step& step);
  static Wait work(AnswerClient& job, Step& step);
  /// The partition's replicas once the job has written its assignment.
  [[nodiscard]] Replicas replicas_after(const WriteAssignments& job, PartitionKey key) const;
  [[nodiscard]] std::optional<Reassignment> reassignment_after(const WriteAssignments& job, PartitionKey key) const;
  /// kNoLeader unless all target replicas are in sync and one of them may lead.
  [[nodiscard]] NodeId leader_after_reassignment(PartitionKey key) const;

  // ---- looking things up ----
  [[nodiscard]] const Partition& at(PartitionKey key) const {
    return topics_.at(key.topic)[static_cast<std::size_t>(key.partition)];
  }
  [[nodiscard]] Partition& at(PartitionKey key) { return const_cast<Partition&>(std::as_const(*this).at(key)); }
  [[nodiscard]] bool is_live(NodeId broker) const { return live_.contains(broker); }
  /// May lead: lives and is not shutting down.
  [[nodiscard]] bool may_lead(NodeId broker) const { return is_live(broker) && !shutting_down_.contains(broker); }
  [[nodiscard]] std::vector<NodeId> live_brokers() const;
  template <class Predicate>
  [[nodiscard]] Partitions partitions_where(Predicate predicate) const;
  /// Without the topics that are marked for deletion, whose leaders and ISRs no longer change.
  template <class Predicate>
  [[nodiscard]] Partitions unmarked_partitions_where(Predicate predicate) const;

  NodeId self_;
  Racks racks_;
  ServiceCosts costs_;
  ControllerConfig config_;
  std::optional<bool> dynamic_unclean_election_;

  bool active_ = false;
  bool ready_ = false;
  std::int64_t epoch_ = 0;
  std::int32_t epoch_version_ = 0;
  DenseMap<NodeId, Zxid> live_;  // and the zxid that created the znode: the broker's epoch
  std::set<NodeId> shutting_down_;
  std::set<NodeId> know_live_;  // the brokers that have been sent the present `live_`
  Zxid last_write_{};
  DenseMap<TopicNumber, std::vector<Partition>> topics_;
  /// The topics that are marked for deletion, each with the brokers that have yet to delete their replicas.
  std::map<TopicNumber, std::set<NodeId>> to_delete_;

  std::map<PartitionKey, Reassignment> reassigning_;  // as in the topics' znodes

  SessionId session_;
  std::map<PartitionKey, PartitionState> wanted_;  // states that the present job writes
  std::deque<Event> events_;
  std::deque<Job> plan_;
  bool computing_ = false;
  std::int64_t requests_made_ = 0;  // since it last computed
  std::vector<Result> decoding_;  // what it computes on are these
  Time imbalance_check_at_ = kraft::kNever;
  Channels channels_;
  std::vector<Decided> decided_;  // since the last flush
  std::map<NodeId, std::int64_t> untold_;  // at the end of a failover: what each broker has still to answer
};

template <class Predicate>
Controller::Partitions Controller::partitions_where(Predicate predicate) const {
  Partitions found;
  for (const auto& [topic, partitions] : topics_) {
    for (std::size_t p = 0; p < partitions.size(); ++p) {
      if (predicate(partitions[p])) found.push_back({topic, static_cast<std::int32_t>(p)});
    }
  }
  return found;
}

template <class Predicate>
Controller::Partitions Controller::unmarked_partitions_where(Predicate predicate) const {
  Partitions found = partitions_where(predicate);
  std::erase_if(found, [&](const PartitionKey& key) { return to_delete_.contains(key.topic); });
  return found;
}

}  // namespace kraftsim::zookeeper
