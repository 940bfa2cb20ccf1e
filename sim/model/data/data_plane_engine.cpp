// The part of DataPlane that steps the brokers that replicate with Kafka's code.
#include <utility>

#include "sim/model/data/data_plane.hpp"
#include "sim/model/host/channels.hpp"

namespace kraftsim::data {

void DataPlane::attach(NodeId broker, std::shared_ptr<ReplicationEngine> engine) {
  at(broker).engine = std::move(engine);
  has_engines_ = true;
}

void DataPlane::wake(world::World& world, NodeId broker) const {
  world.set_timer({broker, kThread}, at(broker).wake_at());
}

void DataPlane::step_engine(world::World& world, NodeId broker,
                            const std::function<void(ReplicationEngine&, Time, ReplicationEngine::Effects&)>& step) {
  using cluster::channel::kKafkaFetcher;
  ReplicationEngine& engine = *at(broker).engine;
  if (!engine.runs() || world.process(broker) == world::ProcessState::kDown) return;
  ReplicationEngine::Effects fx;
  step(engine, clock_of(world, broker), fx);
  const std::vector<NodeId> hang_ups = std::exchange(fx.hang_ups, {});
  auto requests = std::exchange(fx.requests, {});
  for (const PartitionIndex partition : engine.take_changed()) {
    const ClassId id = class_logged_in(partition);
    if (id == kNoClass) continue;
    const Leadership& leadership = engine.replica(partition).state.now;
    if (canary(id).has_woken || leadership != canary(id).leadership) wake_class(world, id);
    follow(world, id, leadership);
  }
  carry_out(world, broker, std::move(fx));
  if (world.process(broker) == world::ProcessState::kDown) return;  // its disk has failed
  track_replication(world, broker, engine.take_advanced());
  set_timers(world);
  for (const NodeId leader : hang_ups) world.disconnect(broker, leader, kKafkaFetcher);
  for (auto& [leader, message] : requests) {
    world.request(broker, leader, kraft::share<Payload>(std::move(message)), kKafkaFetcher);
  }
}

}  // namespace kraftsim::data
