// Entry: one event of a run, with its time, its cause, its duration and its description. Measures::events holds all
// events of a run, and sim/observe/narrative derives the timeline from them.
//
// An interval is dated at its start, with the exceptions that start_of() lists.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/observe/measure/kinds.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

/// How the timeline presents an event. Analysis counts the event regardless, unless it is only announced.
struct Visibility {
  enum class State : std::uint8_t {
    kShown,
    kAnnounced,  // shown, but due after the end of the run, so it did not occur
    kHidden,
    kFolded,
  };
  State state = State::kShown;
  std::optional<std::size_t> into{};  // only for kFolded: the index of the shown event that represents it

  [[nodiscard]] bool is_shown() const { return state == State::kShown || state == State::kAnnounced; }
  [[nodiscard]] bool has_occurred() const { return state != State::kAnnounced; }
};
[[nodiscard]] std::string line(Visibility::State state);  // "folded": the name in saved results

/// Indexes of other entries refer to the list that holds the entry: the events or the timeline.
struct Entry {
  Time at{};
  Kind kind{};
  std::vector<NodeId> nodes{};              // that it is about; ascending
  std::string text{};                       // "controller 3 is the active controller"
  std::optional<std::size_t> cause{};       // the index of the initiating entry; none if unknown
  std::optional<Duration> duration{};       // where it has one
  std::vector<cluster::Reason> reasons{};   // the timeouts and errors behind it, most significant first
  bool open = false;                        // it had not ended when the run did: `duration` is a lower bound
  std::optional<std::int32_t> client{};     // of a producer or consumer outage: index into Data::clients
  std::optional<std::int64_t> count{};      // partitions, sessions, records, exits, failed changes or restarted nodes
  std::optional<std::int64_t> total{};      // how many there were; never less than `count`
  std::vector<std::size_t> faults{};        // its recorded causes in Measures::faults, the initiating one first
  std::vector<std::size_t> obstructions{};  // the indexes of the entries that show its direct causes
  std::optional<std::size_t> planned{};     // index into Scenario::faults, or into the steps of a migration
  Visibility visibility{};
};

/// When it began. A stop, a reassignment, a new ensemble leader and returning brokers are reported at their end.
[[nodiscard]] Time start_of(const Entry& entry);

/// The restart of node `count` of `total` by a rolling restart.
[[nodiscard]] inline bool is_roll_step(const Entry& entry) { return entry.kind == Kind::kFault && entry.total; }

/// A clean shutdown that ends with SIGKILL. Only such a one has a count.
[[nodiscard]] inline bool is_kill(const Entry& entry) { return entry.kind == Kind::kStopped && entry.count; }

/// The sums and maxima of some entries.
struct Tally {
  std::int64_t entries = 0;
  std::int64_t count = 0;
  std::vector<NodeId> nodes{};       // ascending
  std::set<std::string> settings{};  // the keys, or else the errors, of their reasons
  const Entry* longest = nullptr;
  const Entry* largest = nullptr;

  [[nodiscard]] explicit operator bool() const { return entries > 0; }
  [[nodiscard]] Duration length() const { return longest->duration.value_or(Duration{}); }
};
/// Of the events of a kind that occurred. `open` and `client` restrict it further, if they are given.
[[nodiscard]] Tally tally(const std::vector<Entry>& entries, Kind kind, std::optional<bool> open = {},
                          std::optional<std::int32_t> client = {});

/// Somebody was the active controller.
struct Term {
  NodeId controller;
  Time from{};
  std::optional<Time> to;  // none: it was until the end
};

using cluster::about;
using cluster::grouped;

}  // namespace kraftsim::measure
