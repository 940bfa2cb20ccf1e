// AlterPartitionManager: has the controller change the ISRs of the partitions that this broker leads (Kafka's class of
// that name, with what Partition does about its ISR).
//
// One request is under way at a time and holds all that is wanted by then. What was refused, because the controller
// knew better, is looked at again a little later. It must not know how a request gets to the controller.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "core/metadata/image.hpp"
#include "core/node/message.hpp"

namespace kraft::node {

class AlterPartitionManager {
 public:
  explicit AlterPartitionManager(NodeId self) : self_(self) {}

  using Wanted = std::pair<metadata::TopicPartition, metadata::Replicas>;

  /// These are to have these ISRs, as far as their members may be in one.
  void want(std::vector<Wanted>&& isrs);
  /// What is to be asked now, by what the broker has applied; none if nothing is, or a request is under way.
  [[nodiscard]] std::optional<Body> next_request(Time now, const metadata::Image& image, BrokerEpoch broker_epoch);
  void responded(Time now, const Body& response);
  [[nodiscard]] Time wake_at() const { return asked_.empty() && !wanted_.empty() ? ask_at_ : kNever; }

 private:
  NodeId self_;
  std::map<metadata::TopicPartition, metadata::Replicas> wanted_;
  std::map<metadata::TopicPartition, metadata::Replicas> asked_;  // by the request under way
  Time ask_at_{};                                                 // nothing before
};

}  // namespace kraft::node
