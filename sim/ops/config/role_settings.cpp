// What most nodes have is the role's; whoever has something else is an exception.
#include "sim/ops/config/role_settings.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::tools {

std::optional<std::int64_t> number_in(std::string_view text) {
  if (const auto flag = config_boolean(text)) return *flag ? 1 : 0;
  return config_integer(text);
}

std::string RoleSettings::set(kraft::NodeId node, const std::string& key, const std::string& text) {
  return read(key, text, of_nodes_[node]);
}

std::string RoleSettings::set_for_all(const std::string& key, const std::string& text) {
  return read(key, text, of_all_);
}

std::string RoleSettings::read(const std::string& key, const std::string& text, cluster::ConfigValues& into) const {
  for (const scenario::KnownKey& known : scenario::known_keys()) {
    if (known.coordination != coordination_ || known.key.role != role_ || known.key.name != key)
      continue;
    const auto number = number_in(text);
    if (!number || *number < known.key.min || *number > known.key.max) {
      Properties alone;
      alone[key] = text;
      if (number && is_typed_key(key) && refused_values(alone).empty()) {
        into[key] = std::clamp(*number, known.key.min, known.key.max);
        return fmt::format("Kafka accepts {}={}; the nearest value that can be simulated, {}, is used", key, *number,
                           into[key]);
      }
      return fmt::format("{}: expected a value from {} to {}; the default is used", key, known.key.min, known.key.max);
    }
    into[key] = *number;
  }
  return {};
}

RoleSettings::Split RoleSettings::split() const {
  Split split;
  for (const scenario::KnownKey& known : scenario::known_keys()) {
    if (known.coordination != coordination_ || known.key.role != role_) continue;
    const std::string key(known.key.name);
    const auto value_in = [&](const cluster::ConfigValues& values) {
      const auto found = values.find(key);
      return found == values.end() ? known.key.default_value : found->second;
    };
    std::map<std::int64_t, std::size_t> counts;
    for (const auto& [node, values] : of_nodes_) ++counts[value_in(values)];
    const bool for_all = of_all_.contains(key) || counts.empty();
    const std::int64_t usual =
        for_all ? value_in(of_all_)
                : std::ranges::max_element(counts, {}, [](const auto& count) { return count.second; })->first;
    if (usual != known.key.default_value) split.usual[key] = usual;
    for (const auto& [node, values] : of_nodes_) {
      if (!for_all && value_in(values) != usual) split.other[node][key] = value_in(values);
    }
  }
  return split;
}

}  // namespace kraftsim::tools
