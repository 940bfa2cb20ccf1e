// Declares the keys of a scenario's objects. One function per object names each key with its type, limits, default,
// description and member:
//
//   void dns_keys(Keys& keys, world::DnsProfile& dns) {
//     keys.type("dns", "Caching of name lookups.");
//     keys.duration({.name = "ttl", .fallback = "30s"}, dns.ttl, "How long an address is cached.");
//   }
//
// `describe` turns that function into an entry of the field table, from which the checker, the schema and the shrinker
// work. `read` and `overlay` run the same function to fill the members, and `write` to turn them into JSON. Faults
// have a visitor of their own, because they are declared beside their effects.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/scenario/fault_text.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

inline constexpr std::int64_t kLargestCount = 100'000'000;  // of a key that has no limit of its own

class Keys;
/// The function that declares an object's keys. It must declare the same keys whatever the members hold.
template <class T> using Declare = void (*)(Keys&, T&);
template <class T> [[nodiscard]] ObjectType describe(Declare<T> declare);
/// `object` with the stated values, and with the defaults of the other keys that have one.
template <class T>
[[nodiscard]] T read(const ObjectView& view, Declare<T> declare, std::type_identity_t<T> object = {});
/// Sets only the stated values, for an object that overrides another.
template <class T> void overlay(const ObjectView& view, Declare<T> declare, T& object);
/// The keys whose members have a value other than their default. Unbound keys are left out.
// NOLINTNEXTLINE(performance-unnecessary-value-param): `declare` takes a mutable object
template <class T> [[nodiscard]] Document write(Declare<T> declare, std::type_identity_t<T> object);

/// Describes, reads or writes an object. It reports no errors: the checker has done that, and the member of a
/// refused value is unspecified. A member can be a std::optional, which stays empty if the key has no value.
class Keys {
 public:
  using Text = std::string_view;
  enum class Defaults : std::uint8_t { kApplied, kIgnored };

  explicit Keys(ObjectType& type) : type_(&type) {}
  explicit Keys(Document& written) : written_(&written) {}
  Keys(const ObjectView& view, Defaults defaults) : view_(&view), defaults_(defaults) {}

  void type(Text name, Text what);
  /// A file must state exactly one of these keys.
  void one_of(std::initializer_list<Text> names);

  template <class T> void boolean(const Field& key, T& member, Text what) {
    if (visit(Kind::kBoolean, key, what)) member = view_->boolean(key.name);
    if (const auto* const value = to_write(member)) put(key, *value);
  }
  template <class T> void integer(const Field& key, T& member, Text what) {
    if (visit(Kind::kInteger, key, what)) member = static_cast<Plain<T>>(view_->integer(key.name));
    if (const auto* const value = to_write(member)) put(key, static_cast<std::int64_t>(*value));
  }
  template <class T> void duration(const Field& key, T& member, Text what) {
    if (visit(Kind::kDuration, key, what)) {
      assign(member, key.fallback.empty() ? view_->maybe_duration(key.name) : view_->duration(key.name));
    }
    if (const auto* const value = to_write(member)) put(key, duration_value(*value));
  }
  template <class T> void latency(const Field& key, T& member, Text what) {
    if (visit(Kind::kLatency, key, what)) assign(member, view_->latency(key.name));
    if (const auto* const value = to_write(member)) put(key, parse_document(to_json(*value)));
  }
  /// A rate or a size of 0 is not written: it stands for no limit.
  template <class T> void rate(const Field& key, T& bytes_per_s, Text what) {
    if (visit(Kind::kRate, key, what)) assign(bytes_per_s, view_->rate(key.name));
    if (const auto* const value = to_write(bytes_per_s); value && *value > 0) put(key, std::to_string(*value) + "B/s");
  }
  template <class T> void size(const Field& key, T& bytes, Text what) {
    if (visit(Kind::kSize, key, what)) assign(bytes, view_->size(key.name));
    if (const auto* const value = to_write(bytes); value && *value > 0) put(key, std::to_string(*value) + "B");
  }
  void fraction(const Field& key, std::uint32_t& millionths, Text what);
  void range(const Field& key, kraft::Duration& low, kraft::Duration& high, Text what);
  /// Any text, or one of the key's `choices` if it has some.
  template <class T> void text(const Field& key, T& member, Text what) {
    if (visit(key.choices.empty() ? Kind::kText : Kind::kChoice, key, what)) member = view_->text(key.name);
    if (const auto* const value = to_write(member); value && !value->empty()) put(key, *value);
  }
  /// The same for a list.
  void texts(Field key, std::vector<std::string>& member, Text what);
  void targets(Field key, std::vector<cluster::Target>& member, Text what);

