// The declarations of results. One Field gives a key of the JSON, its schema and reference entry, and a column of a
// table in CSV and Python (layout.hpp).
//
// A getter is a pointer to a member, or a function. Each of its arguments is the innermost object of that type among
// the rows that enclose the field, so a row of a nested table can also use its parent. Its result's type is the
// field's.
#pragma once

#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {

/// The objects that enclose a field. It refers to them and to the outer scope, which must outlive it.
class Scope {
 public:
  Scope() = default;
  template <class T> Scope(const T& object, const Scope& outer) : object_(&object), type_(&tag<T>), outer_(&outer) {}

  template <class T> [[nodiscard]] const T& get() const { return *static_cast<const T*>(find(&tag<T>)); }

 private:
  template <class T> static constexpr char tag = 0;  // its address identifies the type
  /// There must be such an object.
  [[nodiscard]] const void* find(const char* type) const;

  const void* object_ = nullptr;
  const char* type_ = nullptr;
  const Scope* outer_ = nullptr;
};

struct Field;
using Fields = std::vector<Field>;
[[nodiscard]] Fields operator+(Fields first, const Fields& second);

/// A key of an object. A list or a map of records is also a table.
struct Field {
  /// The type of a value. A list or a map has one `element`, and only a record has `members`.
  struct Type {
    enum class Kind : std::uint8_t { kFlag, kInteger, kNumber, kText, kSeed, kAny, kList, kMap, kRecord };
    Kind kind = Kind::kAny;
    bool is_nullable = false;
    std::string unit{};
    std::vector<std::string> choices{};  // of a text; empty: any
    std::vector<Type> element{};
    Fields members{};
    scenario::Document constraints{};  // further keywords of its JSON Schema
    std::string key_column{};          // of a map of records: their first member, which is the key
  };

  std::string name;
  std::string description;
  Type type;
  std::function<scenario::Document(const Scope&, const Type&)> value;  // is called with `type`
  std::string key_column{};  // its name in the tables below its own; empty: they do not repeat it

  /// It identifies its row, under this name or else its own.
  [[nodiscard]] Field key(const std::string& column = {}) &&;
  [[nodiscard]] Field in(std::string_view unit) &&;
  [[nodiscard]] Field one_of(std::vector<std::string> choices) &&;
  [[nodiscard]] Field where(const std::string& keyword, scenario::Document value) &&;
  [[nodiscard]] Field as_digest() && { return std::move(*this).where("pattern", "^[0-9a-f]{16}$"); }
};
using ValueType = Field::Type;

[[nodiscard]] scenario::Document object_of(const Fields& fields, const Scope& scope);
/// In a scope that has these objects too.
template <class First, class... Rest>
[[nodiscard]] scenario::Document object_of(const Fields& fields, const Scope& scope, const First& first,
                                           const Rest&... rest) {
  return object_of(fields, Scope(first, scope), rest...);
}

/// The position of the innermost row in its table.
struct RowNumber {
  std::size_t value;
};
/// It is a string in JSON, because a browser's numbers cannot hold every seed.
struct SeedValue {
  std::uint64_t value;
};
/// A map that keeps its order.
template <class T> using Named = std::vector<std::pair<std::string, T>>;

