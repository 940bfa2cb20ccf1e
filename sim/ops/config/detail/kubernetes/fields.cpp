// Typed access to the fields of Kubernetes resources.
#include "sim/ops/config/detail/kubernetes/fields.hpp"

#include <algorithm>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/secrets.hpp"
#include "sim/ops/limits.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace {

std::string dotted(FieldPath path) { return fmt::format("{}", fmt::join(path.begin(), path.end(), ".")); }

[[noreturn]] void reject_type(const Yaml& value, std::string_view name, std::string_view expected) {
  constexpr std::size_t kMaxShown = 40;
  std::string found = value.kind == Yaml::Kind::kList ? "a list" : "a map";
  if (value.kind == Yaml::Kind::kNothing) found = "null";
  if (value.kind == Yaml::Kind::kText) {
    const bool is_short = value.text.size() <= kMaxShown && !contains(value.text, "\n");
    found = is_short ? fmt::format("'{}'", printable_value(name, value.text)) : "a long string";
  }
  const bool is_template = contains(value.text, "{{") || contains(value.text, "$");
  reject(value.origin, fmt::format("{}: expected {}, got {}{}", name, expected, found,
                                   is_template ? "; substitute the template's variables first" : ""));
}

}  // namespace

void reject(const Origin& origin, std::string_view message) {
  throw FileError(fmt::format("{}: {}", origin.text(), message));
}

const Yaml* field(const Yaml& parent, FieldPath path) {
  const Yaml* value = parent.find(path);
  return value == nullptr || value->kind == Yaml::Kind::kNothing ? nullptr : value;
}

const Yaml& section(const Yaml& parent, FieldPath path) {
  const Yaml* value = field(parent, path);
  return value == nullptr ? kAbsentValue : *value;
}

bool is_set(const Yaml& parent, FieldPath path) {
  const Yaml& value = section(parent, path);
  return !value.text.empty() || !value.items.empty() || !value.entries.empty();
}

bool is_true(const Yaml& parent, FieldPath path) {
  const std::string text = support::lower(parent.text_at(path));
  return text == "true" || text == "yes" || text == "on";
}

std::string text_or(const Yaml& parent, FieldPath path, std::string_view fallback) {
  const std::string& text = section(parent, path).text;
  return text.empty() ? std::string(fallback) : text;
}

Origin origin_or(const Yaml& parent, FieldPath path, const Origin& fallback) {
  const Yaml* value = field(parent, path);
  return value == nullptr ? fallback : value->origin;
}

std::int32_t integer_of(const Yaml& value, std::string_view name, std::int32_t min, std::int32_t max) {
  const auto number = to_number<std::int32_t>(value.text);
  if (!number || *number < min || *number > max) {
    reject_type(value, name, fmt::format("a number from {} to {}", min, max));
  }
  return *number;
}

std::optional<std::int32_t> integer_at(const Yaml& parent, FieldPath path, std::int32_t min, std::int32_t max) {
  const Yaml* value = field(parent, path);
  if (value == nullptr) return std::nullopt;
  return integer_of(*value, dotted(path), min, max);
}

std::optional<std::int32_t> node_count_at(const Yaml& parent, FieldPath path) {
  return integer_at(parent, path, 0, kMaxDeployedNodes);
}

std::optional<std::int32_t> first_id_at(const Yaml& parent, FieldPath path) {
  return integer_at(parent, path, 0, std::numeric_limits<std::int32_t>::max() - kMaxDeployedNodes);
}

std::optional<bool> boolean_at(const Yaml& parent, FieldPath path) {
  const Yaml* value = field(parent, path);
  if (value == nullptr) return std::nullopt;
  const std::string text = support::lower(value->text);  // Kubernetes and Helm read YAML 1.1
  if (is_true(parent, path)) return true;
  if (text == "false" || text == "no" || text == "off") return false;
  reject_type(*value, dotted(path), "true or false");
}

std::span<const Yaml> list_at(const Yaml& parent, FieldPath path) {
  const Yaml& value = section(parent, path);
  if (value.kind != Yaml::Kind::kList && is_set(parent, path)) reject_type(value, dotted(path), "a list");
  return value.items;
}

Properties settings_at(const Yaml& parent, FieldPath path) {
  const Yaml& map = section(parent, path);
  if (map.kind != Yaml::Kind::kMap && is_set(parent, path)) {
    reject(map.origin, fmt::format("{}: expected a map of configuration keys and values", dotted(path)));
  }
  Properties settings;
  for (const auto& [key, value] : map.entries) {
    if (value.kind == Yaml::Kind::kNothing) continue;
    if (value.kind == Yaml::Kind::kMap) {
      reject(value.origin, fmt::format("{}: expected a string, number or boolean as a value, got a map", dotted(path)));
    }
    settings.set(key, joined_text(value), value.origin);
  }
  return settings;
}

std::string joined_text(const Yaml& value) {
  std::string text = value.text;
  for (const Yaml& item : value.items) text += (text.empty() ? "" : ",") + item.text;
  return text;
}

InputText embedded_text(const Yaml& value) {
  const bool is_block = contains(value.text, "\n") && !value.is_plain;
  return {.name = value.origin.source, .text = value.text, .first_line = value.origin.line + (is_block ? 1 : 0)};
}

std::string name_list(std::span<const std::string> names) {
  constexpr std::size_t kMaxNames = 12;
  std::string text = fmt::format("{}", fmt::join(names.first(std::min(names.size(), kMaxNames)), ", "));
  if (names.size() > kMaxNames) text += fmt::format(" and {} more", names.size() - kMaxNames);
  return text;
}

}  // namespace kraftsim::tools::operators
