// Controller: what decides on the metadata (Kafka's QuorumController, one thread with an event queue), above the Raft
// thread of the same node.
//
// While its node leads, and its log is committed up to its own epoch, it is active: it decides on the *uncommitted*
// image, which runs ahead of the committed one by exactly the records that are on their way through Raft, and parks
// each answer until the offset that it waits for is committed. Losing the leadership drops that image, the parked
// answers and the soft state of heartbeats, in time proportional to what was pending and not to the image.
//
// Every request, and every timer, goes through `decide` (core/metadata) and `apply`; nothing here knows a record. Of
// Raft it knows what RaftNews says, which may be late: what it appends after its epoch has ended is refused there.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/metadata/heartbeat_tracker.hpp"
#include "core/node/config.hpp"
#include "core/node/metadata_loader.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

/// The configuration decides whether a new cluster has ELR. From then on the finalized feature level does.
[[nodiscard]] metadata::ElectionRules rules_in_force(const ControllerConfig& config, const metadata::Image& image);

class Controller {
 public:
  /// Starts at `now` with nothing: what the disk holds it hears from Raft. `placement_rng` draws topic ids and where
  /// replicas go.
  Controller(const ControllerConfig& config, NodeId self, Rng placement_rng, Time now)
      : config_(config), self_(self), loader_(config.snapshot, now), placement_rng_(placement_rng) {
    if (!config_.migration && !config_.features.stated) return;
    if (config_.migration) config_.elections.migrating = *config_.migration;
    incarnation_id_ = {placement_rng_.next(), static_cast<std::uint64_t>(self.value())};
    if (config_.migration) register_at_ = now;  // otherwise once it knows the metadata.version
  }

  /// Consumes one input; `effects` must be clear. See step.hpp for what the host then owes.
  void step(Time now, Input&& input, metadata::ApplyCache& cache, Effects& effects);
  /// Moves the next run of each periodic task, which changes `wake_at`.
  void reschedule(Time now, const NextRun& next_run);
  void set_rng(const Rng& placement_rng) { placement_rng_ = placement_rng; }

  // ---- views ----
  [[nodiscard]] const Ref<metadata::Image>& committed_image() const { return loader_.image(); }
  /// What decisions are made on: ahead of the committed image while active, the committed image otherwise.
  [[nodiscard]] const Ref<metadata::Image>& latest_image() const { return active_ ? active_->ahead : loader_.image(); }
  [[nodiscard]] const ControllerConfig& config() const { return config_; }
  [[nodiscard]] bool is_active() const { return active_.has_value(); }
  /// The epoch in which it is active.
  [[nodiscard]] std::optional<Epoch> active_epoch() const {
    return active_ ? std::optional(active_->epoch) : std::nullopt;
  }
  /// Answers that wait for a commit.
  [[nodiscard]] std::size_t pending_replies() const { return active_ ? active_->parked.size() : 0; }
  [[nodiscard]] Time wake_at() const {
    if (!active_) return register_at_;
    return std::min(std::min(std::min(active_->next_no_op, active_->next_fence_check), active_->next_balance),
                    std::min(std::min(active_->next_token_check, active_->next_unclean_election), register_at_));
  }

 private:
  /// What every part of one step needs.
  struct Step {
    Time now;
    Time heard_until;  // what came before it has been dealt with
    metadata::ApplyCache& cache;
    Effects& effects;
  };
  /// An answer that leaves once everything below `offset` is committed (Kafka's DeferredEventQueue).
  struct Parked {
    Offset offset;
    Rpc reply;
  };
  struct Active {
    Epoch epoch;
    Ref<metadata::Image> ahead;
    metadata::HeartbeatTracker heartbeats;
    Time next_no_op = kNever;
    Time next_fence_check = kNever;
    Time next_balance = kNever;  // preferred leader election
    Time next_unclean_election = kNever;
    Time next_token_check = kNever;
    std::vector<Parked> parked;  // by offset
    std::optional<Offset> migrating{};  // the end of what was last moved from ZooKeeper, until it is committed
    std::uint64_t history = 0;   // of all batches in the log, committed or not
    bool shifted = false;        // records in `ahead` got other offsets than they were decided with
    bool failed = false;         // to write what it decided
  };

  [[nodiscard]] Time heard_until(Time now, const Input& input) const;
  void hear(const Step& step, RaftNews&& news);
  void claim(const Step& step, Offset next_offset);
  void renounce(const Step& step);
  void resign(const Step& step);
  void track_append(const Step& step, const Batches& appended);
  void make_way(const records::RecordBatch& batch);
  void settle_committed(const Step& step);

  void receive(const Step& step, Receive&& received);
  void handle(const Step& step, const Receive& received, const BrokerRegistrationRequest& request);
  void handle(const Step& step, const Receive& received, const BrokerHeartbeatRequest& request);
  void handle(const Step& step, const Receive& received, const AlterPartitionRequest& request);
  void handle(const Step& step, const Receive& received, const AssignReplicasToDirsRequest& request);
  void handle(const Step& step, const Receive& received, const ControllerRegistrationRequest& request);
  void handle(const Step& step, const Receive& received, const auto& administrators_request);
  void migrate(const Step& step, Migrate&& records);
  [[nodiscard]] bool lacks_registration() const;
  void register_self(const Step& step);
  void note_refusal(const Step& step, const metadata::UpdateFeaturesRequest& request) const;
  template <class Response> void carry_out(const Step& step, const Rpc& rpc, metadata::Decision<Response>&& decision);

  void write(const Step& step, records::MetadataRecords&& records);
  void run_timers(const Step& step);
  void fence_after_pause(const Step& step, Time resumed);
  void fence_one_stale_broker(const Step& step);
  using Election = records::MetadataRecords (*)(const metadata::Image&, const metadata::ElectionRules&);
  void run_election(const Step& step, Election elect, Duration interval, Time& next, bool needed);
  [[nodiscard]] Rpc reply_to(const Rpc& rpc, Body&& body) const;

  ControllerConfig config_;
  NodeId self_;
  MetadataLoader loader_;
  Rng placement_rng_;
  raft::LeaderAndEpoch leader_;
  std::optional<Active> active_;
  Uuid incarnation_id_{};         // where controllers register
  Time register_at_ = kNever;
  std::optional<Epoch> resigned_;  // the last epoch that it gave up by itself; Raft may not have heard of it yet
};

}  // namespace kraft::node
