// One function for each record type, and its inverse for snapshots. What is removed need not be there: tools also read
// logs that begin in the middle.
#include "core/metadata/settings.hpp"

#include <type_traits>

#include "core/base/variant.hpp"

namespace kraft::metadata {
namespace {

using namespace kraft::records;

/// Sets or removes one entry of a map in a map, which goes with its last entry.
template <class Outer, class Value>
void set(Outer& outer, const auto& of, const std::string& name, const std::optional<Value>& value) {
  if (value) {
    outer.upsert(of).upsert(name) = *value;
  } else if (auto* inner = outer.find_mutable(of); inner != nullptr && inner->contains(name)) {
    inner->erase(name);
    if (inner->empty()) outer.erase(of);
  }
}

void apply_one(Settings& settings, const ConfigRecord& record) {
  set(settings.configs, ConfigResource{ResourceType{record.resource_type}, record.resource_name}, record.name,
      record.value);
}

void apply_one(Settings& settings, const ClientQuotaRecord& record) {
  QuotaEntity entity;
  for (const auto& part : record.entity) entity[part.entity_type] = part.entity_name;
  set(settings.quotas, entity, record.key, record.remove ? std::nullopt : std::optional(record.value));
}

void apply_one(Settings& settings, const AccessControlEntryRecord& record) { settings.acls.upsert(record.id) = record; }
void apply_one(Settings& settings, const RemoveAccessControlEntryRecord& record) { settings.acls.erase(record.id); }

void apply_one(Settings& settings, const UserScramCredentialRecord& record) {
  settings.credentials.upsert({record.name, record.mechanism}) = record;
}
void apply_one(Settings& settings, const RemoveUserScramCredentialRecord& record) {
  settings.credentials.erase({record.name, record.mechanism});
}

void apply_one(Settings& settings, const DelegationTokenRecord& record) {
  settings.tokens.upsert(record.token_id) = record;
}
void apply_one(Settings& settings, const RemoveDelegationTokenRecord& record) {
  settings.tokens.erase(record.token_id);
}

void apply_one(Settings& settings, const ProducerIdsRecord& record) {
  settings.next_producer_id = record.next_producer_id;
}

}  // namespace

const std::string* Settings::config(const ConfigResource& resource, std::string_view name) const {
  const auto* found = configs.find(resource);
  return found == nullptr ? nullptr : found->find(name);
}

bool apply(Settings& settings, const MetadataRecord& record) {
  return visit(
      [&](const auto& one) {
        if constexpr (requires { apply_one(settings, one); }) {
          apply_one(settings, one);
          return true;
        } else {
          return false;
        }
      },
      record);
}

void forget_topic(Settings& settings, const std::string& name) {
  const ConfigResource resource{ResourceType::kTopic, name};
  if (settings.configs.contains(resource)) settings.configs.erase(resource);
}

MetadataRecords settings_records(const Settings& settings) {
  MetadataRecords records;
  for (const auto& [resource, values] : settings.configs) {
    for (const auto& [name, value] : values) {
      records.push_back(ConfigRecord{.resource_type = static_cast<std::int8_t>(resource.type),
                                     .resource_name = resource.name,
                                     .name = name,
                                     .value = value});
    }
  }
  for (const auto& [entity, quotas] : settings.quotas) {
    for (const auto& [key, value] : quotas) {
      ClientQuotaRecord& record = get<ClientQuotaRecord>(records.emplace_back(ClientQuotaRecord{}));
      for (const auto& [type, name] : entity) record.entity.push_back({.entity_type = type, .entity_name = name});
      record.key = key;
      record.value = value;
    }
  }
  if (settings.next_producer_id > 0) {  // to whom it went is forgotten
    records.push_back(ProducerIdsRecord{
        .broker_id = NodeId(-1), .broker_epoch = BrokerEpoch(-1), .next_producer_id = settings.next_producer_id});
  }
  for (const auto& [id, acl] : settings.acls) records.push_back(acl);
  for (const auto& [key, credential] : settings.credentials) records.push_back(credential);
  for (const auto& [id, token] : settings.tokens) records.push_back(token);
  return records;
}

}  // namespace kraft::metadata
