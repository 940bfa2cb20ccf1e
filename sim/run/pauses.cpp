// A moment of the recording is drawn, not one of its pauses: where pauses are dense, little time passes.
#include "sim/run/pauses.hpp"

#include "core/base/rng.hpp"
#include "sim/run/due.hpp"

namespace kraftsim::scenario {

using kraft::Duration;

void Pauses::begin(world::World& world) {
  if (recording_->empty()) return;
  Duration whole{};
  for (const cluster::PauseSpec& pause : *recording_) whole += pause.after + pause.length;
  for (const auto* among : {&spec_->coordinators, &spec_->brokers}) {
    for (const cluster::NodeSpec& node : *among) {
      if (world.sharing(node.id).front() != node.id) continue;  // one process has one collector
      const Duration moment = kraft::Rng::stream(seed_, node.id.value(), "pauses").between(Duration{}, whole);
      Duration begins = recording_->front().after;
      std::size_t next = 0;
      while (next < recording_->size() && begins < moment) {
        begins += (*recording_)[next].length;
        ++next;
        begins += (*recording_)[next % recording_->size()].after;
      }
      players_.push_back({node.id, next % recording_->size()});
      schedule(world, world.now() + begins - moment, Due::kPause, players_.size() - 1);
    }
  }
}

Duration Pauses::strike(std::size_t player, world::World& world) {
  Player& at = players_[player];
  const Duration length = (*recording_)[at.next].length;
  world.pause(at.node, length);
  at.next = (at.next + 1) % recording_->size();
  schedule(world, world.now() + length + (*recording_)[at.next].after, Due::kPause, player);
  return length;
}

}  // namespace kraftsim::scenario
