// Broker decisions. Pure: the image and the tracker come in const, records and an answer go out. The order of the
// records of one decision is part of it: at no offset may a fenced broker lead.
#include "core/metadata/broker_control.hpp"

#include <span>

#include "core/base/check.hpp"
#include "core/metadata/apply.hpp"
#include "core/metadata/directory_control.hpp"
#include "core/metadata/migration_control.hpp"
#include "core/metadata/partition_control.hpp"

namespace kraft::metadata {
namespace {

using records::BrokerRegistrationChangeRecord;
using records::MetadataRecords;
using records::RegisterBrokerRecord;

BrokerRegistrationChangeRecord change_of(NodeId id, const Broker& broker) {
  return {.broker_id = id, .broker_epoch = broker.epoch};
}

/// First the broker, then the partitions that waited for it: they may name a leader only once it is unfenced.
MetadataRecords unfence(const Image& image, NodeId id, const Broker& broker, const ElectionRules& rules) {
  BrokerRegistrationChangeRecord change = change_of(id, broker);
  change.fenced = records::kUnfence;
  MetadataRecords records{change};
  append_changes_with(image, id, records, rules);
  return records;
}

MetadataRecords begin_controlled_shutdown(const Image& image, NodeId id, const Broker& broker,
                                          const ElectionRules& rules) {
  MetadataRecords records;
  if (!broker.in_controlled_shutdown) {
    BrokerRegistrationChangeRecord change = change_of(id, broker);
    change.in_controlled_shutdown = records::kEnterControlledShutdown;
    records.push_back(change);
  }
  append_changes_without(image, {.leaving = id}, records, rules);
  return records;
}

MetadataRecords records_for(const Image& image, NodeId id, const Broker& broker, BrokerControlState next,
                            const ElectionRules& rules) {
  switch (next) {
    case BrokerControlState::kFenced:
    case BrokerControlState::kShutdownNow: return fence(image, id, rules);
    case BrokerControlState::kUnfenced: return unfence(image, id, broker, rules);
    case BrokerControlState::kControlledShutdown: return begin_controlled_shutdown(image, id, broker, rules);
  }
  return {};
}

}  // namespace

Decision<BrokerRegistrationResponse> decide(const Image& image, const BrokerRegistrationRequest& request,
                                            bool has_session, const ElectionRules& rules) {
  const Broker* const known = image.brokers.find(request.broker_id);
  const bool amends = known != nullptr && known->incarnation_id == request.incarnation_id;
  if (known != nullptr && !amends && has_session) {
    return {.records = {}, .response = {.error_code = Error::kDuplicateBrokerRegistration}, .refused = true};
  }
  if (!may_register(image.migration, request.is_migrating_zk_broker, rules.migrating)) {
    return {.records = {}, .response = {.error_code = Error::kBrokerIdNotRegistered}, .refused = true};
  }
  if (const Error error = check_log_dirs(image, request); error != Error::kNone) {
    return {.records = {}, .response = {.error_code = error}, .refused = true};
  }
  const auto is_metadata_version = [](const auto& feature) { return feature.name == kMetadataVersionFeature; };
  if (!request.features.empty() && std::ranges::none_of(request.features, is_metadata_version)) {
    return {.records = {}, .response = {.error_code = Error::kInvalidRegistration}, .refused = true};
  }
  if (!supports_finalized_levels(image, request.features)) {
    return {.records = {}, .response = {.error_code = Error::kUnsupportedVersion}, .refused = true};
  }
  // A new incarnation's epoch is the offset where its registration is written: unique and rising. The same incarnation
  // keeps what it has; only a new one leaves controlled shutdown.
  RegisterBrokerRecord record{.broker_id = request.broker_id,
                              .is_migrating_zk_broker = request.is_migrating_zk_broker,
                              .incarnation_id = request.incarnation_id,
                              .broker_epoch = BrokerEpoch(image.end_offset.value()),
                              .features = feature_list(levels_in(request.features)),
                              .rack = request.rack};
  if (amends) {
    record.broker_epoch = known->epoch;
    record.fenced = known->fenced;
    record.in_controlled_shutdown = known->in_controlled_shutdown;
  }
  record.log_dirs.assign(request.log_dirs.begin(), request.log_dirs.end());
  const BrokerEpoch epoch = record.broker_epoch;
  MetadataRecords records;
  // The process that led is gone. Its session ended, but nobody may have looked since; the registration is fenced
  // (ReplicationControlManager.handleBrokerShutdown).
  // If it did not end cleanly, it may have lost records that it had acknowledged (KIP-966).
  // A broker that was unregistered can still be in an ISR or ELR.
  if (!amends) {
    const bool clean = known != nullptr && request.previous_broker_epoch == known->epoch;
    const bool unclean = rules.eligible_leader_replicas && !clean;
    append_changes_without(image, {.leaving = request.broker_id, .unclean = unclean}, records, rules);
  }
  records.push_back(std::move(record));
  return {.records = std::move(records), .response = {.broker_epoch = epoch}};
}

BrokerControlState next_state(const HeartbeatSituation& situation, const BrokerHeartbeatRequest& request) {
  switch (situation.state) {
    case BrokerControlState::kFenced:
    case BrokerControlState::kShutdownNow:
      if (request.want_shut_down) return BrokerControlState::kShutdownNow;
      // Its own registration is all it must have seen: the log's end it might never catch (KAFKA-13955).
      if (!request.want_fence && request.current_metadata_offset >= situation.registered_at) {
        return BrokerControlState::kUnfenced;
      }
      return BrokerControlState::kFenced;
    case BrokerControlState::kUnfenced:
      if (request.want_fence) {
        return request.want_shut_down ? BrokerControlState::kShutdownNow : BrokerControlState::kFenced;
      }
      if (!request.want_shut_down) return BrokerControlState::kUnfenced;
      return situation.leads ? BrokerControlState::kControlledShutdown : BrokerControlState::kShutdownNow;
    case BrokerControlState::kControlledShutdown:
      if (situation.leads) return BrokerControlState::kControlledShutdown;
      // Every active broker must know the new leaders before the old one goes.
      ENSURE(situation.controlled_shutdown_offset.has_value());
      return !situation.lowest_active_offset || *situation.controlled_shutdown_offset <= *situation.lowest_active_offset
                 ? BrokerControlState::kShutdownNow
                 : BrokerControlState::kControlledShutdown;
  }
  return situation.state;
}

HeartbeatDecision decide(const Image& image, const HeartbeatTracker& tracker, const BrokerHeartbeatRequest& request,
                         const ElectionRules& rules) {
  HeartbeatDecision decision;
  const Broker* const broker = image.brokers.find(request.broker_id);
  if (broker == nullptr || broker->epoch != request.broker_epoch) {
    decision.response.error_code = Error::kStaleBrokerEpoch;
    decision.refused = true;
    return decision;
  }
  const HeartbeatSituation situation{
      .state = tracker.state(request.broker_id),
      .registered_at = broker->registered_at,
      .leads = image.leaders_on(request.broker_id) > 0,
      .controlled_shutdown_offset = tracker.controlled_shutdown_offset(request.broker_id),
      .lowest_active_offset = tracker.lowest_active_offset()};
  decision.before = situation.state;
  decision.after = next_state(situation, request);
  if (decision.after != decision.before) {
    decision.records = records_for(image, request.broker_id, *broker, decision.after, rules);
  }
  if (!request.offline_log_dirs.empty()) {
    // On top of the above, which may just have made it a leader. (Kafka looks at what there was before.)
    const Ref<Image> next = apply(share<Image>(image), decision.records, image.epoch);
    const std::span failed(request.offline_log_dirs.data(), request.offline_log_dirs.size());
    append_changes_of_failed(*next, request.broker_id, failed, decision.records, rules);
  }
  decision.response = {.is_caught_up = request.current_metadata_offset >= broker->registered_at,
                       .is_fenced = is_fenced(decision.after),
                       .should_shut_down = decision.after == BrokerControlState::kShutdownNow};
  return decision;
}

Decision<UnregisterBrokerResponse> decide(const Image& image, const UnregisterBrokerRequest& request,
                                          const ElectionRules& rules) {
  Decision<UnregisterBrokerResponse> decision;
  const Broker* const broker = image.brokers.find(request.broker_id);
  if (broker == nullptr) {
    decision.response.error_code = Error::kBrokerIdNotRegistered;
    decision.refused = true;
    return decision;
  }
  append_changes_without(image, {.leaving = request.broker_id}, decision.records, rules);
  // It stays in each ELR, but Kafka evaluates those partitions again, which can elect a leader.
  for (const TopicPartition& id : image.replicas_on(request.broker_id)) {
    const Partition& partition = *image.partition(id);
    if (!contains(partition.eligible_leader_replicas, request.broker_id)) continue;
    if (auto record = change_partition(image, id, partition, {}, rules, {.leaving = request.broker_id})) {
      decision.records.push_back(std::move(*record));
    }
  }
  decision.records.push_back(
      records::UnregisterBrokerRecord{.broker_id = request.broker_id, .broker_epoch = broker->epoch});
  return decision;
}

MetadataRecords fence(const Image& image, NodeId id, const ElectionRules& rules) {
  const Broker* const broker = image.brokers.find(id);
  ENSURE(broker != nullptr, "only registered brokers are fenced");
  MetadataRecords records;
  append_changes_without(image, {.leaving = id}, records, rules);
  BrokerRegistrationChangeRecord change = change_of(id, *broker);
  change.fenced = records::kFence;
  records.push_back(change);
  return records;
}

}  // namespace kraft::metadata
