// Broker: what a Kafka broker in ZooKeeper mode does on the control plane. A value without a pointer to the world.
//
// It keeps a ZooKeeper session, registers as an ephemeral, runs for controller, and takes the controller's requests in
// order (one request handler that computes beside everything else). The data plane says which followers have caught up
// or fallen behind, and their leader has the controller change the ISR (AlterPartition).
//
// A process that cannot start (ZooKeeper not reached in time, its id still registered) exits. Its host ends it if a
// write to its log directory fails.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/zookeeper/client.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/model/zookeeper/controller.hpp"
#include "sim/model/zookeeper/effects.hpp"
#include "sim/model/zookeeper/requests.hpp"

namespace kraftsim::zookeeper {

/// One synchronous step of an administrative request.
enum class AdminStep : std::uint8_t {
  kCheckMarker,  // of a pending deletion
  kCheckTopic,
  kReadController,
  kReadEntity,
  kSetEntity,
  kCreateEntity,  // if it could not be set
  kCreateChangesParent,
  kNotify,
  kWriteAssignment,
  kMarkTopic,
  kAwaitMetadata,
};

class Broker {
 public:
  Broker(NodeId self, const BrokerConfig& config, std::vector<NodeId> servers, const Racks& racks,
         const cluster::ServiceTimes& times, std::uint64_t seed);

  /// Of a broker that is down: it starts with these settings.
  void configure(const BrokerConfig& config);
  void start(Time now, Effects& fx);
  void crash();
  /// Of a broker that is down.
  void wipe() { has_logs_ = must_recover_logs_ = false; }
  /// It has read the dynamic configuration; see Controller::reconfigured.
  void reconfigured(Time now, std::optional<bool> unclean, std::string_view release, Effects& fx);
  void receive(Time now, NodeId from, const Message& message, Effects& fx);
  void connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx);
  void timer(Time now, Effects& fx);
  /// The thread has done what it was to compute.
  void computed(Time now, world::ThreadNumber thread, Effects& fx);
  [[nodiscard]] Time wake_at() const;
  void apply_phases(Time now, cluster::TimerPhases& phases);
  /// SIGTERM: controlled shutdown, then the session is closed and the process ends.
  void shut_down(Time now, Effects& fx);
  /// The same, of a broker whose partitions another has already taken.
  void end(Time now, Effects& fx);

  /// The broker, which leads these partitions, wants replicas in their ISRs or out of them, all in one request.
  void want_members(Time now, const std::vector<IsrChange>& changes, Effects& fx);

  /// Periodic checkpoints matter only if they fail, so the next one is simulated only on request.
  /// `is_appending`: records arrive continuously for all replicas, so a broker with a replica writes at once.
  void schedule_next_write(Time now, bool is_appending);
  /// It has logs, and its last process did not close them.
  [[nodiscard]] bool must_recover_logs() const { return must_recover_logs_; }

  /// At the first start of a cluster nobody runs for controller until all brokers have registered.
  void hold_election() { election_held_ = true; }
  void release_election(Time now, Effects& fx);

  [[nodiscard]] bool is_down() const { return life_ == Life::kDown; }
  [[nodiscard]] bool is_registered() const { return life_ == Life::kRegistered; }
  /// The process has registered at least once, so KafkaServer.startup has completed.
  [[nodiscard]] bool has_started() const { return previous_session_ != kNoSession; }
  [[nodiscard]] bool is_closing() const { return life_ == Life::kClosingLogs || life_ == Life::kClosing; }
  /// "connecting", "registered" and so on; "down".
  [[nodiscard]] std::string life() const;
  [[nodiscard]] const BrokerConfig& config() const { return config_; }
  [[nodiscard]] const Controller& controller() const { return controller_; }
  /// The one whose requests it takes, and its epoch; none since the start: -1.
  [[nodiscard]] NodeId known_controller() const { return known_controller_; }
  [[nodiscard]] std::int64_t known_epoch() const { return known_epoch_; }
  /// The ZooKeeper server that it is connected to; none between connections.
  [[nodiscard]] std::optional<NodeId> session_server() const {
    return client_ && client_->is_connected() ? std::optional(client_->server()) : std::nullopt;
  }
  [[nodiscard]] cluster::ClusterMetadata metadata() const;
  /// It is one of KRaft's, which the broker asks by another way.
  [[nodiscard]] bool obeys_kraft() const { return obeys_kraft_; }
  /// The epoch of this process's registration with the KRaft controller; -1 until it has one.
  void set_kraft_epoch(std::int64_t epoch) { kraft_epoch_ = epoch; }
  /// The controller epoch of the first request that this process accepted from KRaft before it had registered there.
  /// Such a request was meant for an earlier process.
  [[nodiscard]] std::optional<std::int64_t> unverified_controller_epoch() const { return unverified_epoch_; }
  /// On its disk, by what controllers have told it; none: nobody has told it of all of them since it started.
  [[nodiscard]] std::optional<std::int64_t> replicas() const {
    return knows_all_ ? std::optional(replicas_) : std::nullopt;
  }
  [[nodiscard]] std::uint64_t fingerprint() const;
  [[nodiscard]] std::string describe() const;
  void reseed(const engine::Reseed& reseed) {
    reseed.apply(seed_);
    costs_.reseed(reseed);
    controller_.reseed(reseed);
    if (client_) client_->reseed(reseed);
  }

