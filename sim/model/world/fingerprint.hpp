// Fingerprint: 64 bits that stand for everything in a plain value, for a run's digest.
//
// It follows members, lists and references by itself, so that no two messages that differ are one event to the digest.
// An exclusive or, a rotation and a product for each number: it is taken of every message of a run, and the digest
// mixes it well. It must not know what it is shown.
#pragma once

#include <bit>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <tuple>
#include <type_traits>
#include <utility>

#include "core/base/fields.hpp"
#include "core/base/strong.hpp"
#include "core/base/variant.hpp"

namespace kraftsim::engine {

/// To be specialised where not all members count: `static auto of(const T&)` gives those that do, as a tuple.
template <class T>
struct Essence {};

class Fingerprint {
 public:
  template <class T>
  Fingerprint& add(const T& value) {
    state_ = mix(state_, value);
    return *this;
  }
  [[nodiscard]] std::uint64_t value() const { return state_; }

 private:
  // The state is passed and returned by value, so that it stays in a register throughout a message.
  template <class T>
  static std::uint64_t mix(std::uint64_t state, const T& value) {
    if constexpr (std::integral<T> || std::is_enum_v<T>) {
      return std::rotl(state ^ static_cast<std::uint64_t>(value), 27) * 0x9e3779b97f4a7c15U;
    } else if constexpr (std::floating_point<T>) {
      return mix(state, std::bit_cast<std::uint64_t>(value));
    } else if constexpr (requires { value.begin(); }) {
      state = mix(state, value.size());
      for (const auto& item : value) state = mix(state, item);
      return state;
    } else if constexpr (requires { *value; }) {
      return value ? mix(state, *value) : mix(state, kMissing);
    } else if constexpr (requires { std::remove_cvref_t<decltype(value)>::kTypes; }) {
      state = mix(state, value.index());
      return visit([state](const auto& held) -> std::uint64_t { return mix(state, held); }, value);
    } else {
      return mix_parts(state, value);
    }
  }
  template <class Tag, class Rep, bool kSteps>
  static std::uint64_t mix_parts(std::uint64_t state, kraft::Strong<Tag, Rep, kSteps> number) {
    return mix(state, number.value());
  }
  template <class Rep, class Period>
  static std::uint64_t mix_parts(std::uint64_t state, std::chrono::duration<Rep, Period> time) {
    return mix(state, time.count());
  }
  template <class First, class Second>
  static std::uint64_t mix_parts(std::uint64_t state, const std::pair<First, Second>& both) {
    return mix(mix(state, both.first), both.second);
  }
  template <class T>
  static std::uint64_t mix_parts(std::uint64_t state, const T& value) {
    if constexpr (requires { Essence<T>::of(value); }) {
      std::apply([&state](const auto&... part) { ((state = mix(state, part)), ...); }, Essence<T>::of(value));
    } else {
      kraft::for_each_field(value, [&state](const auto& field) { state = mix(state, field); });
    }
    return state;
  }

  static constexpr std::uint64_t kMissing = 0xa0761d6478bd642fU;  // a number that nothing is likely to have
  std::uint64_t state_ = 0x243f6a8885a308d3U;
};

/// Of one value.
template <class T>
[[nodiscard]] std::uint64_t fingerprint(const T& value) {
  return Fingerprint().add(value).value();
}

}  // namespace kraftsim::engine
