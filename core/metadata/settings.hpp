// Settings: what administrators have set or given out, apart from topics: configurations, quotas, rules of access,
// credentials, delegation tokens, producer ids (Kafka's ConfigurationsImage, ClientQuotasImage, AclsImage, ScramImage,
// DelegationTokenImage, ProducerIdsImage).
//
// Where a record says all there is to say of a thing, it is kept as that record. Copies share what they have in common
// (cow_map.hpp). Nothing but `apply` changes them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/metadata/cow_map.hpp"
#include "core/records/record.hpp"

namespace kraft::metadata {

/// What a configuration belongs to (ConfigResource.Type).
enum class ResourceType : std::int8_t { kTopic = 2, kBroker = 4, kClientMetrics = 16, kGroup = 32 };
struct ConfigResource {
  ResourceType type{};
  std::string name{};  // of brokers, empty: all of them
  friend auto operator<=>(const ConfigResource&, const ConfigResource&) = default;
};

/// Whom a quota is for: "user", "client-id" and "ip", with a name, or without one for all that have none of their own.
using QuotaEntity = std::map<std::string, std::optional<std::string>>;

/// A user has one for each mechanism (1: SCRAM-SHA-256, 2: SCRAM-SHA-512).
using CredentialKey = std::pair<std::string, std::int8_t>;

struct Settings {
  CowMap<ConfigResource, CowMap<std::string, std::string>> configs;
  CowMap<QuotaEntity, CowMap<std::string, records::Float64>> quotas;
  CowMap<Uuid, records::AccessControlEntryRecord> acls;
  CowMap<CredentialKey, records::UserScramCredentialRecord> credentials;
  CowMap<std::string, records::DelegationTokenRecord> tokens;  // by id
  std::int64_t next_producer_id = 0;                           // the first that nobody has

  /// nullptr: nobody has set it for this very resource.
  [[nodiscard]] const std::string* config(const ConfigResource& resource, std::string_view name) const;
  friend bool operator==(const Settings&, const Settings&) = default;
};

/// Returns false if the record is not about settings.
bool apply(Settings& settings, const records::MetadataRecord& record);
/// A topic is deleted, and its configuration with it.
void forget_topic(Settings& settings, const std::string& name);

/// The settings said in records, for a snapshot.
[[nodiscard]] records::MetadataRecords settings_records(const Settings& settings);

}  // namespace kraft::metadata
