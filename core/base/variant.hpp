// Variant: a value of one of several types, with std::variant's names for what one does with it. Most of what travels
// through this program is one (messages, records, effects, events), and std::variant makes a function of each type for
// each thing that is done with all of them: that was a third of all compiling. Here a copy is one function, a visit one
// `switch`.
//
// Differences: it is made of exactly one of its types, not of what converts to one. Each type is in it once. It always
// holds a value: if memory runs out in the middle of a move, the process ends.
#pragma once

#include <algorithm>
#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"

namespace kraft {

template <std::size_t I, class T>
struct PlacedType {
  using type = T;
};
template <class Places, class... Ts>
struct PlacedTypes;
template <std::size_t... I, class... Ts>
struct PlacedTypes<std::index_sequence<I...>, Ts...> : PlacedType<I, Ts>... {};
template <std::size_t I, class T>
PlacedType<I, T> find_place(const PlacedType<I, T>&);

/// Bit i of the result is flag i.
[[nodiscard]] consteval std::uint64_t flags_as_bits(std::initializer_list<bool> flags) {
  std::uint64_t bits = 0;
  unsigned bit = 0;
  for (const bool flag : flags) bits |= std::uint64_t{flag} << bit++;
  return bits;
}

/// A Variant copies and moves all such types with one fixed-size memcpy, which is cheaper than dispatching on the type.
template <class T>
inline constexpr bool kCopiedAsBytes = std::is_trivially_copyable_v<T> && sizeof(T) <= 64;

template <class... Ts>
class Variant {
 public:
  static constexpr std::size_t kTypes = sizeof...(Ts);
  /// The type at place I.
  template <std::size_t I>
  using At = typename decltype(find_place<I>(std::declval<PlacedTypes<std::index_sequence_for<Ts...>, Ts...>>()))::type;

  /// The place of T; kTypes if it is none of them.
  template <class T>
  [[nodiscard]] static consteval std::size_t place_of() {
    std::size_t place = 0;
    (void)((std::is_same_v<T, Ts> || (++place, false)) || ...);
    return place;
  }

  /// Holds the first type, made of nothing.
  Variant() : place_(0) { ::new (static_cast<void*>(bytes_)) At<0>(); }
  template <class T, std::size_t kPlace = place_of<std::remove_cvref_t<T>>()>
    requires(kPlace < kTypes)
  Variant(T&& value) : place_(kPlace) {  // NOLINT: implicit, as std::variant's
    ::new (static_cast<void*>(bytes_)) std::remove_cvref_t<T>(std::forward<T>(value));
  }

  Variant(const Variant&) requires(std::is_trivially_copyable_v<Ts> && ...) = default;
  Variant(const Variant& other) : place_(other.place_) {
    if (!copy_as_bytes(other)) copy_by_type(other);
  }
  Variant(Variant&&) requires(std::is_trivially_copyable_v<Ts> && ...) = default;
  Variant(Variant&& other) noexcept : place_(other.place_) {
    if (!copy_as_bytes(other)) move_by_type(other);
  }
  Variant& operator=(const Variant&) requires(std::is_trivially_copyable_v<Ts> && ...) = default;
  Variant& operator=(const Variant& other) { return *this = Variant(other); }
  Variant& operator=(Variant&&) requires(std::is_trivially_copyable_v<Ts> && ...) = default;
  Variant& operator=(Variant&& other) noexcept {
    if (this != &other) replace_with(other);
    return *this;
  }
  /// `value` may be part of the value that it replaces.
  template <class T, std::size_t kPlace = place_of<std::remove_cvref_t<T>>()>
    requires(kPlace < kTypes)
  Variant& operator=(T&& value) {
    emplace<std::remove_cvref_t<T>>(std::forward<T>(value));
    return *this;
  }
  ~Variant() requires(std::is_trivially_destructible_v<Ts> && ...) = default;
  ~Variant() {
    if (!holds_one_of(flags_as_bits({std::is_trivially_destructible_v<Ts>...}))) destroy_by_type();
  }

  /// Replaces what it holds by a T made of `args`, which may lie in what is replaced.
  template <class T, class... Args>
  T& emplace(Args&&... args) {
    auto value = T(std::forward<Args>(args)...);
    replace_with(value);
    return as<T>();
  }

  /// The place of what it holds among the types.
  [[nodiscard]] std::size_t index() const { return place_; }

  /// What it holds, which must be a T.
  template <class T>
  [[nodiscard]] T& as() & {
    return *std::launder(static_cast<T*>(static_cast<void*>(bytes_)));
  }
  template <class T>
  [[nodiscard]] const T& as() const& {
    return *std::launder(static_cast<const T*>(static_cast<const void*>(bytes_)));
  }
  template <class T>
  [[nodiscard]] T&& as() && {
    return std::move(*std::launder(static_cast<T*>(static_cast<void*>(bytes_))));
  }

