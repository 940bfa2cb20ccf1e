// Keys and kinds are those of Kafka's QuotaConfig.
#include "core/metadata/quota_control.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <string_view>

namespace kraft::metadata {
namespace {

using records::ClientQuotaRecord;
using records::MetadataRecords;

struct QuotaKey {
  std::string_view name;
  bool of_addresses = false;  // or else of users and clients
  bool whole = true;          // numbers only
  records::Float64 most = static_cast<records::Float64>(std::numeric_limits<std::int64_t>::max());  // if whole
};
constexpr QuotaKey kKeys[] = {
    {"connection_creation_rate", true, true, std::numeric_limits<std::int32_t>::max()},
    {"consumer_byte_rate"},
    {"controller_mutation_rate", false, false},
    {"producer_byte_rate"},
    {"request_percentage", false, false},
};

Error check(const AlterClientQuotasRequest::EntryData& asked, QuotaEntity& entity) {
  for (const auto& [type, name] : asked.entity) entity.emplace(type, name);
  if (entity.size() != asked.entity.size()) return Error::kInvalidRequest;
  for (const auto& [type, name] : entity) {
    const bool known = type == "user" || type == "client-id" || type == "ip";
    if (!known || (name && name->empty())) return Error::kInvalidRequest;
  }
  const bool of_addresses = entity.contains("ip");
  if (entity.empty() || (of_addresses && entity.size() > 1)) return Error::kInvalidRequest;
  for (auto quota = asked.ops.begin(); quota != asked.ops.end(); ++quota) {
    const auto& [name, value, remove] = *quota;
    if (std::any_of(asked.ops.begin(), quota, [&](const auto& earlier) { return earlier.key == name; })) {
      return Error::kInvalidRequest;
    }
    if (remove) continue;
    const auto key = std::ranges::find(kKeys, name, &QuotaKey::name);
    if (key == std::end(kKeys) || key->of_addresses != of_addresses || value <= 0) return Error::kInvalidRequest;
    if (key->whole && (value != std::floor(value) || value > key->most)) return Error::kInvalidRequest;
  }
  return Error::kNone;
}

}  // namespace

Decision<AlterClientQuotasResponse> decide(const Settings& settings, const AlterClientQuotasRequest& request) {
  Decision<AlterClientQuotasResponse> decision{.records = {}, .response = answer_to(request)};
  auto result = decision.response.entries.begin();
  std::map<QuotaEntity, Error*> first_results;
  for (const auto& asked : request.entries) {
    QuotaEntity entity;
    Error& error = result++->error_code;
    error = check(asked, entity);
    // Kafka applies the first entry for an entity, ignores the others, and reports an error for the entity.
    const auto [first, is_first] = first_results.emplace(entity, &error);
    if (!is_first) error = *first->second = Error::kInvalidRequest;
    if (error != Error::kNone) continue;
    const auto* present = settings.quotas.find(entity);
    for (const auto& [name, value, remove] : asked.ops) {
      const records::Float64* before = present == nullptr ? nullptr : present->find(name);
      if (before == nullptr ? remove : !remove && value == *before) continue;
      ClientQuotaRecord record{.key = name, .value = remove ? 0 : value, .remove = remove};
      for (const auto& [type, who] : entity) record.entity.push_back({.entity_type = type, .entity_name = who});
      decision.records.push_back(std::move(record));
    }
  }
  return decision;
}

}  // namespace kraft::metadata
