// Presents an engine's BrokerLifecycleManager as the lifecycle of a kraft::node::Broker.
// The adapter does the part of Kafka's BrokerServer: it reports that the logs are loaded, and limits a shutdown.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "core/protocol/rpc.hpp"
#include "sim/model/kafka_engine/engine_channel.hpp"
#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kafka_engine/session.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::external {
namespace lifecycle_adapter {
namespace {

namespace node = kraft::node;
namespace wire = kraft::protocol;
using kraft::Time;
using node::BrokerState;

/// The codes of the operation BrokerEvent.
enum class Event : std::uint8_t {
  kPoll,
  kResponse,
  kTimeout,
  kLogsLoaded,
  kControlledShutdown,
  kShutdown,
  kDirectoryFailed,
};

class EngineLifecycle final : public node::Lifecycle {
 public:
  EngineLifecycle(std::shared_ptr<Session> session, kraft::NodeId self, node::BrokerConfig config,
                  std::function<kraft::Offset()> applied)
      : session_(std::move(session)),
        self_(self),
        config_(std::move(config)),
        applied_(std::move(applied)),
        channel_(self, EngineChannel::Reporting{.give_up_after = channel_timeout(),
                                                .expiry = config_.heartbeat_timeout
                                                              ? node::RequestFailed::Cause::kRetryTimeout
                                                              : node::RequestFailed::Cause::kHeartbeatInterval}) {}

  /// False if the engine has no lifecycle manager.
  bool start(Time now, std::optional<kraft::BrokerEpoch> previous) {
    const auto ms = [](kraft::Duration value) { return std::to_string(value / std::chrono::milliseconds(1)); };
    Settings settings{{keys::kBrokerHeartbeatInterval.name, ms(config_.heartbeat_interval)},
                      {keys::kInitialBrokerRegistrationTimeout.name, ms(config_.initial_registration_timeout)},
                      {keys::kLogDirFailureTimeout.name, ms(config_.log_dir_failure_timeout)},
                      {keys::kControllerSocketTimeout.name, ms(config_.controller_socket_timeout)},
                      {"kraftsim.channel.timeout.ms", ms(channel_timeout())}};
    if (config_.rack) settings.emplace_back("broker.rack", *config_.rack);
    FieldWriter body;
    body.count(settings.size());
    for (const auto& [key, value] : settings) body.string(key).string(value);
    body.i64(previous.value_or(kraft::BrokerEpoch(-1)).value()).count(config_.log_dirs.size());
    for (const kraft::DirectoryId& directory : config_.log_dirs) body.uuid(directory);
    body.i16(session_->version_of(wire::BrokerRegistrationRequest{}, self_));
    body.i16(session_->version_of(wire::BrokerHeartbeatRequest{}, self_));
    return call(now, Operation::kBrokerStart, body);
  }

  std::optional<node::Body> next_request(Time /*now*/, kraft::Offset /*applied*/) override {
    state_levels(request_ ? &*request_ : nullptr);
    return std::exchange(request_, std::nullopt);
  }

  void responded(Time now, const node::Body& response) override {
    note_fencing(response);
    wire::Response encoded;
    if (const auto* heartbeat = get_if<node::BrokerHeartbeatResponse>(&response)) {
      encoded = *heartbeat;
    } else {
      encoded = get<node::BrokerRegistrationResponse>(response);
    }
    send(now, Event::kResponse, wire::write_response(0, encoded, version_));
    report_logs(now);
  }

  void failed(Time now) override { send(now, Event::kTimeout); }

  bool receive(Time now, const node::Rpc& response) override {
    FieldWriter body;
    if (!channel_.receive(response, body.i64(applied_().value()))) return false;
    note_fencing(response.body);
    call(now, Operation::kChannelEvent, body);
    report_logs(now);
    return true;
  }

  void disconnected(Time now, const node::Disconnected& connection) override {
    FieldWriter body;
    if (channel_.disconnected(connection, body.i64(applied_().value()))) call(now, Operation::kChannelEvent, body);
  }

  void flush(kraft::CorrelationId& next_correlation_id, node::Effects& effects) override {
    state_levels(channel_.unsent());
    channel_.flush(next_correlation_id, effects);
  }

  void failed_log_dir(Time now, const kraft::DirectoryId& directory) override {
    send(now, Event::kDirectoryFailed, FieldWriter().uuid(directory).take());
  }

  void set_loading_logs(Time now, bool loading) override {
    loading_logs_ = loading;
    report_logs(now);
  }

  void shut_down(Time now) override {
    if (shutdown_deadline_ == kraft::kNever) shutdown_deadline_ = now + config_.controlled_shutdown_timeout;
    send(now, config_.controlled_shutdown ? Event::kControlledShutdown : Event::kShutdown);
  }

