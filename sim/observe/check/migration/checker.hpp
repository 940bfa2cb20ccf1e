// MigrationChecker: what holds while a cluster moves from ZooKeeper to KRaft, after every event. It compares what is
// committed in ZooKeeper with the metadata of KRaft; the other checkers cover each side by itself.
#pragma once

#include <optional>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/model/migration/cluster.hpp"
#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/known_bugs.hpp"

namespace kraftsim::check {

[[nodiscard]] std::vector<InvariantInfo> migration_invariants();

class MigrationChecker {
 public:
  MigrationChecker();

  [[nodiscard]] std::optional<Violation> after_event(const migration::MigrationCluster& cluster);
  /// What was to be told a moment later.
  [[nodiscard]] std::optional<Violation> at_the_end() const;
  /// The known bug whose cause explains the violation that `after_event` has just returned.
  [[nodiscard]] std::optional<KnownBugId> signature(const Violation& violation,
                                                    const migration::MigrationCluster& cluster) const;

 private:
  class Impl;
  friend std::vector<InvariantInfo> migration_invariants();

  kraft::Boxed<Impl> impl_;
};

}  // namespace kraftsim::check
