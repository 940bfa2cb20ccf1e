// The part of ImagesAgree that concerns Kafka's own MetadataImage.
// Each snapshot that a Kafka controller writes must equal kraftsim's replay of the committed log up to its offset.
#pragma once

#include <map>
#include <optional>
#include <span>

#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/finding.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class KafkaSnapshots {
 public:
  /// `delta_starts` are the offsets at which the process's MetadataLoader began a new MetadataDelta.
  [[nodiscard]] std::optional<Finding> check(NodeId node, const kraft::records::Snapshot& snapshot,
                                             std::span<const Offset> delta_starts, const CommittedHistory& committed);

 private:
  std::map<Offset, kraft::Ref<kraft::metadata::Image>> replayed_;  // at the ends of recent snapshots
};

}  // namespace kraftsim::check