  std::optional<node::LifecycleTimedOut> expire(Time now) override {
    using Wait = node::LifecycleTimedOut::Wait;
    if (state_ == BrokerState::kShuttingDown) return std::nullopt;
    if (shutdown_deadline_ <= now) {
      send(now, Event::kShutdown);
      return node::LifecycleTimedOut{.wait = Wait::kControlledShutdown, .timeout = config_.controlled_shutdown_timeout};
    }
    if (wake_at_ <= now) send(now, Event::kPoll);
    if (std::exchange(directory_timed_out_, false)) {
      shut_down(now);
      return node::LifecycleTimedOut{.wait = Wait::kLogDirFailure, .timeout = config_.log_dir_failure_timeout};
    }
    if (state_ != BrokerState::kShuttingDown || broker_epoch_) return std::nullopt;
    return node::LifecycleTimedOut{.wait = Wait::kRegistration, .timeout = config_.initial_registration_timeout};
  }

  [[nodiscard]] BrokerState state() const override { return state_; }
  [[nodiscard]] std::optional<kraft::BrokerEpoch> broker_epoch() const override { return broker_epoch_; }
  [[nodiscard]] bool is_fenced() const override { return fenced_; }
  [[nodiscard]] Time wake_at() const override { return std::min(wake_at_, shutdown_deadline_); }

 private:
  [[nodiscard]] kraft::Duration channel_timeout() const {
    return config_.heartbeat_timeout.value_or(config_.heartbeat_interval);
  }

  /// `request` may be null.
  void state_levels(node::Body* request) const {
    auto* registration = request == nullptr ? nullptr : get_if<node::BrokerRegistrationRequest>(request);
    if (registration != nullptr) registration->features = kraft::metadata::feature_list(config_.supported);
  }

  void note_fencing(const node::Body& response) {
    const auto* heartbeat = get_if<node::BrokerHeartbeatResponse>(&response);
    if (heartbeat != nullptr && heartbeat->error_code == kraft::Error::kNone) fenced_ = heartbeat->is_fenced;
  }

  void report_logs(Time now) {
    if (state_ != BrokerState::kRecovery || loading_logs_ || std::exchange(logs_reported_, true)) return;
    send(now, Event::kLogsLoaded);
  }

  void send(Time now, Event event, const Bytes& payload = {}) {
    FieldWriter body;
    body.i8(static_cast<std::int8_t>(event)).i64(applied_().value()).bytes(payload);
    call(now, Operation::kBrokerEvent, body);
  }

  /// Whether the response has any effect.
  bool call(Time now, Operation operation, FieldWriter& body) {
    if (session_->incidents().fatal_fault) return false;
    const std::vector<Effect>& effects = session_->call(operation, self_, now, body);
    for (const Effect& effect : effects) {
      FieldReader in(effect.body);
      if (effect.kind == EffectKind::kBrokerRequest) {
        read_request(in.bytes());
      } else if (effect.kind == EffectKind::kBrokerState) {
        read_state(in);
      } else if (!channel_.apply(now, effect)) {
        protocol_error(fmt::format("unexpected effect {} of a broker operation", static_cast<int>(effect.kind)));
      }
    }
    return !effects.empty();
  }

  void read_request(ByteSpan bytes) {
    wire::Reader in(bytes);
    const auto [header, request] = wire::read_request(in);
    if (in.error()) protocol_error("a broker's request cannot be read: " + in.error()->what);
    version_ = header.api_version;
    if (const auto* heartbeat = get_if<node::BrokerHeartbeatRequest>(&request)) {
      request_ = *heartbeat;
    } else if (const auto* registration = get_if<node::BrokerRegistrationRequest>(&request)) {
      request_ = *registration;
    } else {
      protocol_error("a broker's lifecycle manager sent neither a registration nor a heartbeat");
    }
  }

  void read_state(FieldReader& in) {
    state_ = static_cast<BrokerState>(in.i8());
    if (const kraft::BrokerEpoch epoch(in.i64()); epoch >= kraft::BrokerEpoch(0)) broker_epoch_ = epoch;
    directory_timed_out_ = in.boolean() || directory_timed_out_;
    wake_at_ = in.time();
  }

  std::shared_ptr<Session> session_;
  kraft::NodeId self_;
  node::BrokerConfig config_;
  std::function<kraft::Offset()> applied_;
  EngineChannel channel_;
  std::optional<node::Body> request_;  // of an engine without a channel; the broker has not taken it yet
  wire::Version version_ = 0;          // of the request in flight
  BrokerState state_ = BrokerState::kStarting;
  std::optional<kraft::BrokerEpoch> broker_epoch_;
  bool fenced_ = true;
  bool loading_logs_ = false;
  bool logs_reported_ = false;
  bool directory_timed_out_ = false;
  Time wake_at_ = kraft::kNever;
  Time shutdown_deadline_ = kraft::kNever;
};

}  // namespace
}  // namespace lifecycle_adapter

std::shared_ptr<kraft::node::Lifecycle> attach_lifecycle(const std::shared_ptr<Session>& session, kraft::NodeId broker,
                                                         const kraft::node::BrokerConfig& config,
                                                         std::optional<kraft::BrokerEpoch> previous,
                                                         std::function<kraft::Offset()> applied, kraft::Time now) {
  auto lifecycle = std::make_shared<lifecycle_adapter::EngineLifecycle>(session, broker, config, std::move(applied));
  return lifecycle->start(now, previous) ? lifecycle : nullptr;
}

}  // namespace kraftsim::external
