// Records the epochs that a node has led, in any of its processes, and the voter removals that it handled in them.
// Several signatures depend on this history.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "core/base/variant.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class LeaderHistory {
 public:
  /// Follows a step of a running process.
  void observe(const Step& step) {
    const NodeView& node = *step.after;
    if (node.role != kraft::raft::Role::kLeader) return;
    Leadership& current = epochs_[node.epoch];
    current.disk = node.disk_number;
    const auto* removal =
        step.received == nullptr ? nullptr : get_if<kraft::raft::RemoveRaftVoterRequest>(&step.received->body);
    if (removal != nullptr) current.removals.insert(removal->voter.id);
    for (const Message* message : step.sent) {
      const auto* response = get_if<kraft::raft::RemoveRaftVoterResponse>(&message->body);
      const bool timed_out = response != nullptr && response->error == kraft::Error::kRequestTimedOut;
      if (timed_out && !node.voter_set->contains(node.id)) current.own_removal_timed_out = true;
    }
  }

  [[nodiscard]] bool has_led(Epoch epoch) const { return epochs_.contains(epoch); }
  [[nodiscard]] bool has_led_on_another_disk(Epoch epoch, std::uint64_t disk) const {
    return has_led(epoch) && epochs_.at(epoch).disk != disk;
  }
  [[nodiscard]] bool was_asked_to_remove(Epoch epoch, NodeId voter) const {
    return has_led(epoch) && epochs_.at(epoch).removals.contains(voter);
  }
  [[nodiscard]] bool own_removal_timed_out(Epoch epoch) const {
    return has_led(epoch) && epochs_.at(epoch).own_removal_timed_out;
  }

 private:
  struct Leadership {
    std::uint64_t disk = 0;
    std::set<NodeId> removals{};
    bool own_removal_timed_out = false;
  };
  std::map<Epoch, Leadership> epochs_;
};

}  // namespace kraftsim::check
