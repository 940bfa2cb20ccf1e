// KRaft's RPCs as plain values (KIP-595, KIP-630, KIP-853, KIP-996): of what Kafka's schemas say all that a replica
// acts upon. There is one partition, __cluster_metadata-0, and one cluster, and an id is an address. Kafka's requests
// and answers are made of them in core/node/raft_wire.hpp, which also knows their sizes.
//
// A request and its response share a correlation id, unique per sender: a response whose id is not the one in flight is
// stale and dropped. Every response tells the responder's epoch and the leader it knows.
//
// Their text follows from what is declared here (core/base/rpc.hpp says how).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/error.hpp"
#include "core/base/ids.hpp"
#include "core/base/rpc.hpp"
#include "core/base/variant.hpp"
#include "core/raft/types.hpp"
#include "core/records/batch_list.hpp"
#include "core/records/record.hpp"
#include "core/records/snapshot.hpp"

namespace kraft::raft {

struct VoteRequest {  // api key 52
  static constexpr const char* kName = "Vote";
  using Response = struct VoteResponse;
  Epoch epoch;        // a pre-vote carries the sender's current epoch, not the next (KIP-996)
  ReplicaKey candidate;
  ReplicaKey voter;  // whom it is meant for
  Epoch last_epoch;
  Offset last_offset;  // the candidate's log end offset
  bool pre_vote = false;
  void say(auto& text) const { text(" e", epoch)(" pre", pre_vote)(" end=", last_offset)("@", last_epoch); }
};
struct VoteResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
  bool vote_granted = false;
  bool pre_vote = false;  // which kind was answered
  void say(auto& text) const { text(" pre", pre_vote)(vote_granted ? " granted" : " denied"); }
};

struct BeginQuorumEpochRequest {  // api key 53
  static constexpr const char* kName = "BeginQuorumEpoch";
  using Response = struct BeginQuorumEpochResponse;
  Epoch epoch;
  NodeId leader_id;
  ReplicaKey voter;
  void say(auto& text) const { text(" e", epoch)(" leader=", leader_id); }
};
struct BeginQuorumEpochResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

struct EndQuorumEpochRequest {  // api key 54
  static constexpr const char* kName = "EndQuorumEpoch";
  using Response = struct EndQuorumEpochResponse;
  Epoch epoch;
  NodeId leader_id;
  std::vector<NodeId> preferred_candidates;  // by descending fetch offset
  void say(auto& text) const { text(" e", epoch)(" leader=", leader_id)(" preferred=", preferred_candidates); }
};
struct EndQuorumEpochResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

struct FetchRequest {  // api key 1
  static constexpr const char* kName = "Fetch";
  using Response = struct FetchResponse;
  Epoch current_leader_epoch;
  ReplicaKey replica;
  Offset fetch_offset;
  Epoch last_fetched_epoch;
  Duration max_wait{};
  /// The fetcher's (KAFKA-14145); none: unknown. `kNotTold`: it wants to hear of records only.
  std::optional<Offset> high_watermark{};
  static constexpr Offset kNotTold{INT64_MAX};  // the field's default in FetchRequest.json
  void say(auto& text) const {
    text(" e", current_leader_epoch)(" at=", fetch_offset)("@", last_fetched_epoch)(" hw=", high_watermark);
  }
};
/// The leader's largest epoch not above the asked one, and where it ends.
struct DivergingEpoch {
  Epoch epoch{};
  Offset end_offset{};
  friend bool operator==(const DivergingEpoch&, const DivergingEpoch&) = default;
};
struct FetchResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
  std::optional<Offset> high_watermark{};
  std::optional<DivergingEpoch> diverging{};
  records::BatchList batches{};
  std::optional<OffsetAndEpoch> snapshot_id{};  // the log does not reach back so far: take this first (KIP-630)
  /// Bytes of the records that it carries.
  [[nodiscard]] std::int64_t contents() const {
    std::int64_t bytes = 0;
    for (const records::BatchRef& batch : batches) bytes += batch->size_bytes;
    return bytes;
  }
  void say(auto& text) const {
    text(" hw=", high_watermark);
    if (diverging) text(" diverging=", diverging->end_offset)("@", diverging->epoch);
    text(" snapshot=", snapshot_id);
    for (const records::BatchRef& batch : batches) text(" ", records::line(*batch, 0));
  }
};

