// A host changes a node only in a turn of one of its threads, or while it sets a timer or uses the CPU. The version of
// a process therefore needs no knowledge of the protocol.
#include "sim/model/world/inspection.hpp"

#include "sim/model/world/world.hpp"

namespace kraftsim::world {

std::vector<MessageInFlight> World::messages_in_flight() const {
  std::vector<MessageInFlight> messages;
  queue_.for_each_pending([&](EventId id, Time arrives, const Event& event) {
    const auto* message = get_if<Deliver>(&event);
    Time departs = message != nullptr ? message->departs : Time{};
    if (const auto* const segments = get_if<Segments>(&event)) {
      const Transfer* const transfer = network_.find_transfer(segments->connection, segments->direction);
      if (transfer != nullptr && transfer->id() == segments->transfer) message = transfer->message_of(segments->first);
      departs = segments->sent;
    }
    if (message == nullptr || message->duplicate || !message->payload) return;
    const Connection& connection = network_[message->connection.index];
    messages.push_back({.id = id,
                        .from = connection.sender(message->direction),
                        .to = connection.receiver(message->direction),
                        .departs = departs,
                        .arrives = arrives,
                        .fingerprint = message->payload->fingerprint()});
  });
  return messages;
}

std::vector<ConnectionVersion> World::connection_versions() const {
  std::vector<ConnectionVersion> versions;
  versions.reserve(network_.connection_count());
  for (std::uint32_t index = 0; index < network_.connection_count(); ++index) {
    const Connection& connection = network_[index];
    kraft::Digest digest;
    digest.add(index, static_cast<std::uint64_t>(connection.state), connection.waiting.size());
    digest.add(connection.generation, connection.server_generation, connection.failed_handshakes);
    digest.add(std::uint64_t{network_.undelivered(index)});
    versions.push_back({connection.client, connection.server, digest.value()});
  }
  return versions;
}

std::uint64_t World::process_version(NodeId node) const {
  const Process& process = at(node);
  kraft::Digest digest;
  digest.add(static_cast<std::uint64_t>(node.value()), static_cast<std::uint64_t>(process.state), process.boot());
  for (const Thread& thread : process.threads) {
    digest.add(thread.last_event, thread.inbox.size(), static_cast<std::uint64_t>(thread.write));
    digest.add(thread.timer, thread.coming, static_cast<std::uint64_t>(kraft::nanos(thread.busy_until)));
  }
  return digest.value();
}

std::uint64_t World::disk_version(NodeId node) const {
  kraft::Digest digest;
  for (const Thread& thread : at(node).threads) {
    if (thread.write == Thread::Write::kInFlight) digest.add(thread.last_event);
  }
  return digest.value();
}

}  // namespace kraftsim::world
