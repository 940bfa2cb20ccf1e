// What a Broker needs from the component that registers it and sends its heartbeats.
// BrokerLifecycle is the implementation in this library. A host may supply another.
#pragma once

#include <optional>

#include "core/node/message.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

class Lifecycle {
 public:
  virtual ~Lifecycle() = default;

  /// The request that is due now, if any. `applied` is the last offset of the broker's image.
  [[nodiscard]] virtual std::optional<Body> next_request(Time now, Offset applied) = 0;
  /// The request in flight has ended.
  virtual void responded(Time now, const Body& response) = 0;
  virtual void failed(Time now) = 0;
  /// A log directory has failed, which must be reported to the controller at once.
  virtual void failed_log_dir(Time now, const DirectoryId& directory) = 0;
  /// While its logs are being loaded, a broker that has caught up with the metadata asks to stay fenced.
  virtual void set_loading_logs(Time now, bool loading) = 0;
  /// Requests a controlled shutdown. A broker that is not running just stops.
  virtual void shut_down(Time now) = 0;
  /// Applies the timeouts of the first registration, the controlled shutdown and the report of a failed directory.
  virtual std::optional<LifecycleTimedOut> expire(Time now) = 0;

  // An implementation with its own channel to the controller has no `next_request`, and overrides these.
  /// Whether the response is for that channel.
  [[nodiscard]] virtual bool receive(Time /*now*/, const Rpc& /*response*/) { return false; }
  virtual void disconnected(Time /*now*/, const Disconnected& /*connection*/) {}
  /// Adds the channel's requests, closed connections and notices to `effects`.
  virtual void flush(CorrelationId& /*next_correlation_id*/, Effects& /*effects*/) {}

  [[nodiscard]] virtual BrokerState state() const = 0;
  /// None before the registration was accepted.
  [[nodiscard]] virtual std::optional<BrokerEpoch> broker_epoch() const = 0;
  /// According to the controller's last response.
  [[nodiscard]] virtual bool is_fenced() const = 0;
  [[nodiscard]] virtual Time wake_at() const = 0;

 protected:
  Lifecycle() = default;
  Lifecycle(const Lifecycle&) = default;
  Lifecycle(Lifecycle&&) = default;
  Lifecycle& operator=(const Lifecycle&) = default;
  Lifecycle& operator=(Lifecycle&&) = default;
};

}  // namespace kraft::node