  friend bool operator==(const Variant& a, const Variant& b)
    requires(std::equality_comparable<Ts> && ...)
  {
    std::uint8_t at = 0;
    return a.place_ == b.place_ && ((at++ == a.place_ && a.template as<Ts>() == b.template as<Ts>()) || ...);
  }

 private:
  static_assert(kTypes <= 64, "a set of types is a 64-bit mask");

  [[nodiscard]] bool holds_one_of(std::uint64_t types) const { return ((types >> place_) & 1U) != 0; }

  /// False, and nothing is copied, unless the type is kCopiedAsBytes.
  bool copy_as_bytes(const Variant& other) {
    if (!holds_one_of(flags_as_bits({kCopiedAsBytes<Ts>...}))) return false;
    constexpr std::size_t kSize = std::max({(kCopiedAsBytes<Ts> ? sizeof(Ts) : 1)...});
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wuninitialized"  // the bytes after a smaller type are copied but never used
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
    std::memcpy(bytes_, other.bytes_, kSize);
#pragma GCC diagnostic pop
    return true;
  }
  // Each of these three expands to one `switch` over the types that need more than their bytes.
  void copy_by_type(const Variant& other) {
    (void)((!kCopiedAsBytes<Ts> && place_ == place_of<Ts>() &&
            (::new (static_cast<void*>(bytes_)) Ts(other.template as<Ts>()), true)) ||
           ...);
  }
  void move_by_type(Variant& other) noexcept {
    (void)((!kCopiedAsBytes<Ts> && place_ == place_of<Ts>() &&
            (::new (static_cast<void*>(bytes_)) Ts(std::move(other).template as<Ts>()), true)) ||
           ...);
  }
  void destroy_by_type() noexcept {
    (void)((!std::is_trivially_destructible_v<Ts> && place_ == place_of<Ts>() && (as<Ts>().~Ts(), true)) || ...);
  }
  template <class T>
  void replace_with(T& value) noexcept {
    this->~Variant();
    ::new (static_cast<void*>(this)) Variant(std::move(value));
  }

  alignas(Ts...) std::byte bytes_[std::max({sizeof(Ts)...})];
  std::uint8_t place_;
};

template <class T, class... Ts>
[[nodiscard]] bool holds_alternative(const Variant<Ts...>& variant) {
  constexpr std::size_t kPlace = Variant<Ts...>::template place_of<T>();
  static_assert(kPlace < sizeof...(Ts), "the variant never holds this type");
  return variant.index() == kPlace;
}

/// What the variant holds if that is a T, else null.
template <class T, class... Ts>
[[nodiscard]] T* get_if(Variant<Ts...>* variant) {
  return holds_alternative<T>(*variant) ? &variant->template as<T>() : nullptr;
}
template <class T, class... Ts>
[[nodiscard]] const T* get_if(const Variant<Ts...>* variant) {
  return holds_alternative<T>(*variant) ? &variant->template as<T>() : nullptr;
}

/// What the variant holds, which is a T, or the program is wrong.
template <class T, class... Ts>
[[nodiscard]] T& get(Variant<Ts...>& variant) {
  ENSURE(holds_alternative<T>(variant), "a variant holds another type than it was asked for");
  return variant.template as<T>();
}
template <class T, class... Ts>
[[nodiscard]] const T& get(const Variant<Ts...>& variant) {
  ENSURE(holds_alternative<T>(variant), "a variant holds another type than it was asked for");
  return variant.template as<T>();
}
template <class T, class... Ts>
[[nodiscard]] T&& get(Variant<Ts...>&& variant) {
  return std::move(get<T>(variant));
}

/// f(what the variant holds). All types give the same type of result.
template <std::size_t kFrom = 0, class F, class V>
  requires requires { std::remove_cvref_t<V>::kTypes; }
decltype(auto) visit(F&& f, V&& variant) {
  using Of = std::remove_cvref_t<V>;
  static_assert(kFrom < Of::kTypes);
#define KRAFT_CASE(n)                                                                    \
  case kFrom + (n):                                                                      \
    if constexpr (kFrom + (n) < Of::kTypes) {                                            \
      using Held = typename Of::template At<kFrom + (n)>;                                \
      return std::forward<F>(f)(std::forward<V>(variant).template as<Held>());           \
    }                                                                                    \
    break;
  switch (variant.index()) {
    KRAFT_CASE(0) KRAFT_CASE(1) KRAFT_CASE(2) KRAFT_CASE(3) KRAFT_CASE(4) KRAFT_CASE(5) KRAFT_CASE(6) KRAFT_CASE(7)
    KRAFT_CASE(8) KRAFT_CASE(9) KRAFT_CASE(10) KRAFT_CASE(11) KRAFT_CASE(12) KRAFT_CASE(13) KRAFT_CASE(14)
    KRAFT_CASE(15)
  }
#undef KRAFT_CASE
  if constexpr (kFrom + 16 < Of::kTypes) return visit<kFrom + 16>(std::forward<F>(f), std::forward<V>(variant));
  __builtin_unreachable();
}

}  // namespace kraft
