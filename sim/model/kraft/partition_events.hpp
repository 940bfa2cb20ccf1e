// PartitionEvents derives topic counts, ISR changes and leader elections from successive images of the committed
// metadata. The cost is proportional to the difference between two images.
#pragma once

#include <optional>
#include <vector>

#include "core/metadata/image.hpp"
#include "core/raft/log.hpp"
#include "core/records/snapshot.hpp"
#include "sim/model/host/partition_fold.hpp"

namespace kraftsim::kraft_host {

class PartitionEvents {
 public:
  using Facts = cluster::PartitionFold::Facts;

  /// The changes since the previous call. `image` is the committed image of the active controller.
  [[nodiscard]] Facts advance(kraft::NodeId controller, const kraft::Ref<kraft::metadata::Image>& image);

  /// The image of the last call.
  [[nodiscard]] const kraft::Ref<kraft::metadata::Image>& committed_image() const { return image_; }
  [[nodiscard]] kraft::Epoch committed_epoch() const { return image_->epoch; }
  /// The number of committed records that are neither in this log nor in the snapshot before it.
  [[nodiscard]] std::int64_t missing_records(const kraft::raft::Log& log) const;
  /// The committed metadata that this replica lacks. Each loss is returned once.
  [[nodiscard]] std::optional<cluster::MetadataLost> take_loss(
      const kraft::raft::Log& log, const std::vector<kraft::records::SnapshotRef>& snapshots);

 private:
  kraft::Ref<kraft::metadata::Image> image_ = kraft::share<kraft::metadata::Image>();
  cluster::PartitionFold fold_;
  bool loss_reported_ = false;
};

}  // namespace kraftsim::kraft_host
