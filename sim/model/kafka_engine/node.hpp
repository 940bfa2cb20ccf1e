// The seam between the simulated cluster and an external implementation of KRaft.
//
// An external Raft client or controller takes the same inputs and fills the same effects as its counterpart in
// core/node, and exposes its state as plain data. Its real state lives in another process, so it cannot be copied.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/metadata/apply_cache.hpp"
#include "core/node/config.hpp"
#include "core/node/lifecycle.hpp"
#include "core/node/raft_client.hpp"
#include "core/node/step.hpp"
#include "sim/model/kafka_engine/build_changes.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/log_line.hpp"

namespace kraftsim::external {

/// A Raft client has separate connections to a node as a voter and as a bootstrap server.
struct Connection {
  kraft::NodeId peer{};
  bool bootstrap = false;
  friend auto operator<=>(const Connection&, const Connection&) = default;
};

/// The violation of an invariant that the engine evaluates, because it concerns the objects of one process.
struct Finding {
  kraft::NodeId node{};
  std::string invariant{};
  std::string detail{};
  std::string known_bug{};  // whose signature it has; may be empty
};

/// What a step reports beyond the effects of core/node. The caller clears it.
struct Incidents {
  std::vector<Connection> timed_out{};            // a request on each timed out, so the connection must be closed
  std::optional<std::string> fatal_fault{};       // an uncaught exception, on which Kafka halts the process
  std::optional<std::string> controller_fault{};  // an unexpected exception that the controller has survived
  bool controller_resigned = false;               // in the step of that exception
  /// Set if the Raft client polls without waiting: the expired timers that cause it, or empty if there are none.
  std::optional<std::string> busy_loop{};
  std::optional<std::string> ignored_setting{};  // how the engine's code has contradicted one of its settings
  std::vector<LogLine> log{};                    // without times
  std::vector<Finding> findings{};
};

/// The fields correspond to the accessors of kraft::raft::Replica.
struct ReplicaState {
  kraft::raft::Config config{};
  kraft::raft::ReplicaKey self{};
  kraft::raft::VoterSet configured_voters{};
  /// The voter set that the engine acts on. It is not derived from the log, which would hide a disagreement.
  kraft::raft::VoterSet voters{};
  kraft::raft::KRaftVersion kraft_version = 0;
  kraft::raft::VoterHistory voter_history{{}};  // derived from the snapshot and the log
  bool is_voter = false;
  kraft::raft::Role role = kraft::raft::Role::kUnattached;
  kraft::Epoch epoch{};
  std::optional<kraft::NodeId> leader_id{};
  kraft::raft::Durable storage{};  // with every write so far, durable or not
  std::optional<kraft::Offset> high_watermark{};
  kraft::Offset next_append_offset{0};
  kraft::Offset epoch_start_offset{0};
  kraft::Time wake_at = kraft::kNever;
  std::vector<kraft::Offset> delta_starts{};  // where each MetadataDelta of the process's loader begins
};

/// The fields correspond to the accessors of kraft::node::Controller.
struct ControllerState {
  kraft::node::ControllerConfig config{};
  kraft::Ref<kraft::metadata::Image> committed_image{};
  kraft::Ref<kraft::metadata::Image> latest_image{};
  kraft::Offset decided_end{0};  // the end offset of the records that it has decided, committed or not
  bool is_active = false;
  kraft::Time wake_at = kraft::kNever;
  std::optional<kraft::Uuid> incarnation_id{};  // none if the controller does not register
  bool registration_expired = false;            // its last registration timed out unsent, and none has followed
};

template <class State> class Component {
 public:
  Component() = default;
  Component(const Component&) = delete;
  Component& operator=(const Component&) = delete;
  Component(Component&&) = delete;
  Component& operator=(Component&&) = delete;
  virtual ~Component() = default;

  [[nodiscard]] const State& state() const { return state_; }

 protected:
  [[nodiscard]] State& mutable_state() { return state_; }

 private:
  State state_;
};

class RaftClient : public Component<ReplicaState> {
 public:
  /// As kraft::node::RaftClient::step, except that `lose_connection` replaces the input Disconnected.
  virtual void step(kraft::Time now, kraft::raft::Input&& input, kraft::node::RaftEffects& effects) = 0;
  virtual void lose_connection(kraft::Time now, Connection connection, kraft::node::RaftEffects& effects) = 0;
  /// Replaces the random sequences of the whole process.
  virtual void reseed(kraft::Time now, std::uint64_t seed) = 0;
};

class Controller : public Component<ControllerState> {
 public:
  /// As kraft::node::Controller::step.
  virtual void step(kraft::Time now, kraft::node::Input&& input, kraft::metadata::ApplyCache& cache,
                    kraft::node::Effects& effects) = 0;
};

/// Owns an object that cannot be copied on behalf of a value that can. Copying a non-empty one throws.
template <class T> class Unforkable {
 public:
  Unforkable() = default;
  explicit Unforkable(std::shared_ptr<T> owned) : owned_(std::move(owned)) {}
  Unforkable(const Unforkable& other) {
    if (other) throw EngineError(EngineError::Kind::kUnsupported, "a run on the Kafka engine cannot be forked");
  }
  Unforkable(Unforkable&&) noexcept = default;
  Unforkable& operator=(const Unforkable& other) {
    if (this != &other) *this = Unforkable(other);
    return *this;
  }
  Unforkable& operator=(Unforkable&&) noexcept = default;
  ~Unforkable() = default;

  explicit operator bool() const { return owned_ != nullptr; }
  T* operator->() const { return owned_.get(); }
  [[nodiscard]] const std::shared_ptr<T>& shared() const { return owned_; }

 private:
  std::shared_ptr<T> owned_;
};

using Settings = std::vector<std::pair<std::string, std::string>>;

/// What a process starts with. Of `config`, a broker has only the Raft client's part.
struct NodeStart {
  kraft::node::ControllerConfig config{};
  kraft::raft::ReplicaKey self{};
  kraft::raft::VoterSet configured_voters{};
  std::string cluster_id{};
  std::uint64_t seed = 0;
  bool runs_controller = false;                 // the engine runs its own controller above the Raft client
  Settings settings{};                          // that `config` lacks, under Kafka's keys
  std::string release{};                        // empty: the session's first
  std::optional<kraft::Uuid> incarnation_id{};  // with which the engine's controller registers; none: it does not
};

struct SessionOptions {
  bool tracks_releases = false;    // see cluster::tracks_releases
  bool has_local_release = false;  // so a Kafka directory serves no other release
};

class Session;  // session.hpp

/// Connects to the engine of a run's first release, such as "4.1". Throws EngineError, as do all steps.
[[nodiscard]] std::shared_ptr<Session> open_session(std::string_view release, const SessionOptions& options = {});
/// Those that the run has used so far, in order.
[[nodiscard]] const std::vector<EngineBuild>& builds_of(const Session& session);
/// Of the node's running or last process, which must exist.
[[nodiscard]] const EngineBuild& build_of(const Session& session, kraft::NodeId node);
[[nodiscard]] BuildChanges build_changes_of(const Session& session, kraft::NodeId node);
/// The number of requests to the engine so far.
[[nodiscard]] std::uint64_t steps_of(const Session& session);
void set_log_level(Session& session, LogLevel level);
[[nodiscard]] Incidents& incidents_of(Session& session);

/// Starts a process, which replaces the node's previous one. Step `Tick` right after.
[[nodiscard]] std::shared_ptr<RaftClient> start_raft_client(const std::shared_ptr<Session>& session,
                                                            const NodeStart& start, const kraft::raft::Durable& disk,
                                                            kraft::Time now);
/// The controller of the process that `start_raft_client` has just started with `runs_controller`. `raft` outlives it.
[[nodiscard]] std::shared_ptr<Controller> attach_controller(const std::shared_ptr<Session>& session,
                                                            const NodeStart& start, const RaftClient& raft,
                                                            kraft::Time now);
/// Kafka's BrokerLifecycleManager in the broker's process that `start_raft_client` has just started; null if the engine
/// has none. `applied` returns the last offset of the broker's image.
[[nodiscard]] std::shared_ptr<kraft::node::Lifecycle> attach_lifecycle(
    const std::shared_ptr<Session>& session, kraft::NodeId broker, const kraft::node::BrokerConfig& config,
    std::optional<kraft::BrokerEpoch> previous, std::function<kraft::Offset()> applied, kraft::Time now);

}  // namespace kraftsim::external
