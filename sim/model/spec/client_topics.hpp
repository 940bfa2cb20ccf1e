// The initial topics that producers and consumers use.
// They follow from the specification alone, so the reader and the data plane agree on them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// It refers to a specification, which must outlive it.
struct InitialTopic {
  std::int32_t number = 0;  // in the scenario's order
  std::string name{};
  const TopicSpec* group = nullptr;
};

/// Those that the scenario does not delete, in its order.
[[nodiscard]] std::vector<InitialTopic> lasting_topics(const ClusterSpec& spec);

/// Clients that name no topics use all except Kafka's internal ones.
[[nodiscard]] bool uses(const DataClients& clients, const InitialTopic& topic);

/// The number that the clients use of the partitions of these topics.
[[nodiscard]] std::int32_t partitions_of(const DataClients& clients, const std::vector<InitialTopic>& topics);

/// Limits DataClients::partitions to those of their topics, and removes the clients that have none.
void count_client_partitions(ClusterSpec& spec);

}  // namespace kraftsim::cluster
