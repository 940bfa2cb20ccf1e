// The declared keys by metadata mode and role. The scenario reader, the schema, `list config` and the analyses query
// this table.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/spec/keys/declaration.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// A declared key as the nodes of one role read it.
struct ConfigKey {
  ConfigKey(const keys::Declaration& declaration, keys::Component reader, KeyRole of_role);

  const keys::Declaration* declared;
  keys::Component component;
  KeyRole role;
  std::string_view name;
  std::int64_t default_value;
  std::int64_t min;
  std::int64_t max;
  std::string_view what;
  std::span<const std::string_view> choices;

  [[nodiscard]] bool is_boolean() const { return declared->type == keys::Type::kBoolean; }
  [[nodiscard]] bool is_text() const { return declared->type == keys::Type::kText; }
  /// The word of a choice, and otherwise the number.
  [[nodiscard]] std::string text(std::int64_t value) const {
    if (is_text()) return value == 0 ? "(none)" : "(set)";
    return choices.empty() ? std::to_string(value) : std::string(choices[static_cast<std::size_t>(value)]);
  }
};

struct KnownKey {
  Coordination coordination;
  ConfigKey key;
};
/// In the order of `kraftsim list config`.
[[nodiscard]] const std::vector<KnownKey>& known_keys();

/// Null if no key has this name.
[[nodiscard]] const keys::Declaration* find_key(std::string_view name);
/// Null if the role does not read the key in this mode. A migrating cluster has the keys of all modes.
[[nodiscard]] const ConfigKey* find_key(std::string_view name, Coordination coordination, KeyRole role);

/// The largest value among the nodes or clients of the role; the default if there are none.
[[nodiscard]] std::int64_t largest_setting(const ClusterSpec& spec, KeyRole role, const keys::Declaration& key);

}  // namespace kraftsim::cluster
