// Saved results can hold any indexes, so they are checked.
// A row is found by a binary search among the ranges.
#include "sim/observe/measure/final_state.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <utility>

#include "core/base/digest.hpp"

namespace kraftsim::measure {

std::size_t FinalPartitions::size() const {
  return ranges.empty() ? 0 : static_cast<std::size_t>(ranges.back().first_row) + ranges.back().sets.size();
}

FinalPartitions::Row FinalPartitions::at(std::size_t row) const {
  const auto next = std::ranges::upper_bound(ranges, static_cast<std::int64_t>(row), {}, &PartitionRange::first_row);
  const PartitionRange& range = ranges.at(static_cast<std::size_t>(next - ranges.begin()) - 1);
  const std::size_t offset = row - static_cast<std::size_t>(range.first_row);
  return {range.topic, range.first + static_cast<std::int32_t>(offset),
          sets.at(static_cast<std::size_t>(range.sets.at(offset)))};
}

void FinalPartitions::for_each(const std::function<bool(const ReplicaSet&)>& matches,
                               const std::function<bool(const Row&)>& each) const {
  std::vector<char> is_match(sets.size());
  std::ranges::transform(sets, is_match.begin(), matches);
  if (std::ranges::count(is_match, 1) == 0) return;
  for (const PartitionRange& range : ranges) {
    std::int32_t index = range.first;
    for (const std::int32_t number : range.sets) {
      const auto set = static_cast<std::size_t>(number);
      if (is_match.at(set) != 0 && !each({range.topic, index, sets[set]})) return;
      ++index;
    }
  }
}

std::int64_t FinalState::without_preferred_leader() const {
  std::int64_t count = 0;
  partitions.for_each([](const ReplicaSet& set) { return set.replicas.empty() || set.leader != set.replicas.front(); },
                      [&](const FinalPartitions::Row&) {
                        ++count;
                        return true;
                      });
  return count;
}

FinalPartitions collect_partitions(const std::function<void(const cluster::PartitionVisitor&)>& source) {
  using Nodes = std::span<const kraft::NodeId>;
  FinalPartitions all;
  // By the bytes of the set, which compare faster than its lists, after their hash, which mostly decides.
  std::map<std::pair<std::uint64_t, std::string>, std::int32_t> known;
  std::pair<std::uint64_t, std::string> hashed;
  std::string& key = hashed.second;
  const auto add_to_key = [&](std::int32_t value) {
    key.append(std::bit_cast<std::array<char, sizeof value>>(value).data(), sizeof value);
  };
  const auto copy = [](Nodes nodes) { return std::vector(nodes.begin(), nodes.end()); };
  source([&](const cluster::PartitionStatus& status, const cluster::EligibleReplicas& eligible) {
    key.clear();
    add_to_key(status.leader.value_or(kraft::NodeId(-1)).value());
    add_to_key(status.min_isr);
    for (const Nodes nodes : {Nodes(status.replicas), Nodes(status.isr), eligible.elr, eligible.last_known}) {
      key.push_back(static_cast<char>(nodes.size()));
      for (const kraft::NodeId node : nodes) add_to_key(node.value());
    }
    kraft::Digest digest;
    digest.add(key);
    hashed.first = digest.value();
    const auto [set, is_new] = known.try_emplace(hashed, static_cast<std::int32_t>(all.sets.size()));
    if (is_new) {
      all.sets.push_back({.leader = status.leader,
                          .replicas = copy(status.replicas),
                          .isr = copy(status.isr),
                          .elr = copy(eligible.elr),
                          .last_known_elr = copy(eligible.last_known),
                          .min_isr = status.min_isr});
    }
    const bool continues = !all.ranges.empty() && all.ranges.back().topic == status.topic &&
                           all.ranges.back().first + std::ssize(all.ranges.back().sets) == status.index;
    if (!continues) {
      all.ranges.push_back(
          {.topic = status.topic, .first = status.index, .first_row = static_cast<std::int64_t>(all.size())});
    }
    all.ranges.back().sets.push_back(set->second);
  });
  std::ranges::stable_sort(all.ranges, {}, &PartitionRange::topic);
  for (std::int64_t rows = 0; PartitionRange & range : all.ranges)
    range.first_row = std::exchange(rows, rows + std::ssize(range.sets));
  return all;
}

}  // namespace kraftsim::measure
