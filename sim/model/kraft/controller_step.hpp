// What one step of a controller's thread did, for the invariants that check its decisions and responses.
// It has the same form for the native controller and for Kafka's.
#pragma once

#include <optional>
#include <vector>

#include "core/metadata/image.hpp"
#include "sim/model/world/payload.hpp"

namespace kraftsim::kraft_host {

struct ControllerStep {
  kraft::NodeId node{};
  kraft::Time now{};                     // all times are on the node's clock
  std::optional<kraft::Time> arrival{};  // of the event's request, if this step handled it
  bool timer_was_due = false;            // so the step may also have run periodic tasks
  bool was_active = false;
  bool is_active = false;
  std::optional<kraft::Epoch> activated{};  // in this step
  /// The metadata with all records that the controller has written, committed or not.
  kraft::Ref<kraft::metadata::Image> before{};
  kraft::Ref<kraft::metadata::Image> after{};
  kraft::Offset committed_end{0};
  kraft::Time wake_at = kraft::kNever;
  std::vector<kraft::records::MetadataRecords> writes{};  // only in a cluster with an external engine
  std::vector<world::PayloadRef> responses{};             // each is a KraftPayload with an Rpc

  /// After a pause, a request can reach the queue before the controller's thread runs. A later step then handles it.
  [[nodiscard]] bool has_only_queued_request() const { return arrival && wake_at <= *arrival; }
};

}  // namespace kraftsim::kraft_host
