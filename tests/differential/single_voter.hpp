// A controller that is the only voter of its quorum, stepped without a network and with a disk that takes no time.
// It runs either the native Raft client and controller or Kafka's.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <stdexcept>

#include "core/node/controller.hpp"
#include "sim/model/kafka_engine/differential/step.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraft::differential {

// Requests take no time. With these durations a session expires 2 to 4.5 s into a wait and the periodic elections run
// after 5 s, so the order of the two does not depend on the phase of the session check.
inline constexpr Duration kStartup = std::chrono::seconds(1);
inline constexpr Duration kWaitDuration = std::chrono::seconds(6);
inline constexpr Duration kSessionTimeout = std::chrono::seconds(9);
inline constexpr Duration kPreferredElectionInterval = 3 * kWaitDuration;
inline constexpr Duration kUncleanElectionInterval = 2 * kWaitDuration + std::chrono::milliseconds(1);

/// The node halted or did not respond.
class NodeFailure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class SingleVoter {
 public:
  /// The node is native if `session` is null. Its first step must be a restart.
  SingleVoter(const node::ControllerConfig& config, std::uint64_t seed,
              std::shared_ptr<kraftsim::external::Session> session);

  /// Throws NodeFailure.
  [[nodiscard]] Outcome take(const Step& step);

  [[nodiscard]] Ref<Image> image() const;
  [[nodiscard]] Offset last_offset() const { return disk_.log.end_offset() - 1; }

 private:
  void start();
  void run_for(Duration duration);
  void settle();
  void step_raft(raft::Input&& input);
  void step_controller(node::Input&& input);
  void collect_incidents();

  kraftsim::external::NodeStart start_;
  std::shared_ptr<kraftsim::external::Session> session_;
  std::optional<node::RaftClient> native_raft_;
  std::optional<node::Controller> native_controller_;
  std::shared_ptr<kraftsim::external::RaftClient> kafka_raft_;
  std::shared_ptr<kraftsim::external::Controller> kafka_controller_;

  raft::Durable disk_{};
  metadata::ApplyCache cache_;
  std::deque<raft::Input> for_raft_;
  std::deque<node::Input> for_controller_;
  Time now_{};
  Time raft_wakes_at_ = kraft::kNever;
  Time controller_wakes_at_ = kraft::kNever;
  std::int64_t requests_ = 0;
  Outcome outcome_;
};

}  // namespace kraft::differential
