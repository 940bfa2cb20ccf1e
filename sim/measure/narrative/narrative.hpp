// Narrative: the entries of the event narrative while they are being written.
// Each takes its causes from the recorded episodes. Entries of one kind must be added in order of time.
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
  Narrative(const Chronicle& chronicle, const Facts& facts, Time began, const Measures& measures)
      : seen_(chronicle), facts_(facts), began_(began), measures_(measures) {}

  [[nodiscard]] const Chronicle& seen() const { return seen_; }
  [[nodiscard]] const Facts& facts() const { return facts_; }
  [[nodiscard]] const Measures& measures() const { return measures_; }
  [[nodiscard]] Time began() const { return began_; }
  [[nodiscard]] std::string names(const std::vector<NodeId>& nodes) const;
  [[nodiscard]] std::string name(NodeId node) const;

  [[nodiscard]] const CauseTracker& causes() const { return facts_.causes; }
  [[nodiscard]] const Episodes& episodes() const { return facts_.causes.episodes(); }

  /// The entry shows the episodes of its kind and nodes from its time to `until`.
  std::size_t add(Entry entry, Time until = {});
  /// `origin` holds episodes of the entry's kind, which it shows, or else its causes.
  std::size_t add(Entry entry, Causes origin);
  [[nodiscard]] const Entry& entry(std::size_t index) const { return entries_[index]; }
  /// The last entry of a kind within an interval, both ends inclusive.
  [[nodiscard]] std::optional<std::size_t> last_of(Kind kind, Time from, Time to) const;
  /// A request that is sent just before a fault waits because of it. Such a wait is listed after the fault.
  [[nodiscard]] Time not_before(const Causes& causes, Time at) const;

 protected:
  std::vector<Entry> in_order();

  const Chronicle& seen_;
  const Facts& facts_;
  Time began_;
  const Measures& measures_;
  std::vector<Entry> entries_;
  std::array<std::vector<std::size_t>, kKinds> made_;  // places in entries_

 private:
  void link_causes();

  std::vector<Causes> origins_;  // by entry
};

}  // namespace kraftsim::measure
