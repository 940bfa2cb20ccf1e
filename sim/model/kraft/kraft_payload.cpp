// How long a message is, which only a limited bandwidth asks.
#include "sim/model/kraft/kraft_payload.hpp"

#include "core/base/overloaded.hpp"
#include "core/node/raft_wire.hpp"

namespace kraftsim::kraft_host {
namespace {

namespace node = kraft::node;

/// Simulated nodes are known by their ids. Real ones tell each other addresses; these are of ordinary length.
node::AddressBook addresses(const kraft::raft::Message& message) {
  const node::AddressBook::Address address{.host = "kafka-1.example.org", .port = 9093};
  node::AddressBook book{.cluster_id = line(kraft::Uuid()), .nodes = {{message.from, address}}};
  visit(
      [&](const auto& body) {
        if constexpr (requires { body.leader.leader_id; }) {
          if (body.leader.leader_id) book.nodes[*body.leader.leader_id] = address;
        }
      },
      message.body);
  return book;
}

}  // namespace

std::int64_t KraftPayload::size_bytes() const {
  const auto* raft = get_if<kraft::raft::Message>(&message_);
  return static_cast<std::int64_t>(
      node::size_bytes(message_, raft == nullptr ? node::AddressBook() : addresses(*raft)));
}

}  // namespace kraftsim::kraft_host
