// Finds IDs and broker epochs in any message through its field table. A value without a counterpart stays as it is.
#include "sim/model/kafka_engine/detail/differential/id_map.hpp"

#include <iterator>
#include <utility>

#include "core/metadata/credential_control.hpp"

namespace kraft::differential {

IdMap::IdMap(const Image& shared) {
  for (const auto& [id, broker] : shared.brokers) to_kafka_.broker_epochs[broker.epoch.value()] = broker.epoch.value();
  for (const auto& [id, topic] : shared.topics) to_kafka_.ids[id] = id;
  for (const auto& [id, acl] : shared.settings.acls) to_kafka_.ids[id] = id;
  to_native_ = to_kafka_;
}

void IdMap::translate(const Direction& direction, const Type& type, std::string_view field, void* value) {
  const auto replace = [&]<class Value>(const std::map<Value, Value>& counterparts) {
    Value& current = *static_cast<Value*>(value);
    if (const auto found = counterparts.find(current); found != counterparts.end()) current = found->second;
  };
  if (type.kind == Type::Kind::kUuid) replace(direction.ids);
  if (field == "brokerEpoch" || field == "previousBrokerEpoch") replace(direction.broker_epochs);
  if (field == "tokenId") replace(direction.token_ids);
  if (field == "hmac") replace(direction.hmacs);
  for (const Field& each : type.fields) translate(direction, *each.type, each.name, each.in(value));
  for (std::size_t i = 0; type.element != nullptr && i < type.size(value); ++i) {
    translate(direction, *type.element, field, const_cast<void*>(type.at(value, i)));
  }
}

Step IdMap::to_kafka(Step step) const {
  if (step.kind != Step::Kind::kRequest) return step;
  const AnyMessage request = any(step.request);
  translate(to_kafka_, *request.type, "", const_cast<void*>(request.value));
  if (auto* heartbeat = get_if<BrokerHeartbeatRequest>(&step.request)) {
    // Offsets are only ever compared with the last offset of a step, so rounding down to one changes no decision.
    heartbeat->current_metadata_offset =
        Offset(std::prev(offsets_.upper_bound(heartbeat->current_metadata_offset.value()))->second);
  }
  return step;
}

void IdMap::pair(const MetadataRecord& native, const MetadataRecord& kafka) {
  if (native.index() != kafka.index()) return;
  const auto pair_ids = [&](const Uuid& ours, const Uuid& theirs) {
    to_kafka_.ids.emplace(ours, theirs);
    to_native_.ids.emplace(theirs, ours);
  };
  if (const auto* topic = get_if<TopicRecord>(&native)) {
    const auto& other = get<TopicRecord>(kafka);
    if (topic->name == other.name) pair_ids(topic->topic_id, other.topic_id);
  } else if (const auto* acl = get_if<AccessControlEntryRecord>(&native)) {
    AccessControlEntryRecord other = get<AccessControlEntryRecord>(kafka);
    const Uuid id = std::exchange(other.id, acl->id);
    if (*acl == other) pair_ids(acl->id, id);
  } else if (const auto* broker = get_if<RegisterBrokerRecord>(&native)) {
    // If only one side reuses an epoch, the earlier pair stays and the records differ.
    const std::int64_t ours = broker->broker_epoch.value();
    const std::int64_t theirs = get<RegisterBrokerRecord>(kafka).broker_epoch.value();
    if (to_kafka_.broker_epochs.emplace(ours, theirs).second) to_native_.broker_epochs.emplace(theirs, ours);
  }
}

void IdMap::to_native(const Outcome& native, Outcome& kafka) {
  for (const MetadataRecord& ours : native.records) {
    for (const MetadataRecord& theirs : kafka.records) pair(ours, theirs);
  }
  const auto* token = native.response ? get_if<CreateDelegationTokenResponse>(&*native.response) : nullptr;
  if (const auto* other = kafka.as<CreateDelegationTokenResponse>(); token != nullptr && other != nullptr) {
    to_native_.token_ids.emplace(other->token_id, token->token_id);
    to_native_.hmacs.emplace(other->hmac, token->hmac);
    to_kafka_.hmacs.emplace(token->hmac, metadata::hmac_of(other->token_id));  // the engine computes the real one
  }
  const auto rewrite = [&](const AnyMessage& message) {
    translate(to_native_, *message.type, "", const_cast<void*>(message.value));
  };
  for (MetadataRecord& record : kafka.records) rewrite(any(record));
  if (kafka.response) rewrite(any(*kafka.response));
}

}  // namespace kraft::differential
