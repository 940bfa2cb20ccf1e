// Narrative: the entries of the event narrative while they are being written, and the search for an entry's cause.
// Entries of one kind must be added in order of time, and causes before their effects.
#pragma once

#include <array>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/narrative/chronicle.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::measure {

using support::plural;

/// Sorted, without duplicates.
[[nodiscard]] std::vector<NodeId> ascending(std::vector<NodeId> nodes);
[[nodiscard]] bool share_a_node(const std::vector<NodeId>& a, const std::vector<NodeId>& b);
/// The duration of an interval that was open at the end: "until the end (at least 49.9 s)".
[[nodiscard]] std::string until_the_end(const Chronicle& seen, Duration so_far);
[[nodiscard]] std::string until_the_end(bool cut_short, Duration so_far);
/// "5 topics with 10 partitions"
[[nodiscard]] std::string topics_text(std::int64_t topics, std::int64_t partitions);
/// What a controller does with a broker that it no longer hears from. Under ZooKeeper there is no fencing.
[[nodiscard]] std::string_view out_of_service(cluster::Coordination coordination);

class Narrative {
 public:
  using Cause = std::optional<std::size_t>;
  /// Whom an effect befell, and those on whom they depend. Neither: it may come from anybody.
  struct Victims {
    std::vector<NodeId> nodes{};
    std::vector<NodeId> others{};
  };

  Narrative(const Chronicle& chronicle, const Facts& facts, Time began, const Measures& measures)
      : seen_(chronicle), facts_(facts), began_(began), measures_(measures) {}

  [[nodiscard]] const Chronicle& seen() const { return seen_; }
  [[nodiscard]] const Facts& facts() const { return facts_; }
  [[nodiscard]] const Measures& measures() const { return measures_; }
  [[nodiscard]] Time began() const { return began_; }
  [[nodiscard]] std::string names(const std::vector<NodeId>& nodes) const;
  [[nodiscard]] std::string name(NodeId node) const;

  std::size_t add(Entry entry);
  [[nodiscard]] const Entry& entry(std::size_t index) const { return entries_[index]; }
  /// The last entry of a kind within an interval, both ends inclusive.
  [[nodiscard]] Cause last_of(Kind kind, Time from, Time to) const;

  /// Of the entries of these kinds that can have led to something at `at` the nearest, and of these the latest. To look
  /// for faults is to look for an operator's acts, too. What was over long before is no cause, but a fault without an
  /// end still strikes its nodes.
  [[nodiscard]] Cause cause(Time at, const Victims& victims, std::initializer_list<Kind> kinds) const;
  /// A controller depends on the others that vote, or on ZooKeeper's servers.
  [[nodiscard]] Victims with_quorum(const std::optional<NodeId>& controller) const;
  /// Brokers depend on the controller, and on whom that does.
  [[nodiscard]] Victims with_controller(const std::vector<NodeId>& brokers, Time at) const;
  /// Partitions depend on the brokers, and on who says which of them leads.
  [[nodiscard]] Victims partitions_at(Time at) const;
  /// When a record or an answer would have come, is known only as exactly as they come. No effect is told before its
  /// cause.
  [[nodiscard]] Time after_its_cause(Time at) const;

 protected:
  std::vector<Entry> in_order();

  const Chronicle& seen_;
  const Facts& facts_;
  Time began_;
  const Measures& measures_;
  std::vector<Entry> entries_;
  std::array<std::vector<std::size_t>, kKinds> made_;  // places in entries_

 private:
  [[nodiscard]] std::optional<NodeId> active_at(Time at) const;
};

}  // namespace kraftsim::measure
