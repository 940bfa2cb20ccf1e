// The World's side of a Transfer: its segments and acknowledgements cross the links, where cuts and losses apply to
// them as they arrive, and the messages that become complete go to the process.
#include <algorithm>
#include <utility>

#include "sim/model/world/world.hpp"

namespace kraftsim::world {
namespace {

constexpr std::int32_t kRetries = 15;       // net.ipv4.tcp_retries2
constexpr std::int32_t kOrphanRetries = 8;  // of a socket that its process has closed (tcp_orphan_retries)
/// A receiver acknowledges a flight several times, and each acknowledgement covers the earlier ones.
constexpr std::uint32_t kMostAcknowledgements = 3;

}  // namespace

bool World::is_silent(ConnectionRef ref, Direction direction) const {
  const Connection& connection = network_[ref.index];
  if (network_.is_cut(connection, direction) || !at(connection.receiver(direction)).machine_up) return true;
  return direction == Direction::kToServer && !connection.accepts(direction, ref.generation) &&
         connection.dialled.address != at(connection.server).address;
}

bool World::needs_transfer(ConnectionRef ref, Direction direction) const {
  return network_.can_drop(network_[ref.index]) || is_silent(ref, direction) ||
         network_.find_transfer(ref, direction) != nullptr;
}

void World::write_to_transfer(Deliver&& message) {
  const ConnectionRef ref = message.connection;
  const Direction direction = message.direction;
  Transfer& transfer = network_.transfer(ref, direction);
  if (message.payload && message.payload->is_stream()) {
    const std::int64_t window = network_.window(network_[ref.index], message.payload->stream());
    if (window > 0) transfer.limit_window(window);
  }
  transfer.write(std::move(message));
  send_segments(ref, direction, transfer);
}

void World::adopt(Deliver&& message) {
  const ConnectionRef ref = message.connection;
  const Direction direction = message.direction;
  const Connection& connection = network_[ref.index];
  const Time departed = message.departs;
  Transfer& transfer = network_.transfer(ref, direction);
  if (!connection.sender_open(direction, ref.generation) && departed <= at(connection.sender(direction)).kernel_lost) {
    transfer.abandon();
  }
  const Transfer::Flight flight = transfer.adopt(std::move(message));
  Segments segments{.connection = ref,
                    .direction = direction,
                    .transfer = transfer.id(),
                    .first = flight.first,
                    .count = flight.count,
                    .transmission = flight.transmission,
                    .sent = departed};
  remark("goes to the socket buffer");
  handle(segments);
  send_segments(ref, direction, transfer);
}

void World::send_segments(ConnectionRef ref, Direction direction, Transfer& transfer) {
  Connection& connection = network_[ref.index];
  while (const auto flight = transfer.next_flight(now_, network_.longest_flight(connection, direction))) {
    const Network::Arrival arrival =
        network_.transmit(connection, transfer.flow(), direction, now_, transfer.content_of(*flight));
    note_delay(connection, direction, arrival.at);
    transfer.sent(*flight, arrival.departs);
    if (Transfer* const opposite = network_.find_transfer(ref, reverse(direction))) opposite->note_reply(now_);
    push(arrival.at, Segments{.connection = ref,
                              .direction = direction,
                              .transfer = transfer.id(),
                              .first = flight->first,
                              .count = flight->count,
                              .transmission = flight->transmission,
                              .sent = now_});
  }
  const Time wake = std::max(transfer.wake_at(), now_);
  if (wake >= transfer.armed_at) return;
  transfer.armed_at = wake;
  push(wake, Retransmit{ref, direction});
}

bool World::handle(Segments& segments) {
  const ConnectionRef ref = segments.connection;
  const Direction direction = segments.direction;
  Transfer* const transfer = network_.find_transfer(ref, direction);
  if (transfer == nullptr || transfer->id() != segments.transfer) return false;
  Connection& connection = network_[ref.index];
  const bool is_heard = !is_silent(ref, direction);
  const bool is_accepted = connection.accepts(direction, ref.generation);
  std::uint32_t arrived = 0;
  bool is_delayed = segments.count == 1;
  for (std::uint32_t i = 0; is_heard && i < segments.count; ++i) {
    if (network_.loses(connection, direction)) continue;
    ++arrived;
    if (is_accepted && !transfer->arrive(segments.first + i, segments.transmission + i, now_)) is_delayed = false;
  }
  if (arrived < segments.count) {
    remark(transfer->is_abandoned() ? "lost" : "stalls");
    transfer->note_drop();
    if (transfer->has_gap() && transfer->timer() != kraft::kNever) {
      note_dropped(connection, direction, now_, std::max(now_, transfer->timer()));
    }
  }
  if (arrived == 0) return false;
  if (!is_accepted) {
    refuse(ref, direction);
    return false;
  }
  deliver_received(*transfer);
  const Time acknowledges = is_delayed ? now_ + kAcknowledgementDelay : now_;
  push(acknowledges + network_.packet_latency(connection, reverse(direction)),
       Acknowledgement{.connection = ref,
                       .direction = reverse(direction),
                       .is_delayed = is_delayed,
                       .transfer = transfer->id(),
                       .packets = std::min(arrived, kMostAcknowledgements),
                       .as_of = acknowledges});
  if (Transfer* const opposite = network_.find_transfer(ref, reverse(direction))) {  // data carry acknowledgements too
    opposite->acknowledge(now_, segments.sent);
    continue_transfer(ref, reverse(direction), *opposite);
  }
  return false;
}

void World::deliver_received(Transfer& transfer) {
  while (std::optional<Deliver> message = transfer.receive()) {
    const Time time = transfer.next_delivery(now_);
    message->arrived = true;
    if (message->payload) {
      push(time, *std::move(message));
    } else {
      push(time, Reset{message->connection, message->direction, Reset::Kind::kReceivedFin});
    }
  }
}

bool World::handle(Acknowledgement& acknowledgement) {
  const ConnectionRef ref = acknowledgement.connection;
  const Direction of_data = reverse(acknowledgement.direction);
  Transfer* const transfer = network_.find_transfer(ref, of_data);
  if (transfer == nullptr || transfer->id() != acknowledgement.transfer) return false;
  if (acknowledgement.is_delayed &&
      !transfer->end_acknowledgement_delay(acknowledgement.as_of - kAcknowledgementDelay)) {
    remark("not needed");
    return false;
  }
  const Connection& connection = network_[ref.index];
  bool is_lost = true;
  if (!network_.is_cut(connection, acknowledgement.direction)) {
    for (std::uint32_t i = 0; is_lost && i < acknowledgement.packets; ++i) {
      is_lost = network_.loses(connection, acknowledgement.direction);
    }
  }
  if (is_lost) {
    remark("lost");
    if (transfer->has_unsent() && transfer->timer() != kraft::kNever) {
      note_dropped(connection, acknowledgement.direction, now_, std::max(now_, transfer->timer()));
    }
    return false;
  }
  transfer->acknowledge(now_, acknowledgement.as_of);
  continue_transfer(ref, of_data, *transfer);
  return false;
}

/// While packets can be lost, an idle transfer stays, because its window and round trip are still needed.
void World::continue_transfer(ConnectionRef ref, Direction direction, Transfer& transfer) {
  const Connection& connection = network_[ref.index];
  const bool is_needed = network_.can_drop(connection) && connection.sender_open(direction, ref.generation);
  if (transfer.is_idle(now_) && !transfer.is_abandoned() && !is_needed) {
    network_.end_transfer(ref, direction);
  } else {
    send_segments(ref, direction, transfer);
  }
}

bool World::handle(Retransmit& due) {
  const ConnectionRef ref = due.connection;
  Transfer* const transfer = network_.find_transfer(ref, due.direction);
  if (transfer == nullptr || transfer->armed_at != now_) {
    remark("not needed");
    return false;
  }
  transfer->armed_at = kraft::kNever;
  const Connection& connection = network_[ref.index];
  const bool is_open = connection.sender_open(due.direction, ref.generation);
  if (!is_open && !connection.accepts(due.direction, ref.generation)) transfer->abandon();
  if (transfer->timer() <= now_) {
    if (transfer->timeouts() >= (is_open ? kRetries : kOrphanRetries)) {
      remark("timed out");
      transfer->abandon();
      return is_open && close_receiver(ref, reverse(due.direction));
    }
    transfer->expire();
  }
  send_segments(ref, due.direction, *transfer);
  return false;
}

/// Data that reach a closed socket also end that socket's own retransmissions (tcp_rcv_state_process).
void World::refuse(ConnectionRef ref, Direction direction) {
  remark("no such connection");
  if (Transfer* const own = network_.find_transfer(ref, reverse(direction))) own->abandon();
  const Connection& connection = network_[ref.index];
  if (connection.sender_open(direction, ref.generation) && at(connection.receiver(direction)).machine_up) {
    send_reset(ref, reverse(direction), now_, Reset::Kind::kReset);
  }
}

void World::lose_kernel(Process& process) {
  process.kernel_lost = now_;
  network_.abandon_transfers_from(process.node);
}

}  // namespace kraftsim::world
