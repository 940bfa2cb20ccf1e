// WarmUpCache: runs that are stopped just before their first fault, from which variants of their scenario continue.
// A run that starts from the cache has the same digest and result as one that starts from its seed.
//
// The cache keeps one run for each of the first few seeds that it sees, and replaces it when a scenario cannot use it.
// Any number of threads may use it at once: a stored run is only copied, and the copies share only immutable data.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "sim/model/host/observation.hpp"
#include "sim/run/run.hpp"
#include "sim/support/threads.hpp"

namespace kraftsim::scenario {

class Run;

class WarmUpCache {
 public:
  using Observer = std::function<void(const cluster::Observation&)>;

  /// The number of runs of this cluster that are kept: fewer if it has many partitions, and at least one.
  [[nodiscard]] static std::size_t capacity(const cluster::ClusterSpec& spec);

  /// A run of `scenario`, which must outlive it, at any point up to its first fault. It may be over. `observer`
  /// receives the observations up to that point. The run must not be traced later, because its events may have other
  /// numbers.
  [[nodiscard]] Run start(const Scenario& scenario, Coordination coordination, std::uint64_t seed,
                          const RunOptions& options, const Observer& observer = {});

  /// The number of runs that have started from a stored one.
  [[nodiscard]] std::uint64_t hits() const;
  [[nodiscard]] std::size_t size() const;

 private:
  struct Key {
    Coordination coordination{};
    std::uint64_t seed = 0;
    bool verdict_only = false;
    bool has_observations = false;
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  struct Entry;

  /// Null if there is none that `scenario` can continue.
  [[nodiscard]] std::shared_ptr<const Entry> find(const Key& key, const Scenario& scenario);
  /// The caller holds the mutex.
  [[nodiscard]] bool can_store(const Key& key, const cluster::ClusterSpec& spec) const;
  void store(const Key& key, const cluster::ClusterSpec& spec, std::shared_ptr<const Entry> entry);

  mutable Mutex mutex_;  // guards the members below
  std::map<Key, std::shared_ptr<const Entry>> entries_;
  std::uint64_t hits_ = 0;
};

}  // namespace kraftsim::scenario
