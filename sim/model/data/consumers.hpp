// Consumers: those of one load, each of which reads all the partitions that are its own; what one of them goes through
// where a partition is led, all do, and so they are one to simulate (Kafka's KafkaConsumer with its Fetcher, or
// librdkafka's consumer). In a group they read only while its member can.
//
// A partition stands from when its next records were due.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/base/periodic.hpp"
#include "sim/model/data/client_metadata.hpp"
#include "sim/model/data/client_reasons.hpp"
#include "sim/model/data/group_member.hpp"
#include "sim/model/data/steadiness.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::data {

class Consumers {
 public:
  /// `offsets_partition`: that of their group, if they are one. `sends_epochs`: see kFirstReleaseWithConsumerEpochs.
  Consumers(std::int32_t client, const cluster::DataClients& these, const ClientPartitions& partitions,
            const ClientConfig& config,
            const std::vector<NodeId>& brokers, std::uint64_t seed, std::optional<PartitionIndex> offsets_partition,
            bool sends_epochs);

  /// The partition has its first leader.
  void created(Time now, PartitionIndex index);
  void receive(ClientStep& step, Endpoint from, const Message& answer);
  void connection_lost(ClientStep& step, Endpoint endpoint, Disconnect why);
  void tick(ClientStep& step);
  /// Their host has lost power. The next tick is that of a new process.
  void crashed(ClientStep& step);
  [[nodiscard]] Time wake_at() const;

  void reschedule(Time now, const kraft::NextRun& next_run) { metadata_.reschedule(now, next_run); }
  void reseed(const engine::Reseed& reseed) { connections_.reseed(reseed); }

  // ---- skipped time ----
  [[nodiscard]] Steadiness steadiness(const world::World& world, Time now) const;
  /// They are a group whose commits succeed.
  [[nodiscard]] bool commits() const { return group_ && group_->is_served(); }
  [[nodiscard]] const std::vector<Offset>& positions() const { return positions_; }
  [[nodiscard]] ClientMetadata& metadata() { return metadata_; }
  [[nodiscard]] const ClientMetadata& metadata() const { return metadata_; }

 private:
  struct Partition {
    Offset read_until{0};  // above the position after a rebalance
    Time fine_at{};  // nothing was in the way of its records then
    Duration pace{};  // from one such time to the next, as of late
    bool known = false;  // it has been read before
    Time expected_at = kraft::kNever;  // by then it should have been
    bool stands = false;
    Time retry_at{};
  };
  /// The follower that a leader has selected. It is read until an error, a change of leadership or `until`.
  struct ReplicaLease {
    NodeId replica;
    Leadership granted_by{};
    Time until{};
  };
  /// The one fetch that may be in progress at a broker. Its buffers are reused for the next.
  struct Fetch {
    NodeId broker;
    enum class State : std::uint8_t {
      kNone,
      kSent,
      kUnread,  // the response waits for the application's next poll
    } state = State::kNone;
    std::int64_t id = 0;
    std::vector<PartitionIndex> led{};  // read from this broker, as of `grouped_version_`
    std::vector<FetchFrom> asked{};  // empty in the state kNone, except while a request is assembled
    FetchResponse response{};
    Time not_before{};  // of the next one; see fetch_interval_
    Time wanted_since = kraft::kNever;  // the next one, while it waits for that
    FetchDeferral deferral{};           // of this one

    void end() {
      state = State::kNone;
      asked.clear();
    }
  };

  [[nodiscard]] Fetch& fetch_at(NodeId broker) {
    return fetches_.at(static_cast<std::size_t>(broker.value() - cluster::kFirstBroker));
  }
  [[nodiscard]] bool can_read() const { return !group_ || group_->can_read(); }
  [[nodiscard]] GroupMember::Context group_context(ClientStep& step) {
    return {.step = step, .connections = connections_, .brokers = metadata_.brokers(), .positions = positions_};
  }
  void detect_stalls(ClientStep& step);
  void report_stall(ClientStep& step, std::size_t index);
  void advance(ClientStep& step);
  void poll(ClientStep& step);
  [[nodiscard]] NodeId source_of(PartitionIndex index) const;
  void end_lease(PartitionIndex index);
  void group_by_source();
  void fetch(ClientStep& step);
  void fetch_from(ClientStep& step, Fetch& fetch);
  void send_fetch(ClientStep& step, Fetch& fetch);
  /// Returns whether the response had records for the application.
  bool read(ClientStep& step, const Fetch& fetch, const FetchResponse& response);
  void fetched(ClientStep& step, NodeId broker, const Fetched& result);
  void fail(ClientStep& step, Endpoint endpoint, Disconnect why);

  std::int32_t client_;
  ClientConfig config_;
  bool sends_epochs_;
  Duration fetch_interval_;  // fetches and the detection of stalls are on one grid, so that one timer serves all
  ClientConnections connections_;
  ClientMetadata metadata_;
  ClientReasons reasons_;
  std::optional<GroupMember> group_;
  std::vector<Partition> partitions_;  // by index
  std::vector<Offset> positions_;      // by index
  std::vector<Fetch> fetches_;         // by broker
  std::vector<PartitionIndex> leaderless_;
  std::map<PartitionIndex, ReplicaLease> leases_;
  std::int64_t grouped_version_ = -1;  // of the metadata
  Time fetch_due_ = kraft::kNever;     // the earliest `not_before` for which a partition waits
  Time next_look_{};
};

}  // namespace kraftsim::data
