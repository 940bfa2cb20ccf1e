// The assignment must agree with "partitions" and "replication", which the rest of the reader relies on.
#include "sim/scenario/detail/replica_assignment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "sim/model/spec/spec.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

std::vector<std::vector<kraft::NodeId>> read_assignment(const ObjectView& view, const StatedTopics& topics,
                                                        std::int32_t brokers, Problems& problems) {
  if (!topics.assignment) return {};
  const std::int32_t partitions = topics.spec.partitions;
  const std::int32_t replication = topics.spec.replication;
  std::istringstream in(*topics.assignment + ',');
  std::vector<std::vector<kraft::NodeId>> assignment;
  std::vector<kraft::NodeId> replicas;
  std::int32_t number = 0;
  char separator = 0;
  while (in >> number >> separator && number >= 1 && number <= brokers) {
    if (std::ranges::count(replicas, cluster::broker_id(number)) > 0) break;
    replicas.push_back(cluster::broker_id(number));
    if (separator != (std::ssize(replicas) == replication ? ',' : ':')) break;
    if (separator == ',') assignment.push_back(std::exchange(replicas, {}));
    if (std::ssize(assignment) == partitions && (in >> std::ws).eof()) return assignment;
  }
  view.wrong(problems, "assignment",
             fmt::format("expected {} different brokers (\"replication\") from 1 to {} for each of {} \"partitions\", "
                         "with ':' between brokers and ',' between partitions, got '{}'",
                         replication, brokers, partitions, shown(*topics.assignment)));
  return {};
}

}  // namespace kraftsim::scenario
