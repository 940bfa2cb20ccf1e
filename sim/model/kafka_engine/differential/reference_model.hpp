// Predicts what Kafka's active controller does in one step, with the decision functions of the native controller.
// It has no metadata of its own: each prediction starts from the records that Kafka has written so far.
#pragma once

#include <optional>
#include <string>

#include "core/metadata/heartbeat_tracker.hpp"
#include "core/node/config.hpp"
#include "sim/model/kafka_engine/differential/known_differences.hpp"

namespace kraft::differential {

/// One instance follows one controller from its activation until it resigns.
class ReferenceModel {
 public:
  /// `series` is that of the release: 401 for 4.1.1.
  ReferenceModel(const node::ControllerConfig& config, NodeId self, std::int32_t series, const Image& image, Time now);

  /// The native outcome of a request, if it can be predicted. `kafka` has Kafka's records, and its response if that
  /// was immediate. The expiry of a session is taken from that response, because other invariants check it.
  [[nodiscard]] std::optional<Outcome> predict(const Body& request, const Image& before, const Outcome& kafka,
                                               Time now);
  /// To be called for all records that Kafka writes, after `predict`.
  void observe(const Image& before, const MetadataRecords& records);
  /// The controller has handled a heartbeat whose records cannot be told from those of a timer.
  void lose_track_of_heartbeats() { knows_heartbeats_ = false; }

  /// What differs between the prediction and Kafka's complete outcome, apart from the known differences.
  [[nodiscard]] std::optional<std::string> difference(const Body& request, const Image& before,
                                                      const StaleIndexes& stale, Outcome native, Outcome kafka) const;
  /// The same for the records of one periodic task.
  [[nodiscard]] std::optional<std::string> task_difference(const Image& before, const StaleIndexes& stale,
                                                           const MetadataRecords& records) const;

 private:
  [[nodiscard]] std::optional<Outcome> heartbeat(const BrokerHeartbeatRequest& request, const Image& before,
                                                 const Outcome& kafka);
  [[nodiscard]] std::optional<std::string> compare_step(const Step& step, const Image& before,
                                                        const StaleIndexes& stale, Outcome native, Outcome kafka) const;

  node::ControllerConfig config_;
  NodeId self_;
  std::int32_t series_;
  metadata::HeartbeatTracker heartbeats_;
  bool knows_heartbeats_ = true;
};

}  // namespace kraft::differential
