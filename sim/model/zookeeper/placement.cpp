// The ring takes one broker of each rack in turn; a partition's replicas are neighbours on it as far as racks differ.
// Kafka starts the ring at random; a given start keeps runs comparable between seeds.
#include "sim/model/zookeeper/placement.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::zookeeper {

namespace {

struct RingMember {
  std::int32_t row = 0;  // its position among the brokers of its rack
  std::int32_t rack = 0;
  NodeId broker;
};

/// AdminUtils.getRackAlternatedBrokerList: rack 0's first, rack 1's first, …, rack 0's second, …
std::vector<RingMember> alternate_racks(const Racks& brokers) {
  std::vector<RingMember> ring;
  ring.reserve(brokers.size());
  for (const auto& [broker, rack] : brokers) {
    ring.push_back({static_cast<std::int32_t>(std::ranges::count(ring, rack, &RingMember::rack)), rack, broker});
  }
  std::ranges::sort(ring, {}, [](const RingMember& member) { return std::pair(member.row, member.rack); });
  return ring;
}

}  // namespace

std::vector<Replicas> place(const Racks& brokers, std::int32_t partitions, std::int32_t replication,
                            std::int32_t start) {
  const auto size = static_cast<std::int32_t>(brokers.size());
  if (replication < 1 || replication > size) return {};
  const std::vector<RingMember> ring = alternate_racks(brokers);
  const auto at = [&](std::int32_t index) { return ring[static_cast<std::size_t>(index % size)]; };

  std::vector<Replicas> assignment;
  assignment.reserve(static_cast<std::size_t>(std::max(partitions, 0)));
  std::vector<std::int32_t> used_racks;
  used_racks.reserve(static_cast<std::size_t>(replication));
  for (std::int32_t p = 0; p < partitions; ++p) {
    const std::int32_t first = (start + p) % size;
    const std::int32_t shift = size > 1 ? (start + p) / size % (size - 1) : 0;  // each turn pairs other neighbours
    Replicas replicas;
    replicas.reserve(static_cast<std::size_t>(replication));
    replicas.push_back(at(first).broker);
    used_racks.assign(1, at(first).rack);
    for (const bool other_racks_only : {true, false}) {
      for (std::int32_t step = 0; step < size - 1 && std::ssize(replicas) < replication; ++step) {
        const RingMember next = at(first + 1 + (shift + step) % (size - 1));
        if (std::ranges::count(replicas, next.broker) > 0) continue;
        if (other_racks_only && std::ranges::count(used_racks, next.rack) > 0) continue;
        used_racks.push_back(next.rack);
        replicas.push_back(next.broker);
      }
    }
    assignment.push_back(std::move(replicas));
  }
  return assignment;
}

}  // namespace kraftsim::zookeeper
