// The controller's step: what Raft tells, what brokers and clients ask, what is due. It must not know records, only
// what `decide` makes of requests.
#include "core/node/controller.hpp"

#include <algorithm>
#include <iterator>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/metadata/admin_control.hpp"
#include "core/metadata/apply.hpp"
#include "core/metadata/broker_control.hpp"
#include "core/metadata/directory_control.hpp"
#include "core/metadata/migration_control.hpp"
#include "core/metadata/partition_control.hpp"
#include "core/metadata/topic_control.hpp"
#include "core/protocol/record_batch.hpp"

namespace kraft::node {
namespace {

using metadata::BrokerControlState;
using records::MetadataRecords;

constexpr Duration kRegistrationPause = std::chrono::seconds(1);  // until it asks again (ControllerRegistrationManager)
constexpr Duration kImmediatePeriod = std::chrono::milliseconds(10);  // PeriodicTask.DEFAULT_IMMEDIATE_PERIOD_NS
constexpr Duration kShortestFenceCheck = std::chrono::milliseconds(1);

/// QuorumController.maybeFenceStaleBrokerPeriodNs.
Duration fence_check_period(const ControllerConfig& config) {
  return std::max<Duration>(kShortestFenceCheck, config.broker_session_timeout / 8);
}

/// Before ZooKeeper's metadata are here nothing may be decided (ControllerOperationFlag.RUNS_IN_PREMIGRATION).
bool waits_for_zookeeper(const metadata::Image& image) { return image.migration == metadata::MigrationPhase::kBefore; }

}  // namespace

metadata::ElectionRules rules_in_force(const ControllerConfig& config, const metadata::Image& image) {
  metadata::ElectionRules rules = config.elections;
  rules.eligible_leader_replicas = image.features.contains("eligible.leader.replicas.version");
  constexpr std::int16_t kKeepsEpochSince = 12;  // 3.6-IV0
  const std::int16_t level = metadata::finalized_metadata_version(image);
  rules.bumps_epoch_on_isr_shrink = level > 0 && level < kKeepsEpochSince;
  return rules;
}

void Controller::step(Time now, Input&& input, metadata::ApplyCache& cache, Effects& effects) {
  const Step step{now, heard_until(now, input), cache, effects};
  visit(overloaded{[&](Receive&& in) { receive(step, std::move(in)); },
                        [&](RaftNews&& in) { hear(step, std::move(in)); },
                        [&](Migrate&& in) { migrate(step, std::move(in)); },
                        [&](Tick&& in) { fence_after_pause(step, in.resumed); },
                        [](Disconnected&&) {},  // what a controller asks for, it asks for again
                        [](IsrsWanted&&) { ENSURE(false, "a controller leads no partitions"); },
                        [](Placed&&) { ENSURE(false, "a controller has no replicas"); },
                        [](LogDirFailed&&) { ENSURE(false, "a controller ends with its log directory"); },
                        [](Shutdown&&) { ENSURE(false, "the Raft thread of a controller is asked to shut down"); }},
             std::move(input));
  run_timers(step);
  if (register_at_ <= now) register_self(step);
  if (active_ && active_->failed) resign(step);
  effects.wake_at = wake_at();
}

/// As far as the input tells, which waited its turn: what came before it has been dealt with, what came later may still
/// wait.
Time Controller::heard_until(Time now, const Input& input) const {
  if (const auto* received = get_if<Receive>(&input)) return received->came;
  return holds_alternative<Tick>(input) ? std::min(now, wake_at()) : Time::min();
}

// ---- Raft below ----

void Controller::hear(const Step& step, RaftNews&& news) {
  leader_ = news.leader;
  // Before anything committed is acknowledged: another leader may have committed it.
  if (active_ && !(news.leads && news.leader.epoch == active_->epoch)) renounce(step);
  if (active_) track_append(step, news.appended);
  loader_.step(step.now, news, step.cache, step.effects);
  // Its registration may have been taken back with a transaction.
  const bool registers = config_.migration || config_.features.stated;
  if (registers && register_at_ == kNever && lacks_registration()) register_at_ = step.now;
  if (active_) {
    settle_committed(step);
  } else if (news.leads && news.leader.epoch != resigned_) {
    claim(step, news.next_offset);
  }
}

/// Raft says so once a record of its own epoch is committed. The committed image then holds everything but what Raft
/// itself has written since.
void Controller::claim(const Step& step, Offset next_offset) {
  const Ref<metadata::Image>& image = loader_.image();
  ENSURE_LE(image->end_offset, next_offset, "only this controller appends in this epoch");
  const bool idles = config_.max_idle_interval > Duration::zero();
  active_.emplace(Active{
      .epoch = leader_.epoch,
      .ahead = next_offset == image->end_offset ? image : metadata::skip_to(image, next_offset),
      .heartbeats = metadata::HeartbeatTracker(*image, config_.broker_session_timeout, step.now, config_.sessions),
      .next_no_op = idles ? step.now + config_.max_idle_interval : kNever,
      .next_fence_check = step.now + fence_check_period(config_),
      .next_token_check = step.now + config_.token_expiry_check_interval,
      .parked = {},
      .history = image->history});
  step.effects.notices.emplace_back(BecameActive{active_->epoch});
  MetadataRecords first = metadata::activation(*image, config_.elections, config_.migration, config_.features);
  if (!first.empty()) write(step, std::move(first));
}

void Controller::renounce(const Step& step) {
  for (Parked& parked : active_->parked) {
    parked.reply.body = refusal(parked.reply.body, Error::kNotController);
    parked.reply.controller_id = leader_.leader_id;
    step.effects.answers.push_back(std::move(parked.reply));
  }
  if (active_->migrating) step.effects.migrated = Migrated{};
  const std::int64_t dropped = std::max<std::int64_t>(0, active_->ahead->end_offset - committed_image()->end_offset);
  step.effects.notices.emplace_back(Renounced{active_->epoch, dropped});
  active_.reset();
}

/// QuorumController.renounce, after a fault of its own: another may have more luck.
void Controller::resign(const Step& step) {
  resigned_ = active_->epoch;
  step.effects.to_raft.emplace_back(raft::Resign{active_->epoch});
  renounce(step);
}

/// What lingered together is one batch from now on. Where the image ahead ends with it, the batch need not be applied
/// again once it is committed.
void Controller::track_append(const Step& step, const Batches& appended) {
  for (const records::BatchRef& batch : appended) {
    if (batch->is_control()) make_way(*batch);
    const std::uint64_t before = active_->history;
    active_->history = metadata::extend(before, *batch);
    if (batch->end_offset() == active_->ahead->end_offset && !active_->shifted) {
      active_->ahead = step.cache.adopt(before, batch, std::move(active_->ahead));
    }
  }
}

/// Raft has put a batch of its own into the log. What was decided but is not in the log yet comes after it, at higher
/// offsets than assumed. (Kafka's accumulator gives offsets out under a lock.)
void Controller::make_way(const records::RecordBatch& batch) {
  const Offset assumed_end = active_->ahead->end_offset;
  active_->shifted = active_->shifted || assumed_end > batch.base_offset;
  active_->ahead = metadata::skip_to(active_->ahead, assumed_end + batch.count);
  for (Parked& parked : active_->parked) {
    if (parked.offset > batch.base_offset) parked.offset += batch.count;
  }
  if (active_->migrating && *active_->migrating > batch.base_offset) *active_->migrating += batch.count;
}

/// What became committed: its answers leave, and with nothing left on the way the two images are one again.
void Controller::settle_committed(const Step& step) {
  const Offset committed = committed_image()->end_offset;
  auto& parked = active_->parked;
  auto ready = parked.begin();
  for (; ready != parked.end() && ready->offset <= committed; ++ready) {
    step.effects.answers.push_back(std::move(ready->reply));
  }
  parked.erase(parked.begin(), ready);
  if (active_->migrating && *active_->migrating <= committed) {
    step.effects.migrated = Migrated{*active_->migrating - 1};
    active_->migrating.reset();
  }
  if (active_->ahead->end_offset != committed) return;
  if (active_->ahead != committed_image()) active_->ahead = committed_image();
  active_->shifted = false;
}

// ---- requests ----

Rpc Controller::reply_to(const Rpc& rpc, Body&& body) const {
  return {.from = self_,
          .to = rpc.from,
          .correlation_id = rpc.correlation_id,
          .body = std::move(body),
          .controller_id = active_ ? std::optional(self_) : leader_.leader_id};
}

void Controller::handle(const Step& step, const Receive& received, const auto& administrators_request) {
  const metadata::AdminRules rules{.elections = rules_in_force(config_, *active_->ahead),
                                   .tokens = config_.tokens,
                                   .max_records = config_.max_records_per_user_op,
                                   .features = &config_.features};
  const metadata::Administration with{*active_->ahead, rules, millis(step.now), placement_rng_};
  auto decision = metadata::administer(with, administrators_request);
  if constexpr (std::is_same_v<decltype(administrators_request), const metadata::UnregisterBrokerRequest&>) {
    // Its session must neither expire nor hold back a controlled shutdown.
    if (!decision.refused) active_->heartbeats.fence(administrators_request.broker_id);
  }
  if constexpr (std::is_same_v<decltype(administrators_request), const metadata::UpdateFeaturesRequest&>) {
    if (decision.response.error_code != Error::kNone) note_refusal(step, administrators_request);
  }
  carry_out(step, received.rpc, std::move(decision));
}

void Controller::receive(const Step& step, Receive&& received) {
  const Rpc& rpc = received.rpc;
  if (!is_request(rpc)) return;  // that it is registered, it reads in the metadata
  const bool too_early = active_ && waits_for_zookeeper(*active_->ahead) &&
                         !holds_alternative<BrokerRegistrationRequest>(rpc.body) &&
                         !holds_alternative<BrokerHeartbeatRequest>(rpc.body) &&
                         !holds_alternative<ControllerRegistrationRequest>(rpc.body);
  if (!active_ || too_early) {
    step.effects.answers.push_back(reply_to(rpc, refusal(rpc.body, Error::kNotController)));
    return;
  }
  visit(
      [&]<class Asked>(const Asked& request) {
        if constexpr (Request<Asked>) handle(step, received, request);
      },
      rpc.body);
}

void Controller::handle(const Step& step, const Receive& received, const BrokerRegistrationRequest& request) {
  // As of when it came: what the broker's last process has sent since may still wait behind it.
  const metadata::Broker* known = active_->ahead->brokers.find(request.broker_id);
  const bool is_over = known != nullptr && known->fenced && !config_.sessions.outlive_fencing;
  const bool has_session = !is_over && active_->heartbeats.has_session(request.broker_id, received.came);
  auto decision = metadata::decide(*active_->ahead, request, has_session, rules_in_force(config_, *active_->ahead));
  const bool accepted = !decision.refused;
  // Only heartbeats start and extend a session (ClusterControlManager.trackBrokerHeartbeat).
  const bool amends = known != nullptr && known->incarnation_id == request.incarnation_id;
  carry_out(step, received.rpc, std::move(decision));
  if (!accepted) return;
  const bool fenced = active_->ahead->brokers.find(request.broker_id)->fenced;
  if (amends) {
    active_->heartbeats.fence(request.broker_id);  // ends a controlled shutdown, as replaying the record does in Kafka
    active_->heartbeats.answered(request.broker_id, fenced, Offset(-1));
    if (!config_.sessions.outlive_fencing) active_->heartbeats.heard(request.broker_id, step.now);  // before Kafka 4.0
  } else {
    active_->heartbeats.registered(request.broker_id, fenced, Time::min());
  }
}

void Controller::handle(const Step& step, const Receive& received, const BrokerHeartbeatRequest& request) {
  // Its registration counts as heard from when this came, however long it has waited since (KAFKA-17793). What waited
  // too long is not dealt with any more: its broker has given it up, or is about to (KAFKA-15019).
  const metadata::Broker* broker = active_->ahead->brokers.find(request.broker_id);
  const bool late = step.now - received.came > config_.heartbeat_interval / 2;
  const bool counts = !late || config_.sessions.prolonged_by_late_heartbeats;
  if (counts && broker != nullptr && broker->epoch == request.broker_epoch) {
    active_->heartbeats.heard(request.broker_id, received.came);
  }
  if (late) {
    step.effects.answers.push_back(reply_to(received.rpc, refusal(received.rpc.body, Error::kRequestTimedOut)));
    return;
  }
  auto decision =
      metadata::decide(*active_->ahead, active_->heartbeats, request, rules_in_force(config_, *active_->ahead));
  const BrokerControlState before = decision.before;
  const BrokerControlState after = decision.after;
  const bool accepted = !decision.refused;
  // Replaying a change of the registration makes Kafka forget the broker's offset until its next heartbeat
  // (BrokerHeartbeatManager.register).
  const Offset offset = decision.records.empty() ? request.current_metadata_offset : Offset(-1);
  carry_out(step, received.rpc, std::move(decision));
  if (!accepted) return;
  active_->heartbeats.answered(request.broker_id, is_fenced(after), offset);
  if (after == BrokerControlState::kControlledShutdown) {
    // Kafka takes the end of the batch that this heartbeat wrote.
    active_->heartbeats.begin_controlled_shutdown(request.broker_id, active_->ahead->last_offset());
  }
  if (is_fenced(after) && !is_fenced(before)) {
    step.effects.notices.emplace_back(BrokerFenced{.broker_id = request.broker_id, .by_session = false});
  } else if (is_fenced(before) && !is_fenced(after)) {
    step.effects.notices.emplace_back(BrokerUnfenced{request.broker_id});
  }
}

void Controller::handle(const Step& step, const Receive& received, const AlterPartitionRequest& request) {
  carry_out(step, received.rpc, metadata::decide(*active_->ahead, request, rules_in_force(config_, *active_->ahead)));
}

void Controller::handle(const Step& step, const Receive& received, const AssignReplicasToDirsRequest& request) {
  carry_out(step, received.rpc, metadata::decide(*active_->ahead, request, rules_in_force(config_, *active_->ahead)));
}

void Controller::handle(const Step& step, const Receive& received, const ControllerRegistrationRequest& request) {
  carry_out(step, received.rpc, metadata::decide(*active_->ahead, request));
}

void Controller::note_refusal(const Step& step, const metadata::UpdateFeaturesRequest& request) const {
  for (const auto& update : request.feature_updates) {
    if (update.feature != metadata::kMetadataVersionFeature) continue;
    step.effects.notices.emplace_back(MetadataVersionRefused{
        .level = update.max_version_level,
        .finalized = metadata::finalized_metadata_version(*active_->ahead),
        .blockers =
            metadata::blockers_of(*active_->ahead, config_.features, update.feature, update.max_version_level)});
  }
}

bool Controller::lacks_registration() const {
  const metadata::Controller* const known = committed_image()->controllers.find(self_);
  if (config_.migration) return known == nullptr;
  return (known == nullptr || known->incarnation_id != incarnation_id_) &&
         metadata::has_controller_registration(metadata::finalized_metadata_version(*committed_image()));
}

/// ControllerRegistrationManager: it tells the active controller what it can do until the metadata say so.
void Controller::register_self(const Step& step) {
  const metadata::Controller* const known = committed_image()->controllers.find(self_);
  if (known != nullptr && known->incarnation_id == incarnation_id_) {
    register_at_ = kNever;
    return;
  }
  register_at_ = step.now + kRegistrationPause;
  const ControllerRegistrationRequest request{.controller_id = self_,
                                              .incarnation_id = incarnation_id_,
                                              .zk_migration_ready = config_.migration.value_or(false),
                                              .features = metadata::feature_list(config_.features.stated)};
  if (active_) {
    auto decision = metadata::decide(*active_->ahead, request);
    if (!decision.records.empty()) write(step, std::move(decision.records));
  } else if (leader_.leader_id && leader_.leader_id != self_) {
    step.effects.requests.push_back({.channel = Channel::kHeartbeat,
                                     .rpc = {.from = self_,
                                             .to = *leader_.leader_id,
                                             .correlation_id = CorrelationId(nanos(step.now)),
                                             .body = request,
                                             .controller_id = std::nullopt}});
  }
}

/// QuorumController.MigrationRecordConsumer.
void Controller::migrate(const Step& step, Migrate&& in) {
  if (!active_) {
    step.effects.migrated = Migrated{};
    return;
  }
  write(step, std::move(in.records));
  active_->migrating = active_->ahead->end_offset;
}

/// Writes what was decided. The answer waits for it; an answer without records waits for what was written before it,
/// since it was decided on that (QuorumController.ControllerWriteEvent).
template <class Response>
void Controller::carry_out(const Step& step, const Rpc& rpc, metadata::Decision<Response>&& decision) {
  if (!decision.records.empty()) write(step, std::move(decision.records));
  if (active_->failed) {
    step.effects.answers.push_back(reply_to(rpc, refusal(rpc.body, Error::kUnknownServerError)));
    return;
  }
  Rpc reply = reply_to(rpc, std::move(decision.response));
  const Offset latest = active_->ahead->end_offset;
  if (decision.refused || latest == committed_image()->end_offset) {
    step.effects.answers.push_back(std::move(reply));
  } else {
    active_->parked.push_back({.offset = latest, .reply = std::move(reply)});
  }
}

// ---- writes ----

/// Applies the records ahead of their commit and hands them to Raft, in batches of the permitted number. One that takes
/// too many bytes is a fault, and the controller resigns at the end of this step, as Kafka's does when
/// BatchAccumulator.append throws RecordBatchTooLargeException (KAFKA-14204).
void Controller::write(const Step& step, MetadataRecords&& records) {
  step.effects.work.records_decided += static_cast<std::int64_t>(records.size());
  active_->ahead = metadata::apply(std::move(active_->ahead), records, active_->epoch);
  const auto append = [&](MetadataRecords&& batch) {
    if (active_->failed) return;
    const std::int64_t bytes = protocol::kBatchHeaderSize + records::total_size(batch);
    if (bytes > config_.raft.max_batch_bytes) {
      active_->failed = true;
      step.effects.notices.emplace_back(BatchTooLarge{active_->epoch, std::ssize(batch), bytes});
      return;
    }
    step.effects.to_raft.emplace_back(raft::Append{.epoch = active_->epoch, .records = std::move(batch)});
  };
  auto first = records.begin();
  for (; records.end() - first > config_.max_records_per_batch; first += config_.max_records_per_batch) {
    append(MetadataRecords(std::make_move_iterator(first),
                           std::make_move_iterator(first + config_.max_records_per_batch)));
  }
  if (first != records.begin()) records.erase(records.begin(), first);
  append(std::move(records));
}

// ---- timers ----

void Controller::reschedule(Time now, const NextRun& next_run) {
  loader_.reschedule(now, next_run);
  if (!active_) return;
  kraft::reschedule(active_->next_no_op, "no-op", config_.max_idle_interval, now, next_run);
  kraft::reschedule(active_->next_token_check, "token check", config_.token_expiry_check_interval, now, next_run);
  if (!config_.periodic_tasks) {  // the other timers then follow events
    kraft::reschedule(active_->next_balance, kDeferredElectionTask, config_.leader_imbalance_check_interval, now,
                      next_run);
    kraft::reschedule(active_->next_unclean_election, kDeferredElectionTask, config_.unclean_election_interval, now,
                      next_run);
    return;
  }
  kraft::reschedule(active_->next_fence_check, kFenceCheckTask, fence_check_period(config_), now, next_run);
  kraft::reschedule(active_->next_balance, kImbalanceCheckTask, config_.leader_imbalance_check_interval, now, next_run);
  kraft::reschedule(active_->next_unclean_election, kUncleanElectionTask, config_.unclean_election_interval, now,
                    next_run);
}

void Controller::run_timers(const Step& step) {
  if (active_ && active_->next_no_op <= step.now) {
    active_->next_no_op = step.now + config_.max_idle_interval;  // whatever else was written meanwhile
    write(step, {records::NoOpRecord{}});
  }
  if (active_ && active_->next_fence_check <= step.heard_until) fence_one_stale_broker(step);
  if (active_ && !waits_for_zookeeper(*active_->ahead)) {
    run_election(step, metadata::balance_leaders, config_.leader_imbalance_check_interval, active_->next_balance,
                 !active_->ahead->displaced.empty());
    run_election(step, metadata::elect_unclean_leaders, config_.unclean_election_interval,
                 active_->next_unclean_election, !active_->ahead->leaderless.empty());
  }
  if (active_ && active_->next_token_check <= step.now) {
    active_->next_token_check = step.now + config_.token_expiry_check_interval;
    MetadataRecords ended = metadata::sweep_tokens(active_->ahead->settings, millis(step.now));
    if (!ended.empty()) write(step, std::move(ended));
  }
}

/// A periodic task runs every `interval` from the activation on (PeriodicTaskControlManager). Up to Kafka 3.9 the
/// interval starts when an election is `needed` (QuorumController.maybeScheduleNextBalancePartitionLeaders).
void Controller::run_election(const Step& step, Election elect, Duration interval, Time& next, bool needed) {
  if (next <= step.now) {
    MetadataRecords changes = elect(*active_->ahead, rules_in_force(config_, *active_->ahead));
    next = changes.size() == metadata::kElectionsAtATime ? step.now + kImmediatePeriod : kNever;
    if (!changes.empty()) {
      write(step, std::move(changes));
      needed = false;  // the step that commits them evaluates it again
    }
  }
  if ((config_.periodic_tasks || needed) && next == kNever && interval > Duration::zero()) next = step.now + interval;
}

/// A check that became due during a pause runs before the heartbeats that wait in the sockets are noted. From Kafka 4.0
/// it fences one broker, because the next check is 10 ms later. Before, each check scheduled the next in the past.
void Controller::fence_after_pause(const Step& step, Time resumed) {
  if (!active_ || active_->next_fence_check >= resumed) return;
  do {
    active_->next_fence_check = resumed;
    fence_one_stale_broker(step);
  } while (active_ && !config_.periodic_tasks && !waits_for_zookeeper(*active_->ahead) &&
           active_->heartbeats.expired(resumed));
}

/// One broker per event, each in a batch of its own (ReplicationControlManager.maybeFenceStaleBroker). Judged as of
/// when the check was due: every heartbeat until then has been recorded. A controller that was busy would take its own
/// backlog for the brokers' silence otherwise. (Kafka notes contacts before requests wait for the controller.)
void Controller::fence_one_stale_broker(const Step& step) {
  if (waits_for_zookeeper(*active_->ahead)) {
    active_->next_fence_check = step.now + fence_check_period(config_);
    return;
  }
  // A real timer fires after its deadline, never at it. Sessions that began at the activation therefore end at the
  // eighth check, which is due exactly one session timeout later.
  const Time due = active_->next_fence_check + Duration(1);
  const std::optional<NodeId> stale = active_->heartbeats.expired(due);
  if (config_.periodic_tasks) {
    active_->next_fence_check = step.now + (stale ? kImmediatePeriod : fence_check_period(config_));
  } else {  // QuorumController.rescheduleMaybeFenceStaleBrokers
    active_->next_fence_check = std::max(active_->heartbeats.next_expiry(due), step.now + kShortestFenceCheck);
  }
  if (!stale) return;
  active_->heartbeats.fence(*stale);
  write(step, metadata::fence(*active_->ahead, *stale, rules_in_force(config_, *active_->ahead)));
  step.effects.notices.emplace_back(BrokerFenced{.broker_id = *stale, .by_session = true});
}

}  // namespace kraft::node
