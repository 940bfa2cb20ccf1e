// PartitionFeed: passes the partitions of KRaft's metadata to the data plane, and finds what is news to each broker.
// It only translates, and never decides a leader or an ISR.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/metadata/image.hpp"
#include "sim/model/data/data_plane.hpp"

namespace kraftsim::kraft_host {

/// The classes of partitions follow the newest committed image that any node has applied, so they are never behind a
/// broker. A broker reads its own image, for the classes that have changed since the previous one.
class PartitionFeed {
 public:
  using Image = kraft::metadata::Image;

  explicit PartitionFeed(const cluster::ClusterSpec& spec);

  /// In a migration, only while KRaft owns the metadata. The next image then replaces all that the data plane knows.
  void enable(bool is_enabled);
  /// Whether this image of a broker is later than the last one that was passed on.
  [[nodiscard]] bool is_behind(const Image& image) const {
    return image.epoch >= image_->epoch && image.end_offset > image_->end_offset;
  }
  /// `controller` has committed the image.
  void advance(world::World& world, data::DataPlane& data, kraft::NodeId controller, const kraft::Ref<Image>& image);

  /// What has changed for the broker since it last read an image.
  [[nodiscard]] data::News read_changes(const data::DataPlane& data, kraft::NodeId broker, const Image& image);
  /// The partitions that clients use, and the classes of which the broker has a replica.
  [[nodiscard]] data::News read_all(const data::DataPlane& data, kraft::NodeId broker, const Image& image);
  /// No image has it if the topic is unknown.
  [[nodiscard]] kraft::metadata::TopicPartition id_of(data::Place place) const;

 private:
  /// How far a broker has read.
  struct Reader {
    std::size_t changes = 0;  // of PartitionClasses::changes
    decltype(Image::brokers) brokers{};
  };

  /// The partitions that clients use in the image that was last read. Every broker reads them, mostly in the same one.
  struct Sampled {
    std::uint64_t history = 0;                                  // of that image
    std::vector<std::optional<data::PartitionState>> states{};  // by index; none if it has not been read
  };

  /// The min.insync.replicas of a topic in the image in which it was last read.
  struct KnownMinInsync {
    std::optional<std::uint64_t> history{};
    std::int32_t value = 0;
  };

  /// Reads the classes for which `has_changed` is true, and their members that clients use, or else all of those.
  template <class HasChanged>
  [[nodiscard]] data::News read(const data::DataPlane& data, kraft::NodeId broker, const Image& image,
                                HasChanged has_changed, bool reads_whole_sample);
  /// None if the image lacks the partition.
  [[nodiscard]] std::optional<data::PartitionState> state_in(const Image& image, data::Place place);
  [[nodiscard]] data::PartitionState placement(const kraft::metadata::Partition& partition) const;

  kraft::Ref<Image> image_ = kraft::share<Image>();
  std::vector<kraft::TopicId> ids_;  // by the number of the topic
  /// The number of changes of classes that the image with each end offset includes, in ascending order.
  std::vector<std::pair<kraft::Offset, std::size_t>> changes_until_;
  std::map<kraft::NodeId, Reader> readers_;
  Sampled sampled_;
  std::vector<KnownMinInsync> min_insync_;  // by the number of the topic
  kraft::NodeId last_broker_;
  bool has_several_log_dirs_;
  bool is_enabled_;
  bool replaces_all_ = false;
};

}  // namespace kraftsim::kraft_host
