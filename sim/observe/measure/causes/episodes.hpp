// Episodes: the table of a run's faults, operator actions and effects, from which its measures and timeline derive.
// The causes form an acyclic graph. An effect without a recorded cause has an unknown cause.
#pragma once

#include <any>
#include <chrono>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/observe/measure/kinds.hpp"

namespace kraftsim::measure {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

using EpisodeId = std::size_t;
/// The initiating cause comes first. The others contributed to the effect or prolonged it.
using Causes = std::vector<EpisodeId>;

/// Appends those that are not there yet.
void merge(Causes& causes, const Causes& more);

inline constexpr NodeId kWholeCluster{-1};

struct Episode {
  Kind kind{};
  NodeId node = kWholeCluster;
  Time at{};
  std::optional<Time> to{};  // none: it is an instant, or has not ended
  Causes causes{};
  std::optional<std::size_t> index{};      // among the faults (Kind::kFault) or the operator's actions (Kind::kMove)
  std::vector<cluster::Reason> reasons{};  // the timeouts and errors that triggered it
  std::int64_t count = 0;                  // affected partitions, topics or records
  std::int64_t total = 0;                  // how many the cluster had
  std::any payload{};                      // the observed fact, or a type of payloads.hpp
  EpisodeId id = 0;

  template <class Payload> [[nodiscard]] const Payload& as() const { return std::any_cast<const Payload&>(payload); }
  template <class Payload> [[nodiscard]] Payload& as() { return std::any_cast<Payload&>(payload); }
  [[nodiscard]] bool is_open() const { return !to; }
  [[nodiscard]] Duration length(Time end) const { return to.value_or(end) - at; }
};
/// Valid until the next episode is added.
using EpisodeList = std::vector<std::reference_wrapper<const Episode>>;

/// A controller commits one change in many batches, and nodes that fail together are noticed one by one.
inline constexpr Duration kMergeWindow = std::chrono::seconds(2);

class Episodes {
 public:
  /// Stands for everything that obstructs without being a fault, such as the GC pauses of a profile.
  static constexpr EpisodeId kBackground = 0;

  /// `between` and `latest` require that the episodes of their kind and node were added in order of time.
  EpisodeId add(Episode episode);
  /// The episodes so far, and those before `at`, belong to the warm-up.
  void begin(Time at) { began_ = {episodes_.size(), at}; }
  /// Ends the node's open episode of this kind, if it has one.
  void end(Kind kind, NodeId node, Time at);
  /// Adds further causes, except those that the episode has itself caused.
  void attribute(EpisodeId id, const Causes& causes);

  [[nodiscard]] const Episode& operator[](EpisodeId id) const { return episodes_[id]; }
  [[nodiscard]] Episode& operator[](EpisodeId id) { return episodes_[id]; }
  /// Those after the warm-up, in order of their ids.
  [[nodiscard]] EpisodeList of(Kind kind) const;
  [[nodiscard]] bool is_of_warm_up(const Episode& episode) const {
    return episode.id < began_.first || episode.at < began_.second;
  }
  /// Including the warm-up.
  [[nodiscard]] EpisodeList all(std::initializer_list<Kind> kinds) const;
  /// The node's most recent episode of this kind, or null.
  [[nodiscard]] Episode* last(Kind kind, NodeId node);
  /// Whether that episode exists and has not ended.
  [[nodiscard]] bool is_open(Kind kind, NodeId node) const;
  /// In order of their ids; both ends are inclusive. Episodes of the whole cluster match any nodes.
  [[nodiscard]] Causes between(Kind kind, std::vector<NodeId> nodes, Time from, Time to) const;
  /// The last one that began by then, if any.
  [[nodiscard]] Causes latest(Kind kind, NodeId node, Time by = kraft::kNever) const;

  /// These and everything that led to them, depth first.
  [[nodiscard]] Causes ancestry(const Causes& causes) const;
  /// The faults in the ancestry, by index.
  [[nodiscard]] std::vector<std::size_t> faults(const Causes& causes) const;
  /// The fault or operator action at the end of the chain of initiating causes; null if it ends elsewhere.
  [[nodiscard]] const Episode* initiator(const Causes& causes) const;

 private:
  std::vector<Episode> episodes_{Episode{}};
  std::map<std::pair<Kind, NodeId>, Causes> by_subject_;
  std::pair<EpisodeId, Time> began_{};
};

}  // namespace kraftsim::measure
