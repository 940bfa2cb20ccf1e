// ExternalEngine: the session in which the nodes of a KRaft cluster run Kafka's own code, with its log and the
// incidents of the current event.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kraft/nodes.hpp"
#include "sim/model/kraft/replication/replica_update.hpp"

namespace kraftsim::kraft_host {

/// It has no session if every node is native. With a session it cannot be copied.
class ExternalEngine : public NodesPart {
 public:
  ExternalEngine(Nodes& nodes, std::uint64_t seed);

  [[nodiscard]] bool is_used() const { return static_cast<bool>(session_); }
  [[nodiscard]] const std::shared_ptr<external::Session>& session() const { return session_.shared(); }

  void start_controller(Host& host, const kraft::node::ControllerConfig& config, std::uint64_t raft_seed,
                        std::uint64_t controller_seed);
  /// Returns the engine's lifecycle manager, if the broker runs it.
  [[nodiscard]] std::shared_ptr<kraft::node::Lifecycle> start_broker(Host& host,
                                                                     const kraft::node::BrokerConfig& config,
                                                                     std::uint64_t seed);

  // ---- the current event ----
  void begin_event();
  /// Records the incidents of this host's step, and returns those on which the host must act: the timeouts and a
  /// fatal fault.
  [[nodiscard]] external::Incidents take_incidents(const Host& host);
  /// Records a fatal fault that no unsupported feature level explains.
  void note_halt(std::string fault) { incidents_.fatal_fault = std::move(fault); }
  void collect_replica_updates();
  /// The faults, busy loops, ignored settings and findings that were recorded.
  [[nodiscard]] const external::Incidents& incidents() const { return incidents_; }
  /// The changes of Kafka's topic logs.
  [[nodiscard]] const std::vector<ReplicaUpdate>& replica_updates() const { return replica_updates_; }

  // ---- the run ----
  /// Those that have run so far, in order.
  [[nodiscard]] std::vector<external::EngineBuild> builds() const;
  /// The release that the engine reports for an external node that has started.
  [[nodiscard]] const std::string& release(const Host& host) const;
  [[nodiscard]] external::BuildChanges changes(const Host& host) const;
  [[nodiscard]] std::uint64_t steps() const;
  /// The inputs of Kafka's schemas, and whether the run has varied each. Some node must be external.
  [[nodiscard]] const std::map<std::string, bool>& schema_inputs() const;
  /// Keeps the engine's log lines from now on. A trace has them too, at INFO or this level.
  void keep_log(external::LogLevel level) { log_level_ = level; }
  [[nodiscard]] const std::vector<external::LogLine>& log() const { return log_; }

 private:
  [[nodiscard]] external::NodeStart node_start(const Host& host, std::uint64_t seed) const;

  std::uint64_t seed_;
  external::Unforkable<external::Session> session_;
  external::LogLevel log_level_ = external::LogLevel::kOff;
  std::vector<external::LogLine> log_;
  external::Incidents incidents_;
  std::vector<ReplicaUpdate> replica_updates_;
};

}  // namespace kraftsim::kraft_host