struct FetchSnapshotRequest {  // api key 59
  static constexpr const char* kName = "FetchSnapshot";
  using Response = struct FetchSnapshotResponse;
  Epoch current_leader_epoch;
  ReplicaKey replica;
  OffsetAndEpoch snapshot_id;
  std::int64_t position = 0;  // of the first byte wanted
  std::int64_t max_bytes = 0;
  void say(auto& text) const { text(" e", current_leader_epoch)(" ", snapshot_id)(" at=", position); }
};
/// Bytes [position, position + bytes) of a snapshot. The file is immutable, so the window stands for its bytes.
struct FetchSnapshotResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
  records::SnapshotRef snapshot{};  // nullptr on error
  std::int64_t position = 0;
  std::int64_t bytes = 0;
  [[nodiscard]] std::int64_t contents() const { return bytes; }
  void say(auto& text) const { text(" ", snapshot)(" [", position)("..", position + bytes)(")"); }
};

struct AddRaftVoterRequest {  // api key 80
  static constexpr const char* kName = "AddRaftVoter";
  using Response = struct AddRaftVoterResponse;
  ReplicaKey voter;
  bool ack_when_committed = true;  // false: answered once it is appended (KIP-1186)
  void say(auto& text) const { text(" ", voter); }
};
struct AddRaftVoterResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

struct RemoveRaftVoterRequest {  // api key 81
  static constexpr const char* kName = "RemoveRaftVoter";
  using Response = struct RemoveRaftVoterResponse;
  ReplicaKey voter;
  void say(auto& text) const { text(" ", voter); }
};
struct RemoveRaftVoterResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

/// A voter tells its leader what its software can run now; where it can be reached would be told with it.
struct UpdateRaftVoterRequest {  // api key 82
  static constexpr const char* kName = "UpdateRaftVoter";
  using Response = struct UpdateRaftVoterResponse;
  Epoch current_leader_epoch;
  Voter voter;
  void say(auto& text) const { text(" e", current_leader_epoch)(" ", voter)(" kraft.version=", voter.supported); }
};
struct UpdateRaftVoterResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

/// What a node can do that is to be added. Of all the versions that Kafka's tells, the one that the quorum needs.
struct ApiVersionsRequest {  // api key 18
  static constexpr const char* kName = "ApiVersions";
  using Response = struct ApiVersionsResponse;
};
struct ApiVersionsResponse {
  KRaftVersionRange kraft_version{};
  void say(auto& text) const { text(" kraft.version=", kraft_version); }
};

/// Only of kraft.version, which the quorum itself finalizes (KIP-853).
struct UpdateFeaturesRequest {  // api key 57
  static constexpr const char* kName = "UpdateFeatures";
  using Response = struct UpdateFeaturesResponse;
  KRaftVersion kraft_version = 0;
  void say(auto& text) const { text(" kraft.version=", kraft_version); }
};
struct UpdateFeaturesResponse {
  Error error = Error::kNone;
  LeaderAndEpoch leader{};
};

using Body = Variant<VoteRequest, BeginQuorumEpochRequest, EndQuorumEpochRequest, FetchRequest, VoteResponse,
                     BeginQuorumEpochResponse, EndQuorumEpochResponse, FetchResponse, FetchSnapshotRequest,
                     FetchSnapshotResponse, AddRaftVoterRequest, AddRaftVoterResponse, RemoveRaftVoterRequest,
                     RemoveRaftVoterResponse, UpdateFeaturesRequest, UpdateFeaturesResponse, UpdateRaftVoterRequest,
                     UpdateRaftVoterResponse, ApiVersionsRequest, ApiVersionsResponse>;

struct Message {
  NodeId from{};
  NodeId to{};
  CorrelationId correlation_id{};
  Body body{};
  /// To one of `bootstrap_servers`, on a connection of its own: the one to the voter that lives there may be stuck
  /// while this one works, and the other way round. (Kafka gives each such server an id below -1.)
  bool as_bootstrap = false;
};

/// One line, e.g. "1->2 Vote e4 pre end=120@3 #17", "2->1 VoteResponse e4 granted #17".
[[nodiscard]] std::string line(const Message& message);
[[nodiscard]] inline bool is_request(const Message& message) { return is_request_body(message.body); }

}  // namespace kraft::raft
