// The scenario reader guarantees that a cluster with consumer groups has an offsets topic.
#include "sim/model/data/partitions_in_use.hpp"

#include <optional>
#include <set>

#include "core/base/check.hpp"
#include "core/base/rng.hpp"

namespace kraftsim::data {
namespace {

/// The number of the offsets topic, and its count of partitions.
Place end_of_offsets_topic(const cluster::ClusterSpec& spec) {
  std::int32_t first = 0;
  for (const cluster::TopicSpec& topics : spec.topics) {
    if (const std::optional<std::int32_t> number = topics.find(cluster::kOffsetsTopic)) {
      return {.topic = first + *number, .partition = topics.partitions};
    }
    first += topics.count;
  }
  ENSURE(false, "a consumer group needs the offsets topic");
  return {};
}

}  // namespace

PlacesInUse places_in_use(const cluster::ClusterSpec& spec, std::uint64_t seed) {
  const std::vector<Place> sampled = cluster::sampled_partitions(spec);
  std::set<Place> all(sampled.begin(), sampled.end());
  PlacesInUse places;
  for (std::int32_t client = 0; client < std::ssize(spec.workload.data_clients); ++client) {
    if (!spec.workload.data_clients[static_cast<std::size_t>(client)].is_group()) continue;
    Place place = end_of_offsets_topic(spec);
    kraft::Rng rng = kraft::Rng::stream(seed, client, "group.partition");
    place.partition = static_cast<std::int32_t>(rng.below(static_cast<std::uint64_t>(place.partition)));
    places.offsets[client] = place;
    all.insert(place);
  }
  places.all.assign(all.begin(), all.end());
  return places;
}

}  // namespace kraftsim::data
