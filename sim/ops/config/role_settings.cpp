// The value that most nodes have is the role's; the others are exceptions.
#include "sim/ops/config/role_settings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/versions.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::tools {

std::optional<std::int64_t> number_in(std::string_view text) {
  if (const auto flag = config_boolean(text)) return *flag ? 1 : 0;
  return config_integer(text);
}

std::optional<std::string_view> name_in_files(const cluster::ConfigKey& key) {
  if (key.role != cluster::KeyRole::kZookeeperServer) {
    const bool is_choice = !key.choices.empty() && !key.declared->simulator_only;
    return is_typed_key(key.name) || is_choice ? std::optional(key.name) : std::nullopt;
  }
  // ZooKeeper 3.8: QuorumPeerConfig turns each key that it does not know into a system property with this prefix.
  constexpr std::string_view kPrefix = "zookeeper.";
  if (key.declared->simulator_only) return std::nullopt;
  return key.name.substr(key.name.starts_with(kPrefix) ? kPrefix.size() : 0);
}

RoleSettings::RoleSettings(cluster::KeyRole role, cluster::Coordination coordination, std::string_view release)
    : of_release_(cluster::settings_of(release, coordination, role)) {
  if (!release.empty()) release_ = cluster::version_number(release);
  for (const scenario::KnownKey& known : scenario::known_keys()) {
    if (known.coordination == coordination && known.key.role == role) keys_.push_back(&known.key);
  }
}

void RoleSettings::set_file(kraft::NodeId node, const Properties& settings) { read(settings, of_nodes_[node]); }

void RoleSettings::set_for_all(const Properties& settings) { read(settings, of_all_); }

void RoleSettings::set_dynamic(kraft::NodeId node, const Properties& settings) {
  of_nodes_.try_emplace(node);
  read(settings, dynamic_[node]);
}

void RoleSettings::set_feature(std::string_view key, std::int64_t level, const Origin& origin) {
  for (const cluster::ConfigKey* known : keys_) {
    if (known->name == key) of_all_[known->name] = {std::clamp(level, known->min, known->max), origin};
  }
}

void RoleSettings::read(const Properties& settings, Values& into) {
  for (const cluster::ConfigKey* key : keys_) {
    const bool has_own_name = key->role == cluster::KeyRole::kZookeeperServer;
    if (!has_own_name && !settings.contains(key->name)) continue;
    const auto name = name_in_files(*key);
    if (!name || !settings.contains(*name)) continue;
    const std::string text = settings.value(*name);
    const Origin origin = settings.origin(*name);
    if (const auto first = key->declared->since;
        !first.empty() && release_ && *release_ < cluster::version_number(first)) {
      replaced_.push_back({.text = fmt::format("{}, which Kafka ignores before {}", *name, first), .origin = origin});
      continue;
    }
    if (!key->choices.empty()) {
      const auto choice = std::ranges::find(key->choices, lines::trim(text));
      if (choice != key->choices.end()) {
        into[key->name] = {choice - key->choices.begin(), origin};
      } else {
        replaced_.push_back({.text = fmt::format("{}, whose value is not simulated", *name), .origin = origin});
      }
      continue;
    }
    const auto number = number_in(text);
    if (number && *number >= key->min && *number <= key->max) {
      into[key->name] = {*number, origin};
      continue;
    }
    Properties alone;
    alone[std::string(*name)] = text;
    std::string why;
    if (has_placeholder(text)) {
      why = fmt::format("{} has a placeholder that only the running node resolves; the default is used", *name);
    } else if (number && is_typed_key(*name) && refused_values(alone).empty()) {
      into[key->name] = {std::clamp(*number, key->min, key->max), origin};
      why = fmt::format("Kafka accepts {}={}; the nearest value that can be simulated, {}, is used", *name, *number,
                        into[key->name].number);
    } else {
      why = fmt::format("{}: expected a value from {} to {}; the default is used", *name, key->min, key->max);
    }
    replaced_.push_back(
        {.kind = Note::Kind::kAssumed, .text = std::move(why), .origin = origin, .withholds_pass = true});
  }
}

RoleSettings::Setting RoleSettings::setting(const cluster::ConfigKey& key) const {
  const auto in_release = of_release_.find(key.name);
  const Value fallback{in_release == of_release_.end() ? key.default_value : in_release->second};
  const auto find = [&](const Values& values, const Value& otherwise) -> const Value& {
    const auto found = values.find(key.name);
    return found == values.end() ? otherwise : found->second;
  };
  std::map<kraft::NodeId, const Value*> effective;
  std::map<std::int64_t, std::size_t> counts;
  for (const auto& [node, file] : of_nodes_) {
    const Value* value = &find(of_all_, find(file, fallback));
    if (const auto own = dynamic_.find(node); own != dynamic_.end()) value = &find(own->second, *value);
    effective[node] = value;
    ++counts[value->number];
  }
  Setting result{.key = &key, .usual = find(of_all_, fallback)};
  if (!of_all_.contains(key.name) && !counts.empty()) {
    result.usual = {std::ranges::max_element(counts, {}, [](const auto& count) { return count.second; })->first};
  }
  for (const auto& [node, value] : effective) {
    if (value->number != result.usual.number) {
      result.other[node] = *value;
    } else if (!result.usual.origin) {
      result.usual = *value;
    }
  }
  // A stated value stays in the scenario when its "kafka" is changed, as it stays in the file during an upgrade.
  const bool may_differ = !release_ && !key.declared->history.empty();
  result.must_be_stated = result.usual.origin && (may_differ || result.usual.number != fallback.number ||
                                                  result.usual.number != key.default_value);
  return result;
}

std::vector<RoleSettings::Setting> RoleSettings::settings() const {
  std::vector<Setting> result;
  result.reserve(keys_.size());
  for (const cluster::ConfigKey* key : keys_) result.push_back(setting(*key));
  std::ranges::sort(result, {}, [](const Setting& each) { return each.key->name; });
  return result;
}

std::optional<std::int64_t> RoleSettings::usual(std::string_view key) const {
  const auto found = std::ranges::find(keys_, key, &cluster::ConfigKey::name);
  if (found == keys_.end()) return std::nullopt;
  return setting(**found).usual.number;
}

}  // namespace kraftsim::tools
