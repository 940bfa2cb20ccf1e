// DenseMap and PathMap, compared with std::map under random insertions and removals.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/base/rng.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/path_map.hpp"

using namespace kraftsim::zookeeper;

TEST_CASE("a DenseMap has the entries and the order of a std::map") {
  kraft::Rng rng(1);
  DenseMap<NodeId, int> dense;
  std::map<NodeId, int> expected;
  for (int step = 1; step <= 2000; ++step) {
    const NodeId key(static_cast<std::int32_t>(rng.below(30)) - 5);
    REQUIRE(dense.contains(key) == expected.contains(key));
    if (step % 200 == 0) {
      dense.clear();
      expected.clear();
    } else if (rng.chance(1, 3)) {
      dense.erase(key);
      expected.erase(key);
    } else {
      dense[key] += step;
      expected[key] += step;
    }
    const DenseMap<NodeId, int>::Entries entries(expected.begin(), expected.end());
    REQUIRE(std::ranges::equal(dense, entries));
    REQUIRE(std::ranges::all_of(entries, [&](const auto& entry) { return dense.at(entry.first) == entry.second; }));
  }
}

TEST_CASE("a PathMap has the entries of a std::map while its rows grow and its slots are reused") {
  kraft::Rng rng(1);
  PathMap<int> map;
  std::map<Path, int> expected;
  for (int step = 1; step <= 5000; ++step) {
    const Path key{rng.chance(1, 2) ? Path::Kind::kPartition : Path::Kind::kPartitionState,
                   static_cast<std::int32_t>(rng.below(6)), static_cast<std::int32_t>(rng.below(20))};
    REQUIRE((map.find(key) != nullptr) == expected.contains(key));
    if (rng.chance(1, 3)) {
      map.erase(key);
      expected.erase(key);
    } else {
      REQUIRE((map[key] += step) == (expected[key] += step));
    }
  }
  CHECK(map.find(broker_path(kNoLeader)) == nullptr);
}
