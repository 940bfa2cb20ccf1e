// Building blocks of the JSON Schema of results.
// schema.cpp and the schema of assessments are written with them.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace kraftsim::report::schema_parts {

using Json = nlohmann::ordered_json;

inline Json ref(std::string_view name) { return {{"$ref", fmt::format("#/$defs/{}", name)}}; }
inline Json list_of(Json items) { return {{"type", "array"}, {"items", std::move(items)}}; }
inline Json text() { return {{"type", "string"}}; }
inline Json flag() { return {{"type", "boolean"}}; }
inline Json count() { return {{"type", "integer"}, {"minimum", 0}}; }
inline Json integer() { return {{"type", "integer"}}; }
/// The type, or null.
inline Json maybe(Json type) {
  type["type"] = Json::array({type["type"], "null"});
  return type;
}
/// What most values are: an integer, or null for what did not happen.
inline Json value() { return ref("value"); }
inline Json mean() { return {{"type", Json::array({"number", "null"})}}; }

/// An object with exactly these keys, all of which are there unless named in `optional`.
inline Json object(Json properties, const std::vector<std::string>& optional = {}) {
  Json required = Json::array();
  for (const auto& [key, value] : properties.items()) {
    if (std::find(optional.begin(), optional.end(), key) == optional.end()) required.push_back(key);
  }
  return {{"type", "object"},
          {"properties", std::move(properties)},
          {"required", std::move(required)},
          {"additionalProperties", false}};
}

}  // namespace kraftsim::report::schema_parts
