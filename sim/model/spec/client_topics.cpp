// The internal topics are those of org.apache.kafka.common.internals.Topic.isInternal.
#include "sim/model/spec/client_topics.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <string_view>

namespace kraftsim::cluster {

std::vector<InitialTopic> lasting_topics(const ClusterSpec& spec) {
  std::vector<InitialTopic> topics;
  std::int32_t number = 0;
  for (std::size_t group = 0; group < spec.topics.size(); ++group) {
    for (std::int32_t i = 0; i < spec.topics[group].count; ++i, ++number) {
      std::string name = initial_topic_name(spec, group, i);
      if (!spec.workload.deletes(name)) topics.push_back({number, std::move(name), &spec.topics[group]});
    }
  }
  return topics;
}

bool uses(const DataClients& clients, const InitialTopic& topic) {
  constexpr std::array<std::string_view, 3> kInternal{kOffsetsTopic, "__transaction_state", "__share_group_state"};
  if (clients.topics.empty()) return std::ranges::count(kInternal, topic.name) == 0;
  return std::ranges::count(clients.topics, topic.name) > 0;
}

std::int32_t partitions_of(const DataClients& clients, const std::vector<InitialTopic>& topics) {
  std::int64_t partitions = 0;
  for (const InitialTopic& topic : topics) partitions += uses(clients, topic) ? topic.group->partitions : 0;
  const std::int64_t most = clients.is_sampled ? std::numeric_limits<std::int32_t>::max() : clients.partitions;
  return static_cast<std::int32_t>(std::min(partitions, most));
}

void count_client_partitions(ClusterSpec& spec) {
  if (spec.workload.data_clients.empty()) return;
  const std::vector<InitialTopic> topics = lasting_topics(spec);
  for (DataClients& clients : spec.workload.data_clients) clients.partitions = partitions_of(clients, topics);
  std::erase_if(spec.workload.data_clients, [](const DataClients& clients) { return clients.partitions == 0; });
}

}  // namespace kraftsim::cluster
