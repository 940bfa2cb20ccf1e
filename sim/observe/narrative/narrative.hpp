// Narrative: renders the table of episodes as the events of a run.
// An entry shows one episode or a group, and inherits the causes. Entries of a kind are added in order of time.
#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/observe/measure/recording.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::measure {

using support::plural;

/// Sorted, without duplicates.
[[nodiscard]] std::vector<NodeId> ascending(std::vector<NodeId> nodes);
[[nodiscard]] bool share_a_node(const std::vector<NodeId>& a, const std::vector<NodeId>& b);
/// The duration of an interval that was open at the end: "until the end (at least 49.9 s)".
[[nodiscard]] std::string until_the_end(bool cut_short, Duration so_far);
/// "5 topics with 10 partitions"
[[nodiscard]] std::string topics_text(std::int64_t topics, std::int64_t partitions);
/// What a controller does with a broker that it no longer hears from. Under ZooKeeper there is no fencing.
[[nodiscard]] std::string_view out_of_service(cluster::Coordination coordination);

/// Episodes of one kind that share an entry.
struct EpisodeGroup {
  EpisodeList members{};
  Time last{};
  std::vector<NodeId> nodes{};  // ascending
  std::vector<Reason> reasons{};
  std::int64_t count = 0;  // the sum
  std::int64_t total = 0;  // the maximum

  [[nodiscard]] const Episode& first() const { return members.front(); }
  [[nodiscard]] bool has(NodeId node) const { return std::ranges::count(nodes, node) > 0; }
  [[nodiscard]] bool began_with(const Episode& next) const { return next.at - first().at <= kMergeWindow; }
  [[nodiscard]] bool is_continued_by(const Episode& next) const { return next.at - last <= kMergeWindow; }
  [[nodiscard]] bool is_continued_on_its_nodes(const Episode& next) const {
    return is_continued_by(next) && has(next.node);
  }
  void add(const Episode& episode);
};
/// In order of time. Each episode joins the latest group that accepts it.
[[nodiscard]] std::vector<EpisodeGroup> group_episodes(
    EpisodeList episodes, const std::function<bool(const EpisodeGroup&, const Episode&)>& accepts);

/// Collects the events of a run. Their times are those of the simulation's clock.
class Narrative {
 public:
  /// The recording must outlive it.
  explicit Narrative(const Recording& recording) : facts_(recording.facts), measures_(recording.measures) {}

  [[nodiscard]] const RunInputs& seen() const { return facts_.inputs; }
  [[nodiscard]] const Facts& facts() const { return facts_; }
  [[nodiscard]] const Measures& measures() const { return measures_; }
  [[nodiscard]] Time began() const { return facts_.began; }
  /// A time of the measures, which count from time 0, on the simulation's clock.
  [[nodiscard]] Time on_clock(Time measured) const { return measured + facts_.began.time_since_epoch(); }
  [[nodiscard]] std::string names(const std::vector<NodeId>& nodes) const;
  [[nodiscard]] std::string name(NodeId node) const;

  [[nodiscard]] const CauseTracker& causes() const { return facts_.causes; }
  [[nodiscard]] const Episodes& episodes() const { return facts_.causes.episodes(); }

  /// "for 3 s", or "until the end (at least 3 s)".
  [[nodiscard]] std::string lasting(Duration length, bool open) const;
  [[nodiscard]] std::string lasting(const Episode& episode) const {
    return lasting(episode.length(facts_.end), episode.is_open());
  }

  /// `origin` holds episodes of the entry's kind, which it shows, or else its causes.
  /// The result is valid until the next entry is added.
  Entry& add(Entry entry, Causes origin = {});
  Entry& show(const EpisodeGroup& group, std::string text);
  Entry& show(const Episode& episode, std::string text);
  /// With its duration.
  Entry& show_interval(const Episode& episode, std::string text);
  [[nodiscard]] const Entry& entry(std::size_t index) const { return entries_[index]; }
  /// The indexes of the entries of a kind.
  [[nodiscard]] const std::vector<std::size_t>& entries_of(Kind kind) const {
    return made_[static_cast<std::size_t>(kind)];
  }
  /// The last entry of a kind within an interval, both ends inclusive.
  [[nodiscard]] std::optional<std::size_t> last_of(Kind kind, Time from, Time to) const;
  /// A request that is sent just before a fault waits because of it. Such a wait is listed after the fault.
  [[nodiscard]] Time not_before(const Causes& causes, Time at) const;

  /// Removes the entries, and returns them in order of time with their causes linked.
  [[nodiscard]] std::vector<Entry> take_in_order();

 private:
  void link_causes();

  const Facts& facts_;
  const Measures& measures_;
  std::vector<Entry> entries_;
  std::array<std::vector<std::size_t>, kKinds> made_;  // places in entries_
  std::vector<Causes> origins_;                        // by entry
};

}  // namespace kraftsim::measure
