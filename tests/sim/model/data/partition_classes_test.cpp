// After any sequence of decisions, each partition is in one class, whose key is the partition's own state.
#include "sim/model/data/partition_classes.hpp"

#include <doctest/doctest.h>

#include <map>

#include "core/base/rng.hpp"

namespace kraftsim::data::partition_classes_test {
namespace {

constexpr std::int32_t kTopics = 4;
constexpr std::int32_t kPartitions = 6;

/// Applies random decisions to the classes and to a plain map.
class Decisions {
 public:
  explicit Decisions(std::uint64_t seed) : rng_(seed), classes_(spec()) {}

  void decide() {
    PartitionUpdates updates;
    if (rng_.chance(1, 6)) {
      updates.deleted_topics.push_back(draw(kTopics));
      std::erase_if(states_, [&](const auto& each) { return each.first.topic == updates.deleted_topics.front(); });
    }
    updates.is_reconfigured = rng_.chance(1, 4);
    if (updates.is_reconfigured) {
      const std::int32_t topic = draw(kTopics);
      min_insync_[topic] = draw(3);
    }
    for (std::int32_t number = 0; number < kTopics * kPartitions; ++number) {
      if (!rng_.chance(1, 3)) continue;
      const Place place{number / kPartitions, number % kPartitions};
      states_[place] = {.replicas = {NodeId(101), NodeId(102)}, .now = {NodeId(101 + draw(2))}, .version = 0};
      updates.add(place, states_[place]);
    }
    classes_.update(
        updates, [&](std::int32_t topic) { return min_insync_[topic]; }, [&](const auto& move) { count(move); });
    for (ClassId id = 0; id < classes_.end(); ++id) {
      if (classes_.members(id).empty() || !rng_.chance(1, 2)) continue;
      if (const ClassId into = classes_.settle(id); into != kNoClass) count(classes_.merge(id, into));
    }
  }

  void check() {
    std::size_t members = 0;
    for (ClassId id = 0; id < classes_.end(); ++id) {
      CHECK(std::ssize(classes_.members(id)) == sizes_[id]);
      for (const Place place : classes_.members(id)) {
        CHECK(classes_.class_of(place) == id);
        CHECK((classes_.represented_by(place) == id) == (place == classes_.members(id).front()));
        CHECK(classes_.key(id).leader == states_.at(place).now.leader);
        CHECK(classes_.key(id).min_insync == min_insync_[place.topic]);
        ++members;
      }
    }
    CHECK(members == states_.size());
  }

 private:
  static cluster::ClusterSpec spec() {
    cluster::ClusterSpec spec;
    spec.topics = {{.count = kTopics, .partitions = kPartitions}};
    return spec;
  }
  std::int32_t draw(std::int32_t below) {
    return static_cast<std::int32_t>(rng_.below(static_cast<std::uint64_t>(below)));
  }
  void count(const PartitionClasses::Move& move) {
    sizes_[move.from] -= move.partitions;
    sizes_[move.to] += move.partitions;
  }

  kraft::Rng rng_;
  PartitionClasses classes_;
  std::map<Place, PartitionState> states_;
  std::map<std::int32_t, std::int32_t> min_insync_;
  std::map<ClassId, std::int64_t> sizes_;  // by the reported moves
};

TEST_CASE("classes follow the states of their partitions") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    Decisions decisions(seed);
    for (int step = 0; step < 30; ++step) {
      decisions.decide();
      decisions.check();
    }
  }
}

}  // namespace
}  // namespace kraftsim::data::partition_classes_test
