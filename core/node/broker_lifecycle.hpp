// BrokerLifecycle: registration, heartbeats and controlled shutdown as a broker sees them (Kafka's
// BrokerLifecycleManager, KIP-631). It says which request is due when; a ControllerChannel carries it.
//
//   STARTING --caught up--> RECOVERY --logs loaded, unfenced--> RUNNING --shutdown--> PENDING_CONTROLLED_SHUTDOWN
//       any --shutdown granted, given up, or never registered--> SHUTTING_DOWN
//
// At most one request is under way. It must not know Raft, the controller's address or the image.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/node/config.hpp"
#include "core/node/lifecycle.hpp"

namespace kraft::node {

class BrokerLifecycle final : public Lifecycle {
 public:
  /// `previous`: the epoch of the broker's last process, if that ended cleanly.
  BrokerLifecycle(const BrokerConfig& config, NodeId self, Uuid incarnation_id, Time now,
                  std::optional<BrokerEpoch> previous = {});

  [[nodiscard]] std::optional<Body> next_request(Time now, Offset applied) override;
  void responded(Time now, const Body& response) override;
  void failed(Time now) override;
  void failed_log_dir(Time now, const DirectoryId& directory) override;
  void set_loading_logs(Time now, bool loading) override;
  void shut_down(Time now) override;
  std::optional<LifecycleTimedOut> expire(Time now) override;
  /// Sends a heartbeat at `at`, earlier than it otherwise would. The interval then counts from that one.
  void align_heartbeats(Time at);
  /// The heartbeat from which the following ones count. It is in the past while it is unanswered.
  [[nodiscard]] Time heartbeat_at() const { return std::max(send_at_, aligned_at_); }

  [[nodiscard]] BrokerState state() const override { return state_; }
  [[nodiscard]] std::optional<BrokerEpoch> broker_epoch() const override { return broker_epoch_; }
  [[nodiscard]] bool is_fenced() const override { return fenced_; }
  [[nodiscard]] Time wake_at() const override;

 private:
  void on_response(Time now, const BrokerRegistrationResponse& response);
  void on_response(Time now, const BrokerHeartbeatResponse& response);
  void schedule(Time now, Duration delay);
  void schedule_now(Time now);

  BrokerConfig config_;
  NodeId self_;
  Uuid incarnation_id_;
  std::optional<BrokerEpoch> previous_;
  BrokerState state_ = BrokerState::kStarting;
  std::optional<BrokerEpoch> broker_epoch_;
  bool fenced_ = true;
  bool under_way_ = false;           // a request is
  int failures_ = 0;                 // in a row
  bool immediately_ = false;         // the next one follows at once, whatever the answer asks for
  bool ready_to_unfence_ = false;    // caught up once, and its logs are loaded
  bool loading_logs_ = false;
  bool saw_shutdown_answer_ = false;
  Time send_at_{};
  Time aligned_at_ = Time::min();
  std::vector<DirectoryId> offline_;  // log directories that have failed
  std::size_t telling_ = 0;           // so many of them are in the request under way
  Time tell_by_ = kNever;
  Time registration_deadline_ = kNever;
  Time shutdown_deadline_ = kNever;
};

}  // namespace kraft::node
