// Finds the targets in the tree, because a Fault no longer has their positions.
#include "sim/scenario/detail/partition_targets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace kraftsim::scenario {
namespace partition_targets {
namespace {

/// Empty if "TOPIC-INDEX" is a partition of an initial topic.
std::string why_unknown(const std::string& name, const cluster::ClusterSpec& spec) {
  if (spec.topics.empty()) return "the cluster has no initial topics";
  const std::size_t dash = std::min(name.rfind('-'), name.size());
  const std::string topic = name.substr(0, dash);
  const std::string digits = name.substr(std::min(dash + 1, name.size()));
  std::int32_t index = -1;
  std::from_chars(digits.data(), digits.data() + digits.size(), index);
  for (std::size_t group = 0; group < spec.topics.size(); ++group) {
    const cluster::TopicSpec& topics = spec.topics[group];
    for (std::int32_t number = 0; number < topics.count; ++number) {
      if (cluster::initial_topic_name(spec, group, number) != topic || digits.empty()) continue;
      if (std::to_string(index) == digits && index < topics.partitions) return {};
      return fmt::format("the partitions of '{}' are numbered 0 to {}", shown(topic), topics.partitions - 1);
    }
  }
  return fmt::format("expected an initial topic and a partition index, such as 'partition_leader:{}-0'",
                     cluster::initial_topic_name(spec, 0, 0));
}

void check_within(const Value& value, const std::string& pointer, const cluster::ClusterSpec& spec,
                  Problems& problems) {
  for (const Member& member : value.members) {
    check_within(member.value, pointer_to(pointer, member.name), spec, problems);
  }
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    check_within(value.items[i], pointer_to(pointer, i), spec, problems);
  }
  if (value.kind != Value::Kind::kString) return;
  const auto target = cluster::parse_target(value.text);
  if (!target || target->kind != cluster::Target::Kind::kPartitionLeader) return;
  if (const std::string reason = why_unknown(target->name, spec); !reason.empty()) {
    problems.add(value.place, pointer, fmt::format("'{}' matches no partition: {}", shown(value.text), reason));
  }
}

}  // namespace
}  // namespace partition_targets

void check_partition_targets(const Value& root, const Scenario& scenario, Problems& problems) {
  const Value* faults = root.find("faults");
  if (faults == nullptr || scenario.clusters.empty() || problems.any()) return;
  partition_targets::check_within(*faults, "/faults", scenario.clusters.front(), problems);
}

}  // namespace kraftsim::scenario