  /// The key's `choices` are the names of the member's enumerators, in their order.
  template <class T> void enumeration(const Field& key, T& member, Text what) {
    if (const auto index = chosen(key, what)) member = static_cast<Plain<T>>(*index);
    if (const auto* const value = to_write(member)) put(key, key.choices.at(static_cast<std::size_t>(*value)));
  }
  /// Each word stands for a value of the member. The key's `synonyms` stand for its default.
  template <class T>
  void choice(Field key, T& member, std::initializer_list<std::pair<Text, std::type_identity_t<T>>> words, Text what) {
    for (const auto& word : words) key.choices.push_back(word.first);
    if (const auto index = chosen(key, what)) member = words.begin()[*index].second;
    for (const auto& word : words) {
      if (written_ != nullptr && word.second == member) return put(key, word.first);
    }
  }

  template <class T> void object(const Field& key, Declare<T> declare, T& member, Text what) {
    if (written_ != nullptr) return put(key, write(declare, member));
    if (!visit_object(key, declare, what) && defaults_ == Defaults::kIgnored) return;
    const ObjectView view = view_->object(key.name);
    Keys inner(view, defaults_);
    declare(inner, member);
  }
  /// The defaults apply only when the object is first stated.
  template <class T> void object(const Field& key, Declare<T> declare, std::optional<T>& member, Text what) {
    if (written_ != nullptr && member) return put(key, write(declare, *member));
    if (!visit_object(key, declare, what)) return;
    if (member) return overlay(view_->object(key.name), declare, *member);
    member = read(view_->object(key.name), declare);
  }
  template <class T> void objects(Field key, Declare<T> declare, std::vector<T>& member, Text what) {
    key.shape = Shape::kList;
    if (written_ != nullptr) {
      for (const T& each : member) (*written_)[std::string(key.name)].push_back(write(declare, each));
    }
    if (!visit_object(key, declare, what)) return;
    for (const ObjectView& view : view_->objects(key.name)) member.push_back(read(view, declare));
  }

  /// A key that has no member of one of these types. Returns its value, or null if it has none or is not being read.
  const Value* unbound(const Field& key, Text what);
  /// Whether the object that is being read states this key.
  [[nodiscard]] bool is_stated(Text name) const { return view_ != nullptr && view_->has(name); }

 private:
  /// The type within a std::optional, or the type itself.
  template <class T> using Plain = typename decltype(std::optional(std::declval<T>()))::value_type;

  template <class T, class Stated> static void assign(T& member, std::optional<Stated> value) {
    if (value) member = Plain<T>(*std::move(value));
  }
  /// Null if the member is empty, or if the object is not being written.
  template <class T> [[nodiscard]] const T* to_write(const T& member) const {
    return written_ != nullptr ? &member : nullptr;
  }
  template <class T> [[nodiscard]] const T* to_write(const std::optional<T>& member) const {
    return member ? to_write(*member) : nullptr;
  }
  /// Leaves out the key's default.
  void put(const Field& key, Document value);
  /// Adds the key to the description, or returns whether there is a value to read.
  bool visit(Kind kind, const Field& key, Text what);
  template <class T> bool visit_object(const Field& key, Declare<T> declare, Text what) {
    const bool has_value = visit(Kind::kObject, key, what);
    if (type_ != nullptr) type_->fields.back().of = describe(declare).name;
    return has_value;
  }
  /// The index of the value among the key's `choices`.
  std::optional<std::size_t> chosen(const Field& key, Text what);

  // Exactly one of these is set.
  ObjectType* type_ = nullptr;
  Document* written_ = nullptr;
  const ObjectView* view_ = nullptr;
  Defaults defaults_ = Defaults::kIgnored;  // also while describing or writing
};

template <class T> ObjectType describe(Declare<T> declare) {
  ObjectType type;
  Keys keys(type);
  T unused{};
  declare(keys, unused);
  return type;
}

template <class T> T read(const ObjectView& view, Declare<T> declare, std::type_identity_t<T> object) {
  Keys keys(view, Keys::Defaults::kApplied);
  declare(keys, object);
  return object;
}

template <class T> void overlay(const ObjectView& view, Declare<T> declare, T& object) {
  Keys keys(view, Keys::Defaults::kIgnored);
  declare(keys, object);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): `declare` takes a mutable object
template <class T> Document write(Declare<T> declare, std::type_identity_t<T> object) {
  Document written = Document::object();
  Keys keys(written);
  declare(keys, object);
  return written;
}

}  // namespace kraftsim::scenario
