// Applies the phases of periodic timers to the nodes of a KRaft cluster.
#include "sim/model/host/timer_phases.hpp"

#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/kraft/metadata_disk.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::kraft_host {

void KraftCluster::apply_phases(cluster::TimerPhases& phases) {
  for (Host& host : nodes_.hosts()) {
    if (!host.process.raft || world_->process(host.id) == world::ProcessState::kDown) continue;
    const Time now = world_->local_now({host.id, kMainThread});
    const kraft::NextRun next_run = phases.tasks(host.id);
    host.process.raft->reschedule(world_->local_now(host.id), next_run);
    if (host.space) host.space->reschedule(world_->now(), next_run);
    if (auto* const controller = get_if<HostedController>(&host.process.above)) {
      controller->reschedule(now, next_run);
      world_->set_timer({host.id, kMainThread}, controller->wake_at());
    } else if (auto* const threads = get_if<BrokerThreads>(&host.process.above)) {
      threads->loader.reschedule(now, next_run);
      const kraft::Duration interval = keys::kBrokerHeartbeatInterval.duration(host.spec->config);
      const auto delay = phases.heartbeat({host.id, 0}, interval, threads->broker.heartbeat_at() - now);
      if (delay) threads->broker.align_heartbeats(now + *delay);
      world_->set_timer({host.id, kMainThread}, threads->broker.wake_at());
    }
  }
  clients_.reschedule(phases.tasks(cluster::kClientNode));
}

}  // namespace kraftsim::kraft_host
