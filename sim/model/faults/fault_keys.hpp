// What every fault is declared with: whom it strikes, how long it lasts, its card and its keys.
//
// A fault names its keys once, each with the member that holds its value. Whoever needs them goes over that one list:
// the reader of scenarios, their schema, the way back to text, and whoever looks for roles or for the length.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "sim/model/faults/fault_traits.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/model/world/quantiles.hpp"

namespace kraftsim::cluster {

using kraft::Duration;
using kraft::Time;

struct NodeChange;

/// The nodes that a fault applies to: one target or several.
struct Targets {
  std::vector<Target> targets;

  Targets() = default;
  Targets(Target target) : targets{std::move(target)} {}
  Targets(std::vector<Target> several) : targets(std::move(several)) {}
  friend bool operator==(const Targets&, const Targets&) = default;
};
[[nodiscard]] inline std::string line(const Targets& whom) { return line(whom.targets); }

/// A length, fixed or drawn when the fault strikes.
struct Span {
  engine::Quantiles length;

  Span() = default;
  template <class Rep, class Period>
  Span(std::chrono::duration<Rep, Period> fixed)
      : length(fixed == fixed.zero() ? engine::Quantiles() : engine::Quantiles(fixed)) {}
  Span(engine::Quantiles drawn) : length(std::move(drawn)) {}

  /// Of one that is not left to chance; zero if there is none.
  [[nodiscard]] Duration fixed() const;
  friend bool operator==(const Span&, const Span&) = default;
};

/// A random duration in whole milliseconds, for a key of a generated fault.
[[nodiscard]] inline Duration random_milliseconds(kraft::Rng& rng, Duration low, Duration high) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(rng.between(low, high));
}

/// The description of a fault type in `kraftsim list faults`, the schema and scenarios/README.md.
struct FaultInfo {
  std::string_view name;     // in a scenario
  std::string_view what;     // what happens
  std::string_view example;  // its keys with values, as JSON
};

/// A key of a fault's object in a scenario.
struct Key {
  std::string_view name;
  std::string_view what;
  bool required = false;
  std::int64_t min = 0;  // of a number, or of a duration in nanoseconds
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  bool accepts_clients = false;  // of targets that are the ends of links
  bool defaults_to_first = true;  // of words
};
inline constexpr Key kNode{.name = "node", .what = "The target nodes.", .required = true};
inline constexpr Key kFor{.name = "for", .what = "Duration of the fault.", .required = true};
inline constexpr Key kForOrToTheEnd{.name = "for", .what = "Duration of the fault. By default it lasts until the end "
                                                           "of the run."};
inline constexpr Key kRestartAfter{.name = "restart_after",
                                   .what = "Delay before the process is restarted. By default only a supervisor "
                                           "restarts it."};

/// Goes over a fault's keys and the members that hold their values. Who does so overrides what concerns it. A value is
/// at its default, and not worth writing, if it is empty, zero or the first of its words.
class Keys {
 public:
  virtual void targets(const Key&, std::vector<Target>&) {}
  virtual void groups(const Key&, std::vector<std::vector<Target>>&) {}
  virtual void span(const Key&, Span&) {}
  virtual void duration(const Key&, Duration&) {}
  virtual void latency(const Key&, engine::Quantiles&) {}
  virtual void rate(const Key&, std::int64_t& /*bytes_per_s*/) {}
  virtual void share(const Key&, std::uint32_t& /*millionths*/) {}
  virtual void flag(const Key&, bool&) {}
  virtual void number(const Key&, std::optional<std::int64_t>&) {}
  virtual void offsets(const Key&, std::vector<std::int64_t>&) {}
  virtual void settings(const Key&, ConfigValues&) {}
  /// A Kafka release, such as "3.9" or "3.9.2".
  virtual void release(const Key&, std::string&) {}
  /// A level of metadata.version, such as "3.9" or "3.9-IV0".
  virtual void metadata_version(const Key&, std::string&) {}
  /// A value of controller.quorum.voters.
  virtual void voters(const Key&, std::optional<std::string>&) {}
  /// After its keys, for the rules that join them.
  virtual void node_change(const NodeChange&) {}
  /// One of some words, by its place among them.
  virtual void word(const Key&, const std::vector<std::string_view>&, std::optional<std::size_t>&) {}
  /// Exactly one of these keys must be there.
  virtual void one_of(const std::vector<std::string_view>&) {}

  /// The same for a number that is zero if it is not stated.
  void number(const Key& key, std::int32_t& value) {
    std::optional<std::int64_t> stated;
    if (value != 0) stated = value;
    number(key, stated);
    value = static_cast<std::int32_t>(stated.value_or(0));
  }
  /// The same for an enumeration.
  template <class Enum>
  struct Word {
    std::string_view name;
    Enum value;
  };
  template <class Enum>
  void word(const Key& key, const std::vector<Word<Enum>>& words, Enum& value) {
    std::optional<Enum> stated = value;
    word(key, words, stated);
    value = *stated;
  }
  template <class Enum>
  void word(const Key& key, const std::vector<Word<Enum>>& words, std::optional<Enum>& value) {
    std::vector<std::string_view> names;
    std::optional<std::size_t> which;
    for (const Word<Enum>& each : words) {
      if (each.value == value) which = names.size();
      names.push_back(each.name);
    }
    word(key, names, which);
    if (which) value = words[*which].value;
  }

 protected:
  ~Keys() = default;
};

/// What is wrong with a fault although each of its keys is right by itself.
struct ValidationError {
  std::string_view key;            // where; empty: the fault as a whole
  std::string what;
  std::optional<std::size_t> item{};  // of the key's list
};

}  // namespace kraftsim::cluster
