// The parts of the external Raft adapter that need no engine: connections, timeouts and the conversion of records.
#include <doctest/doctest.h>

#include <vector>

#include "core/raft/durable.hpp"
#include "core/records/bytes.hpp"
#include "sim/model/kafka_engine/detail/network_client.hpp"
#include "sim/model/kafka_engine/record_codec.hpp"

namespace kraftsim::external::adapter_test {
namespace {

using namespace std::chrono_literals;
using kraft::CorrelationId;
using kraft::NodeId;
using kraft::Time;
namespace raft = kraft::raft;
namespace records = kraft::records;

WireRequest request(int id, bool bootstrap = false) {
  return {
      .message = {.from = NodeId(1), .to = NodeId(2), .correlation_id = CorrelationId(id), .as_bootstrap = bootstrap}};
}

raft::Message response(int id) { return {.from = NodeId(2), .to = NodeId(1), .correlation_id = CorrelationId(id)}; }

std::vector<std::int64_t> failed(NetworkClient& client) {
  std::vector<std::int64_t> ids;
  while (const auto next = client.take_failed()) ids.push_back(next->message.correlation_id.value());
  return ids;
}

raft::VoterSet two_voters() {
  return raft::VoterSet(std::vector<raft::ReplicaKey>{{NodeId(1), {1, 1}}, {NodeId(2), {1, 2}}});
}

TEST_CASE("a connection carries one request at a time, and a bootstrap server has its own") {
  NetworkClient client(2s);
  CHECK(client.submit(Time(), request(1), false));
  CHECK_FALSE(client.submit(Time(), request(2), false));
  CHECK(client.submit(Time(1s), request(3, true), false));

  std::vector<raft::Message> sends;
  CHECK_FALSE(client.complete(Time(1500ms), response(2), sends).has_value());
  CHECK(client.complete(Time(1500ms), response(1), sends).has_value());
  REQUIRE(sends.size() == 1);
  CHECK(sends.front().correlation_id == CorrelationId(2));
  CHECK(client.deadline() == Time(3s));  // of request 3; the timeout of request 2 restarted when it was sent

  client.lose({.peer = NodeId(2), .bootstrap = true});
  CHECK(failed(client) == std::vector<std::int64_t>{3});
  CHECK(client.deadline() == Time(3500ms));
}

TEST_CASE("a timeout closes the connection and fails the requests behind it") {
  NetworkClient client(2s);
  CHECK(client.submit(Time(), request(1), false));
  CHECK_FALSE(client.submit(Time(1s), request(2), false));
  std::vector<Connection> closed;
  client.expire(Time(1999ms), closed);
  CHECK(closed.empty());
  client.expire(Time(2s), closed);
  CHECK(closed == std::vector<Connection>{{.peer = NodeId(2)}});
  CHECK(failed(client) == std::vector<std::int64_t>{1, 2});

  std::vector<raft::Message> sends;
  CHECK_FALSE(client.complete(Time(3s), response(1), sends).has_value());
  CHECK(client.deadline() == kraft::kNever);
}

TEST_CASE("the timeout of a request that waits for the disk starts when the disk is done") {
  NetworkClient client(2s);
  CHECK(client.submit(Time(), request(1), true));
  client.synced(Time(5s));
  CHECK(client.deadline() == Time(7s));
}

TEST_CASE("an engine sees endpoints and its own clock in a batch, and the simulator neither") {
  const records::BatchRef batch = records::make_batch(kraft::Offset(7), kraft::Epoch(2), Time(3s),
                                                      records::ControlRecords{raft::to_record(two_voters())});
  RecordCodec codec;
  const Bytes bytes = codec.encode(batch);
  kraft::protocol::Reader in(bytes);
  const records::BatchRef seen = records::read_batches(in).at(0);
  CHECK(seen->append_time == Time(3s) + kClockOffset);
  const auto& voters = get<records::VotersRecord>(get<records::ControlRecords>(seen->records).front()).voters;
  CHECK(voters.back().endpoints.front().host == "controller-2");

  CHECK(codec.decode_batches(bytes).at(0) == batch);
  const records::BatchRef decoded = RecordCodec().decode_batches(bytes).at(0);
  CHECK(decoded->same_content(*batch));
  CHECK(decoded->append_time == batch->append_time);
}

TEST_CASE("an incomplete last batch is dropped, and a corrupt one is a protocol error") {
  const records::BatchRef batch =
      records::make_batch(kraft::Offset(0), kraft::Epoch(1), Time(), records::MetadataRecords{records::NoOpRecord{}});
  RecordCodec codec;
  Bytes bytes = codec.encode(batch);
  CHECK(codec.decode_batches(ByteSpan(bytes).first(bytes.size() - 1)).empty());
  bytes.back() ^= std::byte{1};
  CHECK_THROWS_AS(static_cast<void>(codec.decode_batches(bytes)), EngineError);
}

TEST_CASE("a snapshot keeps its header through the engine's format") {
  const records::SnapshotRef snapshot = raft::formatted_with(two_voters()).snapshots.front();
  const Bytes file = RecordCodec().encode(snapshot);
  CHECK(std::ssize(file) > snapshot->size_bytes);
  CHECK(RecordCodec().decode_snapshot(raft::id_of(*snapshot), file)->header == snapshot->header);
}

}  // namespace
}  // namespace kraftsim::external::adapter_test
