// A node's metadata controller, native or external.
// The cluster and the invariants read either through the accessors here.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "core/node/controller.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::kraft_host {

class HostedController {
 public:
  explicit HostedController(kraft::node::Controller&& controller) : native_(std::move(controller)) {}
  explicit HostedController(std::shared_ptr<external::Controller> controller) : external_(std::move(controller)) {}

  void step(kraft::Time now, kraft::node::Input&& input, kraft::metadata::ApplyCache& cache,
            kraft::node::Effects& effects) {
    native_ ? native_->step(now, std::move(input), cache, effects)
            : external_->step(now, std::move(input), cache, effects);
  }
  /// An external controller keeps its schedule.
  void reschedule(kraft::Time now, const kraft::NextRun& next_run) {
    if (native_) native_->reschedule(now, next_run);
  }
  /// An external controller is reseeded with its Raft client.
  void reseed(std::uint64_t seed) {
    if (native_) native_->set_rng(kraft::Rng(seed));
  }

  [[nodiscard]] const kraft::Ref<kraft::metadata::Image>& committed_image() const {
    return native_ ? native_->committed_image() : external_->state().committed_image;
  }
  [[nodiscard]] const kraft::Ref<kraft::metadata::Image>& latest_image() const {
    return native_ ? native_->latest_image() : external_->state().latest_image;
  }
  /// The end offset of the records that it has decided, committed or not.
  [[nodiscard]] kraft::Offset decided_end() const {
    return native_ ? native_->latest_image()->end_offset : external_->state().decided_end;
  }
  [[nodiscard]] const kraft::node::ControllerConfig& config() const {
    return native_ ? native_->config() : external_->state().config;
  }
  [[nodiscard]] bool is_active() const { return native_ ? native_->is_active() : external_->state().is_active; }
  [[nodiscard]] kraft::Time wake_at() const { return native_ ? native_->wake_at() : external_->state().wake_at; }
  /// nullptr for a native controller.
  [[nodiscard]] const external::ControllerState* external_state() const {
    return native_ ? nullptr : &external_->state();
  }

 private:
  std::optional<kraft::node::Controller> native_;
  external::Unforkable<external::Controller> external_;
};

}  // namespace kraftsim::kraft_host
