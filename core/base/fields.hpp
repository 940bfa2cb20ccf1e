// for_each_field: the members of a plain struct, one after the other, so that what is done with all of them (a text, a
// fingerprint) needs no second list of them, which would lack the next one.
//
// The compiler counts the members: an aggregate can be made of as many values as it has. A type that is no aggregate,
// or of which only some members count, lists them in `fields()`. It must not know what for.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>

namespace kraft {

/// Takes the place of any member where members are counted; never made.
struct AnyMember {
  template <class T>
  operator T() const;  // NOLINT: it has to be implicit
};

template <class T, class... Members>
[[nodiscard]] consteval std::size_t count_members() {
  if constexpr (requires { T{Members{}..., AnyMember{}}; }) {
    return count_members<T, Members..., AnyMember>();
  } else {
    return sizeof...(Members);
  }
}

template <class T>
concept NamesItsFields = requires(const T& value) { value.fields(); };
template <class T>
concept HasFields = NamesItsFields<T> || std::is_aggregate_v<T>;

/// Calls `f` with each member of `value`, in the order of their declaration.
template <HasFields T, class F>
[[gnu::always_inline]] constexpr void for_each_field(const T& value, F&& f) {
  if constexpr (NamesItsFields<T>) {
    std::apply([&](const auto&... field) { (f(field), ...); }, value.fields());
  } else {
    constexpr std::size_t kMembers = count_members<T>();
    static_assert(kMembers <= 11, "one more line below");
    if constexpr (kMembers == 1) {
      const auto& [a] = value;
      f(a);
    } else if constexpr (kMembers == 2) {
      const auto& [a, b] = value;
      f(a), f(b);
    } else if constexpr (kMembers == 3) {
      const auto& [a, b, c] = value;
      f(a), f(b), f(c);
    } else if constexpr (kMembers == 4) {
      const auto& [a, b, c, d] = value;
      f(a), f(b), f(c), f(d);
    } else if constexpr (kMembers == 5) {
      const auto& [a, b, c, d, e] = value;
      f(a), f(b), f(c), f(d), f(e);
    } else if constexpr (kMembers == 6) {
      const auto& [a, b, c, d, e, g] = value;
      f(a), f(b), f(c), f(d), f(e), f(g);
    } else if constexpr (kMembers == 7) {
      const auto& [a, b, c, d, e, g, h] = value;
      f(a), f(b), f(c), f(d), f(e), f(g), f(h);
    } else if constexpr (kMembers == 8) {
      const auto& [a, b, c, d, e, g, h, i] = value;
      f(a), f(b), f(c), f(d), f(e), f(g), f(h), f(i);
    } else if constexpr (kMembers == 9) {
      const auto& [a, b, c, d, e, g, h, i, j] = value;
      f(a), f(b), f(c), f(d), f(e), f(g), f(h), f(i), f(j);
    } else if constexpr (kMembers == 10) {
      const auto& [a, b, c, d, e, g, h, i, j, k] = value;
      f(a), f(b), f(c), f(d), f(e), f(g), f(h), f(i), f(j), f(k);
    } else if constexpr (kMembers == 11) {
      const auto& [a, b, c, d, e, g, h, i, j, k, l] = value;
      f(a), f(b), f(c), f(d), f(e), f(g), f(h), f(i), f(j), f(k), f(l);
    }
  }
}

}  // namespace kraft
