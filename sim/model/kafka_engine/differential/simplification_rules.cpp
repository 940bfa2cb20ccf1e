// The known differences in which the native controller is simpler than Kafka's.
// A rule checks both the cause of the difference and the form that it takes.
#include <algorithm>
#include <set>
#include <string>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/detail/differential/outcome_edits.hpp"

namespace kraft::differential {
namespace {

bool registration_details(Comparison& c) {
  bool found = false;
  const auto clear = [&]<class Record>(Record* record) {
    found = found || !record->end_points.empty() || !record->features.empty();
    record->end_points.clear();
    const auto lists_features = [](const Record* native) { return !native->features.empty(); };
    if (std::ranges::none_of(records_of<Record>(c.native), lists_features)) record->features.clear();
  };
  std::ranges::for_each(records_of<RegisterBrokerRecord>(c.kafka), clear);
  std::ranges::for_each(records_of<RegisterControllerRecord>(c.kafka), clear);
  return found;
}

bool repeated_fencing(Comparison& c) {
  if (c.step.kind != Step::Kind::kWait) return false;
  std::vector<NodeId> repeated;
  erase_records<BrokerRegistrationChangeRecord>(c.kafka, [&](const auto& change) {
    if (change.fenced == kFence && c.before.brokers.find(change.broker_id)->fenced)
      repeated.push_back(change.broker_id);
    return contains(repeated, change.broker_id);
  });
  // A fenced broker is in an ISR only as its last member. Those partitions change if a setting has changed since.
  erase_changes(c, [&](const TopicPartition& id) {
    const metadata::Replicas& isr = c.before.partition(id)->isr;
    return isr.size() == 1 && contains(repeated, isr.front());
  });
  return !repeated.empty();
}

bool repeated_controller_registration(Comparison& c) {
  return c.native.records.empty() && erase_records<RegisterControllerRecord>(c.kafka, [&](const auto& record) {
           const metadata::Controller* known = c.before.controllers.find(record.controller_id);
           return known != nullptr && known->incarnation_id == record.incarnation_id;
         });
}

bool repeated_result(Comparison& c) {
  const auto erase_repeats = [](auto& results) {
    auto all = std::exchange(results, {});
    for (auto& result : all) {
      result.error_message = {};
      if (result.error_code != Error::kInvalidRequest || !contains(results, result)) results.push_back(result);
    }
    return results.size() < all.size();
  };
  const auto erase = [&](Outcome& side) {
    if (auto* response = side.as<CreateTopicsResponse>()) return erase_repeats(response->topics);
    if (auto* response = side.as<CreatePartitionsResponse>()) return erase_repeats(response->results);
    if (auto* response = side.as<DeleteTopicsResponse>()) return erase_repeats(response->responses);
    if (auto* response = side.as<IncrementalAlterConfigsResponse>()) return erase_repeats(response->responses);
    auto* response = side.as<AlterClientQuotasResponse>();
    return response != nullptr && erase_repeats(response->entries);
  };
  erase(c.kafka);
  return erase(c.native);
}

/// Kafka resolves a name at the last committed offset, so the ID can be that of a topic that has been deleted since.
bool deletion_after_lookup(Comparison& c) {
  auto* kafka = c.kafka.as<DeleteTopicsResponse>();
  const auto* native = c.native.as<DeleteTopicsResponse>();
  if (kafka == nullptr || native == nullptr) return false;
  bool found = false;
  for (auto& result : kafka->responses) {
    if (!result.name || result.error_code != Error::kUnknownTopicId) continue;
    for (const auto& expected : native->responses) {
      if (expected.name != result.name || expected.error_code != Error::kUnknownTopicOrPartition) continue;
      result = expected;
      found = true;
    }
  }
  return found;
}

bool feature_levels(Comparison& c) {
  const auto depends_on_release = [](const std::string& name) {
    return name == "metadata.version" || name == "share.version" || name == "streams.version";
  };
  const std::int16_t* level = c.kafka_before.features.find("metadata.version");
  if (level == nullptr) {  // the bootstrap records
    const auto erase = [&](Outcome& side) {
      return erase_records<FeatureLevelRecord>(side, [&](const auto& r) { return depends_on_release(r.name); });
    };
    erase(c.native);
    return erase(c.kafka);
  }
  const auto* request = c.step.as<UpdateFeaturesRequest>();
  if (request == nullptr) return false;
  const bool differs = std::ranges::any_of(request->feature_updates, [&](const auto& update) {
    if (c.knows_levels) return update.feature == "share.version" && update.max_version_level > 1;
    const std::int16_t* ours = c.before.features.find(update.feature);
    const std::int16_t* theirs = c.kafka_before.features.find(update.feature);
    const bool same_start = ours == nullptr || theirs == nullptr ? ours == theirs : *ours == *theirs;
    const int newest_in_4_1 = update.feature == "metadata.version" ? metadata::kDefaultMetadataVersion
                              : update.feature == "share.version"  ? 1
                                                                   : 0;
    return depends_on_release(update.feature) && (!same_start || update.max_version_level > newest_in_4_1);
  });
  if (differs) c.kafka = c.native;
  return differs;
}

/// Kafka accepts the configuration of a voter that has not registered. Older releases reject that of other controllers.
bool controller_config(Comparison& c) {
  if (c.step.as<IncrementalAlterConfigsRequest>() == nullptr) return false;
  const auto accept = [&](NodeId id, Outcome& rejecting, Outcome& accepting) {
    const std::string name = line(id);
    for (auto& result : rejecting.as<IncrementalAlterConfigsResponse>()->responses) {
      if (result.resource_name != name || result.error_code != Error::kBrokerIdNotRegistered) continue;
      result.error_code = Error::kNone;
      erase_records<ConfigRecord>(accepting, [&](const auto& record) { return record.resource_name == name; });
      return true;
    }
    return false;
  };
  constexpr std::int32_t kAcceptsAllFrom = 403;
  bool found = !c.before.controllers.contains(c.controller_id) && accept(c.controller_id, c.native, c.kafka);
  for (const auto& [id, controller] : c.before.controllers) {
    if (id != c.controller_id && c.series < kAcceptsAllFrom && accept(id, c.kafka, c.native)) found = true;
  }
  return found;
}

bool mixed_replication_factor(Comparison& c) {
  auto* native = c.native.as<CreatePartitionsResponse>();
  if (native == nullptr) return false;
  bool found = false;
  for (auto& result : c.kafka.as<CreatePartitionsResponse>()->results) {
    const metadata::Topic* topic = c.before.topic(result.name);
    if (topic == nullptr) continue;
    std::set<std::size_t> factors;
    for (const auto& [id, partition] : topic->partitions) factors.insert(partition.replicas.size());
    const auto ours = std::ranges::find_if(native->results, [&](const auto& r) { return r.name == result.name; });
    const auto depends_on_factor = [](Error error) {
      return error == Error::kNone || error == Error::kInvalidReplicaAssignment ||
             error == Error::kInvalidReplicationFactor;
    };
    if (factors.size() == 1 || !depends_on_factor(result.error_code) || !depends_on_factor(ours->error_code)) continue;
    found = true;
    result = *ours;
    erase_topic(c, result.name);
  }
  return found;
}

}  // namespace

std::vector<KnownDifference> simplifications() {
  return {
      {"registration-details", registration_details},
      {"repeated-fencing", repeated_fencing},
      {"repeated-controller-registration", repeated_controller_registration},
      {"repeated-result", repeated_result},
      {"deletion-after-lookup", deletion_after_lookup},
      {"feature-levels", feature_levels},
      {"controller-config", controller_config},
      {"mixed-replication-factor", mixed_replication_factor},
  };
}

}  // namespace kraft::differential
