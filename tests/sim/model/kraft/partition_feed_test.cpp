// What brokers' replicas hear of the metadata log.
#include "sim/model/kraft/partition_feed.hpp"

#include <doctest/doctest.h>

#include "core/metadata/apply.hpp"
#include "sim/model/kraft/clients.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::kraft_host {

namespace metadata = kraft::metadata;
namespace records = kraft::records;
using kraft::NodeId;

TEST_CASE("min.insync.replicas moves the topics that it is for to other classes") {
  cluster::ClusterSpec spec;
  spec.brokers = {{.id = NodeId(101)}};
  spec.topics = {{.count = 2}};
  world::World world(world::WorldOptions{});
  world.add_node(NodeId(101), {});
  data::DataPlane data(spec);
  PartitionFeed feed(spec);
  auto image = kraft::share<metadata::Image>();

  const auto least_after = [&](records::MetadataRecords news) {
    const auto batch = records::make_batch(image->end_offset, kraft::Epoch(1), {}, std::move(news));
    image = metadata::apply(image, *batch);
    feed.advance(world, data, NodeId(1), image);
    std::vector<std::int32_t> of_topics;
    for (std::int32_t topic = 0; topic < 2; ++topic) {
      const data::ClassId id = data.classes().class_of({.topic = topic});
      if (id != data::kNoClass) of_topics.push_back(data.classes().key(id).min_insync);
    }
    return of_topics;
  };
  const auto set = [](metadata::ResourceType type, std::string of, std::optional<std::string> value) {
    return records::MetadataRecords{records::ConfigRecord{.resource_type = static_cast<std::int8_t>(type),
                                                          .resource_name = std::move(of),
                                                          .name = keys::kMinInsyncReplicas.name,
                                                          .value = std::move(value)}};
  };
  using Least = std::vector<std::int32_t>;
  const std::string first = initial_topic_name(spec, 0, 0);
  for (std::int32_t topic = 0; topic < 2; ++topic) {
    const kraft::TopicId id{1, static_cast<std::uint64_t>(topic)};
    CHECK(least_after({records::TopicRecord{.name = initial_topic_name(spec, 0, topic), .topic_id = id},
                       records::PartitionRecord{.partition_id = kraft::PartitionId(0),
                                                .topic_id = id,
                                                .replicas = {NodeId(101)},
                                                .isr = {NodeId(101)},
                                                .leader = NodeId(101)}}) ==
          Least(static_cast<std::size_t>(topic + 1), 0));
  }
  using enum metadata::ResourceType;
  CHECK(least_after(set(kTopic, first, "3")) == Least{3, 0});
  CHECK(least_after(set(kBroker, "", "2")) == Least{3, 2});
  CHECK(least_after(set(kTopic, first, std::nullopt)) == Least{2, 2});
  CHECK(least_after(set(kTopic, "another", "3")) == Least{2, 2});
  CHECK(least_after(set(kBroker, "101", "3")) == Least{2, 2});
}

}  // namespace kraftsim::kraft_host
