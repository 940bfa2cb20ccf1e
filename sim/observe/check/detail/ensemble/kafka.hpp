// What Kafka makes of ZooKeeper: one controller, which fences its predecessors, and sound partitions. Partitions
// are judged by what is committed. Only the brokers know whether they take themselves for the controller.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/observe/check/detail/ensemble/step.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"

namespace kraftsim::check::ensemble {

/// What the transaction writes there; nullptr: it does not.
[[nodiscard]] inline const zookeeper::DataRef* data_at(const zookeeper::Txn& txn, const Path& path) {
  const auto* changes = get_if<zookeeper::Changes>(&txn.body);
  if (changes == nullptr) return nullptr;
  for (const zookeeper::Change& change : *changes) {
    const auto* create = get_if<zookeeper::Create>(&change);
    const auto* set = get_if<zookeeper::SetData>(&change);
    if (create != nullptr && create->path == path) return create->data ? &create->data : nullptr;
    if (set != nullptr && set->path == path) return set->data ? &set->data : nullptr;
  }
  return nullptr;
}

class OneControllerPerEpoch {
 public:
  static constexpr InvariantInfo kInfo{
      "OneControllerPerEpoch", "At most one broker is the controller in each controller epoch.",
      "KAFKA-6082; KafkaZkClient.registerControllerAndIncrementControllerEpoch", kDelta, assumes::kContinuousMetadata};

  [[nodiscard]] static bool applies(const Step& step) {
    return cluster::is_broker(step.node) && step.cluster.broker(step.node).controller().is_active();
  }
  [[nodiscard]] Broken check(const Step& step) {
    const zookeeper::Controller& controller = step.cluster.broker(step.node).controller();
    const auto [first, fresh] = controllers_.try_emplace(controller.epoch(), step.node);
    if (fresh || first->second == step.node) return {};
    return fmt::format("n{} and n{} are both the controller in epoch {}", first->second.value(), step.node.value(),
                       controller.epoch());
  }

 private:
  std::map<std::int64_t, NodeId> controllers_;
};

class OldControllersWriteNothing {
 public:
  static constexpr InvariantInfo kInfo{
      "OldControllersWriteNothing",
      "Once a controller has been elected, earlier controllers cannot change any partition's state.", "KAFKA-6082",
      kDelta, assumes::kContinuousMetadata};

  [[nodiscard]] static bool applies(const Step& step) { return step.has_commits(); }
  [[nodiscard]] Broken check(const Step& step) {
    for (const CommittedTxn& committed : step.committed()) {
      for (const Path& path : committed.touched) {
        const zookeeper::DataRef* data = data_at(*committed.txn, path);
        if (data == nullptr) continue;
        if (path.kind == Path::Kind::kControllerEpoch) {
          epoch_ = zookeeper::as<zookeeper::ControllerEpochData>(*data).epoch;
        }
        if (path.kind == Path::Kind::kController) {
          kraft_epoch_ = zookeeper::as<zookeeper::ControllerData>(*data).kraft_epoch;
        }
        if (path.kind != Path::Kind::kPartitionState) continue;
        const std::int64_t written_in = zookeeper::as<zookeeper::PartitionState>(*data).controller_epoch;
        if (kraft_epoch_ >= 0 ? written_in == kraft_epoch_ : written_in >= epoch_) continue;
        return fmt::format("{} was written in epoch {} after epoch {} began", line(path), written_in,
                           kraft_epoch_ >= 0 ? kraft_epoch_ : epoch_);
      }
    }
    return {};
  }

 private:
  std::int64_t epoch_ = 0;
  std::int64_t kraft_epoch_ = -1;  // of a KRaft controller that has /controller, and writes this one
};

class PartitionStatesSound {
 public:
  static constexpr InvariantInfo kInfo{
      "PartitionStatesSound",
      "In the state stored in ZooKeeper, a partition's leader is in its ISR and its leader epoch never decreases.",
      "PartitionStateMachine; ReplicaStateMachine", kDelta, assumes::kContinuousMetadata};

  [[nodiscard]] static bool applies(const Step& step) { return step.has_commits(); }
  [[nodiscard]] Broken check(const Step& step) {
    for (const CommittedTxn& committed : step.committed()) {
      for (const Path& path : committed.touched) {
        if (path.kind != Path::Kind::kPartitionState) continue;
        const zookeeper::DataRef* data = data_at(*committed.txn, path);
        if (data == nullptr) {
          epochs_.erase(path);
          continue;
        }
        const auto& state = zookeeper::as<zookeeper::PartitionState>(*data);
        const bool led = state.leader != zookeeper::kNoLeader;
        if (led && std::ranges::count(state.isr, state.leader) != 1) {
          return fmt::format("{} is led by n{}, which is not in the ISR", line(path), state.leader.value());
        }
        std::int32_t& epoch = epochs_[path];
        if (state.leader_epoch < epoch) {
          return fmt::format("the leader epoch of {} decreased from {} to {}", line(path), epoch, state.leader_epoch);
        }
        epoch = state.leader_epoch;
      }
    }
    return {};
  }

 private:
  zookeeper::PathMap<std::int32_t> epochs_;  // of those that were written since the beginning
};

using KafkaInvariants = InvariantList<OneControllerPerEpoch, OldControllersWriteNothing, PartitionStatesSound>;

}  // namespace kraftsim::check::ensemble