 private:
  enum class Life : std::uint8_t {
    kDown,
    kConnecting,    // for a new session
    kRegistered,    // /brokers/ids/<id> is this session's
    kUnregistered,  // lives, but another session owns its znode (KAFKA-14845)
    kClosingLogs,   // of a process that stops
    kClosing,       // the session, and with it the process
  };
  struct Registration {
    enum class Stage : std::uint8_t { kCreate, kInspect, kReplace } stage = Stage::kCreate;
  };
  struct ForController {};
  struct ForAdmin {
    std::int64_t id = 0;
  };
  struct ForShutdown {};
  using Purpose = kraft::Variant<Registration, ForController, ForAdmin, ForShutdown>;
  struct AdminOperation {
    NodeId client;
    AdminRequest request;
    DataRef entity;        // the configuration or the ACLs
    Time deadline{};       // by then the client has timed out and closed its connection
    DataRef assignment{};  // of a topic to be created
    std::size_t step = 0;
    bool started = false;
    bool has_metadata = false;  // the broker's metadata cache shows the result
  };

  // ---- broker.cpp ----
  void open_session(Time now, Effects& fx);
  void ask_to_register(Time now, Effects& fx);
  void forget_session();
  void absorb(Time now, ClientEffects& client, Effects& fx);
  void absorb(Time now, Controller::Output& out, Effects& fx);
  void handle(Time now, const ClientEvent& event, Effects& fx);
  void ask(Time now, std::vector<Request> requests, Purpose purpose, Effects& fx);
  void pump(Time now, Effects& fx);
  void answered(Time now, Requests::Done&& done, Effects& fx);
  void registration_answered(Time now, Registration::Stage stage, const std::vector<Result>& results, Effects& fx);
  void registered(Time now, Zxid epoch, Effects& fx);
  void controller_timed_out(std::string_view api, NodeId controller, world::Channel channel, Effects& fx);
  void ask_for_shutdown(Time now, Effects& fx);
  void request_shutdown(Time now, NodeId controller, Effects& fx);
  void shutdown_failed(Time now, Effects& fx);
  void close_logs(Effects& fx);
  void close_session(Time now, Effects& fx);

  // ---- broker_requests.cpp ----
  /// `message` is a ControllerRequest.
  void take_request(Time now, NodeId from, MessageRef message, Effects& fx);
  void begin_request(Effects& fx);
  void finish_request(Time now, Effects& fx);
  void ask_for_isrs(Time now, Effects& fx);
  [[nodiscard]] bool is_asking() const { return !asked_.changes.empty(); }
  void isrs_answered(Time now, bool accepted, Effects& fx);

  // ---- broker_admin.cpp ----
  void administer(Time now, NodeId from, const AdminRequest& request, Effects& fx);
  void start_admin(Time now, Effects& fx);
  void continue_admin(Time now, std::int64_t id, Effects& fx);
  void administration_answered(Time now, std::int64_t id, const Result& result, Effects& fx);
  /// False if the operation has failed.
  [[nodiscard]] bool accept_admin(std::int64_t id, Effects& fx);
  void finish_admin(Time now, const UpdateMetadata& update, Effects& fx);
  void answer_admin(std::int64_t id, kraft::Error error, Effects& fx);
  /// The ZooKeeper session has expired.
  void abandon_admin(Effects& fx);

  NodeId self_;
  BrokerConfig config_;
  std::vector<NodeId> servers_;
  ServiceCosts costs_;
  std::uint64_t seed_;
  bool election_held_ = false;

  // ---- the log directory ----
  bool has_logs_ = false;
  bool must_recover_logs_ = false;
  Time started_at_{};                     // of this process
  std::optional<Time> first_checkpoint_;  // of the high watermarks, by this process
  Time write_at_ = kraft::kNever;

  // ---- the process ----
  Life life_ = Life::kDown;
  bool shutting_down_ = false;
  Time connect_deadline_ = kraft::kNever;  // of a starting process
  std::int32_t shutdown_attempts_ = 0;
  Time shutdown_retry_at_ = kraft::kNever;
  Time shutdown_deadline_ = kraft::kNever;  // of the ControlledShutdown request in flight
  NodeId shutdown_controller_{-1};          // where that went
  bool finds_controller_ = false;           // in ZooKeeper, for that request
  Time exit_at_ = kraft::kNever;
  std::int32_t sessions_opened_ = 0;  // over all incarnations
  std::optional<Client> client_;
  SessionId previous_session_ = kNoSession;  // of this incarnation
  Zxid epoch_{};                             // the broker epoch: the zxid of its last registration
  Requests requests_;
  std::map<std::int64_t, Purpose> purposes_;  // of groups
  Controller controller_;

  // ---- the request handler ----
  NodeId known_controller_{-1};
  std::int64_t known_epoch_ = 0;
  std::vector<NodeId> live_brokers_;
  bool obeys_kraft_ = false;
  std::int64_t kraft_epoch_ = -1;
  std::optional<std::int64_t> unverified_epoch_;
  std::int64_t replicas_ = 0;
  bool has_changed_roles_ = false;  // this process has begun a LeaderAndIsr
  bool knows_all_ = false;
  std::pair<std::int64_t, std::int64_t> handled_;  // the latest request: its controller's epoch, its number
  std::deque<std::pair<NodeId, MessageRef>> handling_;  // ControllerRequests; the first is worked on
  std::vector<std::pair<NodeId, MessageRef>> early_;    // arrived before it had started
  std::map<std::pair<PartitionKey, NodeId>, IsrChange> wanted_;  // the latest for each replica, until it is answered
  AlterPartition asked_;                              // the request in flight; empty: there is none
  Time isr_deadline_ = kraft::kNever;                 // of that request
  Time ask_again_at_ = kraft::kNever;
  Time isr_overdue_at_ = kraft::kNever;  // the controller has delayed a change by then
  std::int64_t last_isr_request_ = 0;
  std::map<std::int64_t, AdminOperation> admin_;
  std::int64_t last_admin_id_ = 0;
};

}  // namespace kraftsim::zookeeper
