// Views of an image and its text. Nothing here changes one. Only equality, `replicas_on` and the count of partitions in
// `line` look at everything.
#include "core/metadata/image.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <vector>

namespace kraft::metadata {
namespace {

char merged(char c) { return c == '.' ? '_' : c; }

/// The first index from `i` on at which the names differ or one of them ends. Names that are compared in a search tend
/// to share a prefix, so it takes eight characters at a time.
inline std::size_t first_difference(std::string_view a, std::string_view b, std::size_t i) {
  const std::size_t common = std::min(a.size(), b.size());
  const auto word_at = [&](std::string_view name) {
    std::uint64_t word = 0;
    std::memcpy(&word, name.data() + i, sizeof(word));
    return word;
  };
  for (; i + sizeof(std::uint64_t) <= common; i += sizeof(std::uint64_t)) {
    const std::uint64_t different = word_at(a) ^ word_at(b);
    if (different == 0) continue;
    const int bit =
        std::endian::native == std::endian::little ? std::countr_zero(different) : std::countl_zero(different);
    return i + static_cast<std::size_t>(bit) / 8;
  }
  while (i < common && a[i] == b[i]) ++i;
  return i;
}

std::vector<std::int32_t> raw(const Replicas& replicas) {
  std::vector<std::int32_t> ids;
  for (const NodeId id : replicas) ids.push_back(id.value());
  return ids;
}

}  // namespace

bool CollidingNamesAdjacent::operator()(std::string_view a, std::string_view b) const {
  const std::size_t common = std::min(a.size(), b.size());
  for (std::size_t i = first_difference(a, b, 0); i < common; i = first_difference(a, b, i + 1)) {
    if (merged(a[i]) != merged(b[i])) return merged(a[i]) < merged(b[i]);
  }
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

bool Broker::has_online(const DirectoryId& directory) const {
  if (directory == kUnassigned || directory == kMigrating) return true;
  if (directory == kLost) return false;
  return log_dirs.empty() || contains(log_dirs, directory);
}

DirectoryId Broker::default_directory() const {
  return log_dirs.empty() ? kMigrating : log_dirs.size() == 1 ? log_dirs.front() : kUnassigned;
}

DirectoryId Partition::directory_of(NodeId replica) const {
  const auto at = static_cast<std::size_t>(std::ranges::find(replicas, replica) - replicas.begin());
  return directories && at < directories->size() ? (*directories)[at] : kMigrating;
}

bool Image::is_online(const Partition& partition, NodeId replica) const {
  if (!partition.directories) return true;
  const Broker* const broker = brokers.find(replica);
  return broker != nullptr && broker->has_online(partition.directory_of(replica));
}

records::Rare<Directories> unless_unknown(const Directories& directories) {
  if (std::ranges::all_of(directories, [](const DirectoryId& id) { return id == kMigrating; })) return {};
  return directories;
}

records::Rare<Directories> Image::directories(const Partition& partition, std::span<const NodeId> replicas) const {
  const auto directory_of = [&](NodeId replica) {
    const Broker* const broker = contains(partition.replicas, replica) ? nullptr : brokers.find(replica);
    return broker == nullptr ? partition.directory_of(replica) : broker->default_directory();
  };
  if (std::ranges::all_of(replicas, [&](NodeId id) { return directory_of(id) == kMigrating; })) return {};
  Directories directories;
  directories.reserve(replicas.size());
  for (const NodeId replica : replicas) directories.push_back(directory_of(replica));
  return directories;
}

const Topic* Image::topic(std::string_view name) const {
  const TopicId* const id = topics_by_name.find(name);
  return id == nullptr ? nullptr : topics.find(*id);
}

const Partition* Image::partition(const TopicPartition& id) const {
  const Topic* const found = topics.find(id.topic_id);
  return found == nullptr ? nullptr : found->partitions.find(id.partition_id);
}

TopicPartition Image::id_of(const std::string& topic, PartitionId partition) const {
  const TopicId* const id = topics_by_name.find(topic);
  return {.topic_id = id == nullptr ? TopicId() : *id, .partition_id = partition};
}

std::vector<TopicPartition> Image::replicas_on(NodeId broker) const {
  std::vector<TopicPartition> found;
  for (const auto& [topic_id, topic] : topics) {
    for (const auto& [partition_id, partition] : topic.partitions) {
      if (contains(partition.replicas, broker)) found.push_back({topic_id, partition_id});
    }
  }
  return found;
}

std::int64_t Image::leaders_on(NodeId broker) const {
  const std::int64_t* const count = leaders.find(broker);
  return count == nullptr ? 0 : *count;
}

const std::string* Image::colliding_name(std::string_view name) const {
  // '.' sorts before '_', so the spelling with dots only is the first that can collide.
  std::string first(name);
  std::replace(first.begin(), first.end(), '_', '.');
  const auto it = topics_by_name.lower_bound(first);
  if (it == topics_by_name.end() || !std::equal(it->key.begin(), it->key.end(), name.begin(), name.end(),
                                                [](char a, char b) { return merged(a) == merged(b); })) {
    return nullptr;
  }
  return &it->key;
}

bool operator==(const Image& a, const Image& b) {
  return a.end_offset == b.end_offset && a.epoch == b.epoch && a.brokers == b.brokers && a.topics == b.topics &&
         a.features == b.features && a.settings == b.settings && a.topics_by_name == b.topics_by_name &&
         a.controllers == b.controllers && a.migration == b.migration &&
         a.leaders == b.leaders && a.leaderless == b.leaderless && a.displaced == b.displaced;
}

std::string line(const TopicPartition& partition) {
  return fmt::format("{}-{}", line(partition.topic_id), partition.partition_id.value());
}

std::string line(const Partition& partition) {
  std::string text = fmt::format("leader={} le={} pe={} replicas=({}) isr=({})", partition.leader.value(),
                                 partition.leader_epoch.value(), partition.partition_epoch.value(),
                                 fmt::join(raw(partition.replicas), ","), fmt::join(raw(partition.isr), ","));
  const auto& elr = partition.eligible_leader_replicas;
  if (!elr.empty()) text += " elr=" + kraft::line(std::vector(elr.begin(), elr.end()));
  if (partition.last_known_leader != records::kNoLeader) text += " last=" + line(partition.last_known_leader);
  if (partition.is_recovering) text += " recovering";
  if (partition.directories) {
    text += " dirs=(";
    for (const DirectoryId& id : *partition.directories) text += (text.back() == '(' ? "" : ",") + kraft::line(id);
    text += ")";
  }
  if (partition.reassignment) {
    text += " adding=" + kraft::line(partition.reassignment->adding) +
            " removing=" + kraft::line(partition.reassignment->removing);
  }
  return text;
}

std::string line(const Image& image) {
  std::size_t partitions = 0;
  for (const auto& [id, topic] : image.topics) partitions += topic.partitions.size();
  return fmt::format("end={}@{} brokers={} topics={} partitions={}", image.end_offset.value(), image.epoch.value(),
                     image.brokers.size(), image.topics.size(), partitions);
}

}  // namespace kraft::metadata
