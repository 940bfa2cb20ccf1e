// AdminClient: which broker receives each administrative call, and when a call is retried (KafkaAdminClient and
// AdminMetadataManager). It does not know what a call contains; its owner sends the requests and reads the responses.
//
// In KRaft mode, a Metadata response names a random broker as the controller, and a client sends its calls there until
// its next response, however long they wait. Several clients share their connections and their metadata here: client N
// takes the N-th broker after the named one. Calls wait at the broker, and not, as in Kafka, in the client.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/error.hpp"
#include "core/base/periodic.hpp"
#include "core/base/rng.hpp"
#include "sim/model/host/known_brokers.hpp"
#include "sim/model/host/metadata_message.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::cluster {

class AdminClient {
 public:
  static constexpr Duration kRequestTimeout = std::chrono::seconds(30);  // request.timeout.ms

  using Call = std::uint64_t;
  enum class Route : std::uint8_t {
    kController,    // ControllerNodeProvider
    kLeastLoaded,   // LeastLoadedNodeProvider
    kQuorumLeader,  // the owner finds it, and calls `sent_to` or `retry`
  };
  struct Settings {
    world::Backoff retry_backoff{};
    bool rebootstraps = false;
    Duration rebootstrap_trigger = std::chrono::minutes(5);
    Duration request_timeout = std::chrono::seconds(30);             // request.timeout.ms
    std::optional<Duration> api_timeout = std::chrono::seconds(60);  // default.api.timeout.ms; none: request_timeout
    std::uint32_t retries = UINT32_MAX;
  };
  struct Due {
    std::vector<std::pair<Call, NodeId>> send;          // to this broker, now
    std::vector<std::pair<Call, kraft::Error>> failed;  // `end` them
    std::vector<std::pair<Call, Reason>> reasons;       // of timeouts; the owner adds the API
  };

  /// `channel` also selects the metadata mode.
  AdminClient(const ClusterSpec& spec, world::Channel channel, const Settings& settings, std::uint64_t seed);

  /// Before the first call: sets the phase of the periodic metadata refresh.
  void reschedule(const kraft::NextRun& next_run);

  /// The call is due at once. `client` is Operation::client.
  void submit(Time now, Call call, Route route, std::uint32_t client = 0);
  /// The response was NOT_CONTROLLER, or the owner found no quorum leader.
  void retry(Time now, Call call);
  void sent_to(Call call, NodeId leader) { assign(calls_.at(call), leader); }
  /// When the call was submitted; none if it has ended already.
  std::optional<Time> end(Call call);

  void receive(world::World& world, NodeId broker, const ClusterMetadata& metadata);
  /// Returns the calls that had been assigned to that node.
  std::vector<Call> connection_lost(Time now, const world::ConnectionLost& lost);
  /// Refreshes the metadata and closes connections as needed.
  [[nodiscard]] Due poll(world::World& world);
  [[nodiscard]] Time wake_at() const;
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  struct State {
    Time submitted{};
    Route route{};
    std::uint32_t client = 0;
    std::optional<NodeId> assigned{};  // its request is in flight there, or waits for the connection
    Time not_before{};                 // the end of the retry backoff
    Time deadline = kraft::kNever;     // of the attempt or the wait, at the latest that of the call
    std::uint32_t tries = 0;
    std::optional<kraft::Error> failure{};  // it has used up its retries, and fails with this at its deadline
  };
  struct Refresh {
    NodeId broker;
    Time deadline{};
  };

  void dispatch(world::World& world, Call call, State& state, Due& due);
  void expire(world::World& world, Call call, State& state, Due& due);
  [[nodiscard]] Duration call_timeout() const { return settings_.api_timeout.value_or(settings_.request_timeout); }
  [[nodiscard]] std::optional<NodeId> controller_for(const State& state);
  [[nodiscard]] std::optional<NodeId> least_loaded(const world::World& world);
  void assign(State& state, NodeId node);
  void unassign(State& state);
  void back_off(Time now, Call call, State& state, kraft::Error error);
  void schedule(Call call, State& state, Time next);
  void set_deadline(Call call, State& state, Time deadline);
  void close(world::World& world, NodeId node);
  std::vector<Call> fail_calls(Time now, NodeId node, bool were_sent);
  void refresh_metadata(world::World& world);
  [[nodiscard]] Time next_refresh() const;

  world::Channel channel_;
  Settings settings_;
  kraft::Rng rng_;

  KnownBrokers brokers_;
  std::optional<NodeId> controller_;  // of the last Metadata response; KRaft: drawn at its first use
  std::optional<Refresh> refresh_;    // the Metadata request in flight
  bool wants_refresh_ = false;
  Time refresh_not_before_{};
  Time metadata_expires_ = kraft::kNever;  // from the first call on
  std::optional<Duration> first_metadata_age_;  // if the first refresh is due earlier than the later ones

  std::map<Call, State> calls_;
  std::map<NodeId, std::int64_t> load_;        // assigned calls
  std::set<std::pair<Time, Call>> deadlines_;  // an index of the calls whose deadline is not kNever
};

}  // namespace kraftsim::cluster
