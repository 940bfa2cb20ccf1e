// What a run's digest learns of a message.
#include <doctest/doctest.h>

#include <string>

#include "sim/model/kraft/kraft_payload.hpp"
#include "sim/model/kraft/service.hpp"

namespace kraftsim::kraft_host {
namespace {

namespace node = kraft::node;

KraftPayload create(const std::string& name) {
  return KraftPayload(node::Rpc{kraft::NodeId(100), kraft::NodeId(101), kraft::CorrelationId(7),
                                node::CreateTopicsRequest{{{name, 3, 2}}}, std::nullopt});
}

TEST_CASE("two requests of one length are two events to the digest") {
  CHECK(create("a").size_bytes() == create("b").size_bytes());
  CHECK(create("a").fingerprint() != create("b").fingerprint());
  CHECK(create("a").fingerprint() == create("a").fingerprint());
}

TEST_CASE("a batch counts by where it lies and how long it is") {
  namespace raft = kraft::raft;
  const auto fetched = [](std::int64_t base) {
    raft::FetchResponse response;
    response.batches.push_back(
        kraft::records::make_batch(kraft::Offset(base), kraft::Epoch(1), {}, {kraft::records::NoOpRecord{}}));
    return KraftPayload(raft::Message{{}, {}, kraft::CorrelationId(7), std::move(response)});
  };
  CHECK(fetched(3).fingerprint() == fetched(3).fingerprint());
  CHECK(fetched(3).fingerprint() != fetched(4).fingerprint());
}

TEST_CASE("a response costs what its kind does, whatever was fetched") {
  namespace raft = kraft::raft;
  const auto service = [](raft::Body&& body) { return service_of(raft::Message{{}, {}, {}, std::move(body)}); };
  CHECK(service(raft::FetchSnapshotRequest{}) == Service::kFetch);
  CHECK(service(raft::FetchSnapshotResponse{}) == Service::kFetchResponse);
  CHECK(service(raft::EndQuorumEpochResponse{}) == Service::kEndEpoch);
  CHECK(service(raft::ApiVersionsResponse{}) == Service::kControllerRequest);
}

}  // namespace
}  // namespace kraftsim::kraft_host
