// Values are text, as Kafka stores them.
#include "sim/model/zookeeper/detail/topic_config.hpp"

#include <charconv>
#include <string>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/zookeeper/config.hpp"

namespace kraftsim::zookeeper {
namespace {

const std::string* topic_override(const DataRef& config, const char* key) {
  const auto* const setting = config == nullptr ? nullptr : get_if<SettingData>(&config->value);
  if (setting == nullptr) return nullptr;
  const auto value = setting->values.find(key);
  return value == setting->values.end() ? nullptr : &value->second;
}

}  // namespace

std::int32_t own_min_insync(const ZnodeTree& tree, TopicNumber topic) {
  const auto value_at = [&](const Path& where) {
    const Znode* const config = tree.find(where);
    return config == nullptr ? nullptr : topic_override(config->data, keys::kMinInsyncReplicas.name);
  };
  const std::string* value = value_at(topic_path(Path::Kind::kTopicConfig, topic));
  if (value == nullptr) value = value_at(path(Path::Kind::kBrokerDefaults));
  std::int32_t number = 0;
  if (value != nullptr) std::from_chars(value->data(), value->data() + value->size(), number);
  return number;
}

std::optional<bool> own_unclean_election(const DataRef& config) {
  const std::string* const value = topic_override(config, keys::kUncleanLeaderElectionEnable.name);
  if (value == nullptr) return std::nullopt;
  return *value == "true";
}

DataRef with_changes(const DataRef& config, const cluster::DynamicConfig& changes) {
  const auto* const present = config == nullptr ? nullptr : get_if<SettingData>(&config->value);
  SettingData changed = present == nullptr ? SettingData{} : *present;
  for (const auto& [key, value] : changes) {
    changed.values.erase(key);
    if (value) changed.values[key] = *value;
  }
  return kraft::share<Data>(std::move(changed));
}

}  // namespace kraftsim::zookeeper
