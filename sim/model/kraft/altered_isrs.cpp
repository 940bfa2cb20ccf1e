// The response names real partitions, of which only the representatives and those of clients are simulated.
#include "sim/model/kraft/altered_isrs.hpp"

#include <map>
#include <utility>

namespace kraftsim::kraft_host {

data::News altered_isrs(const data::DataPlane& data, const PartitionFeed& feed, kraft::NodeId leader,
                        const kraft::node::AlterPartitionResponse& response) {
  const data::ReplicaManager& replicas = data.replicas(leader);
  std::multimap<kraft::metadata::TopicPartition, data::PartitionIndex> led;
  for (std::int32_t number = 0; number < data.index_of(data.classes().end()).value(); ++number) {
    const data::PartitionIndex index(number);
    if (replicas.leadership(index).leader == leader) led.emplace(feed.id_of(data.place_of(index)), index);
  }
  data::News news;
  for (const auto& topic : response.topics) {
    for (const auto& altered : topic.partitions) {
      if (altered.error_code != kraft::Error::kNone) continue;
      const auto [first, last] = led.equal_range({topic.topic_id, altered.partition_index});
      for (auto each = first; each != last; ++each) {
        data::PartitionState state = replicas.state(each->second);
        if (state.now.epoch != altered.leader_epoch) continue;
        state.isr.assign(altered.isr.begin(), altered.isr.end());
        state.version = altered.partition_epoch.value();
        news.emplace_back(each->second, std::move(state));
      }
    }
  }
  return news;
}

}  // namespace kraftsim::kraft_host
