// Changes are read from the difference between two images, so their cost is proportional to that difference.
#include "sim/model/kraft/partition_feed.hpp"

#include <algorithm>
#include <boost/dynamic_bitset.hpp>
#include <iterator>
#include <span>
#include <string_view>

#include "core/metadata/partition_change.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/world/fingerprint.hpp"

namespace kraftsim::kraft_host {
namespace {

namespace metadata = kraft::metadata;
using kraft::NodeId;

/// An ISR expansion and a clean election can commit together. Returns the state between them, without which the new
/// leader would seem to come from outside the ISR.
std::optional<metadata::Partition> expansion_before_election(const metadata::Partition& before,
                                                             const metadata::Partition& after) {
  const bool had_leader = before.leader != kraft::records::kNoLeader;
  if (!had_leader || after.leader == before.leader || after.is_recovering) return std::nullopt;
  const auto is_new = [&](NodeId member) {
    return !metadata::contains(before.isr, member) && !metadata::contains(before.eligible_leader_replicas, member);
  };
  if (std::ranges::none_of(after.isr, is_new)) return std::nullopt;
  metadata::Partition between = before;
  std::ranges::copy_if(after.isr, std::back_inserter(between.isr), is_new);
  return between;
}

bool changes_min_insync(const metadata::Image& before, const metadata::Image& after) {
  const auto value_in = [](const auto* configs) {
    const std::string* const value = configs == nullptr ? nullptr : configs->find(keys::kMinInsyncReplicas.name);
    return value == nullptr ? std::string_view() : std::string_view(*value);
  };
  bool changes = false;
  before.settings.configs.diff(after.settings.configs, [&](const auto& resource, const auto* was, const auto* is) {
    const bool is_created_or_deleted =
        resource.type == metadata::ResourceType::kTopic &&
        before.topics_by_name.contains(resource.name) != after.topics_by_name.contains(resource.name);
    changes = changes || (value_in(was) != value_in(is) && !is_created_or_deleted);
  });
  return changes;
}

std::int32_t min_insync(const metadata::Image& image, const kraft::TopicId& topic) {
  return image.topics.contains(topic) ? metadata::rules_of(image, topic, {.min_isr = 0}).min_isr : 0;
}

}  // namespace

PartitionFeed::PartitionFeed(const cluster::ClusterSpec& spec)
    : last_broker_(cluster::broker_id(static_cast<std::int32_t>(spec.brokers.size()))),
      has_several_log_dirs_(std::ranges::any_of(spec.brokers, [](const auto& broker) { return broker.log_dirs > 1; })),
      is_enabled_(spec.coordination != cluster::Coordination::kMigration) {}

void PartitionFeed::enable(bool is_enabled) {
  if (std::exchange(is_enabled_, is_enabled) == is_enabled) return;
  image_ = kraft::share<Image>();
  replaces_all_ = true;
}

metadata::TopicPartition PartitionFeed::id_of(data::Place place) const {
  const auto topic = static_cast<std::size_t>(place.topic);
  return {topic < ids_.size() ? ids_[topic] : kraft::TopicId{}, kraft::PartitionId(place.partition)};
}

data::PartitionState PartitionFeed::placement(const metadata::Partition& partition) const {
  data::PartitionState state{.replicas = partition.replicas,
                             .isr = partition.isr,
                             .now = {.leader = partition.leader, .epoch = partition.leader_epoch},
                             .version = partition.partition_epoch.value()};
  // A workload can register brokers that have no process.
  const auto is_imaginary = [&](NodeId broker) { return broker > last_broker_ || !cluster::is_broker(broker); };
  for (data::Brokers* const brokers : {&state.replicas, &state.isr}) {
    brokers->erase(std::remove_if(brokers->begin(), brokers->end(), is_imaginary), brokers->end());
  }
  if (is_imaginary(state.now.leader)) state.now.leader = data::kNobody;
  if (!has_several_log_dirs_) return state;
  engine::Fingerprint print;
  for (const NodeId replica : partition.replicas) {
    const kraft::DirectoryId directory = partition.directory_of(replica);
    print.add(directory.high).add(directory.low);
  }
  state.directories = print.value();
  return state;
}

void PartitionFeed::advance(world::World& world, data::DataPlane& data, NodeId controller,
                            const kraft::Ref<Image>& image) {
  if (!is_enabled_ || image == image_) return;
  data::PartitionUpdates expansions;
  data::PartitionUpdates updates;
  updates.is_complete = std::exchange(replaces_all_, false);
  updates.is_reconfigured = changes_min_insync(*image_, *image);
  image_->topics.diff(image->topics, [&](const kraft::TopicId& id, const auto* before, const auto* after) {
    const std::int32_t topic = data.topic((after == nullptr ? before : after)->name);
    if (after == nullptr) return updates.deleted_topics.push_back(topic);
    if (topic >= std::ssize(ids_)) ids_.resize(static_cast<std::size_t>(topic) + 1);
    ids_[static_cast<std::size_t>(topic)] = id;
    const auto add = [&](kraft::PartitionId index, const auto* was, const auto* is) {
      if (is == nullptr) return;
      const data::Place place{topic, index.value()};
      const auto between = was == nullptr ? std::nullopt : expansion_before_election(*was, *is);
      if (between) expansions.add(place, placement(*between));
      updates.add(place, placement(*is));
    };
    (before == nullptr ? decltype(after->partitions){} : before->partitions).diff(after->partitions, add);
  });
  image_ = image;
  sampled_ = {};  // a name may now be that of another topic
  if (updates.empty()) return;
  const auto of_topic = [&](std::int32_t topic) { return min_insync(*image, id_of({.topic = topic}).topic_id); };
  if (!expansions.empty()) data.decided(world, controller, expansions, of_topic);
  data.decided(world, controller, updates, of_topic);
  // Offsets are used again after a loss of metadata.
  while (!changes_until_.empty() && changes_until_.back().first >= image->end_offset) changes_until_.pop_back();
  changes_until_.emplace_back(image->end_offset, data.classes().changes().size());
}

std::optional<data::PartitionState> PartitionFeed::state_in(const Image& image, data::Place place) {
  const metadata::TopicPartition id = id_of(place);
  const metadata::Partition* const partition = image.partition(id);
  if (partition == nullptr) return std::nullopt;
  data::PartitionState state = placement(*partition);
  min_insync_.resize(ids_.size());
  KnownMinInsync& known = min_insync_[static_cast<std::size_t>(place.topic)];
  if (known.history != image.history) known = {.history = image.history, .value = min_insync(image, id.topic_id)};
  state.min_insync = known.value;
  for (const NodeId replica : state.replicas) {
    if (!image.can_serve(*partition, replica)) continue;
    state.active.push_back(replica);
    state.registrations.emplace_back(replica, image.brokers.find(replica)->epoch);
  }
  return state;
}

template <class HasChanged>
data::News PartitionFeed::read(const data::DataPlane& data, NodeId broker, const Image& image, HasChanged has_changed,
                               bool reads_whole_sample) {
  const auto later =
      std::ranges::upper_bound(changes_until_, image.end_offset, {}, &decltype(changes_until_)::value_type::first);
  readers_[broker] = {.changes = later == changes_until_.begin() ? 0 : std::prev(later)->second,
                      .brokers = image.brokers};
  data::News news;
  const auto add = [&](data::PartitionIndex index, const std::optional<data::PartitionState>& state) {
    if (state && data.is_news(broker, index, *state)) news.emplace_back(index, *state);
  };
  const std::vector<data::Place>& places = data.partitions();
  if (std::exchange(sampled_.history, image.history) != image.history) sampled_.states.clear();
  sampled_.states.resize(places.size());
  for (std::size_t index = 0; index < places.size(); ++index) {
    const data::ClassId id = data.classes().class_of(places[index]);
    if (!reads_whole_sample && (id == data::kNoClass || !has_changed(id))) continue;
    std::optional<data::PartitionState>& state = sampled_.states[index];
    if (!state) state = state_in(image, places[index]);
    add(data::PartitionIndex(static_cast<std::int32_t>(index)), state);
  }
  for (const data::ClassId id : data.classes_on(broker)) {
    if (!has_changed(id) || !data.concerns(broker, id)) continue;
    add(data.index_of(id), state_in(image, data.place_of(data.index_of(id))));
  }
  return news;
}

data::News PartitionFeed::read_all(const data::DataPlane& data, NodeId broker, const Image& image) {
  if (!data.has_begun()) return {};
  return read(data, broker, image, [](data::ClassId) { return true; }, /*reads_whole_sample=*/true);
}

data::News PartitionFeed::read_changes(const data::DataPlane& data, NodeId broker, const Image& image) {
  if (!data.has_begun()) return {};
  const Reader& reader = readers_[broker];
  const std::vector<data::ClassId>& changes = data.classes().changes();
  std::vector<NodeId> registered;
  reader.brokers.diff(image.brokers, [&](NodeId id, const auto*, const auto*) { registered.push_back(id); });
  if (reader.changes == changes.size() && registered.empty()) return {};
  boost::dynamic_bitset<> classes(static_cast<std::size_t>(data.classes().end()));
  bool reads_whole_sample = changes.size() - reader.changes > data.partitions().size();  // which is then quicker
  for (const data::ClassId id : std::span(changes).subspan(reader.changes)) {
    classes.set(static_cast<std::size_t>(id));
    // The members of a class that has merged are in another one now.
    reads_whole_sample = reads_whole_sample || data.classes().members(id).empty();
  }
  const auto is_registered = [&](NodeId replica) { return std::ranges::binary_search(registered, replica); };
  const auto has_changed = [&](data::ClassId id) {
    return classes.test(static_cast<std::size_t>(id)) ||
           (!registered.empty() && std::ranges::any_of(data.classes().key(id).replicas, is_registered));
  };
  return read(data, broker, image, has_changed, reads_whole_sample);
}

}  // namespace kraftsim::kraft_host
