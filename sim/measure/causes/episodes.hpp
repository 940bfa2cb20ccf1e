// Episodes: the faults, operator actions and effects of a run, each with an id and the ids of its causes.
// The causes form an acyclic graph. An effect without a recorded cause has an unknown cause.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/measure/kinds.hpp"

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
  Causes causes{};
  std::optional<std::size_t> index{};  // among the faults (Kind::kFault) or the operator's actions (Kind::kMove)
};

class Episodes {
 public:
  /// Stands for everything that obstructs without being a fault, such as the GC pauses of a profile.
  static constexpr EpisodeId kBackground = 0;

  /// The episodes of one kind and node must be added in order of time.
  EpisodeId add(Episode episode);
  /// Adds further causes, except those that the episode has itself caused.
  void attribute(EpisodeId id, const Causes& causes);

  [[nodiscard]] const Episode& operator[](EpisodeId id) const { return episodes_[id]; }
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
};

}  // namespace kraftsim::measure
