// Registers a controller whose engine does not run Kafka's ControllerRegistrationManager.
// Like the native controller, it asks the leader once a second until the committed metadata have its incarnation.
#pragma once

#include <chrono>
#include <optional>
#include <utility>

#include "core/metadata/image.hpp"
#include "core/node/step.hpp"

namespace kraftsim::external {

class ModelledRegistration {
 public:
  explicit ModelledRegistration(kraft::node::ControllerRegistrationRequest request) : request_(std::move(request)) {}

  /// Returns the time of the next attempt, or kNever. A new leader is asked at once.
  kraft::Time step(kraft::Time now, const kraft::metadata::Image& committed, std::optional<kraft::NodeId> leader,
                   kraft::node::Effects& effects) {
    namespace metadata = kraft::metadata;
    const metadata::Controller* const known = committed.controllers.find(request_.controller_id);
    if (!leader || !metadata::has_controller_registration(metadata::finalized_metadata_version(committed)) ||
        (known != nullptr && known->incarnation_id == request_.incarnation_id)) {
      return kraft::kNever;
    }
    if (now < next_attempt_ && asked_ == leader) return next_attempt_;
    asked_ = leader;
    next_attempt_ = now + std::chrono::seconds(1);
    effects.requests.push_back({.channel = kraft::node::Channel::kHeartbeat,
                                .rpc = {.from = request_.controller_id,
                                        .to = *leader,
                                        .correlation_id = kraft::CorrelationId(kraft::nanos(now)),
                                        .body = request_,
                                        .controller_id = std::nullopt}});
    return next_attempt_;
  }

 private:
  kraft::node::ControllerRegistrationRequest request_;
  std::optional<kraft::NodeId> asked_;
  kraft::Time next_attempt_{};
};

}  // namespace kraftsim::external
