// Typed access to the fields of Kubernetes resources. A null field counts as absent.
// Errors name the file, the line, and the expected and the actual value.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/ops/config/properties.hpp"
#include "sim/ops/config/yaml.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::tools::operators {

using FieldPath = std::initializer_list<std::string_view>;

// tidy: allow(static) because it is constant and of a type that cannot be constexpr
inline const Yaml kAbsentValue{};

/// Throws FileError.
[[noreturn]] void reject(const Origin& origin, std::string_view message);

/// nullptr if the field is absent.
[[nodiscard]] const Yaml* field(const Yaml& parent, FieldPath path);
/// kAbsentValue if the field is absent.
[[nodiscard]] const Yaml& section(const Yaml& parent, FieldPath path);
/// Whether the field is present and is not an empty string, list or map.
[[nodiscard]] bool is_set(const Yaml& parent, FieldPath path);
/// Whether the field is a boolean that YAML 1.1 reads as true.
[[nodiscard]] bool is_true(const Yaml& parent, FieldPath path);
[[nodiscard]] std::string text_or(const Yaml& parent, FieldPath path, std::string_view fallback);
/// Of the field, or `fallback` if it is absent.
[[nodiscard]] Origin origin_or(const Yaml& parent, FieldPath path, const Origin& fallback);

/// These throw FileError if the field has another type or is out of range.
[[nodiscard]] std::int32_t integer_of(const Yaml& value, std::string_view name, std::int32_t min, std::int32_t max);
[[nodiscard]] std::optional<std::int32_t> integer_at(const Yaml& parent, FieldPath path, std::int32_t min,
                                                     std::int32_t max);
[[nodiscard]] std::optional<std::int32_t> node_count_at(const Yaml& parent, FieldPath path);
/// The lowest of consecutive node ids.
[[nodiscard]] std::optional<std::int32_t> first_id_at(const Yaml& parent, FieldPath path);
[[nodiscard]] std::optional<bool> boolean_at(const Yaml& parent, FieldPath path);
[[nodiscard]] std::span<const Yaml> list_at(const Yaml& parent, FieldPath path);
/// A map of configuration keys. A list becomes a comma-separated value.
[[nodiscard]] Properties settings_at(const Yaml& parent, FieldPath path);

/// "a,b" for a list or a string.
[[nodiscard]] std::string joined_text(const Yaml& value);
/// The text of a string field as a file of its own, with the line numbers of the file that contains it.
[[nodiscard]] InputText embedded_text(const Yaml& value);

using lines::contains;
/// "a, b, c", shortened if there are many.
[[nodiscard]] std::string name_list(std::span<const std::string> names);

}  // namespace kraftsim::tools::operators
