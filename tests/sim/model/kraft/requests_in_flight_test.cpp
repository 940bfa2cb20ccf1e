// The tables of a process's open requests.
#include "sim/model/kraft/requests_in_flight.hpp"

#include <doctest/doctest.h>

namespace kraftsim::kraft_host {
namespace {

TEST_CASE("an inbound request is taken once, and is forgotten when its client reconnects on that channel") {
  const kraft::NodeId client(101);
  const kraft::NodeId other(2);
  const kraft::CorrelationId id(7);
  InboundRequests requests;
  CHECK_FALSE(requests.take(client, id, 0).has_value());
  requests.add(client, {.id = id, .thread = 0, .channel = 0, .generation = 1});
  requests.add(client, {.id = id, .thread = 1, .channel = 2, .generation = 1});
  requests.add(other, {.id = id, .thread = 0, .channel = 0, .generation = 1});
  requests.add(client, {.id = id + 1, .thread = 0, .channel = 0, .generation = 2});
  CHECK_FALSE(requests.take(client, id, 0).has_value());
  CHECK(requests.take(client, id, 1).value().channel == 2);
  CHECK(requests.take(client, id + 1, 0).value().generation == 2);
  CHECK(requests.take(other, id, 0).has_value());
  CHECK_FALSE(requests.take(other, id, 0).has_value());
}

TEST_CASE("a late request with the id of an open one is answered on its own connection") {
  const kraft::NodeId client(2);
  const kraft::CorrelationId id(7);
  InboundRequests requests;
  requests.add(client, {.id = id, .generation = 2});
  requests.add(client, {.id = id, .generation = 1});
  CHECK(requests.take(client, id, 0).value().generation == 1);
  CHECK(requests.take(client, id, 0).value().generation == 2);
}

TEST_CASE("each connection keeps the API of its latest outbound request") {
  const kraft::NodeId peer(1);
  OutboundRequests requests;
  requests.set(peer, 0, "Vote");
  requests.set(peer, 2, "BrokerHeartbeat");
  requests.set(peer, 0, "Fetch");
  CHECK(requests.api(peer, 0).starts_with("Fetch"));
  requests.erase(peer, 0);
  requests.erase(peer, 1);
  CHECK(requests.api(peer, 0).empty());
  CHECK(requests.api(peer, 2).starts_with("BrokerHeartbeat"));
}

}  // namespace
}  // namespace kraftsim::kraft_host
