// One run's use of external engines: the process of each release, and the release that each node last started with.
// It also holds what the nodes of the run share: the original bytes of messages, batches and snapshots.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/dispatch.hpp"
#include "sim/model/kafka_engine/engine_link.hpp"
#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kafka_engine/original_messages.hpp"
#include "sim/model/kafka_engine/protocol.hpp"
#include "sim/model/kafka_engine/record_codec.hpp"

namespace kraftsim::external {

class Session {
 public:
  Session(std::string_view release, const SessionOptions& options);

  /// Directs the node's later operations to the engine of this release. An empty one is the session's first.
  void assign(kraft::NodeId node, std::string_view release);
  /// The node must have been assigned.
  [[nodiscard]] EngineLink& link_of(kraft::NodeId node) const { return *link_by_node_.at(node); }

  /// Takes the effects that are incidents or inputs. The others are valid until the next call.
  const std::vector<Effect>& call(Operation operation, kraft::NodeId node, kraft::Time now, FieldWriter& body);

  /// In the order of their first use.
  [[nodiscard]] const std::vector<EngineBuild>& builds() const { return builds_; }
  /// The highest version of an API that kraftsim and the node's engine support. Throws EngineError if there is none.
  [[nodiscard]] kraft::protocol::Version version_of(const kraft::protocol::Request& request, kraft::NodeId node) const;
  [[nodiscard]] std::uint64_t steps() const { return steps_; }
  void set_log_level(LogLevel level) { log_level_ = level; }
  [[nodiscard]] Incidents& incidents() { return incidents_; }
  /// Those of Kafka's schemas, and whether the run has varied each.
  [[nodiscard]] const std::map<std::string, bool>& inputs() const { return inputs_; }
  [[nodiscard]] RecordCodec& records() { return records_; }
  [[nodiscard]] OriginalMessages& originals() { return originals_; }
  /// Of the requests in the pending effects that do not leave when they are issued.
  [[nodiscard]] std::map<kraft::CorrelationId, Dispatch>& dispatches() { return dispatches_; }

 private:
  EngineLink& open(const std::string& release);

  SessionOptions options_;
  std::string first_release_;
  std::map<std::string, EngineLink> links_;  // by the full name of the release
  std::map<kraft::NodeId, EngineLink*> link_by_node_;
  std::vector<EngineBuild> builds_;
  LogLevel log_level_ = LogLevel::kOff;
  std::vector<Effect> effects_;
  Incidents incidents_;
  std::map<std::string, bool> inputs_;
  std::uint64_t steps_ = 0;
  RecordCodec records_;
  OriginalMessages originals_;
  std::map<kraft::CorrelationId, Dispatch> dispatches_;
};

}  // namespace kraftsim::external