namespace declaring {

using Kind = ValueType::Kind;
using scenario::Document;

template <class T>
concept IsOptional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept IsPair = requires { typename T::first_type; };
template <class T>
concept IsTime = std::same_as<T, kraft::Duration> || std::same_as<T, kraft::Time>;
template <class T>
concept IsText = std::convertible_to<T, std::string_view> && !std::same_as<T, Document>;

template <class T> ValueType type_of() {
  if constexpr (std::same_as<T, Document>) {
    return {};
  } else if constexpr (std::same_as<T, bool>) {
    return {.kind = Kind::kFlag};
  } else if constexpr (std::is_integral_v<T> || IsTime<T>) {
    return {.kind = Kind::kInteger, .unit = IsTime<T> ? "ns" : ""};
  } else if constexpr (std::is_floating_point_v<T>) {
    return {.kind = Kind::kNumber, .is_nullable = true};
  } else if constexpr (std::same_as<T, SeedValue>) {
    return {.kind = Kind::kSeed};
  } else if constexpr (IsText<T> || std::is_enum_v<T> || std::same_as<T, kraft::NodeId>) {
    return {.kind = Kind::kText, .is_nullable = IsText<T>};
  } else if constexpr (IsOptional<T>) {
    ValueType type = type_of<typename T::value_type>();
    type.is_nullable = true;
    return type;
  } else if constexpr (IsPair<std::ranges::range_value_t<T>>) {
    return {.kind = Kind::kMap, .element = {type_of<typename std::ranges::range_value_t<T>::second_type>()}};
  } else {
    return {.kind = Kind::kList, .element = {type_of<std::ranges::range_value_t<T>>()}};
  }
}

/// An empty text and a number that is not finite are null. A node is named as in the scope's Measures.
template <class T> Document json_of(const T& value, const Scope& scope) {
  if constexpr (std::same_as<T, Document> || std::is_integral_v<T>) {
    return value;
  } else if constexpr (std::is_floating_point_v<T>) {
    return std::isfinite(value) ? Document(value) : Document();
  } else if constexpr (IsTime<T>) {
    return (value - T{}).count();
  } else if constexpr (std::same_as<T, SeedValue>) {
    return std::to_string(value.value);
  } else if constexpr (IsText<T>) {
    return std::string_view(value).empty() ? Document() : Document(std::string(value));
  } else if constexpr (std::is_enum_v<T>) {
    return line(value);
  } else if constexpr (std::same_as<T, kraft::NodeId>) {
    return cluster::name(value, scope.get<measure::Measures>().naming());
  } else if constexpr (IsOptional<T>) {
    return value ? json_of(*value, scope) : Document();
  } else if constexpr (IsPair<std::ranges::range_value_t<T>>) {
    Document map = Document::object();
    for (const auto& [key, item] : value) map[key] = json_of(item, scope);
    return map;
  } else {
    Document list = Document::array();
    for (const auto& item : value) list.push_back(json_of(item, scope));
    return list;
  }
}

template <class Getter, class Result, class... Argument>
decltype(auto) call(const Getter& getter, const Scope& scope, std::type_identity<std::function<Result(Argument...)>>) {
  return getter(scope.get<std::remove_cvref_t<Argument>>()...);
}
template <class Member, class Object> decltype(auto) get_from(Member Object::* member, const Scope& scope) {
  return std::invoke(member, scope.get<Object>());
}
template <class Getter> decltype(auto) get_from(const Getter& getter, const Scope& scope) {
  return call(getter, scope, std::type_identity<decltype(std::function(getter))>());
}
template <class Getter> using ResultOf = std::remove_cvref_t<decltype(get_from(std::declval<Getter>(), Scope()))>;

/// A pointer or an optional stands for its object, and a pair for both of its parts.
template <class T> Document record_of(const Fields& members, const Scope& scope, const T& item) {
  if constexpr (std::is_pointer_v<T> || IsOptional<T>) {
    return item ? record_of(members, scope, *item) : Document();
  } else if constexpr (IsPair<T>) {
    return record_of(members, Scope(item.first, scope), item.second);
  } else {
    return object_of(members, scope, item);
  }
}

}  // namespace declaring

template <class Getter> [[nodiscard]] Field field(std::string name, std::string description, Getter getter) {
  ValueType type = declaring::type_of<declaring::ResultOf<Getter>>();
  if (name.ends_with("_ns")) type.unit = "ns";
  return {std::move(name), std::move(description), std::move(type), [getter](const Scope& scope, const ValueType&) {
            return declaring::json_of(declaring::get_from(getter, scope), scope);
          }};
}

/// An object for what the getter returns; null for an empty optional or a null pointer.
template <class Getter>
[[nodiscard]] Field record(std::string name, std::string description, Getter getter, const Fields& members) {
  using Item = declaring::ResultOf<Getter>;
  return {std::move(name),
          std::move(description),
          {.kind = ValueType::Kind::kRecord,
           .is_nullable = std::is_pointer_v<Item> || declaring::IsOptional<Item>,
           .members = members},
          [getter](const Scope& scope, const ValueType& type) {
            return declaring::record_of(type.members, scope, declaring::get_from(getter, scope));
          }};
}

/// A table: a list with an object for each item of the range that the getter returns.
template <class Getter>
[[nodiscard]] Field rows(std::string name, std::string description, Getter getter, const Fields& members) {
  return {std::move(name),
          std::move(description),
          {.kind = ValueType::Kind::kList, .element = {{.kind = ValueType::Kind::kRecord, .members = members}}},
          [getter](const Scope& scope, const ValueType& type) {
            scenario::Document list = scenario::Document::array();
            for (const auto& item : declaring::get_from(getter, scope)) {
              const RowNumber number{list.size()};
              list.push_back(declaring::record_of(type.element.front().members, Scope(number, scope), item));
            }
            return list;
          }};
}

/// The same table as an object, whose keys are the values of the first column.
[[nodiscard]] Field by_first_column(Field table);

/// The fields, in a scope that also has what the getter returns. It is called for each of them.
template <class Getter> [[nodiscard]] Fields with(Getter getter, Fields fields) {
  for (Field& each : fields) {
    each.value = [getter, inner = std::move(each.value)](const Scope& scope, const ValueType& type) {
      const auto& object = declaring::get_from(getter, scope);
      return inner(Scope(object, scope), type);
    };
  }
  return fields;
}

template <class Row>
[[nodiscard]] Field seed_field(std::string name, std::string description, std::uint64_t Row::* seed) {
  return field(std::move(name), std::move(description), [seed](const Row& row) { return SeedValue{row.*seed}; });
}

template <class Row> [[nodiscard]] Field digest_field(std::string description, std::uint64_t Row::* digest) {
  return field("digest", std::move(description), [digest](const Row& row) { return kraft::hex(row.*digest); })
      .as_digest();
}

/// The getter of an object that is in the scope already.
template <class T> [[nodiscard]] const T& itself(const T& object) {
  return object;  // NOLINT(bugprone-return-const-ref-from-parameter): the scope's objects outlive the call
}

/// The value if the condition holds.
template <class T> [[nodiscard]] std::optional<T> only_if(bool condition, T value) {
  return condition ? std::optional(std::move(value)) : std::nullopt;
}

}  // namespace kraftsim::report
