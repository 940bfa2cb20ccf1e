// Source: Kafka 3.9.2, ConfigDef.parseType for single values and KafkaConfig.validateValues for pairs.
#include "sim/ops/config/config_values.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/kafka_keys.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace {

/// What Kafka expects instead of `value`; empty if it accepts the value.
std::string expected_instead(const KafkaKey& key, std::string_view value) {
  using enum KafkaKey::Type;
  if (key.type == kBoolean) return config_boolean(value).has_value() ? "" : "true or false";
  const auto number = config_integer(value);
  if (!number) return "an integer without a unit or comment";
  const std::int64_t widest = key.type == kShort ? INT16_MAX : key.type == kInt ? INT32_MAX : INT64_MAX;
  if (const std::int64_t min = std::max(key.min, -widest - 1); *number < min) return fmt::format("at least {}", min);
  if (const std::int64_t max = std::min(key.max, widest); *number > max) return fmt::format("at most {}", max);
  return {};
}

void check_value_pairs(const Properties& settings, std::vector<RefusedValue>& refused) {
  struct Effective {
    std::string_view key;
    std::optional<std::int64_t> value;
  };
  const auto effective = [&](std::string_view key, std::int64_t fallback) {
    return Effective{key, settings.contains(key) ? config_integer(settings.value(key)) : fallback};
  };
  const auto declared = [&](const keys::Declaration& key) { return effective(key.name, key.default_value); };
  const auto ordered = [&](const Effective& low, const Effective& high, bool strictly = false) {
    if (!low.value || !high.value || *low.value < *high.value || (!strictly && *low.value == *high.value)) return;
    refused.push_back({fmt::format("{}: expected {} {} ({}), got '{}'", low.key, strictly ? "less than" : "at most",
                                   high.key, *high.value, *low.value),
                       true, std::string(settings.contains(low.key) ? low.key : high.key)});
  };
  const Effective wait = declared(keys::kReplicaFetchWaitMax);
  ordered(wait, declared(keys::kReplicaSocketTimeout));
  ordered(wait, declared(keys::kReplicaLagTimeMax));
  if (const Effective queued = effective("queued.max.request.bytes", -1); queued.value > 0) {
    ordered(effective("socket.request.max.bytes", 104'857'600), queued);
  }
  if (const Effective idle = declared(keys::kConnectionsMaxIdle); idle.value >= 0) {
    ordered(effective("connection.failed.authentication.delay.ms", 100), idle, /*strictly=*/true);
  }
}

/// Of the keys that state the retention time, the one with the smallest unit applies.
void check_retention_time(const Properties& settings, std::vector<RefusedValue>& refused) {
  for (const char* key : {"log.retention.ms", "log.retention.minutes", "log.retention.hours"}) {
    if (!settings.contains(key)) continue;
    if (config_integer(settings.value(key)) == 0)
      refused.push_back({fmt::format("{}: expected -1 or at least 1, got '0'", key), true, key});
    return;
  }
}

}  // namespace

bool has_placeholder(std::string_view value) { return value.contains("${"); }

bool is_typed_key(std::string_view key) { return std::ranges::count(kafka_keys(), key, &KafkaKey::name) > 0; }

bool affects_resilience(std::string_view key) {
  return cluster::find_key(key) != nullptr || key.ends_with("replication.factor") || key.ends_with(".min.isr") ||
         key.starts_with("controller.quorum.") || key == "broker.rack" || key == "zookeeper.connect";
}

std::string key_of_variable(std::string_view name) {
  const std::string_view prefix = name.starts_with("KAFKA_CFG_") ? "KAFKA_CFG_" : "KAFKA_";
  std::string key = name.starts_with(prefix) ? support::lower(name.substr(prefix.size())) : "";
  std::ranges::replace(key, '_', '.');
  return key;
}

std::string quoted_setting(std::string_view key, std::string_view value) {
  const bool has_quotes = value.starts_with('"') || value.starts_with('\'');
  return fmt::format("'{}'{}", printable_value(key, value),
                     has_quotes ? "; Kafka reads the quotes as part of the value" : "");
}

std::vector<RefusedValue> refused_values(const Properties& settings) {
  std::vector<RefusedValue> refused;
  for (const auto& [name, value] : settings) {
    if (has_placeholder(value)) continue;
    std::string expected;
    bool accepted = false;
    for (const KafkaKey& key : kafka_keys()) {
      if (key.name != name) continue;
      const std::string instead = expected_instead(key, value);
      accepted = accepted || instead.empty();
      if (!instead.empty()) expected = instead;
    }
    if (!expected.empty())
      refused.push_back(
          {fmt::format("{}: expected {}, got {}", name, expected, quoted_setting(name, value)), !accepted, name});
  }
  check_value_pairs(settings, refused);
  check_retention_time(settings, refused);
  return refused;
}

}  // namespace kraftsim::tools
