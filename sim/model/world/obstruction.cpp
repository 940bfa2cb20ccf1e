// The World's notes on obstructed messages. If several states would each obstruct a message, the first one is named.
#include "sim/model/world/obstruction.hpp"

#include "sim/model/world/world.hpp"

namespace kraftsim::world {

void World::note_obstruction(const Obstruction& obstruction) {
  if (!notes_obstructions_) return;
  if (obstruction.is_delay && obstruction.to - obstruction.from < kShortestObstruction) return;
  obstructions_.push_back(obstruction);
}

void World::note_dropped(const Connection& connection, Direction direction, Time from, Time to) {
  const NodeId sender = connection.sender(direction);
  const NodeId receiver = connection.receiver(direction);
  const auto note = [&](Mechanism mechanism, NodeId node) {
    note_obstruction({.mechanism = mechanism,
                      .node = node,
                      .peer = node == sender ? receiver : sender,
                      .channel = connection.channel,
                      .from = from,
                      .to = to});
  };
  if (!connection.dialled.address) return note(Mechanism::kDnsFailure, connection.server);
  if (!at(receiver).machine_up) return note(Mechanism::kDown, receiver);
  if (connection.dialled.address != at(connection.server).address) {
    return note(Mechanism::kOldAddress, connection.server);
  }
  if (network_.is_cut(connection, direction)) return note(Mechanism::kCut, sender);
  if (network_.is_cut(connection, reverse(direction))) return note(Mechanism::kCut, receiver);
  if (network_.last_damage().id != 0)
    note_damage(connection, from, to, /*is_delay=*/false);  // else the link's own loss
}

void World::note_delay(const Connection& connection, Direction direction, Time arrives) {
  if (!network_.is_damaged(connection, direction) || network_.is_cut(connection, direction)) return;
  note_damage(connection, arrives - network_.last_damage().delay, arrives, /*is_delay=*/true);
}

void World::note_damage(const Connection& connection, Time from, Time to, bool is_delay) {
  note_obstruction({.mechanism = Mechanism::kLinkDamage,
                    .node = connection.client,
                    .peer = connection.server,
                    .channel = connection.channel,
                    .from = from,
                    .to = to,
                    .is_delay = is_delay,
                    .damage = network_.last_damage().id});
}

/// Delays add up while the thread is never idle.
void World::note_slowed(const Process& process, Thread& thread, Time begins) {
  if (process.cpu_percent <= 100) return;
  const Duration took = thread.busy_until - begins;
  if (begins > std::exchange(thread.slowed_until, thread.busy_until)) thread.slowed_by = {};
  thread.slowed_by += took - took * 100 / process.cpu_percent;
  note_obstruction({.mechanism = Mechanism::kSlowCpu,
                    .node = process.node,
                    .from = thread.busy_until - thread.slowed_by,
                    .to = thread.busy_until,
                    .is_delay = true});
}

void World::note_paused(const Process& receiver, NodeId sender, Channel channel) {
  note_obstruction({.mechanism = Mechanism::kPause,
                    .node = receiver.node,
                    .peer = sender,
                    .channel = channel,
                    .from = now_,
                    .to = receiver.paused_until});
}

}  // namespace kraftsim::world
