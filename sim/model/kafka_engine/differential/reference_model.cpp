// Calls the same functions as kraft::node::Controller, and keeps the same soft state from heartbeats.
#include "sim/model/kafka_engine/differential/reference_model.hpp"

#include <algorithm>
#include <set>
#include <type_traits>
#include <utility>

#include "core/metadata/admin_control.hpp"
#include "core/metadata/directory_control.hpp"
#include "core/metadata/migration_control.hpp"
#include "core/node/controller.hpp"
#include "sim/model/kafka_engine/detail/differential/compare.hpp"
#include "sim/model/kafka_engine/detail/differential/id_map.hpp"
#include "sim/model/kafka_engine/detail/differential/outcome_edits.hpp"

namespace kraft::differential {
namespace {

template <class Response> Outcome outcome_of(metadata::Decision<Response> decision) {
  return {.response = std::move(decision.response), .records = std::move(decision.records)};
}

bool failed_with(const Outcome& outcome, Error error) {
  return outcome.response && node::error_of(*outcome.response) == error;
}

/// The native controller compares only metadata.version with the registrations, and Kafka's every feature.
bool is_blocked(const UpdateFeaturesRequest& request, const Image& image, const metadata::FeatureSupport& support) {
  return support.stated && std::ranges::any_of(request.feature_updates, [&](const auto& update) {
           return !metadata::blockers_of(image, support, update.feature, update.max_version_level).empty();
         });
}

/// The same difference for a registration that lists only metadata.version and kraft.version, as one of Kafka 3.9 does.
bool lacks_finalized_feature(const BrokerRegistrationRequest& request, const Image& image) {
  const auto levels = metadata::levels_in(request.features);
  return levels && std::ranges::any_of(image.features, [&](const auto& finalized) {
           return !levels->of(finalized.key).contains(finalized.value);
         });
}

/// Leaves out the records that both sides wrote, and adds the former state of the partitions in the others.
std::string describe_difference(const Comparison& comparison) {
  std::set<TopicPartition> partitions;
  const auto own_part = [&](std::string_view name, Outcome side, const Outcome& other) {
    for (const MetadataRecord& shared : other.records) {
      const auto found = std::ranges::find(side.records, shared);
      if (found != side.records.end()) side.records.erase(found);
    }
    for (const PartitionChangeRecord* change : records_of<PartitionChangeRecord>(side))
      partitions.insert(id_of(*change));
    return describe(name, side);
  };
  std::string text = own_part("Kafka", comparison.kafka, comparison.native);
  text += own_part("expected", comparison.native, comparison.kafka);
  for (const TopicPartition& id : partitions) {
    if (const Partition* partition = comparison.before.partition(id))
      text += line(id) + " had " + line(*partition) + "\n";
  }
  text.pop_back();
  return text;
}

}  // namespace

ReferenceModel::ReferenceModel(const node::ControllerConfig& config, NodeId self, std::int32_t series,
                               const Image& image, Time now)
    : config_(config),
      self_(self),
      series_(series),
      heartbeats_(image, config.broker_session_timeout, now, config.sessions) {}

std::optional<Outcome> ReferenceModel::predict(const Body& request, const Image& before, const Outcome& kafka,
                                               Time now) {
  if (failed_with(kafka, Error::kRequestTimedOut) || failed_with(kafka, Error::kNotController)) return std::nullopt;
  const metadata::AdminRules rules{.elections = node::rules_in_force(config_, before),
                                   .tokens = config_.tokens,
                                   .max_records = config_.max_records_per_user_op,
                                   .features = &config_.features};
  Rng rng(static_cast<std::uint64_t>(before.end_offset.value()));
  const metadata::Administration with{.image = before, .rules = rules, .now_ms = millis(now), .rng = rng};
  return visit(
      [&]<class Message>(const Message& message) -> std::optional<Outcome> {
        if constexpr (std::is_same_v<Message, BrokerHeartbeatRequest>) {
          return heartbeat(message, before, kafka);
        } else if constexpr (std::is_same_v<Message, BrokerRegistrationRequest>) {
          const bool has_session = failed_with(kafka, Error::kDuplicateBrokerRegistration);
          Outcome outcome = outcome_of(metadata::decide(before, message, has_session, rules.elections));
          const bool is_accepted = node::error_of(*outcome.response) == Error::kNone;
          if (!is_accepted || !lacks_finalized_feature(message, before)) return outcome;
          return Outcome{.response = BrokerRegistrationResponse{.error_code = Error::kUnsupportedVersion}};
        } else if constexpr (std::is_same_v<Message, ControllerRegistrationRequest>) {
          return outcome_of(metadata::decide(before, message));
        } else if constexpr (std::is_same_v<Message, AlterPartitionRequest> ||
                             std::is_same_v<Message, AssignReplicasToDirsRequest>) {
          return outcome_of(metadata::decide(before, message, rules.elections));
        } else if constexpr (std::is_same_v<Message, UpdateFeaturesRequest>) {
          if (!is_blocked(message, before, config_.features)) return outcome_of(metadata::administer(with, message));
          return Outcome{.response = UpdateFeaturesResponse{.error_code = Error::kInvalidUpdateVersion}};
        } else if constexpr (kraft::Request<Message>) {
          return outcome_of(metadata::administer(with, message));
        } else {
          return std::nullopt;
        }
      },
      request);
}

std::optional<Outcome> ReferenceModel::heartbeat(const BrokerHeartbeatRequest& request, const Image& before,
                                                 const Outcome& kafka) {
  using metadata::BrokerControlState;
  auto decision = metadata::decide(before, heartbeats_, request, node::rules_in_force(config_, before));
  if (!decision.refused) {
    const Offset offset = kafka.records.empty() ? request.current_metadata_offset : Offset(-1);
    heartbeats_.answered(request.broker_id, is_fenced(decision.after), offset);
    if (decision.after == BrokerControlState::kControlledShutdown) {
      heartbeats_.begin_controlled_shutdown(request.broker_id, before.last_offset() + std::ssize(kafka.records));
    }
  }
  if (!knows_heartbeats_) return std::nullopt;
  return Outcome{.response = decision.response, .records = std::move(decision.records)};
}

void ReferenceModel::observe(const Image& before, const MetadataRecords& records) {
  for (const MetadataRecord& record : records) {
    if (const auto* registration = get_if<RegisterBrokerRecord>(&record)) {
      heartbeats_.registered(registration->broker_id, registration->fenced, Time::min());
    } else if (const auto* removal = get_if<UnregisterBrokerRecord>(&record)) {
      heartbeats_.answered(removal->broker_id, true, Offset(-1));
    } else if (const auto* change = get_if<BrokerRegistrationChangeRecord>(&record)) {
      if (change->fenced == kFence && before.brokers.contains(change->broker_id)) heartbeats_.fence(change->broker_id);
    }
  }
}

std::optional<std::string> ReferenceModel::difference(const Body& request, const Image& before,
                                                      const StaleIndexes& stale, Outcome native, Outcome kafka) const {
  return compare_step({.kind = Step::Kind::kRequest, .request = request}, before, stale, std::move(native),
                      std::move(kafka));
}

std::optional<std::string> ReferenceModel::task_difference(const Image& before, const StaleIndexes& stale,
                                                           const MetadataRecords& records) const {
  const metadata::ElectionRules rules = node::rules_in_force(config_, before);
  const auto differs_from = [&](MetadataRecords native) {
    return compare_step({.kind = Step::Kind::kWait}, before, stale, {.records = std::move(native)},
                        {.records = records});
  };
  if (const auto* change = get_if<BrokerRegistrationChangeRecord>(&records.back())) {
    const bool is_active =
        before.brokers.contains(change->broker_id) && !before.brokers.find(change->broker_id)->fenced;
    return differs_from(is_active ? metadata::fence(before, change->broker_id, rules) : MetadataRecords());
  }
  // Which partitions belong to a full batch of elections depends on the order of a hash table.
  if (!holds_alternative<PartitionChangeRecord>(records.back()) || records.size() >= metadata::kElectionsAtATime) {
    return std::nullopt;
  }
  if (!differs_from(metadata::elect_unclean_leaders(before, rules))) return std::nullopt;
  const bool balances = config_.leader_imbalance_check_interval > Duration::zero();
  return differs_from(balances ? metadata::balance_leaders(before, rules) : MetadataRecords());
}

std::optional<std::string> ReferenceModel::compare_step(const Step& step, const Image& before,
                                                        const StaleIndexes& stale, Outcome native,
                                                        Outcome kafka) const {
  (kafka.records.empty() ? IdMap() : IdMap(before)).to_native(native, kafka);
  sort_lists(native);
  sort_lists(kafka);
  const Comparison comparison{.step = step,
                              .before = before,
                              .kafka_before = before,
                              .stale = stale,
                              .series = series_,
                              .controller_id = self_,
                              .elections = config_.elections,
                              .native = std::move(native),
                              .kafka = std::move(kafka),
                              .knows_levels = config_.features.stated.has_value()};
  if (compare(comparison) != Agreement::kUnexplained) return std::nullopt;
  return describe_difference(comparison);
}

}  // namespace kraft::differential
