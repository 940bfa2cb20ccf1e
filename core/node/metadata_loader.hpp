// MetadataLoader: keeps the image of what is committed (Kafka's class of that name, with its SnapshotGenerator). What a
// controller and a broker have in common; on a broker it is a thread of its own.
//
// It applies each committed batch, loads a snapshot where the log no longer reaches back, and makes one when that is
// due. On a broker it also reports the replicas that need a log directory. It must not know what anybody does
// with the image.
#pragma once

#include <optional>

#include "core/metadata/apply_cache.hpp"
#include "core/metadata/image.hpp"
#include "core/node/raft_news.hpp"
#include "core/node/snapshot_generator.hpp"
#include "core/node/step.hpp"

namespace kraft::node {

class MetadataLoader {
 public:
  /// `broker`: whose partitions it looks after; a controller has none.
  MetadataLoader(const SnapshotConfig& snapshots, Time now, std::optional<NodeId> broker = std::nullopt)
      : broker_(broker), image_(share<metadata::Image>()), generator_(snapshots, now) {}

  /// Adds to the work done, and hands a new snapshot to Raft, which keeps it.
  void step(Time now, const RaftNews& news, metadata::ApplyCache& cache, Effects& effects);
  void reschedule(Time now, const NextRun& next_run) { generator_.reschedule(now, next_run); }

  /// Everything committed that it was told of.
  [[nodiscard]] const Ref<metadata::Image>& image() const { return image_; }

 private:
  void make_snapshot(Time now, metadata::ApplyCache& cache, Effects& effects);
  void find_placed(const RaftNews& news, Effects& effects) const;

  std::optional<NodeId> broker_;
  Ref<metadata::Image> image_;
  Time last_append_time_{};  // of the last batch in the image, on its leader's clock
  raft::VoterHistory::Entry quorum_;  // as of the image's end
  SnapshotGenerator generator_;
};

}  // namespace kraft::node
