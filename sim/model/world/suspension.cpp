// The world's own time always advances, so faults, DNS caches, disks and all results need no conversion.
// A timer of a suspended thread leaves the event queue when its entry surfaces (World::arm_timer).
#include <algorithm>
#include <map>
#include <utility>

#include "core/base/overloaded.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::world {
namespace {

/// Parked attempts continue in their former order, within the default reconnect.backoff.max.ms.
constexpr Duration kLongestUnparking = std::chrono::seconds(1);

}  // namespace

void World::suspend(std::span<const ThreadOf> threads) {
  for (const ThreadOf who : threads) {
    Thread& thread = at(who.node).threads[who.thread];
    ENSURE(thread.suspended_at == kraft::kNever);
    thread.suspended_at = now_;
  }
}

Time World::suspended_at(const Connection& connection) const {
  const ThreadNumber thread = served_by_[connection.channel];
  return std::min(at(connection.client).threads[thread].suspended_at,
                  at(connection.server).threads[thread].suspended_at);
}

bool World::park(const Handshake& attempt) {
  const Connection& connection = network_[attempt.connection.index];
  const Time since = suspended_at(connection);
  if (since == kraft::kNever) return false;
  const Process& server = at(connection.server);
  if (server.state != ProcessState::kDown && server.listening && reaches(connection.client, connection.server)) {
    return false;
  }
  parked_.push_back({.attempt = attempt, .since = now_, .after = now_ - since});
  return true;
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
  std::erase_if(parked_, [&](const Parked& parked) {
    Handshake attempt = parked.attempt;
    if (suspended_at(network_[attempt.connection.index]) != kraft::kNever) return false;
    const Time due = now_ + std::min(parked.after, kLongestUnparking);
    attempt.sent += due - parked.since;
    attempt.deadline += due - parked.since;
    push(due, attempt);
    return true;
  });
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
