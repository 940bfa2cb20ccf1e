// The world's own time always advances, so faults, DNS caches, disks and all results need no conversion.
// A timer of a suspended thread leaves the event queue when its entry surfaces (World::arm_timer).
#include <algorithm>
#include <map>
#include <utility>

#include "core/base/overloaded.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::world {

void World::suspend(std::span<const ThreadOf> threads) {
  for (const ThreadOf who : threads) {
    Thread& thread = at(who.node).threads[who.thread];
    ENSURE(thread.suspended_at == kraft::kNever);
    thread.suspended_at = now_;
  }
}

void World::resume(std::span<const ThreadOf> threads, Time used_since) {
  std::map<std::pair<NodeId, ThreadNumber>, Duration> lengths;
  for (const ThreadOf who : threads) {
    Process& process = at(who.node);
    Thread& thread = process.threads[who.thread];
    ENSURE_LE(thread.suspended_at, now_);
    const Duration length = now_ - std::exchange(thread.suspended_at, kraft::kNever);
    lengths[{who.node, who.thread}] = length;
    thread.skipped += length;
    if (thread.timer_at == kraft::kNever) continue;
    queue_.cancel(thread.timer_entry);
    arm_timer(process, thread);
  }
  for (std::uint32_t index = 0; index < network_.connection_count(); ++index) {
    Connection& connection = network_[index];
    const auto length = lengths.find({connection.client, served_by_[connection.channel]});
    if (length == lengths.end()) continue;
    if (connection.state != Connection::Client::kEstablished && connection.retry_at >= used_since) {
      names_.renew_until(resolver(connection.client).process, connection.server, now_);
    }
    if (connection.last_used < used_since) continue;
    connection.last_used = std::min(now_, connection.last_used + length->second);
  }
}

World::Outlook World::outlook(bool (*selects)(std::uint32_t kind)) const {
  Outlook outlook;
  queue_.for_each_pending([&](EventId, Time time, const Event& event) {
    const auto changes = [&] { outlook.next_change = std::min(outlook.next_change, time); };
    visit(kraft::overloaded{
              [&](const HostDue& due) {
                if (selects(due.kind)) changes();
              },
              [&](const PauseEnd&) { changes(); },
              [&](const StartDue&) { changes(); },
              [&](const Retransmit& due) {
                const bool is_lost =
                    is_silent(due.connection, due.direction) || is_silent(due.connection, reverse(due.direction));
                if (!is_lost && network_.find_transfer(due.connection, due.direction) != nullptr)
                  outlook.retransmits = true;
              },
              [&](const Deliver&) { outlook.is_busy = true; },
              [&](const WriteCompleted&) { outlook.is_busy = true; },
              [&](const HandOverDue&) { outlook.is_busy = true; },
              [&](const CpuFree&) { outlook.is_busy = true; },
              [](const auto&) {},
          },
          event);
  });
  return outlook;
}

}  // namespace kraftsim::world
