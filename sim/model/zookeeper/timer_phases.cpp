// Applies the phases of periodic timers to ZooKeeper-mode brokers and to clients. The ticks of the ZooKeeper servers
// follow the clock, so the length of the warm-up determines their phase.
#include "sim/model/host/timer_phases.hpp"

#include "sim/model/zookeeper/cluster.hpp"

namespace kraftsim::zookeeper {

void Broker::apply_phases(Time now, cluster::TimerPhases& phases) {
  controller_.reschedule(now, phases.tasks(self_));
  if (!client_) return;
  constexpr std::size_t kPings = 1;  // during a migration the broker also sends heartbeats, which have the index 0
  const auto delay = phases.heartbeat({self_, kPings}, client_->ping_interval(), client_->ping_at() - now);
  if (delay) client_->align_pings(now + *delay);
}

void PlainSessions::apply_phases(Time now, cluster::TimerPhases& phases) {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    Client& client = clients_[i];
    const auto delay = phases.heartbeat({node_, i}, client.ping_interval(), client.ping_at() - now);
    if (delay) client.align_pings(now + *delay);
    Writer& writer = writers_[i];
    kraft::reschedule(writer.next, "ZooKeeper write", writer.every.value_or(Duration::zero()), now,
                      phases.tasks(node_, i));
    update_summary(i);
  }
}

void ZookeeperCluster::apply_phases(cluster::TimerPhases& phases) {
  for (auto& [id, broker] : brokers_) {
    if (broker.is_down() || world_->process(id) == world::ProcessState::kDown) continue;
    broker.apply_phases(world_->local_now(id), phases);
    set_timer(id, status(id).wake_at);
  }
  sessions_.apply_phases(world_->local_now(cluster::kClientNode), phases);
  admin_.reschedule(phases.tasks(cluster::kClientNode));
  set_timer(cluster::kClientNode, status(cluster::kClientNode).wake_at);
}

}  // namespace kraftsim::zookeeper
